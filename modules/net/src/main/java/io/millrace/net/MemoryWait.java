package io.millrace.net;

import io.millrace.model.Promise;
import io.millrace.model.metrics.Reservation;

/// Lets an event loop wait for a [Reservation] to grow. Belongs to that loop.
public final class MemoryWait {

    private static final long UNWINDING_NS = 50_000_000;

    private final Reservation reservation;
    private final Promise<Reservation> result = new Promise<>();
    private final Loop.Timer timeout;

    private MemoryWait(Reservation reservation, Loop loop, long timeoutNs) {
        this.reservation = reservation;
        this.timeout = loop.schedule(timeoutNs, this::cancel);
    }

    /// Grows an empty reservation by `bytes`, at once if they are free. See [#result].
    public static Promise<Reservation> reserve(Reservation reservation, long bytes, Loop loop, long timeoutNs) {
        return reservation.tryGrow(bytes)
                ? Promise.completed(reservation)
                : start(reservation, bytes, loop, timeoutNs).result();
    }

    /// Runs `release` once the large objects of a completed promise are garbage. Until then, the stacks of the
    /// loop and of a file thread still refer to them, and the next holder of their memory would allocate beside
    /// them.
    public static void afterUnwinding(Loop loop, Runnable release) {
        loop.schedule(UNWINDING_NS, release);
    }

    /// Queues an empty reservation for `bytes`.
    public static MemoryWait start(Reservation reservation, long bytes, Loop loop, long timeoutNs) {
        var wait = new MemoryWait(reservation, loop, timeoutNs);
        reservation.startWaiting(bytes, () -> loop.execute(wait::finish));
        return wait;
    }

    /// The reservation, which is still empty after the timeout or [#cancel].
    public Promise<Reservation> result() {
        return result;
    }

    /// Ends the wait without the bytes, unless it has ended.
    public void cancel() {
        if (result.isDone()) return;
        reservation.close();
        finish();
    }

    private void finish() {
        if (result.isDone()) return;
        timeout.cancel();
        var _ = reservation.stopWaiting();
        result.complete(reservation);
    }
}
