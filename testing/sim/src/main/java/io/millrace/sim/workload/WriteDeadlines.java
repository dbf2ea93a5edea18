package io.millrace.sim.workload;

import io.millrace.sim.InvariantViolation;
import io.millrace.sim.host.EventQueue;

/// How long writes may take at each moment of a run. After a disturbance they may wait until its bound has passed.
/// From then on they have their ordinary latency.
public final class WriteDeadlines {

    /// A healthy network delays single packets by up to 250 ms, and a write that wakes a partition needs many.
    private static final int MAX_HICCUP_MS = 1_500;

    private static final int ORDINARY_MS = 100;

    private final EventQueue events;
    private String disturbance = "the start";
    private long disturbedUntilMs;
    private int extraLatencyMs;
    private long lastWaitMs;

    public WriteDeadlines(EventQueue events) {
        this.events = events;
    }

    /// Something happens now that may hold up writes for `boundMs`.
    public void onDisturbance(String what, int boundMs) {
        if (nowMs() + boundMs < disturbedUntilMs) return;
        disturbance = "%s at %d ms, with a bound of %d ms".formatted(what, nowMs(), boundMs);
        disturbedUntilMs = nowMs() + boundMs;
    }

    /// Sets the time that writes have to wait for slow replicas which the cluster cannot or must not leave out.
    public void setExtraLatencyMs(int ms) {
        extraLatencyMs = ms;
    }

    /// For how long no write has been seen waiting.
    public long calmMs() {
        return nowMs() - lastWaitMs;
    }

    /// Checks a write that is not acknowledged yet.
    void checkWaiting(Object write, long sentMs) {
        lastWaitMs = nowMs();
        if (nowMs() > Math.max(disturbedUntilMs, sentMs + MAX_HICCUP_MS + extraLatencyMs))
            throw new InvariantViolation(
                    "A1", "a write has waited for %d ms after %s: %s".formatted(nowMs() - sentMs, this, write));
    }

    /// Whether a write that is acknowledged now should have been quicker.
    boolean isSlow(long sentMs) {
        return sentMs > disturbedUntilMs && nowMs() - sentMs > ORDINARY_MS + extraLatencyMs;
    }

    long nowMs() {
        return events.elapsedMs();
    }

    @Override
    public String toString() {
        return disturbance;
    }
}
