package io.millrace.queue.delivery;

import io.millrace.model.metrics.MemoryAccount;
import java.util.concurrent.atomic.AtomicLong;

/// The heap that all share groups of a node use to know the keys and priorities of their backlog. All event loops
/// share it.
public final class LookaheadMemory {
    private static final long HEAP_DIVISOR = 4;

    /// The lookahead leaves this part of the heap to state that cannot do without it.
    private static final long LEFT_FREE_DIVISOR = 8;

    private final long maxBytes;
    private final MemoryAccount account;
    private final AtomicLong usedBytes = new AtomicLong();

    /// @param maxBytes may be exceeded by one read of each group, and by the least that each group needs
    LookaheadMemory(long maxBytes, MemoryAccount account) {
        this.maxBytes = maxBytes;
        this.account = account;
        account.track(usedBytes::get);
    }

    /// A quarter of the heap, as far as other state leaves it.
    public static LookaheadMemory in(MemoryAccount account) {
        return new LookaheadMemory(
                account.heapBytes() == 0 ? Long.MAX_VALUE : account.heapBytes() / HEAP_DIVISOR, account);
    }

    /// Whether a group that has `ownBytes` may take more. It leaves at least a quarter as much to other groups.
    boolean hasRoom(long ownBytes) {
        return maxBytes - usedBytes.get() > ownBytes / 4
                && !account.isFullWith(account.heapBytes() / LEFT_FREE_DIVISOR);
    }

    void add(long bytes) {
        usedBytes.addAndGet(bytes);
    }
}
