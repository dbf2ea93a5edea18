package io.millrace.acceptance;

import java.lang.management.ManagementFactory;
import java.lang.management.ThreadMXBean;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.locks.LockSupport;

/// Polls a condition until it is true, and fails the test with a description of the condition on timeout.
final class Await {

    /// The default timeout, long enough for a machine under load.
    static final Duration DEFAULT_TIMEOUT = Duration.ofMinutes(3);

    private static final long MIN_PAUSE_NS = 10_000_000;
    private static final long MAX_PAUSE_NS = 300_000_000;
    private static final ThreadMXBean THREADS = ManagementFactory.getThreadMXBean();

    private Await() {}

    /// Reads the value that is waited for.
    @FunctionalInterface
    interface Probe<T> {
        T get() throws Exception;
    }

    static void until(String what, Probe<Boolean> condition) {
        until(what, DEFAULT_TIMEOUT, condition);
    }

    static void until(String what, Duration atMost, Probe<Boolean> condition) {
        value(what, atMost, () -> condition.get() ? Optional.of(true) : Optional.empty());
    }

    /// Polls until `probe` returns a value, and returns it.
    static <T> T value(String what, Duration atMost, Probe<Optional<T>> probe) {
        long deadlineNs = System.nanoTime() + atMost.toNanos();
        while (true) {
            long cpuBeforeNs = THREADS.getCurrentThreadCpuTime();
            Optional<T> found;
            try {
                found = probe.get();
            } catch (RuntimeException | Error e) {
                throw e;
            } catch (Exception e) {
                throw new AssertionError("while waiting for " + what, e);
            }
            if (found.isPresent()) return found.get();
            if (System.nanoTime() - deadlineNs > 0)
                throw new AssertionError("timed out after " + atMost + " waiting for " + what);
            // An expensive probe runs less often, so that it leaves the processor to what it waits for.
            long cpuNs = THREADS.getCurrentThreadCpuTime() - cpuBeforeNs;
            LockSupport.parkNanos(Math.clamp(20 * cpuNs, MIN_PAUSE_NS, MAX_PAUSE_NS));
        }
    }
}
