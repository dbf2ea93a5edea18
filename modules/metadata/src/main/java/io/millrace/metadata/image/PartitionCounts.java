package io.millrace.metadata.image;

/// How many partitions an image has: in all, without a leader, and with a reassignment in progress.
public record PartitionCounts(int all, int leaderless, int reassigning) {

    static final PartitionCounts NONE = new PartitionCounts(0, 0, 0);

    private static final int PARTITIONS_PER_INTERVAL = 100_000;

    /// The interval of periodic work that covers all partitions. Above 100,000 partitions it grows with their number,
    /// so that the work takes no larger share of the time.
    public long scaleInterval(long intervalNs) {
        return Math.max(intervalNs, intervalNs / PARTITIONS_PER_INTERVAL * all);
    }

    PartitionCounts plus(PartitionState state) {
        return add(state, 1);
    }

    PartitionCounts minus(PartitionState state) {
        return add(state, -1);
    }

    private PartitionCounts add(PartitionState state, int count) {
        return new PartitionCounts(
                all + count,
                leaderless + (state.hasLeader() ? 0 : count),
                reassigning + (state.isReassigning() ? count : 0));
    }
}
