package io.millrace.coordinator.delay;

/// Limits the heap for records that are due soon or being delivered, for several logs. Belongs to one event loop.
public final class DueRecordMemory {

    private final long maxBytes;
    private long usedBytes;

    public DueRecordMemory(long maxBytes) {
        this.maxBytes = maxBytes;
    }

    /// @param bytes negative to give back memory
    void use(long bytes) {
        usedBytes += bytes;
    }

    /// The part of the limit that is used, from 0; above 1 if the last record was larger than the rest.
    double usedPart() {
        return (double) usedBytes / maxBytes;
    }
}
