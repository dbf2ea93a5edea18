package io.millrace.cli.plan;

import io.millrace.model.PartitionMemory;

/// What one machine can do.
///
/// @param cores                 of the processor
/// @param memoryBytes           of the machine
/// @param diskBytes             the size of its disks together
/// @param diskBytesPerSecond    that the disks write and sync
/// @param networkBytesPerSecond in each direction
record BrokerMachine(
        int cores, double memoryBytes, double diskBytes, double diskBytesPerSecond, double networkBytesPerSecond) {

    /// The rest of the memory is for the page cache.
    private static final double MAX_HEAP_SHARE = 0.25;

    double maxHeapBytes() {
        return memoryBytes * MAX_HEAP_SHARE;
    }

    /// In a cluster with so many partitions.
    long maxReplicas(long partitions) {
        return PartitionMemory.maxReplicas((long) maxHeapBytes(), partitions);
    }
}
