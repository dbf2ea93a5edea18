package io.millrace.faults;

import io.millrace.checker.Anomaly;
import io.millrace.checker.Findings;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;

/// A thread that repeats a task until it is stopped. An exception of the task is reported as an anomaly: no
/// fault of a cluster may make a client fail.
public final class PeriodicThread {

    @FunctionalInterface
    public interface Task {
        /// Runs the task once. Returns the delay in milliseconds before the next run.
        long run() throws Exception;
    }

    private final CountDownLatch stopRequested = new CountDownLatch(1);
    private final Thread thread;

    public PeriodicThread(String name, Findings findings, Task task) {
        thread = Thread.ofPlatform().daemon().name(name).start(() -> {
            try {
                long pauseMs = 0;
                while (!stopRequested.await(pauseMs, TimeUnit.MILLISECONDS)) pauseMs = task.run();
            } catch (Exception e) {
                findings.add(Anomaly.CLIENT_ENDED, name + " at " + findings.time(System.nanoTime()) + ": " + e);
            }
        });
    }

    /// Stops the thread, and returns when the current run has finished.
    public void stop() throws InterruptedException {
        stopRequested.countDown();
        thread.join();
    }
}
