package io.millrace.sim.host;

import io.millrace.model.Clock;
import java.util.concurrent.TimeUnit;

/// The clock of one host, with its own offset and drift. Its wall clock can be set.
public final class HostClock implements Clock {

    private static final long START_WALL_MS = 1_800_000_000_000L;
    private static final long PARTS_PER_MILLION = 1_000_000;

    private final EventQueue eventQueue;
    private final long offsetNs;
    private final long driftPpm;
    private long wallOffsetMs;

    /// Makes up for the drift until [#synchronize].
    private long correctionMs;

    /// @param offsetNs how far its monotonic clock is ahead of simulated time
    /// @param driftPpm its drift in parts per million; positive if it runs fast
    HostClock(EventQueue eventQueue, long offsetNs, long driftPpm) {
        this.eventQueue = eventQueue;
        this.offsetNs = offsetNs;
        this.driftPpm = driftPpm;
    }

    @Override
    public long monotonicNs() {
        long ns = eventQueue.nowNs();
        return ns + ns / PARTS_PER_MILLION * driftPpm + offsetNs;
    }

    @Override
    public long wallMs() {
        return START_WALL_MS + TimeUnit.NANOSECONDS.toMillis(monotonicNs() - offsetNs) + correctionMs + wallOffsetMs;
    }

    /// Converts an interval of this clock to simulated time.
    long toSimulatedNs(long ns) {
        return ns - ns / PARTS_PER_MILLION * driftPpm;
    }

    /// Corrects what the wall clock has drifted so far, as NTP would.
    public void synchronize() {
        correctionMs = -TimeUnit.NANOSECONDS.toMillis(eventQueue.nowNs() / PARTS_PER_MILLION * driftPpm);
    }

    /// Sets the wall clock to `offsetMs` ahead of the correct time.
    public void setWallOffset(long offsetMs) {
        wallOffsetMs = offsetMs;
    }
}
