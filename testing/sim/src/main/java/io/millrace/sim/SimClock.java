package io.millrace.sim;

import io.millrace.model.Clock;
import java.util.concurrent.TimeUnit;

/// A clock that tests advance by hand.
public final class SimClock implements Clock {

    private long monotonicNs = 1_000_000_000;
    private long wallMs = 1_700_000_000_000L;

    public SimClock() {}

    @Override
    public long monotonicNs() {
        return monotonicNs;
    }

    @Override
    public long wallMs() {
        return wallMs;
    }

    /// The monotonic clock in milliseconds.
    long monotonicMs() {
        return TimeUnit.NANOSECONDS.toMillis(monotonicNs);
    }

    /// Advances both clocks.
    public void advance(long ms) {
        monotonicNs += TimeUnit.MILLISECONDS.toNanos(ms);
        wallMs += ms;
    }

    /// Sets the wall clock forward or back; the monotonic clock does not change.
    public void adjustWallClock(long ms) {
        wallMs += ms;
    }
}
