package io.millrace.quorum;

import io.millrace.model.Promise;
import io.millrace.net.Loop;
import java.time.Duration;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;

/// An event loop that runs its tasks on the thread of the test, while the test waits for something.
public final class ManualLoop implements Loop {

    private static final Duration TIMEOUT = Duration.ofMinutes(1);

    private final LinkedBlockingQueue<Runnable> tasks = new LinkedBlockingQueue<>();
    private final Thread owner = Thread.currentThread();

    @Override
    public void execute(Runnable work) {
        tasks.add(work);
    }

    @Override
    public Timer schedule(long delayNs, Runnable work) {
        throw new UnsupportedOperationException("no timers here");
    }

    @Override
    public void atIterationEnd(Runnable work) {
        execute(work);
    }

    @Override
    public boolean inEventLoop() {
        return Thread.currentThread().equals(owner);
    }

    @Override
    public int index() {
        return 0;
    }

    /// Runs all queued tasks, and those that they add.
    public void runQueued() {
        for (var work = tasks.poll(); work != null; work = tasks.poll()) work.run();
    }

    /// Runs until `condition` holds.
    public void until(BooleanSupplier condition) {
        long deadlineNs = System.nanoTime() + TIMEOUT.toNanos();
        while (!condition.getAsBoolean()) {
            try {
                var work = tasks.poll(deadlineNs - System.nanoTime(), TimeUnit.NANOSECONDS);
                if (work == null) throw new AssertionError("timed out after " + TIMEOUT);
                work.run();
            } catch (InterruptedException e) {
                throw new AssertionError(e);
            }
        }
    }

    /// Runs until the promise completes.
    public <T> T await(Promise<T> promise) {
        until(promise::isDone);
        return promise.value();
    }

    /// Runs while another thread executes a blocking call.
    public <T> T whileBlocked(Callable<T> blocking) throws Exception {
        var result = new CompletableFuture<T>();
        Thread.ofPlatform().daemon().start(() -> {
            try {
                result.complete(blocking.call());
            } catch (Exception e) {
                result.completeExceptionally(e);
            }
            execute(() -> {});
        });
        until(result::isDone);
        try {
            return result.get();
        } catch (ExecutionException e) {
            throw e.getCause() instanceof Exception cause ? cause : e;
        }
    }
}
