package io.millrace.log.directory;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.function.Consumer;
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

    /// The latest batch of each loop, if its task has not begun. Guarded by this object.
    private final Map<Executor, List<T>> open = new HashMap<>();

    /// @param onRejected takes a batch in place of `consumer` if an executor is closed or its queue is full
    BatchQueue(Executor executor, Consumer<List<T>> consumer, Consumer<List<T>> onRejected) {
        this.executor = executor;
        this.consumer = consumer;
        this.onRejected = onRejected;
    }

    void add(T item, Executor loop) {
        List<T> batch;
        synchronized (this) {
            batch = open.compute(
                    loop, (_, last) -> last == null || last.size() == MAX_BATCH_ITEMS ? new ArrayList<>() : last);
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
        open.values().removeIf(latest -> latest == batch);
        return batch;
    }
}
