package io.millrace.metadata.placement;

import java.util.Collection;
import java.util.Comparator;
import java.util.Optional;

/// Chooses the node for a new replica of a partition.
///
/// Cordoned nodes, nodes that are being emptied, and nodes without enough space get none. Of the others, these are
/// preferred, in this order:
///
/// 1. nodes that may lead, then drained ones, then those about to stop, then those that are down
/// 2. nodes in racks with the fewest copies of the partition
/// 3. nodes with the fewest replicas
/// 4. nodes with the least data
public final class TargetSelection {

    private TargetSelection() {}

    /// Of equally suitable nodes, the one with the lowest id.
    ///
    /// @param others the nodes that have or keep a copy
    public static <C extends ReplicaCandidate> Optional<C> select(
            Collection<C> candidates, Collection<? extends ReplicaCandidate> others, long sizeBytes) {
        return select(candidates, others, sizeBytes, Comparator.comparingInt(ReplicaCandidate::id));
    }

    /// @param amongEquals decides between equally suitable nodes; if it does not, the first is chosen
    public static <C extends ReplicaCandidate> Optional<C> select(
            Collection<C> candidates,
            Collection<? extends ReplicaCandidate> others,
            long sizeBytes,
            Comparator<? super C> amongEquals) {
        C best = null;
        int bestCopies = 0;
        for (var node : candidates) {
            if (!node.takesReplicas() || !node.hasSpaceFor(sizeBytes) || isAmong(node, others)) continue;
            int copies = copiesInRack(node.rack(), others);
            if (best != null) {
                int order = node.fitness().compareTo(best.fitness());
                if (order == 0) order = Integer.compare(copies, bestCopies);
                if (order == 0) order = Integer.compare(node.replicas(), best.replicas());
                if (order == 0) order = Long.compare(node.storedBytes(), best.storedBytes());
                if (order == 0) order = amongEquals.compare(node, best);
                if (order >= 0) continue;
            }
            best = node;
            bestCopies = copies;
        }
        return Optional.ofNullable(best);
    }

    private static boolean isAmong(ReplicaCandidate node, Collection<? extends ReplicaCandidate> nodes) {
        for (var other : nodes) if (other.id() == node.id()) return true;
        return false;
    }

    private static int copiesInRack(String rack, Collection<? extends ReplicaCandidate> nodes) {
        int copies = 0;
        for (var node : nodes) if (node.rack().equals(rack)) copies++;
        return copies;
    }
}
