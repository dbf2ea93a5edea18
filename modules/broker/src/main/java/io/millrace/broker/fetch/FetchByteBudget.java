package io.millrace.broker.fetch;

/// Distributes the maximum size of a Fetch response over the partitions that are read in one round. A partition
/// that waits for the disk is counted with the bytes that it is expected to return.
final class FetchByteBudget {

    private final int maxBytes;
    private long readBytes;
    private long expectedBytes;

    FetchByteBudget(int maxBytes) {
        this.maxBytes = maxBytes;
    }

    /// The bytes left for the next partition.
    int remainingBytes() {
        return (int) Math.max(0, maxBytes - readBytes - expectedBytes);
    }

    /// The bytes left if only those expected from the disk are counted, and not those that were read already.
    int remainingAfterExpected() {
        return (int) Math.max(0, maxBytes - expectedBytes);
    }

    /// Whether no partition has used any bytes yet.
    boolean isUnused() {
        return readBytes == 0 && expectedBytes == 0;
    }

    /// Counts the bytes of `partition`, which was read or is being read with the bytes that were left.
    void add(PartitionFetch partition) {
        if (partition.isReading()) expectedBytes += partition.expectedBytes();
        else if (partition.sizeBytes() > 0) readBytes += partition.sizeBytes();
        else if (expectedBytes > 0 && remainingBytes() == 0) partition.markSkipped();
    }
}
