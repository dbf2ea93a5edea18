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

    /// @param amongEquals decides between equally suitable nodes
    public static <C extends ReplicaCandidate> Optional<C> select(
            Collection<C> candidates,
            Collection<? extends ReplicaCandidate> others,
            long sizeBytes,
            Comparator<? super C> amongEquals) {
        return candidates.stream()
                .filter(node -> node.takesReplicas() && node.hasSpaceFor(sizeBytes))
                .filter(node -> others.stream().noneMatch(other -> other.id() == node.id()))
                .min(Comparator.comparing((C node) -> node.fitness())
                        .thenComparingLong(node -> copiesInRack(node.rack(), others))
                        .thenComparingInt(ReplicaCandidate::replicas)
                        .thenComparingLong(ReplicaCandidate::storedBytes)
                        .thenComparing(amongEquals));
    }

    private static long copiesInRack(String rack, Collection<? extends ReplicaCandidate> nodes) {
        return nodes.stream().filter(node -> node.rack().equals(rack)).count();
    }
}
