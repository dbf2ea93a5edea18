package io.millrace.coordinator.delay;

import java.util.function.LongSupplier;
import java.util.function.Supplier;

/// Limits the heap for records that are due soon or being delivered, for all logs of a node. Its event loops share
/// it.
///
/// The [KeyFingerprints] of these logs may take an eighth more.
public final class DueRecordMemory {

    /// Records are delivered also on a node whose heap is full.
    private static final long MIN_BYTES = 2 << 20;

    /// The rest of the free heap is for large records, and for the batches that are built from the records.
    private static final int FREE_HEAP_DIVISOR = 8;

    private static final int KEYS_DIVISOR = 8;

    /// A number of bytes. The runtime makes it atomic, since this module knows no threads.
    @FunctionalInterface
    public interface Counter {
        long addAndGet(long bytes);
    }

    static final class LocalCounter implements Counter {
        private long count;

        @Override
        public long addAndGet(long bytes) {
            count += bytes;
            return count;
        }
    }

    private final long maxBytes;
    private final LongSupplier freeBytes;
    private final Counter usedBytes;
    private final Counter keyBytes;

    /// Written and read by all event loops.
    private volatile long limitBytes;

    /// With a fixed limit, for one thread.
    public DueRecordMemory(long maxBytes) {
        this(maxBytes, () -> Long.MAX_VALUE, LocalCounter::new);
    }

    /// @param freeBytes the heap that partitions and the state of clients leave
    public DueRecordMemory(long maxBytes, LongSupplier freeBytes, Supplier<Counter> counters) {
        this.maxBytes = maxBytes;
        this.freeBytes = freeBytes;
        this.usedBytes = counters.get();
        this.keyBytes = counters.get();
        adjustLimit();
    }

    /// Lets the limit follow the free heap. Called periodically.
    public void adjustLimit() {
        limitBytes = Math.min(maxBytes, Math.max(MIN_BYTES, freeBytes.getAsLong() / FREE_HEAP_DIVISOR));
    }

    /// What the records and the keys take.
    public long usedBytes() {
        return usedBytes.addAndGet(0) + keyBytes.addAndGet(0);
    }

    /// @param bytes negative to give back memory
    void use(long bytes) {
        usedBytes.addAndGet(bytes);
    }

    /// Reserves memory unless the limit was reached before. Of two loops that ask at once, one sees the other.
    boolean tryUse(long bytes) {
        if (usedBytes.addAndGet(bytes) - bytes < limitBytes) return true;
        use(-bytes);
        return false;
    }

    boolean tryUseForKeys(long bytes) {
        if (keyBytes.addAndGet(bytes) <= limitBytes / KEYS_DIVISOR) return true;
        releaseKeys(bytes);
        return false;
    }

    void releaseKeys(long bytes) {
        keyBytes.addAndGet(-bytes);
    }

    /// The part of the limit that is used, from 0; above 1 if the last record was larger than the rest.
    double usedPart() {
        return (double) usedBytes.addAndGet(0) / limitBytes;
    }
}
