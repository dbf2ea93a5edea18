package io.millrace.tiering.backup;

import io.millrace.model.Promise;
import java.time.Duration;
import java.util.function.LongFunction;
import java.util.function.LongSupplier;
import java.util.function.Supplier;

/// Decides when backups are taken: at each tick, and soon after an upload. Belongs to one event loop.
///
/// Between the end of a backup and one for an upload lies a pause: a sixth of a tick, and at least four times as
/// long as the backup took. So uploads cause few requests, and a large backup takes a small part of the time.
final class BackupSchedule {

    private static final int PAUSES_PER_TICK = 6;
    private static final int PAUSE_FACTOR = 4;

    private enum State {
        IDLE,
        RUNNING,
        PAUSING
    }

    private final LongSupplier nowNs;
    private final LongFunction<Promise<Boolean>> timer;
    private final long tickNs;
    private final Supplier<Promise<Boolean>> backup;

    private State state = State.IDLE;

    /// Whether something has happened that the last backup, or the running one, may lack.
    private boolean isDue;

    private boolean isDemanded;

    /// Counts the backups, so that the end of a pause which a tick has cut short has no effect.
    private long started;

    /// @param timer  completes after a number of nanoseconds
    /// @param backup takes a backup, and completes also if that fails
    BackupSchedule(
            LongSupplier nowNs,
            LongFunction<Promise<Boolean>> timer,
            Duration tick,
            Supplier<Promise<Boolean>> backup) {
        this.nowNs = nowNs;
        this.timer = timer;
        this.tickNs = tick.toNanos();
        this.backup = backup;
    }

    void onTick() {
        if (state == State.RUNNING) isDue = true;
        else start();
    }

    /// Somebody waits for a backup that begins after this call, so there is no pause before it.
    void onDemand() {
        if (state == State.RUNNING) isDemanded = true;
        else start();
    }

    void onUpload() {
        if (state == State.IDLE) start();
        else isDue = true;
    }

    private void start() {
        state = State.RUNNING;
        isDue = false;
        isDemanded = false;
        long number = ++started;
        long startNs = nowNs.getAsLong();
        backup.get().thenAccept(_ -> {
            if (isDemanded) {
                start();
                return;
            }
            state = State.PAUSING;
            long pauseNs = Math.max(tickNs / PAUSES_PER_TICK, PAUSE_FACTOR * (nowNs.getAsLong() - startNs));
            timer.apply(pauseNs).thenAccept(_ -> {
                if (number != started) return;
                if (isDue) start();
                else state = State.IDLE;
            });
        });
    }
}
