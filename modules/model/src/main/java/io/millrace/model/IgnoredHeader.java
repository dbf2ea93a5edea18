package io.millrace.model;

import java.util.Locale;

/// A delivery header without effect: the share group cannot read it, or does not honour it.
public enum IgnoredHeader {
    PRIORITY_OFF(
            "the header priority, but the queue has no priorities", "Turn them on with --priority of queue alter."),
    INVALID_PRIORITY(
            "a header priority that is no whole number, and counts as 0",
            "Let the producer write it as text with up to nine digits, such as 5."),
    TTL_OFF(
            "the header expire-after, but the topic has no time to live",
            "Turn it on with --ttl 0 of queue alter, or delivery.ttl.ms=0 of the topic."),
    INVALID_TTL("a header expire-after that is no duration", "Let the producer write it as text, such as 30s or 2h."),
    NOT_DELAYED(
            "a header deliver-after, deliver-at or deliver-cancel that has had no effect",
            "Set delivery.delay=on for the topic. It applies to the records that are written afterwards.");

    private final String cause;
    private final String advice;

    IgnoredHeader(String cause, String advice) {
        this.cause = cause;
        this.advice = advice;
    }

    /// The name in JSON, such as `priority_off`.
    public String label() {
        return name().toLowerCase(Locale.ROOT);
    }

    /// Completes the sentence "Records have".
    public String cause() {
        return cause;
    }

    /// What a user can do, in whole sentences.
    public String advice() {
        return advice;
    }
}
