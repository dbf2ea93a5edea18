package io.millrace.metadata.balance;

import io.millrace.metadata.placement.TargetSelection;
import io.millrace.model.balance.BalancePlan;
import io.millrace.model.balance.Move;
import io.millrace.model.balance.MoveReason;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Moves the replicas of nodes that an operator empties: to the one node that is to replace it, or to those that
/// [TargetSelection] chooses. The new replica takes the place of the old one, so a preferred leader is replaced by
/// one. If the operator permits it, a partition that all other nodes have gets one copy less.
final class EmptiedNodes implements BalanceRule {

    private static final long MIB = 1L << 20;

    private final PlannedCluster cluster;
    private final Iterator<PlannedPartition> remaining;
    private final List<String> obstacles = new ArrayList<>();
    private final List<String> withoutLeader = new ArrayList<>();

    EmptiedNodes(PlannedCluster cluster) {
        this.cluster = cluster;
        boolean isNeeded = cluster.nodes().stream().anyMatch(PlannedNode::isEmptied);
        this.remaining = isNeeded
                ? cluster.partitions().iterator()
                : List.<PlannedPartition>of().iterator();
    }

    /// Why replicas stay where they are, as far as the moves have been planned.
    List<String> obstacles() {
        boolean isAlone = cluster.nodes().stream().anyMatch(PlannedNode::isEmptied)
                && cluster.availableNodes().isEmpty();
        if (isAlone) return List.of("no other node takes replicas");
        return Stream.concat(obstacles.stream(), withoutLeader.stream())
                .limit(BalancePlan.MAX_OBSTACLES)
                .toList();
    }

    @Override
    public @Nullable Move next() {
        while (remaining.hasNext()) {
            var partition = remaining.next();
            var emptied =
                    partition.replicas().stream().filter(PlannedNode::isEmptied).findFirst();
            if (emptied.isEmpty()) continue;
            var move = moveFrom(emptied.get(), partition);
            if (move != null) return move;
        }
        return null;
    }

    /// A partition that is already moving follows when that move is complete.
    private @Nullable Move moveFrom(PlannedNode source, PlannedPartition partition) {
        if (!partition.hasLeader()) {
            addObstacle(withoutLeader, partition, BalancePlan.NO_LEADER);
            return null;
        }
        if (!partition.canBeCopied()) return null;
        var target = selectTarget(source, partition);
        if (target.isEmpty() && source.mayReduceCopies() && isOnAllOthers(partition)) {
            var others =
                    partition.replicas().stream().filter(node -> node != source).toList();
            var explanation = "node %d is being emptied, and all others have a copy".formatted(source.id());
            return cluster.move(partition, others, MoveReason.EMPTIED_NODE, explanation);
        }
        if (target.isEmpty()) {
            addObstacle(obstacles, partition, whyNoTarget(source, partition));
            return null;
        }
        var replicas = partition.replicas().stream()
                .map(node -> node == source ? target.get() : node)
                .toList();
        return cluster.move(
                partition, replicas, MoveReason.EMPTIED_NODE, "node %d is being emptied".formatted(source.id()));
    }

    /// The successor of the node, unless it has a copy already or is gone; then any other node.
    private Optional<PlannedNode> selectTarget(PlannedNode source, PlannedPartition partition) {
        var successor = source.successor().flatMap(cluster::findNode).filter(node -> !node.isLost());
        if (successor.isPresent() && !partition.replicas().contains(successor.get()))
            return successor.filter(node -> node.isAvailable() && node.hasSpaceFor(partition.sizeBytes()));
        var staying =
                partition.replicas().stream().filter(node -> !node.isEmptied()).toList();
        return TargetSelection.select(cluster.availableNodes(), staying, partition.sizeBytes());
    }

    /// Whether every node that stays has a copy. One that is down for now counts: it could take a copy later.
    private boolean isOnAllOthers(PlannedPartition partition) {
        var staying = cluster.nodes().stream()
                .filter(node -> !node.isEmptied() && !node.isLost())
                .toList();
        return !staying.isEmpty() && partition.replicas().containsAll(staying);
    }

    private String whyNoTarget(PlannedNode source, PlannedPartition partition) {
        var successor = source.successor().flatMap(cluster::findNode);
        if (successor.isPresent() && !successor.get().isAvailable())
            return "waits for node %d, which takes no replicas: it %s"
                    .formatted(successor.get().id(), successor.get().whyUnavailable());
        var available = cluster.availableNodes();
        if (available.stream().allMatch(partition.replicas()::contains))
            return "has %d copies, and only %d other nodes take replicas"
                    .formatted(partition.replicas().size(), available.size());
        return "has %d MiB, and no node that could take it has the space".formatted(partition.sizeBytes() / MIB);
    }

    private static void addObstacle(List<String> obstacles, PlannedPartition partition, String why) {
        if (obstacles.size() < BalancePlan.MAX_OBSTACLES)
            obstacles.add("%s-%d %s".formatted(partition.topic(), partition.id().index(), why));
    }
}
