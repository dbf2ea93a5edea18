package io.millrace.model;

import static org.junit.jupiter.api.Assertions.assertTrue;

import java.lang.management.ManagementFactory;
import java.time.Duration;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;

/// Guards the complexity of an algorithm by the CPU time of its thread, which excludes waits and pauses.
public final class CpuTime {

    private static final Duration CHECK_INTERVAL = Duration.ofMillis(100);

    private CpuTime() {}

    /// Runs `work` on a thread of its own, and fails as soon as it has used up `limit`. Choose
    /// an input that takes a tenth of the limit at most, and many times the limit with the wrong algorithm.
    public static void assertAtMost(Duration limit, Runnable work) throws InterruptedException, ExecutionException {
        var task = new FutureTask<>(work, true);
        var thread = Thread.ofPlatform().daemon().start(task);
        while (!thread.join(CHECK_INTERVAL)) {
            long usedNs = ManagementFactory.getThreadMXBean().getThreadCpuTime(thread.threadId());
            assertTrue(usedNs <= limit.toNanos(), () -> "it takes more CPU time than " + limit);
        }
        task.get();
    }
}
