package io.millrace.metadata.balance;

import io.millrace.metadata.placement.TargetSelection;
import io.millrace.model.balance.Move;
import io.millrace.model.balance.MoveReason;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.Iterator;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Makes the copies that partitions lack: those that their replication factor asks for, and those on lost nodes.
/// Partitions with the fewest copies come first.
final class MissingCopies implements BalanceRule {

    private final PlannedCluster cluster;
    private final Iterator<PlannedPartition> remaining;

    MissingCopies(PlannedCluster cluster) {
        this.cluster = cluster;
        this.remaining = cluster.partitions().stream()
                .filter(partition -> partition.canBeCopied() && lacksCopies(partition))
                .sorted(Comparator.comparingInt(
                        partition -> keptReplicas(partition).size()))
                .iterator();
    }

    private static boolean lacksCopies(PlannedPartition partition) {
        for (var node : partition.replicas()) if (node.isLost()) return true;
        return partition.replicas().size() < wantedCopies(partition);
    }

    /// A partition with more copies than its replication factor keeps them.
    private static int wantedCopies(PlannedPartition partition) {
        return Math.max(partition.factor(), partition.replicas().size());
    }

    private static List<PlannedNode> keptReplicas(PlannedPartition partition) {
        return partition.replicas().stream().filter(node -> !node.isLost()).toList();
    }

    @Override
    public @Nullable Move next() {
        while (remaining.hasNext()) {
            var move = complete(remaining.next());
            if (move != null) return move;
        }
        return null;
    }

    /// Adds as many copies as there are nodes for. A copy on a lost node is given up only for another one.
    private @Nullable Move complete(PlannedPartition partition) {
        var before = partition.replicas();
        var kept = keptReplicas(partition);
        var replicas = new ArrayList<>(kept);
        while (replicas.size() < wantedCopies(partition)) {
            var target = TargetSelection.select(cluster.availableNodes(), replicas, partition.sizeBytes());
            if (target.isEmpty()) break;
            replicas.add(target.get());
        }
        if (replicas.size() == kept.size()) return null;
        int missing = Math.max(0, before.size() - replicas.size());
        before.stream().filter(PlannedNode::isLost).limit(missing).forEach(replicas::add);
        return kept.size() < before.size()
                ? cluster.move(partition, replicas, MoveReason.LOST_NODE, lostNodes(before) + " is gone")
                : cluster.move(
                        partition,
                        replicas,
                        MoveReason.MISSING_COPIES,
                        "it has %d of %d copies".formatted(before.size(), wantedCopies(partition)));
    }

    private static String lostNodes(List<PlannedNode> replicas) {
        return replicas.stream()
                .filter(PlannedNode::isLost)
                .map(node -> "node " + node.id())
                .reduce((a, b) -> a + " and " + b)
                .orElseThrow();
    }
}
