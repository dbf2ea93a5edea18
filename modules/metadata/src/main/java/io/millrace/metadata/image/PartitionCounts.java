package io.millrace.metadata.image;

import io.millrace.model.InsertionOrdered;
import java.util.LinkedHashMap;
import java.util.Map;

/// How many partitions an image has: in all, without a leader, and with a reassignment in progress.
///
/// @param replicas how many replicas each node has, including those that are being added or removed
public record PartitionCounts(int all, int leaderless, int reassigning, Map<Integer, Integer> replicas) {

    static final PartitionCounts NONE = new PartitionCounts(0, 0, 0, Map.of());

    private static final int PARTITIONS_PER_INTERVAL = 100_000;

    /// The interval of periodic work that covers all partitions. Above 100,000 partitions it grows with their number,
    /// so that the work takes no larger share of the time.
    public long scaleInterval(long intervalNs) {
        return Math.max(intervalNs, intervalNs / PARTITIONS_PER_INTERVAL * all);
    }

    /// The counts while records are applied.
    static final class Builder {

        private int all;
        private int leaderless;
        private int reassigning;
        private final Map<Integer, Integer> replicas;

        Builder(PartitionCounts before) {
            all = before.all;
            leaderless = before.leaderless;
            reassigning = before.reassigning;
            replicas = new LinkedHashMap<>(before.replicas);
        }

        void add(PartitionState state) {
            count(state, 1);
        }

        void remove(PartitionState state) {
            count(state, -1);
        }

        private void count(PartitionState state, int change) {
            all += change;
            if (!state.hasLeader()) leaderless += change;
            if (state.isReassigning()) reassigning += change;
            for (var node : state.replicas()) replicas.merge(node, change, Integer::sum);
        }

        PartitionCounts build() {
            replicas.values().removeIf(count -> count == 0);
            return new PartitionCounts(all, leaderless, reassigning, InsertionOrdered.copyOf(replicas));
        }
    }
}
