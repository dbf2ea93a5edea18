package io.millrace.metadata.image;

import java.util.List;

/// A reassignment of a partition's replicas that is in progress (KIP-455). [PartitionState#replicas] then has the
/// target replicas in their order, followed by those that leave.
///
/// @param original the replicas before the reassignment, to which a cancelled one returns; empty only in [#NONE]
/// @param removing the replicas that leave when the target replicas are in sync
public record ReplicaMove(List<Integer> original, List<Integer> removing) {

    /// The replicas are not being reassigned.
    public static final ReplicaMove NONE = new ReplicaMove(List.of(), List.of());

    public ReplicaMove {
        original = List.copyOf(original);
        removing = List.copyOf(removing);
    }

    public boolean isInProgress() {
        return !original.isEmpty();
    }
}
