package io.millrace.checker;

/// An event in the history of one client. Times are nanoseconds of a clock that all clients share. `recordId`
/// identifies the record ([RecordId]).
public sealed interface Event {

    long atNs();

    /// Receives the events of all histories, with the number of the history each belongs to.
    @FunctionalInterface
    interface Listener {
        void onEvent(int history, Event event);
    }

    /// A producer starts.
    ///
    /// @param isIdempotent whether its records must appear once, and in order within a partition
    record ProducerStarted(long atNs, int producer, boolean isIdempotent) implements Event {}

    /// Recorded before a record is passed to the producer. Without a later [Acked] or [Refused] the outcome is
    /// unknown.
    record Sent(long atNs, int partition, long recordId) implements Event {}

    /// @param offset -1 if the response has no offset
    record Acked(long atNs, int partition, long recordId, long offset) implements Event {}

    /// The response guarantees that the record is not in the log and never will be.
    record Refused(long atNs, int partition, long recordId) implements Event {}

    /// A consumer starts reading a partition.
    ///
    /// @param offset its start position; -1 for the committed offset of its group
    record PositionSet(long atNs, int partition, long offset) implements Event {}

    record Read(long atNs, int partition, long recordId, long offset) implements Event {}

    /// Recorded before a group member commits.
    record Committing(long atNs, int partition, long offset) implements Event {}

    record Committed(long atNs, int partition, long offset) implements Event {}

    /// A consumer got OFFSET_OUT_OF_RANGE at this position.
    record OutOfRange(long atNs, int partition, long offset) implements Event {}

    /// The high watermark of a partition, as a consumer sees it.
    ///
    /// @param atNs when it was requested
    record Watermark(long atNs, int partition, long end) implements Event {}

    /// Retention or compaction may have deleted the records from `first` to `end`.
    record MayBeDeleted(long atNs, int partition, long first, long end) implements Event {}

    /// A record that is in the log after the test.
    record Kept(long atNs, int partition, long recordId, long offset) implements Event {}

    /// The partition was read completely after the test: records without [Kept] are not in it.
    record EndReached(long atNs, int partition, long end) implements Event {}
}
