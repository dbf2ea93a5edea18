package io.millrace.model.metrics;

/// How far a group is in a topic, added up over the partitions in which it has offsets.
///
/// @param topic      a topic or a view; empty for the partitions that the limit of lag series leaves to one sum
/// @param partitions a hash of the partitions; offsets with different hashes cannot be compared
/// @param ends       the sum of the high watermarks; 0 if `topic` is empty
/// @param finished   the sum of the committed offsets, and of what a share group has finished beyond them; 0 if
///                   `topic` is empty
/// @param lag        in offsets, from the next record that there is to read; [#UNKNOWN] if a leader has not
///                   answered, and then the sums mean nothing
/// @param timeNs     of the measurement, by the monotonic clock
public record GroupPosition(
        String group, String topic, long partitions, long ends, long finished, long lag, long timeNs) {

    public static final long UNKNOWN = -1;

    /// The position in the partitions of both.
    public GroupPosition plus(GroupPosition other) {
        return new GroupPosition(
                group,
                topic,
                partitions + other.partitions,
                ends + other.ends,
                finished + other.finished,
                lag == UNKNOWN || other.lag == UNKNOWN ? UNKNOWN : lag + other.lag,
                timeNs);
    }

    /// Whether the growth of the sums since an earlier position is what was written and finished meanwhile.
    public boolean follows(GroupPosition earlier) {
        return !topic.isEmpty()
                && partitions == earlier.partitions
                && lag != UNKNOWN
                && earlier.lag != UNKNOWN
                && timeNs - earlier.timeNs > 0;
    }
}
