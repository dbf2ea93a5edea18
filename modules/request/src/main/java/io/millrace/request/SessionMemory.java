package io.millrace.request;

import io.millrace.model.metrics.MemoryAccount;
import java.util.concurrent.atomic.AtomicLong;

/// Counts the fetch sessions or the share sessions of a node in its [MemoryAccount]. All event loops share it.
public final class SessionMemory {

    private final MemoryAccount heap;
    private final AtomicLong usedBytes = new AtomicLong();

    public SessionMemory(MemoryAccount heap) {
        this.heap = heap;
        heap.track(usedBytes::get);
    }

    /// Whether the sessions may get so many more partitions. Always true if they do not grow.
    public boolean admits(int partitions) {
        return partitions <= 0 || heap.admits(usedBytes.get(), partitions * SessionLimits.SESSION_BYTES_PER_PARTITION);
    }

    /// The sessions have got so many more partitions; negative for fewer.
    public void onResized(int partitions) {
        if (partitions != 0) usedBytes.addAndGet(partitions * SessionLimits.SESSION_BYTES_PER_PARTITION);
    }
}
