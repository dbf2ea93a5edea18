package io.millrace.coordinator.delay;

import java.util.function.LongSupplier;

/// Limits the heap for records that are due soon or being delivered, for several logs. Belongs to one event loop.
///
/// The [KeyFingerprints] of these logs may take a sixteenth more.
public final class DueRecordMemory {

    /// Records are delivered also on a node whose heap is full.
    private static final long MIN_BYTES = 2 << 20;

    private static final int KEYS_DIVISOR = 16;

    private final long maxBytes;
    private final LongSupplier freeBytes;
    private long limitBytes;
    private long usedBytes;
    private long keyBytes;

    /// With a fixed limit.
    public DueRecordMemory(long maxBytes) {
        this(maxBytes, () -> Long.MAX_VALUE);
    }

    /// @param freeBytes what partitions and the state of clients leave to this loop
    public DueRecordMemory(long maxBytes, LongSupplier freeBytes) {
        this.freeBytes = freeBytes;
        this.maxBytes = maxBytes;
        this.limitBytes = maxBytes;
    }

    /// From now on takes at most two thirds of the free heap. Called periodically.
    public void adjustLimit() {
        limitBytes = Math.min(maxBytes, Math.max(MIN_BYTES, freeBytes.getAsLong() / 3 * 2));
    }

    /// @param bytes negative to give back memory
    void use(long bytes) {
        usedBytes += bytes;
    }

    boolean tryUseForKeys(long bytes) {
        if (keyBytes + bytes > limitBytes / KEYS_DIVISOR) return false;
        keyBytes += bytes;
        return true;
    }

    void releaseKeys(long bytes) {
        keyBytes -= bytes;
    }

    /// The part of the limit that is used, from 0; above 1 if the last record was larger than the rest.
    double usedPart() {
        return (double) usedBytes / limitBytes;
    }
}
