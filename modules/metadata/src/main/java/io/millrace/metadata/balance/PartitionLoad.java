package io.millrace.metadata.balance;

/// What one replica of a partition costs its node.
///
/// @param sizeBytes  the size of the log on disk
/// @param traffic    [Traffic#UNKNOWN] for a follower, unless it was the leader a moment ago
/// @param isDiskFull whether the disk that the replica is on takes no more records
/// @param store      that of the node if the partition is tiered, else [StoreHealth#UNKNOWN]
public record PartitionLoad(long sizeBytes, Traffic traffic, boolean isDiskFull, StoreHealth store) {

    static final PartitionLoad NONE = new PartitionLoad(0);

    /// Of a partition that is not tiered.
    public PartitionLoad(long sizeBytes, Traffic traffic, boolean isDiskFull) {
        this(sizeBytes, traffic, isDiskFull, StoreHealth.UNKNOWN);
    }

    /// With unknown traffic, on a disk with space.
    public PartitionLoad(long sizeBytes) {
        this(sizeBytes, Traffic.UNKNOWN, false);
    }
}
