package io.millrace.disk;

import java.util.concurrent.TimeUnit;

/// Remembers from which position on a file is probably in the page cache, so that reads there need not go
/// through a file thread. Without this, consumers that catch up through cached pages would take that detour
/// for every read.
///
/// The page cache evicts the oldest pages first. If a read was fast enough to have been cached, everything
/// after it in the file is assumed to be cached for the next five seconds. Thread-safe.
public final class PageCacheResidency {

    /// How long the result of a read is valid.
    private static final long VALIDITY_NS = TimeUnit.SECONDS.toNanos(5);

    /// A read from a disk has a longer latency than this.
    private static final long MAX_LATENCY_NS = 50_000;

    /// A lower throughput (4 GB/s) may be that of a disk.
    private static final long MIN_BYTES_PER_NS = 4;

    private record CachedRange(long fromBytes, long untilNs) {}

    private volatile CachedRange cachedRange = new CachedRange(Long.MAX_VALUE, 0);

    /// Call this after `lengthBytes` from `positionBytes` on were read. It took `durationNs`, until `nowNs`.
    public void onRead(long positionBytes, long lengthBytes, long durationNs, long nowNs) {
        if (durationNs > MAX_LATENCY_NS + lengthBytes / MIN_BYTES_PER_NS) return;
        cachedRange = new CachedRange(positionBytes, nowNs + VALIDITY_NS);
    }

    /// Whether everything from `positionBytes` on is probably in the page cache.
    public boolean isResident(long positionBytes, long nowNs) {
        var current = cachedRange;
        return positionBytes >= current.fromBytes() && nowNs - current.untilNs() < 0;
    }
}
