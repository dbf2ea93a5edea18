package io.millrace.sim.host;

import io.millrace.model.Promise;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;

/// Runs the events of a simulation, for code that waits step by step.
public record Timeline(EventQueue events) {

    private static final int POLL_MS = 50;

    /// Every request has a timeout, so a promise that takes longer is a bug.
    private static final int MAX_WAIT_MS = 600_000;

    public long nowMs() {
        return events.elapsedMs();
    }

    public void schedule(long delayMs, Runnable work) {
        events.schedule(TimeUnit.MILLISECONDS.toNanos(delayMs), work);
    }

    public void runFor(long ms) {
        var end = new Promise<Boolean>();
        schedule(ms, () -> end.complete(true));
        while (!end.isDone()) events.step();
    }

    public <T> T await(Promise<T> promise) {
        runUntilDone(promise);
        return promise.value();
    }

    /// Gives up after ten minutes.
    public void runUntilDone(Promise<?> promise) {
        long deadlineMs = nowMs() + MAX_WAIT_MS;
        boolean hasEvents = true;
        while (hasEvents && !promise.isDone() && nowMs() < deadlineMs) hasEvents = events.step();
    }

    /// Whether `condition`, which may itself wait, becomes true in time.
    public boolean runUntil(long withinMs, BooleanSupplier condition) {
        long deadlineMs = nowMs() + withinMs;
        while (!condition.getAsBoolean()) {
            if (nowMs() > deadlineMs) return false;
            runFor(POLL_MS);
        }
        return true;
    }
}
