package io.millrace.metadata.tolerance;

import io.millrace.metadata.image.ClusterImage;
import io.millrace.metadata.image.MinInSyncReplicas;
import io.millrace.metadata.image.PartitionState;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.function.BiConsumer;
import java.util.stream.Stream;

/// All that decides which losses a partition survives. Most partitions have the same values as many others.
///
/// @param inSync          empty without a leader
/// @param complete        the replicas that have all committed records, whether their nodes run or not
/// @param target          the replicas after the reassignment in progress, if there is one
/// @param targetMinInSync the minimum that applies then
record ReplicaSet(
        List<Integer> inSync, int minInSync, List<Integer> complete, List<Integer> target, int targetMinInSync) {

    /// With so many groups, they are passed on and grouping begins anew. That limits the memory.
    private static final int MAX_GROUPS = 4_096;

    /// Visits the partitions of all topics, including the internal topics. Views have no replicas of their own.
    static void forEachGroup(ClusterImage image, BiConsumer<ReplicaSet, PartitionGroup> action) {
        var groups = new LinkedHashMap<ReplicaSet, PartitionGroup>();
        for (var topic : image.topics()) {
            for (var state : topic.partitions()) {
                groups.computeIfAbsent(of(image, topic.name(), state), _ -> new PartitionGroup())
                        .addPartitionOf(topic.name());
                if (groups.size() == MAX_GROUPS) {
                    groups.forEach(action);
                    groups.clear();
                }
            }
        }
        groups.forEach(action);
    }

    private static ReplicaSet of(ClusterImage image, String topic, PartitionState state) {
        int minInSync = MinInSyncReplicas.of(image, topic, state);
        var complete = state.eligibleLeaders().isEmpty()
                ? state.inSync()
                : Stream.concat(state.inSync().stream(), state.eligibleLeaders().stream())
                        .toList();
        return new ReplicaSet(
                state.hasLeader() ? state.inSync() : List.of(),
                minInSync,
                complete,
                state.target(),
                state.isReassigning()
                        ? MinInSyncReplicas.of(image, topic, state.target().size())
                        : minInSync);
    }
}
