package io.millrace.queue.delivery;

import java.util.concurrent.atomic.AtomicLong;

/// The heap that all share groups of a node use to know the keys and priorities of their backlog. All event loops
/// share it.
public final class LookaheadMemory {
    private static final long HEAP_DIVISOR = 4;

    private final long maxBytes;
    private final AtomicLong usedBytes = new AtomicLong();

    /// @param maxBytes may be exceeded by one read of each group, and by the least that each group needs
    public LookaheadMemory(long maxBytes) {
        this.maxBytes = maxBytes;
    }

    /// A quarter of the heap.
    public static LookaheadMemory forHeap() {
        return new LookaheadMemory(Runtime.getRuntime().maxMemory() / HEAP_DIVISOR);
    }

    /// Whether a group that has `ownBytes` may take more. It leaves at least a quarter as much to other groups.
    boolean hasRoom(long ownBytes) {
        return maxBytes - usedBytes.get() > ownBytes / 4;
    }

    void add(long bytes) {
        usedBytes.addAndGet(bytes);
    }
}
