package io.millrace.cli.queue;

import static io.millrace.model.NameText.shellWord;

import io.millrace.cli.command.DurationFormat;
import io.millrace.client.queue.QueueCounts;
import io.millrace.client.queue.QueueDescription;
import io.millrace.client.queue.QueueSettings;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// The figures and settings of a queue as lines of text.
public final class QueueText {

    private static final String UNKNOWN = "?";

    private QueueText() {}

    static String line(String label, @Nullable Object value) {
        return "%-12s %s".formatted(label, known(value));
    }

    /// A question mark in place of null.
    public static Object known(@Nullable Object value) {
        return value == null ? UNKNOWN : value;
    }

    /// The age of the oldest record; a dash if there is none.
    public static String oldest(QueueCounts counts, long nowMs) {
        var ageMs = counts.oldestAgeMs(nowMs);
        if (ageMs != null) return DurationFormat.formatShort(ageMs);
        return Stream.of(counts.ready(), counts.inFlight(), counts.retrying()).allMatch(Long.valueOf(0)::equals)
                ? "-"
                : UNKNOWN;
    }

    /// What a pause means, and how it ends.
    static String resumption(String queue) {
        return "workers get no jobs until you type: millrace queue resume " + shellWord(queue);
    }

    static List<String> counts(QueueCounts counts, long nowMs) {
        return List.of(
                line("ready", counts.ready()),
                line("in flight", counts.inFlight()),
                line("retrying", counts.retrying()),
                line("delayed", counts.delayed()),
                line("dead", counts.dead()),
                line("lost", counts.deletedUnread() == null ? null : counts.deletedUnread() + " deleted unread"),
                line("oldest", oldest(counts, nowMs)));
    }

    static List<String> settings(QueueDescription queue) {
        var settings = queue.settings();
        var retries = settings.retries();
        var priority = settings.priority();
        return List.of(
                line("topic", queue.topics().isEmpty() ? null : String.join(", ", queue.topics())),
                line("retries", retries == null ? null : "%d (%d deliveries in all)".formatted(retries, retries + 1)),
                line("backoff", backoff(settings)),
                line("order", settings.order()),
                line("priority", priority == null ? null : priority ? "on" : "off"),
                line("lock", time(settings.lockMs())),
                line(
                        "ttl",
                        Objects.equals(settings.ttlMs(), 0L)
                                ? "only by the header expire-after"
                                : time(settings.ttlMs())),
                line("delay", time(settings.delayMs())),
                line("dead letters", deadLetters(queue)));
    }

    private static String backoff(QueueSettings settings) {
        var firstMs = settings.backoffMs();
        return firstMs == null || firstMs == 0
                ? time(firstMs)
                : "%s, doubling up to %s".formatted(time(firstMs), time(settings.maxBackoffMs()));
    }

    private static String deadLetters(QueueDescription queue) {
        var topic = queue.deadLetterTopic();
        var retentionMs = queue.settings().deadRetentionMs();
        if (topic == null) return "off";
        return retentionMs == null ? topic : "%s, kept %s".formatted(topic, time(retentionMs));
    }

    private static String time(@Nullable Long millis) {
        if (millis == null) return UNKNOWN;
        if (millis == 0) return "none";
        return millis == QueueSettings.UNLIMITED ? "forever" : DurationFormat.formatShort(millis);
    }
}
