package io.millrace.node.startup;

import io.millrace.model.Promise;
import io.millrace.net.Loop;
import java.io.IOException;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Supplier;

/// Runs a task on an event loop while the calling thread waits for its result. For the main thread during startup
/// and shutdown.
public final class BlockingLoopCall {

    private BlockingLoopCall() {}

    /// Runs `task` on `loop`, and blocks until the promise that it returns completes.
    ///
    /// @param subject completes the message "waited 2 s for `subject`"
    /// @throws StartupException when the promise does not complete in time, or `task` throws
    public static <T> T await(Loop loop, Supplier<Promise<T>> task, String subject, Duration timeout)
            throws StartupException, InterruptedException {
        return await(loop, task, new CompletableFuture<>(), subject, timeout);
    }

    /// The same, but fails as soon as `abort` completes.
    public static <T> T await(
            Loop loop, Supplier<Promise<T>> task, CompletableFuture<?> abort, String subject, Duration timeout)
            throws StartupException, InterruptedException {
        var future = new CompletableFuture<T>();
        var _ = abort.thenRun(() -> future.completeExceptionally(new IOException("this node starts again")));
        loop.execute(() -> {
            try {
                task.get().thenAccept(future::complete);
            } catch (RuntimeException e) {
                future.completeExceptionally(e);
            }
        });
        try {
            return future.get(timeout.toSeconds(), TimeUnit.SECONDS);
        } catch (ExecutionException e) {
            throw new StartupException("waiting for %s failed: %s".formatted(subject, e.getCause()), e);
        } catch (TimeoutException e) {
            throw new StartupException("waited %d s for %s".formatted(timeout.toSeconds(), subject), e);
        }
    }
}
