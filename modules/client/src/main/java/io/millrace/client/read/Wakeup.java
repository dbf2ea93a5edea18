package io.millrace.client.read;

import java.time.Duration;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;

/// Lets one thread wait until another one wakes it. If nobody waits, the next wait ends at once.
public final class Wakeup {

    private final Semaphore calls = new Semaphore(0);

    /// Ends the current wait, or else the next wait.
    public void wake() {
        if (calls.availablePermits() == 0) calls.release();
    }

    /// Waits until somebody calls [#wake], or for `timeout`. Returns whether somebody has.
    public boolean await(Duration timeout) throws InterruptedException {
        boolean isWoken = calls.tryAcquire(timeout.toNanos(), TimeUnit.NANOSECONDS);
        calls.drainPermits();
        return isWoken;
    }
}
