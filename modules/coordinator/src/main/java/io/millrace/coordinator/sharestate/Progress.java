package io.millrace.coordinator.sharestate;

import io.millrace.model.DeletedUnread;

/// What the state of a share group in a partition has besides Kafka's fields.
///
/// @param finished   records that are never delivered again, whatever the [StateBatch]es say about them
/// @param skippedEnd the group has begun at this offset, and earlier records that it never got may still exist;
///                   else 0
public record Progress(OffsetSet finished, long skippedEnd, DeletedUnread deleted) {
    public static final Progress NONE = new Progress(OffsetSet.EMPTY, 0);

    /// Of a group that has lost no records.
    public Progress(OffsetSet finished, long skippedEnd) {
        this(finished, skippedEnd, DeletedUnread.NONE);
    }

    /// After a change, which adds finished records.
    public Progress with(Progress change) {
        return new Progress(finished.with(change.finished), change.skippedEnd, deleted.max(change.deleted));
    }

    /// A change that changes nothing; also all that a summary needs.
    public Progress withoutFinished() {
        return new Progress(OffsetSet.EMPTY, skippedEnd, deleted);
    }
}
