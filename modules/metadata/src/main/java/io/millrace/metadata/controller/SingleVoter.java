package io.millrace.metadata.controller;

import io.millrace.metadata.image.ClusterImage;
import io.millrace.metadata.image.ClusterLevel;
import io.millrace.metadata.image.Node;
import io.millrace.metadata.image.PartitionState;
import io.millrace.model.PartitionId;
import java.util.List;

/// Precautions for a cluster of several nodes with one voter. Whenever that voter starts, its disk may be from a
/// snapshot, and no other voter can tell it (docs/decisions/0066).
public final class SingleVoter {

    private SingleVoter() {}

    /// The state after a new process of `node` has registered: the voter skips all epochs that other nodes may know.
    static PartitionState onRegistered(ClusterImage image, int node, PartitionState state, long nowMs) {
        boolean mayBeKnown = isOnlyVoter(image, node) && !state.awaitsLeaderAfterRecovery();
        return mayBeKnown ? SkippedEpochs.skip(state, SkippedEpochs.clockSeconds(nowMs)) : state;
    }

    /// The first state of a partition that is added to a topic. An absent node may have a partition of that number.
    static PartitionState onAdded(ClusterImage image, PartitionState state, long nowMs) {
        boolean mayExist = image.nodes().stream().anyMatch(Node::isFenced)
                && image.properties().voters().stream().anyMatch(voter -> isOnlyVoter(image, voter));
        return mayExist ? SkippedEpochs.skip(state, SkippedEpochs.clockSeconds(nowMs)) : state;
    }

    /// Whether a running node must not go on from `own` to the voter's `current` image: the voter has restarted, and
    /// is behind, or would have another node delete a replica.
    public static boolean mayHaveGoneBack(ClusterImage own, ClusterImage current, int voter) {
        if (!isOnlyVoter(own, voter) || !current.properties().voters().equals(List.of(voter))) return false;
        if (current.index() < own.index()) return true;
        if (own.node(voter).map(Node::incarnation).equals(current.node(voter).map(Node::incarnation))) return false;
        for (var topic : own.topics()) {
            for (int index = 0; index < topic.partitions().size(); index++) {
                var others = topic.partitions().get(index).replicas().stream()
                        .filter(id -> id != voter)
                        .toList();
                var now = current.partition(new PartitionId(topic.id(), index));
                if (now.isPresent() && !now.get().replicas().containsAll(others)) return true;
            }
        }
        return false;
    }

    static boolean isOnlyVoter(ClusterImage image, int node) {
        return image.properties().voters().equals(List.of(node))
                && image.nodes().size() > 1
                && image.level().includes(ClusterLevel.VERIFIED_REPLICAS);
    }
}
