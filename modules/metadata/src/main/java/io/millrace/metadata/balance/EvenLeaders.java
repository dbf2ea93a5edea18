package io.millrace.metadata.balance;

import io.millrace.metadata.balance.Quantity.Pair;
import io.millrace.model.balance.Move;
import io.millrace.model.balance.MoveReason;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// Makes another replica the preferred leader where a node leads more partitions, or more traffic, than others.
/// Nothing is copied; leadership follows at the next election of preferred leaders.
///
/// Invariant: each move makes the nodes more even, in partitions, bytes and requests together, so the moves come
/// to an end.
final class EvenLeaders implements BalanceRule {

    private static final long KIB = 1L << 10;

    private static final int TOLERATED_LEADERS = 2;
    private static final long TOLERATED_BYTES_PER_SECOND = 256 * KIB;
    private static final long TOLERATED_REQUESTS_PER_SECOND = 1_000;
    private static final double TOLERATED_SHARE_OF_LEADERS = 0.1;

    /// Less than the target of 10%, because measured rates are not exact.
    private static final double TOLERATED_SHARE_OF_TRAFFIC = 0.08;

    /// Where both cannot be even, traffic matters much more than the number of partitions.
    private static final double WEIGHT_OF_LEADERS = 1.0 / 16;

    /// No leader moves because of traffic while that of a larger share of the partitions with records is unknown.
    private static final double MAX_UNKNOWN_SHARE = 0.05;

    /// Smaller improvements are rounding errors.
    private static final double MIN_IMPROVEMENT = 1e-9;

    private final PlannedCluster cluster;
    private final Quantity leaders;
    private final Quantity bytes;
    private final Quantity requests;
    private final Map<PlannedNode, List<PlannedPartition>> movable;

    /// The partitions that a node has in common with each other node. These moves do not change them.
    private final Map<PlannedNode, Map<PlannedNode, List<PlannedPartition>>> common = new HashMap<>();

    private final boolean isTrafficKnown;

    EvenLeaders(PlannedCluster cluster) {
        this.cluster = cluster;
        var nodes = cluster.availableNodes();
        this.leaders = leaders(nodes);
        this.requests = new Quantity(
                nodes,
                PlannedNode::ledRequestsPerSecond,
                _ -> 1,
                TOLERATED_REQUESTS_PER_SECOND,
                TOLERATED_SHARE_OF_TRAFFIC);
        this.bytes = new Quantity(
                nodes, PlannedNode::ledBytesPerSecond, _ -> 1, TOLERATED_BYTES_PER_SECOND, TOLERATED_SHARE_OF_TRAFFIC);
        this.movable = PlannedCluster.balanceableByNode(cluster.partitions());
        this.isTrafficKnown = isTrafficKnown(cluster.partitions());
    }

    /// After a restart, the partitions of a node seem idle until their leaders have measured them.
    private static boolean isTrafficKnown(List<PlannedPartition> partitions) {
        var withRecords = partitions.stream()
                .filter(partition -> partition.sizeBytes() > 0)
                .toList();
        long unknown = withRecords.stream()
                .filter(partition -> !partition.isTrafficKnown())
                .count();
        return unknown <= withRecords.size() * MAX_UNKNOWN_SHARE;
    }

    /// How many partitions each node leads.
    static Quantity leaders(List<PlannedNode> nodes) {
        return new Quantity(nodes, PlannedNode::leaders, _ -> 1, TOLERATED_LEADERS, TOLERATED_SHARE_OF_LEADERS);
    }

    @Override
    public @Nullable Move next() {
        var move = leaders.findMove(pair ->
                findMove(pair, pair.describe("node %d leads %d partitions, node %d leads %d", PlannedNode::leaders)));
        if (move != null || !isTrafficKnown) return move;
        move = bytes.findMove(pair -> findMove(
                pair,
                pair.describe(
                        "node %d serves %d KiB/s, node %d serves %d KiB/s", node -> node.ledBytesPerSecond() / KIB)));
        if (move != null) return move;
        return requests.findMove(pair -> findMove(
                pair,
                pair.describe("node %d serves %d requests/s, node %d serves %d", PlannedNode::ledRequestsPerSecond)));
    }

    /// Null if no partition improves the balance.
    private @Nullable Move findMove(Pair pair, String explanation) {
        var partition = findBest(pair);
        if (partition == null) return null;
        var replicas = new ArrayList<>(partition.replicas());
        replicas.remove(pair.target());
        replicas.addFirst(pair.target());
        return cluster.move(partition, replicas, MoveReason.UNEVEN_LEADERS, explanation);
    }

    /// The partition whose new leader improves the balance most; null if none does.
    private @Nullable PlannedPartition findBest(Pair pair) {
        PlannedPartition best = null;
        double bestChange = -MIN_IMPROVEMENT;
        var byTarget = common.computeIfAbsent(pair.source(), this::commonPartitions);
        for (var partition : byTarget.getOrDefault(pair.target(), List.of())) {
            if (partition.replicas().getFirst() != pair.source()) continue;
            double change = WEIGHT_OF_LEADERS * leaders.changeOfUnevenness(pair, 1)
                    + bytes.changeOfUnevenness(
                            pair, (double) partition.traffic().bytesPerSecond())
                    + requests.changeOfUnevenness(
                            pair, (double) partition.traffic().requestsPerSecond());
            if (change < bestChange) {
                best = partition;
                bestChange = change;
            }
        }
        return best;
    }

    private Map<PlannedNode, List<PlannedPartition>> commonPartitions(PlannedNode node) {
        return PlannedCluster.balanceableByNode(movable.getOrDefault(node, List.of()));
    }
}
