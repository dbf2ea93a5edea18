package io.millrace.metadata.controller;

import io.millrace.metadata.image.ClusterImage;
import io.millrace.metadata.image.PartitionState;
import io.millrace.metadata.placement.TargetSelection;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/// Moves new partitions that their only replica has not confirmed ([PartitionState#isUnconfirmed]) to other nodes.
///
/// The controller learns only after some time that a node is gone. So it may place a partition on a node that has
/// already lost its disk, or loses it before it opens the partition. Without another node, such a partition would
/// have no leader until somebody gives up its records, although it never had any.
final class UnconfirmedPartitions {

    private final ClusterImage image;

    /// All nodes with their replicas. Null before the first move, since counting the replicas takes time.
    private @Nullable List<PlacementNode> nodes;

    /// @param image with the changed node
    UnconfirmedPartitions(ClusterImage image) {
        this.image = image;
    }

    /// The partition on another active node. Empty if it is confirmed, or there is no such node.
    Optional<PartitionState> move(PartitionState state) {
        if (!state.isUnconfirmed()) return Optional.empty();
        if (nodes == null) nodes = PlacementNode.withReplicas(image);
        var active = nodes.stream().filter(PlacementNode::isActive).toList();
        var current = nodes.stream()
                .filter(node -> state.replicas().contains(node.id()))
                .toList();
        return TargetSelection.select(active, current, 0).map(target -> {
            target.addReplica();
            return PartitionState.ofReplicas(List.of(target.id()))
                    .asUnconfirmed()
                    .asSuccessorOf(state);
        });
    }
}
