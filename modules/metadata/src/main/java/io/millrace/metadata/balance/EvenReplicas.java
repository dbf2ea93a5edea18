package io.millrace.metadata.balance;

import io.millrace.metadata.balance.Quantity.Pair;
import io.millrace.model.balance.Move;
import io.millrace.model.balance.MoveReason;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// Moves replicas from nodes that have more of them, or more data on their disks, than others.
///
/// Invariant: each move makes the nodes more even, in replicas and bytes together, so the moves come to an end.
/// Among such moves it prefers those that make the number of leaders more even: a new node leads its share at once.
final class EvenReplicas implements BalanceRule {

    private static final long MIB = 1L << 20;

    private static final int TOLERATED_REPLICAS = 2;
    private static final double TOLERATED_SHARE_OF_REPLICAS = 0.05;
    private static final long TOLERATED_BYTES = 64 * MIB;
    private static final double TOLERATED_SHARE_OF_BYTES = 0.08;

    /// Smaller improvements are rounding errors.
    private static final double MIN_IMPROVEMENT = 1e-9;

    /// The best of this many partitions moves.
    private static final int MAX_COMPARED = 200;

    private final PlannedCluster cluster;
    private final Quantity replicas;
    private final Quantity bytes;
    private final Quantity leaders;
    private final Map<PlannedNode, List<PlannedPartition>> movable;

    /// The pairs between which no partition [#canMove]. Finding that out takes a look at all replicas of the source.
    private final Set<Pair> blockedPairs = new HashSet<>();

    EvenReplicas(PlannedCluster cluster) {
        this.cluster = cluster;
        var nodes = cluster.availableNodes();
        long largestDisk =
                nodes.stream().mapToLong(node -> node.diskBytes(1)).max().orElse(1);
        this.replicas =
                new Quantity(nodes, PlannedNode::replicas, _ -> 1, TOLERATED_REPLICAS, TOLERATED_SHARE_OF_REPLICAS);
        this.bytes = new Quantity(
                nodes,
                PlannedNode::storedBytes,
                node -> node.diskBytes(largestDisk),
                TOLERATED_BYTES,
                TOLERATED_SHARE_OF_BYTES);
        this.leaders = EvenLeaders.leaders(nodes);
        this.movable = PlannedCluster.balanceableByNode(cluster.partitions());
    }

    @Override
    public @Nullable Move next() {
        var move = replicas.findMove(pair ->
                findMove(pair, pair.describe("node %d has %d replicas, node %d has %d", PlannedNode::replicas)));
        if (move != null) return move;
        return bytes.findMove(pair -> findMove(
                pair, pair.describe("node %d stores %d MiB, node %d stores %d MiB", node -> node.storedBytes() / MIB)));
    }

    /// Null if no partition improves the balance.
    private @Nullable Move findMove(Pair pair, String explanation) {
        var partition = blockedPairs.contains(pair) ? null : findBest(pair);
        if (partition == null) return null;
        // the next search begins behind this partition, so that the moves spread over all topics
        for (var node : partition.replicas()) movableOn(node).remove(partition);
        var move = cluster.move(partition, replicasAfter(partition, pair), MoveReason.UNEVEN_REPLICAS, explanation);
        for (var node : partition.replicas()) movableOn(node).add(partition);
        blockedPairs.removeIf(blocked -> canMove(partition, blocked));
        return move;
    }

    private List<PlannedPartition> movableOn(PlannedNode node) {
        return movable.computeIfAbsent(node, _ -> new ArrayList<>());
    }

    private static List<PlannedNode> replicasAfter(PlannedPartition partition, Pair pair) {
        return partition.replicas().stream()
                .map(node -> node == pair.source() ? pair.target() : node)
                .toList();
    }

    /// The partition whose move from one node to the other improves the balance most; null if none does.
    private @Nullable PlannedPartition findBest(Pair pair) {
        PlannedPartition best = null;
        double bestChange = Double.MAX_VALUE;
        int compared = 0;
        boolean isBlocked = true;
        for (var partition : movableOn(pair.source())) {
            if (compared == MAX_COMPARED) break;
            if (!canMove(partition, pair)) continue;
            isBlocked = false;
            double change = replicas.changeOfUnevenness(pair, 1)
                    + bytes.changeOfUnevenness(pair, (double) partition.sizeBytes());
            if (change >= -MIN_IMPROVEMENT) continue;
            compared++;
            if (partition.replicas().getFirst() == pair.source()) change += leaders.changeOfUnevenness(pair, 1);
            if (change < bestChange) {
                best = partition;
                bestChange = change;
            }
        }
        if (isBlocked) blockedPairs.add(pair);
        return best;
    }

    /// A move must not bring copies together in one rack, or fill a disk.
    private static boolean canMove(PlannedPartition partition, Pair pair) {
        var replicas = partition.replicas();
        if (!replicas.contains(pair.source()) || replicas.contains(pair.target())) return false;
        if (!pair.target().hasAmpleSpaceFor(partition.sizeBytes())) return false;
        boolean isSameRack = pair.source().rack().equals(pair.target().rack());
        return isSameRack
                || partition.copiesIn(pair.target().rack())
                        < partition.copiesIn(pair.source().rack());
    }
}
