package io.millrace.model;

import java.util.Arrays;
import java.util.Locale;
import java.util.Optional;

/// What keeps a share group from going on in a partition.
public enum DeliveryStall {
    DEAD_LETTERS(
            "its dead letters cannot be written",
            "Other records are delivered. Correct or delete the dead-letter topic; the log of the leader names the"
                    + " error."),
    LOCKS(
            "members hold as many records as they may",
            "Look for a member that hangs, or raise share.partition.max.record.locks of the group."),
    TOO_MANY_RETRIES(
            "too many scattered records are unfinished",
            "New records follow when retries succeed. Fix what makes them fail, or shorten share.retry.backoff.ms."),
    LOOKAHEAD(
            "the node has no memory to look further for other keys or priorities",
            "Finish the first records, or give the node a larger heap."),
    OPEN_TRANSACTION("it waits for the end of a transaction", "The transaction is aborted when its timeout is over."),
    UNREADABLE(
            "its next records cannot be read",
            "The log of the leader names the error. To pass the records, reset the offsets of the group."),
    STATE(
            "its progress cannot be stored",
            "Check that the partitions of __share_group_state have leaders and enough replicas in sync."),
    SPLIT(
            "it waits for earlier records of the same keys, from before the topic grew",
            "The wait ends when producers use the new partitions, and the group has finished the earlier records in the old"
                    + " partitions. To give up the order of keys instead, set split.wait=false for the group.");

    private final String cause;
    private final String advice;

    DeliveryStall(String cause, String advice) {
        this.cause = cause;
        this.advice = advice;
    }

    /// The name in metrics and JSON, such as `dead_letters`.
    public String label() {
        return name().toLowerCase(Locale.ROOT);
    }

    /// Completes the sentence "The group is held up because".
    public String cause() {
        return cause;
    }

    /// What an operator can do, in whole sentences.
    public String advice() {
        return advice;
    }

    /// Empty for a label of a newer release.
    public static Optional<DeliveryStall> ofLabel(String label) {
        return Arrays.stream(values())
                .filter(stall -> stall.label().equals(label))
                .findFirst();
    }
}
