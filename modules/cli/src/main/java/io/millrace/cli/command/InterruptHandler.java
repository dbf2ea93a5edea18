package io.millrace.cli.command;

import java.time.Duration;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;

/// Shutdown hook for Ctrl-C and SIGTERM: asks a long-running command to stop, then waits until it has finished.
///
/// The process ends after the wait, with exit code 130 (143 for SIGTERM) whatever the command returns.
public final class InterruptHandler implements AutoCloseable {

    private final CountDownLatch finished = new CountDownLatch(1);
    private final Thread hook;

    /// @param stop    makes the command end soon; called once, on the thread of the shutdown hook
    /// @param timeout how long the process then waits for [#close]; zero if nothing is left to do after `stop`
    public InterruptHandler(Runnable stop, Duration timeout) {
        hook = Thread.ofPlatform().name("interrupt").unstarted(() -> {
            stop.run();
            awaitFinished(timeout);
        });
        Runtime.getRuntime().addShutdownHook(hook);
    }

    private void awaitFinished(Duration timeout) {
        try {
            // The process ends now, whether the command has finished or not.
            boolean _ = finished.await(timeout.toMillis(), TimeUnit.MILLISECONDS);
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
        }
    }

    /// The command has finished: removes the hook, or lets the process end if the hook is running.
    @Override
    public void close() {
        finished.countDown();
        try {
            Runtime.getRuntime().removeShutdownHook(hook);
        } catch (IllegalStateException _) {
            // The process is shutting down, so the hook is running and has been released above.
        }
    }
}
