package io.millrace.model.retention;

/// How far a group has consumed a partition.
///
/// @param offset the next offset that it consumes, or [#NOTHING_CONSUMED]
public record GroupPosition(String group, long offset) {

    /// The group has not committed an offset in the partition.
    public static final long NOTHING_CONSUMED = -1;

    public GroupPosition {
        if (offset < NOTHING_CONSUMED) throw new IllegalArgumentException("offset is negative: " + offset);
    }

    /// The group that is further behind. Of two at the same offset, it is the first by name.
    public GroupPosition slowerOf(GroupPosition other) {
        if (offset != other.offset) return offset < other.offset ? this : other;
        return group.compareTo(other.group) <= 0 ? this : other;
    }
}
