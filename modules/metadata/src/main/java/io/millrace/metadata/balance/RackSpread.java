package io.millrace.metadata.balance;

import io.millrace.model.balance.Move;
import io.millrace.model.balance.MoveReason;
import java.util.Collections;
import java.util.Comparator;
import java.util.Iterator;
import org.jspecify.annotations.Nullable;

/// Moves copies of a partition that share a rack to racks without one, so that a failed rack takes as few copies
/// as possible.
final class RackSpread implements BalanceRule {

    private final PlannedCluster cluster;
    private final long racks;
    private final Iterator<PlannedPartition> remaining;

    RackSpread(PlannedCluster cluster) {
        this.cluster = cluster;
        this.racks = cluster.availableNodes().stream()
                .map(PlannedNode::rack)
                .distinct()
                .count();
        this.remaining = cluster.partitions().stream()
                .filter(PlannedPartition::canBeBalanced)
                .iterator();
    }

    @Override
    public @Nullable Move next() {
        while (remaining.hasNext()) {
            var partition = remaining.next();
            if (partition.racks() >= Math.min(racks, partition.replicas().size())) continue;
            var move = spread(partition);
            if (move != null) return move;
        }
        return null;
    }

    /// Moves one copy. The last replica of the rack moves, which is not the preferred leader.
    private @Nullable Move spread(PlannedPartition partition) {
        var replicas = partition.replicas();
        var usedRacks = replicas.stream().map(PlannedNode::rack).toList();
        var source = replicas.reversed().stream()
                .filter(node -> Collections.frequency(usedRacks, node.rack()) > 1)
                .findFirst();
        var target = cluster.availableNodes().stream()
                .filter(node -> !usedRacks.contains(node.rack()) && node.hasAmpleSpaceFor(partition.sizeBytes()))
                .min(Comparator.comparingInt(PlannedNode::replicas).thenComparingInt(PlannedNode::id));
        if (source.isEmpty() || target.isEmpty()) return null;
        var from = source.get();
        var to = target.get();
        return cluster.move(
                partition,
                replicas.stream().map(node -> node == from ? to : node).toList(),
                MoveReason.SAME_RACK,
                "two copies are in %s".formatted(from.rack().isEmpty() ? "no rack" : "rack " + from.rack()));
    }
}
