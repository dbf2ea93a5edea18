package io.millrace.queue.delay;

import io.millrace.replica.append.WithheldRecords;
import java.util.concurrent.Semaphore;

/// Limits the heap for delayed records that were taken out of their batches and are not stored yet. Belongs to the
/// loop of a shard, and counts the records of all its partitions.
final class DelayedRecordMemory {

    /// Much more than is stored at a time, unless `__delayed_records` is slow or not available.
    static final long MAX_BYTES = 16 << 20;

    /// What a record takes besides its contents.
    private static final int OVERHEAD_BYTES = 200;

    private final Semaphore largeBatches;
    private long usedBytes;

    /// @param largeBatches shared by all loops; a batch above the limit needs a permit
    DelayedRecordMemory(Semaphore largeBatches) {
        this.largeBatches = largeBatches;
    }

    /// Returns false if there is not enough left. The first batch may be larger than the limit.
    boolean reserve(long bytes) {
        if (usedBytes > 0 && usedBytes + bytes > MAX_BYTES) return false;
        if (bytes > MAX_BYTES && !largeBatches.tryAcquire()) return false;
        usedBytes += bytes;
        return true;
    }

    void release(long bytes) {
        if (bytes > MAX_BYTES) largeBatches.release();
        usedBytes -= bytes;
    }

    static long sizeOf(WithheldRecords withheld) {
        var compressed = withheld.compressed();
        long size = compressed == null ? 0 : compressed.batch().sizeBytes();
        for (var record : withheld.records()) size += record.sizeBytes() + OVERHEAD_BYTES;
        return size;
    }
}
