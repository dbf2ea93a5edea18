package io.millrace.coordinator.delivery;

/// Learns what happens to [InFlightRecords]. A range may have offsets without a record, and records that have
/// ended before.
public interface RecordObserver {
    RecordObserver NONE = new RecordObserver() {};

    /// Records can be delivered again.
    default void onAvailable(long first, long end) {}

    /// A member has got records.
    default void onUnavailable(long first, long end) {}

    /// Records are not delivered any more.
    default void onEnded(long first, long end) {}

    /// All that has happened so far is being stored.
    default void onChangesTaken() {}

    /// All that was being stored is stored.
    default void onChangesStored() {}
}
