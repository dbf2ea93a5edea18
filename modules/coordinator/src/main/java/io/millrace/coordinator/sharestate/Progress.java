package io.millrace.coordinator.sharestate;

/// What the state of a share group in a partition has besides Kafka's fields.
///
/// @param finished   records that are never delivered again, whatever the [StateBatch]es say about them
/// @param skippedEnd the group has begun at this offset, and earlier records that it never got may still exist;
///                   else 0
public record Progress(OffsetSet finished, long skippedEnd) {
    public static final Progress NONE = new Progress(OffsetSet.EMPTY, 0);

    /// After a change, which adds finished records.
    public Progress with(Progress change) {
        return new Progress(finished.with(change.finished), change.skippedEnd);
    }

    /// A change that changes nothing; also all that a summary needs.
    public Progress withoutFinished() {
        return new Progress(OffsetSet.EMPTY, skippedEnd);
    }
}
