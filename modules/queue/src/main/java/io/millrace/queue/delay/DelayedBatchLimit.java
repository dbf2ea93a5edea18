package io.millrace.queue.delay;

/// Limits the size of the delayed records of a batch: they are in memory without compression when they are stored,
/// and when they are delivered. A node accepts one large batch at a time: after an outage all may be due together.
///
/// The event loops and file threads of a node share it; its lock guards the fields.
final class DelayedBatchLimit {

    /// A batch is large above this part of the heap.
    private static final int HEAP_DIVISOR = 8;

    /// With the smallest heap, this covers the default of `max.decompressed.message.bytes`.
    private static final int MAX_HEAP_PERCENT = 26;

    /// For how long after its due time a large batch is taken to be in memory.
    static final long DELIVERY_MS = 10_000;

    private final long maxSmallBytes;
    private final long maxBytes;

    /// Recognizes the last large batch, whose producer may send it again.
    private long largeCrc;

    private long largeDueMs = Long.MIN_VALUE;

    /// @param heapBytes of the node; 0 for no limit
    DelayedBatchLimit(long heapBytes) {
        this.maxSmallBytes = heapBytes == 0 ? Long.MAX_VALUE : heapBytes / HEAP_DIVISOR;
        this.maxBytes = heapBytes * MAX_HEAP_PERCENT / 100;
    }

    /// Whether a batch may have delayed records of this size, the last of which is due at `dueMs`.
    boolean admit(long crc, long bytes, long dueMs, long nowMs) {
        return bytes <= maxSmallBytes || (bytes <= maxBytes && admitLarge(crc, dueMs, nowMs));
    }

    private synchronized boolean admitLarge(long crc, long dueMs, long nowMs) {
        if (crc != largeCrc && nowMs - DELIVERY_MS < largeDueMs) return false;
        largeCrc = crc;
        largeDueMs = dueMs;
        return true;
    }

    /// A batch was refused after its first records were admitted.
    synchronized void onRefused(long crc) {
        if (crc == largeCrc) largeDueMs = Long.MIN_VALUE;
    }

    /// The limit that records of this size have exceeded, for their producer.
    String describe(long bytes) {
        return bytes > maxBytes ? Long.toString(maxBytes) : maxSmallBytes + " while another large batch waits";
    }
}
