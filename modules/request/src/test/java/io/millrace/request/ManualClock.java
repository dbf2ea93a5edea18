package io.millrace.request;

import io.millrace.model.Clock;
import java.util.concurrent.TimeUnit;

/// A clock that only advances when a test calls [#advance].
public final class ManualClock implements Clock {

    private long nowNs = 5;
    private long wallClockErrorMs;

    public void advance(long ms) {
        nowNs += TimeUnit.MILLISECONDS.toNanos(ms);
    }

    /// Changes only the wall clock, like an administrator or a wrong time server.
    public void jump(long ms) {
        wallClockErrorMs += ms;
    }

    @Override
    public long monotonicNs() {
        return nowNs;
    }

    @Override
    public long wallMs() {
        return 1_700_000_000_000L + wallClockErrorMs + TimeUnit.NANOSECONDS.toMillis(nowNs);
    }
}
