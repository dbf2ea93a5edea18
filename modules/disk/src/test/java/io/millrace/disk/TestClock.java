package io.millrace.disk;

import io.millrace.model.Clock;
import java.util.concurrent.TimeUnit;

/// A clock that only advances when the test says so.
public final class TestClock implements Clock {

    private volatile long monotonicNs = 1_000_000_000;
    private volatile long wallMs = 1_700_000_000_000L;

    public TestClock() {}

    @Override
    public long monotonicNs() {
        return monotonicNs;
    }

    @Override
    public long wallMs() {
        return wallMs;
    }

    /// Advances both clocks.
    public synchronized void advance(long ms) {
        monotonicNs += TimeUnit.MILLISECONDS.toNanos(ms);
        wallMs += ms;
    }

    /// Changes the wall clock, forward or back, but not the monotonic clock.
    public synchronized void jumpWallClock(long ms) {
        wallMs += ms;
    }
}
