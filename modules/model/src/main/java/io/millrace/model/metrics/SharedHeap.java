package io.millrace.model.metrics;

import java.util.List;
import java.util.function.LongSupplier;
import java.util.stream.Stream;

/// The limit for the partitions of a node and the state of its clients together. Their budgets add up to more than
/// the heap, because few nodes need all of them. Any thread may use it.
///
/// A dormant replica counts as little as it takes, and may have to wait for memory when it wakes.
///
/// At this limit every budget counts as full. A kind of state that takes very little is exempt, so that abandoned
/// state of one kind does not lock out all clients.
public final class SharedHeap {

    /// Is never full, and counts nothing.
    public static final SharedHeap UNLIMITED = new SharedHeap(0);

    /// The rest is for requests, caches and the node itself.
    public static final int MAX_HEAP_PERCENT = 80;

    /// A kind of state is exempt below this part of the heap.
    private static final int EXEMPT_DIVISOR = 128;

    private final long heapBytes;

    /// One for each kind of state. Replaced while the node starts, and read by every thread that admits state.
    private volatile List<LongSupplier> users = List.of();

    /// @param heapBytes 0 for no limit
    public SharedHeap(long heapBytes) {
        this.heapBytes = heapBytes;
    }

    /// Counts a kind of state from now on. Any thread calls `usedBytes`.
    public synchronized void track(LongSupplier usedBytes) {
        if (heapBytes > 0)
            users = Stream.concat(users.stream(), Stream.of(usedBytes)).toList();
    }

    /// Whether a kind of state that takes `usedBytes` may grow by `addedBytes`.
    public boolean admits(long usedBytes, long addedBytes) {
        return usedBytes + addedBytes < heapBytes / EXEMPT_DIVISOR || !isFullWith(addedBytes);
    }

    /// Whether the limit would be reached with so many more bytes.
    public boolean isFullWith(long addedBytes) {
        return addedBytes >= freeBytes();
    }

    /// How full a budget counts as that is itself used to `ownPercent`: at least 100 while the shared limit is
    /// reached.
    public long usedPercent(ClientState kind, long ownPercent) {
        if (heapBytes == 0 || admits(kind.budgetBytes(heapBytes) / 100 * ownPercent, 0)) return ownPercent;
        return Math.max(ownPercent, usedBytes() * 100 / limitBytes());
    }

    /// What is left below the limit; negative above it.
    public long freeBytes() {
        return heapBytes == 0 ? Long.MAX_VALUE : limitBytes() - usedBytes();
    }

    private long limitBytes() {
        return heapBytes * MAX_HEAP_PERCENT / 100;
    }

    private long usedBytes() {
        long bytes = 0;
        for (var user : users) bytes += user.getAsLong();
        return bytes;
    }

    /// The whole heap; 0 for no limit.
    public long heapBytes() {
        return heapBytes;
    }
}
