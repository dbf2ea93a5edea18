package io.millrace.request;

import io.millrace.model.metrics.Metrics;
import java.util.concurrent.atomic.AtomicLong;

/// Limits the heap that parsed requests take until their responses are sent, over all event loops. The frames as
/// received are not included; `net` limits those.
///
/// A request that would exceed the limit is refused and its connection closed, so requests cannot exhaust the
/// heap. Thread-safe.
public final class RequestMemory {

    /// The maximum heap that one parsed request may take, without records. For comparison: an OffsetCommit for
    /// 100,000 partitions takes 43 MiB.
    static final long MAX_PARSED_BYTES = 64 << 20;

    /// All requests together may take the maximum heap size divided by this.
    private static final int HEAP_DIVISOR = 4;

    private final long maxBytes;
    private final AtomicLong reservedBytes = new AtomicLong();

    private final RequestMemory ofNodes;

    /// @param maxBytes the limit for all requests of clients together
    public RequestMemory(long maxBytes, Metrics metrics) {
        this.maxBytes = maxBytes;
        var nodes = new RequestMemory(maxBytes / 2);
        this.ofNodes = nodes;
        metrics.gauge(
                "millrace_parsed_requests_bytes",
                "Heap taken by parsed requests until they are answered.",
                () -> reservedBytes.get() + nodes.reservedBytes.get());
    }

    private RequestMemory(long maxBytes) {
        this.maxBytes = maxBytes;
        this.ofNodes = this;
    }

    /// Further memory for the requests of nodes, so that clients cannot keep a follower from fetching.
    public RequestMemory ofNodes() {
        return ofNodes;
    }

    public static RequestMemory ofHeap(Metrics metrics) {
        return new RequestMemory(Runtime.getRuntime().maxMemory() / HEAP_DIVISOR, metrics);
    }

    /// The limit for one request.
    public long maxParsedBytes() {
        return Math.min(MAX_PARSED_BYTES, maxBytes);
    }

    /// The limit for all requests together.
    public long maxBytes() {
        return maxBytes;
    }

    /// Reserves `bytes`. False if that would exceed the limit: then nothing is reserved.
    public boolean tryReserve(long bytes) {
        long current;
        do {
            current = reservedBytes.get();
            if (current + bytes > maxBytes) return false;
        } while (!reservedBytes.compareAndSet(current, current + bytes));
        return true;
    }

    /// Reserves `bytes`, even above the limit.
    void reserve(long bytes) {
        reservedBytes.addAndGet(bytes);
    }

    /// Releases reserved bytes.
    public void release(long bytes) {
        long reserved = reservedBytes.addAndGet(-bytes);
        assert reserved >= 0 : "released more bytes than were reserved: " + reserved;
    }
}
