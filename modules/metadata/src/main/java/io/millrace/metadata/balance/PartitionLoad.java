package io.millrace.metadata.balance;

/// What one replica of a partition costs its node.
///
/// @param sizeBytes  the size of the log on disk
/// @param traffic    [Traffic#UNKNOWN] for a follower, unless it was the leader a moment ago
/// @param isDiskFull whether the disk that the replica is on takes no more records
public record PartitionLoad(long sizeBytes, Traffic traffic, boolean isDiskFull) {

    static final PartitionLoad NONE = new PartitionLoad(0);

    /// With unknown traffic, on a disk with space.
    public PartitionLoad(long sizeBytes) {
        this(sizeBytes, Traffic.UNKNOWN, false);
    }
}
