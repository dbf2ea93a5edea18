package io.millrace.model;

/// The records of a partition that were deleted before a group had committed or finished them. They are counted by
/// their offsets, like the [ConsumerLag].
///
/// @param passed    those that the group has gone past
/// @param logStart  the start of the log as it was last seen, while the offset of a consumer group is before it;
///                  else 0. A member may have fetched the records in between, so their number can still fall
/// @param noticedMs when a deletion was last noticed, on the wall clock
public record DeletedUnread(long passed, long logStart, long noticedMs) {
    public static final DeletedUnread NONE = new DeletedUnread(0, 0, 0);

    /// Their number, for a group whose next offset is `position`.
    public long count(long position) {
        return passed + Math.max(0, logStart - position);
    }

    /// Whether a log that starts at `start` changes the [#count].
    public boolean isOutdatedBy(long start, long position) {
        return position >= 0 && Math.max(start, position) != Math.max(logStart, position);
    }

    /// After the log was seen to begin at `start`. That goes back when records are restored.
    public DeletedUnread withLogStart(long start, long position, long nowMs) {
        return isOutdatedBy(start, position) ? new DeletedUnread(passed, start > position ? start : 0, nowMs) : this;
    }

    /// After a consumer group has moved its offset.
    public DeletedUnread afterCommit(long from, long to) {
        if (logStart == 0 || (to >= 0 && to < logStart)) return this;
        return new DeletedUnread(count(from), 0, noticedMs);
    }

    /// After a share group has gone past further records.
    public DeletedUnread plus(long records, long nowMs) {
        return records <= 0 ? this : new DeletedUnread(passed + records, logStart, nowMs);
    }

    /// The later of two counts of a share group. Writes may arrive twice, and older nodes write no count.
    public DeletedUnread max(DeletedUnread other) {
        return other.passed > passed ? other : this;
    }
}
