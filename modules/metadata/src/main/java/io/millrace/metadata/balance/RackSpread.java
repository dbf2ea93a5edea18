package io.millrace.metadata.balance;

import io.millrace.model.balance.Move;
import io.millrace.model.balance.MoveReason;
import java.util.Collections;
import java.util.Comparator;
import java.util.Iterator;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Spreads the copies of each partition evenly over the racks, so that a failed rack takes as few as possible.
final class RackSpread implements BalanceRule {

    private final PlannedCluster cluster;
    private final List<PlannedNode> availableNodes;
    private final boolean hasRacks;
    private final Iterator<PlannedPartition> remaining;

    RackSpread(PlannedCluster cluster) {
        this.cluster = cluster;
        this.availableNodes = cluster.availableNodes();
        this.hasRacks =
                availableNodes.stream().map(PlannedNode::rack).distinct().count() > 1;
        this.remaining = cluster.partitions().stream()
                .filter(PlannedPartition::canBeBalanced)
                .iterator();
    }

    @Override
    public @Nullable Move next() {
        while (hasRacks && remaining.hasNext()) {
            var partition = remaining.next();
            if (partition.racks() == partition.replicas().size()) continue;
            var move = spread(partition);
            if (move != null) return move;
        }
        return null;
    }

    /// Moves one copy out of the fullest rack. The last replica there moves, which is not the preferred leader.
    private @Nullable Move spread(PlannedPartition partition) {
        var replicas = partition.replicas();
        var byCopiesInRack = Comparator.comparingInt((PlannedNode node) -> partition.copiesIn(node.rack()));
        var source = Collections.max(replicas.reversed(), byCopiesInRack);
        int copies = partition.copiesIn(source.rack());
        var target = availableNodes.stream()
                .filter(node -> partition.copiesIn(node.rack()) < copies - 1 && !replicas.contains(node))
                .filter(node -> node.hasAmpleSpaceFor(partition.sizeBytes()))
                .min(byCopiesInRack.thenComparingInt(PlannedNode::replicas).thenComparingInt(PlannedNode::id))
                .orElse(null);
        if (target == null) return null;
        var rack = source.rack().isEmpty() ? "no rack" : "rack " + source.rack();
        return cluster.move(
                partition,
                replicas.stream().map(node -> node == source ? target : node).toList(),
                MoveReason.SAME_RACK,
                "two copies are in " + rack);
    }
}
