package io.millrace.tiering.access;

import io.millrace.metadata.image.ClusterImage;
import io.millrace.model.Clock;
import java.time.Duration;
import java.util.concurrent.TimeUnit;

/// Estimates the [StoreClock] between its ticks, by this node's monotonic clock. Belongs to one event loop.
public final class StoreTime {

    private final Clock clock;
    private final long tickMs;
    private long committedMs;
    private long seenNs;
    /// Whether this node has seen the clock advance. Before that, it does not know how old the last tick is.
    private boolean hasSeenTick;

    /// @param tick how often the clock is advanced
    public StoreTime(Clock clock, Duration tick) {
        this.clock = clock;
        this.tickMs = tick.toMillis();
        this.seenNs = clock.monotonicNs();
    }

    public void onImage(ClusterImage image, boolean isFirstImage) {
        long nowMs = image.remoteLogs().clock().nowMs();
        if (nowMs == committedMs) return;
        committedMs = nowMs;
        seenNs = clock.monotonicNs();
        hasSeenTick = !isFirstImage;
    }

    /// The time now, or a little earlier: what has expired by this time has really expired.
    public long nowMs() {
        return committedMs + TimeUnit.NANOSECONDS.toMillis(clock.monotonicNs() - seenNs);
    }

    /// The time of an event, or a little later: what is stamped with it does not expire early.
    ///
    /// @param eventNs on the monotonic clock
    public long stampMs(long eventNs) {
        return nowMs() + (hasSeenTick ? 0 : tickMs) - TimeUnit.NANOSECONDS.toMillis(clock.monotonicNs() - eventNs);
    }
}
