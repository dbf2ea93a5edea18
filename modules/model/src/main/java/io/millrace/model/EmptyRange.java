package io.millrace.model;

/// Offsets ahead of a group's committed offset that have nothing to read: markers, aborted records, records that a
/// view hides, and gaps. It is stored with the offset, because nobody can tell once these offsets are deleted.
///
/// It mostly begins at the committed offset. The group does not wait for any records between the two either: it
/// commits the offset of its last record instead of the next offset, or these records are counted as lost already.
///
/// @param first           inclusive
/// @param end             exclusive; may equal `first`
/// @param isOffsetDeleted whether the log was seen to start after the committed offset
public record EmptyRange(long first, long end, boolean isOffsetDeleted) {

    public static final EmptyRange NONE = new EmptyRange(0, 0);

    public EmptyRange(long first, long end) {
        this(first, end, false);
    }

    /// The first offset from `position` on at which a consumer may get a record.
    public long skip(long position) {
        return position >= first ? Math.max(position, end) : position;
    }

    /// The offset from which a deletion takes further records from the group.
    public long firstUnread(long committed) {
        return committed < 0 ? committed : Math.max(committed, end);
    }

    /// How many of the offsets from `from` up to `to` may have records.
    public long countOthers(long from, long to) {
        return Math.max(0, to - from) - Math.max(0, Math.min(to, end) - Math.max(from, first));
    }

    /// Where the group goes on, for callers that cannot ask where the log starts. The result never passes the
    /// record at the committed offset: it is only a guess that the group has processed it, and a restore may bring
    /// it back.
    public long resumeOffset(long committed) {
        return isOffsetDeleted && follows(committed) && first <= committed ? end : committed;
    }

    /// Whether the range begins at the committed offset, or right after its record. Otherwise the group has lost
    /// records, and its reset policy says where it goes on.
    public boolean follows(long committed) {
        return committed >= 0 && committed < end && first <= committed + 1;
    }

    /// After a scan from [#firstUnread] has found no record before `newEnd`.
    public EmptyRange extendedTo(long newEnd, long committed) {
        if (newEnd <= firstUnread(committed)) return this;
        return new EmptyRange(end > committed ? first : committed, newEnd, isOffsetDeleted);
    }

    /// After the log was seen to begin at `start`. That goes back when records are restored.
    public EmptyRange withLogStart(long start, long committed) {
        return equals(NONE) ? this : new EmptyRange(first, end, start > committed);
    }

    /// After the group has committed `to` in place of `from`.
    public EmptyRange afterCommit(long from, long to) {
        if (from == to) return this;
        return from < to && to < end ? new EmptyRange(first, end) : NONE;
    }
}
