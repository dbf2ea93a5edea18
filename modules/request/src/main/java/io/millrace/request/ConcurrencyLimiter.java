package io.millrace.request;

import io.millrace.model.Promise;
import io.millrace.model.Task;
import java.util.ArrayDeque;
import java.util.function.Supplier;

/// Runs a limited number of asynchronous tasks at a time; the others wait in a FIFO queue. Belongs to one event
/// loop.
public final class ConcurrencyLimiter {

    private final int maxRunning;
    private final ArrayDeque<QueuedTask<?>> queue = new ArrayDeque<>();
    private int running;
    private boolean isClosed;
    private boolean isStarting;

    private record QueuedTask<T>(Supplier<Promise<T>> work, Supplier<T> whenClosed, Promise<T> promise) {}

    /// @param maxRunning how many tasks may run at a time
    public ConcurrencyLimiter(int maxRunning) {
        this.maxRunning = maxRunning;
    }

    /// Runs `work` when a slot is free.
    ///
    /// @param whenClosed gives the result if the limiter is closed before `work` has started
    public <T> Promise<T> submit(Supplier<Promise<T>> work, Supplier<T> whenClosed) {
        var task = new QueuedTask<>(work, whenClosed, new Promise<T>());
        queue.add(task);
        startWaiting();
        return task.promise();
    }

    /// Completes all waiting tasks, and all later ones, without running them.
    void close() {
        isClosed = true;
        startWaiting();
    }

    /// Starts waiting tasks while slots are free. A task that completes immediately calls this method again. That
    /// call returns at once and the loop goes on, so a long queue cannot overflow the stack.
    private void startWaiting() {
        if (isStarting) return;
        isStarting = true;
        try {
            while (!queue.isEmpty() && (isClosed || running < maxRunning)) start(queue.poll());
        } finally {
            isStarting = false;
        }
    }

    private <T> void start(QueuedTask<T> task) {
        if (isClosed) {
            task.promise().complete(task.whenClosed().get());
            return;
        }
        running++;
        Promise<T> result;
        try {
            result = task.work().get();
        } catch (RuntimeException e) {
            running--; // the slot is free for others
            throw e;
        }
        result.thenAccept(value -> {
            running--;
            task.promise().complete(value);
            startWaiting();
        });
    }

    /// Submits work that fails if the node stops before its turn.
    public <T> Task<T> submit(Supplier<Task<T>> work) {
        Supplier<Promise<Task<T>>> untilComplete = () -> {
            var task = work.get();
            return task.result().map(_ -> task);
        };
        return submit(untilComplete, () -> Task.failed("the node is stopping")).then(task -> task);
    }
}
