package io.millrace.sim.cluster;

import io.millrace.metadata.image.ClusterImage;
import io.millrace.metadata.image.MinInSyncReplicas;
import io.millrace.model.PartitionId;
import io.millrace.sim.workload.LossyTopicWorkload;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;
import java.util.stream.Stream;

/// The partitions whose replicas have all been dormant since their creation. They have no records, and no
/// [ReplicaSetChecker] keeps the [Nemesis] from their disks, so they too may need one of the [UncleanElections].
final class UnopenedPartitions {

    /// By partition: whether `min.insync.replicas` has ever been 1, or its topic is not synced.
    private final Map<PartitionId, Boolean> dependsOnOneDisk = new HashMap<>();

    private final Predicate<PartitionId> wasOpen;

    UnopenedPartitions(Predicate<PartitionId> wasOpen) {
        this.wasOpen = wasOpen;
    }

    void onImage(ClusterImage image) {
        for (var topic : image.topics()) {
            if (topic.name().equals(LossyTopicWorkload.TOPIC)) continue;
            for (int index = 0; index < topic.partitions().size(); index++) {
                var id = new PartitionId(topic.id(), index);
                if (wasOpen.test(id)) continue;
                int minInSync = MinInSyncReplicas.of(
                        image, topic.name(), topic.partitions().get(index));
                boolean depends = minInSync == 1 || InvariantChecker.isInPageCache(topic.name(), image);
                dependsOnOneDisk.merge(id, depends, Boolean::logicalOr);
            }
        }
    }

    /// @param lostDisks the nodes that have ever lost a disk
    Stream<PartitionId> forUncleanElection(ClusterImage image, List<Integer> lostDisks) {
        return dependsOnOneDisk.entrySet().stream()
                .filter(entry -> image.partition(entry.getKey())
                        .filter(state -> UncleanElections.isNeeded(state, lostDisks, entry.getValue()))
                        .isPresent())
                .map(Map.Entry::getKey)
                .filter(wasOpen.negate());
    }
}
