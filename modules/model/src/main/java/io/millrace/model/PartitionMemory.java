package io.millrace.model;

/// What partitions cost in the heap of a node, as measured. The controller refuses partitions by these figures, and
/// `millrace plan` sizes clusters by them.
public final class PartitionMemory {

    /// A replica without traffic.
    public static final long DORMANT_REPLICA_BYTES = 1_000;

    /// A replica whose log is open, however many records it has got: a leader with two followers and a consumer.
    public static final long ACTIVE_REPLICA_BYTES = 12_000;

    /// The metadata of a partition, which every node has.
    public static final long METADATA_BYTES = 75;

    /// How much of a heap partitions may take. All replicas count as active, since clients can wake all of them.
    public static final int MAX_HEAP_PERCENT = 75;

    private PartitionMemory() {}

    /// What a node's replicas and the cluster's partitions take without traffic.
    public static long dormantBytes(long replicas, long partitions) {
        return replicas * DORMANT_REPLICA_BYTES + partitions * METADATA_BYTES;
    }

    /// The smallest heap of a node with so many replicas, in a cluster with so many partitions.
    public static long minHeapBytes(long replicas, long partitions) {
        return Math.ceilDiv((replicas * ACTIVE_REPLICA_BYTES + partitions * METADATA_BYTES) * 100, MAX_HEAP_PERCENT);
    }

    /// How many replicas a heap holds in a cluster with so many partitions; negative if their metadata does not fit.
    public static long maxReplicas(long heapBytes, long partitions) {
        return Math.floorDiv(heapBytes * MAX_HEAP_PERCENT / 100 - partitions * METADATA_BYTES, ACTIVE_REPLICA_BYTES);
    }
}
