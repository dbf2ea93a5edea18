package io.millrace.tiering.access;

import io.millrace.metadata.image.StoreClock;
import io.millrace.model.Clock;
import java.time.Duration;
import java.util.concurrent.TimeUnit;

/// Estimates the [StoreClock] between its ticks, by this node's monotonic clock. Belongs to one event loop.
///
/// Invariant: no estimate is more than a tick after the committed clock, so the clock stands still while it cannot
/// be advanced. If it made up for that later, what a restarted node has stamped meanwhile would expire early.
public final class StoreTime {

    private final Clock clock;
    private final long tickMs;
    private long committedMs;
    private long seenNs;

    /// @param tick how often the clock is advanced
    public StoreTime(Clock clock, Duration tick) {
        this.clock = clock;
        this.tickMs = tick.toMillis();
        this.seenNs = clock.monotonicNs();
    }

    /// A new image has this clock.
    public void onCommitted(StoreClock committed) {
        long nowMs = committed.nowMs();
        if (nowMs == committedMs) return;
        committedMs = nowMs;
        seenNs = clock.monotonicNs();
    }

    /// The time now, or a little earlier: what has expired by this time has really expired.
    public long nowMs() {
        return committedMs + Math.min(tickMs, msSince(seenNs));
    }

    /// The time of an event, or a little later: what is stamped with it does not expire early.
    ///
    /// @param eventNs on the monotonic clock
    public long stampMs(long eventNs) {
        return committedMs + Math.max(tickMs, msSince(seenNs)) - msSince(eventNs);
    }

    private long msSince(long thenNs) {
        return TimeUnit.NANOSECONDS.toMillis(clock.monotonicNs() - thenNs);
    }
}
