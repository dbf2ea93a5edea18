package io.millrace.metadata.placement;

/// A node that may get a new replica of a partition.
public interface ReplicaCandidate {

    int id();

    /// Empty if the node has none.
    String rack();

    NodeFitness fitness();

    /// Whether the operator allows it; see [NodeSettings#takesReplicas()].
    boolean takesReplicas();

    /// The number of replicas that count when nodes are compared.
    int replicas();

    /// The size of its replicas; 0 if unknown.
    long storedBytes();

    /// Whether a replica of this size fits on its disk. True if that is unknown.
    boolean hasSpaceFor(long sizeBytes);
}
