package io.millrace.log.directory;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Passes items to a thread in batches. A batch has the items that an event loop adds in one iteration, and those
/// that arrive until a thread is free. Thread-safe.
final class BatchQueue<T> {

    /// The first item of a batch is done no earlier than the last, so a batch is small.
    private static final int MAX_BATCH_ITEMS = 64;

    private static final Logger LOG = LoggerFactory.getLogger(BatchQueue.class);

    private final Executor executor;
    private final Consumer<List<T>> consumer;
    private final Consumer<List<T>> onRejected;

    /// The latest batch, if its task has not begun. Guarded by this object.
    private @Nullable List<T> open;

    /// @param onRejected takes a batch in place of `consumer` if an executor is closed or its queue is full
    BatchQueue(Executor executor, Consumer<List<T>> consumer, Consumer<List<T>> onRejected) {
        this.executor = executor;
        this.consumer = consumer;
        this.onRejected = onRejected;
    }

    void add(T item, Executor loop) {
        List<T> batch;
        synchronized (this) {
            if (open == null || open.size() == MAX_BATCH_ITEMS) open = new ArrayList<>();
            batch = open;
            batch.add(item);
            if (batch.size() > 1) return;
        }
        submit(loop, batch, () -> submit(executor, batch, () -> consumer.accept(close(batch))));
    }

    private void submit(Executor target, List<T> batch, Runnable task) {
        try {
            target.execute(task);
        } catch (RejectedExecutionException e) {
            LOG.debug("no thread takes a batch", e);
            onRejected.accept(close(batch));
        }
    }

    @SuppressWarnings("ReferenceEquality") // another batch may have equal items
    private synchronized List<T> close(List<T> batch) {
        if (open == batch) open = null;
        return batch;
    }
}
