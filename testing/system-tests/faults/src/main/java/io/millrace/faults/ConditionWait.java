package io.millrace.faults;

import java.time.Duration;

/// Waits until a condition is true, and checks it every 100 ms.
public final class ConditionWait {

    private static final long CHECK_INTERVAL_MS = 100;

    @FunctionalInterface
    public interface Condition {
        boolean isTrue() throws Exception;
    }

    private ConditionWait() {}

    /// Returns false if the condition was not true within `timeout`.
    public static boolean until(Duration timeout, Condition condition) throws Exception {
        long deadlineNs = System.nanoTime() + timeout.toNanos();
        while (!condition.isTrue()) {
            if (System.nanoTime() - deadlineNs > 0) return false;
            Thread.sleep(CHECK_INTERVAL_MS);
        }
        return true;
    }
}
