package io.millrace.request;

import io.millrace.model.Promise;
import io.millrace.model.metrics.NoMemoryException;
import io.millrace.replica.Shard;
import io.millrace.replica.Shards;
import io.millrace.replica.context.ShardContext;
import java.util.Optional;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Runs blocking file I/O on a file thread, and delivers the result to an event loop.
public final class FileTaskRunner {

    private static final Logger LOG = LoggerFactory.getLogger(FileTaskRunner.class);

    private final Executor executor;

    /// @param executor runs blocking tasks; throws [RejectedExecutionException] if its queue is full
    public FileTaskRunner(Executor executor) {
        this.executor = executor;
    }

    /// Uses the file threads of the node.
    public static FileTaskRunner of(ShardContext context) {
        return new FileTaskRunner(work -> context.logDirectories().runOnFileThread(work));
    }

    /// Runs `work` on a file thread. The promise completes even if `work` throws.
    ///
    /// @param caller  the caller's shard, on whose loop the promise completes
    /// @param failed  gives the result if `work` gets no memory, or throws because of a bug
    /// @param discard receives the result on the file thread if the loop of `caller` has ended by then
    /// @return empty if the queue of the file threads is full: then `work` does not run
    public <T> Optional<Promise<T>> submit(Shard caller, Supplier<T> work, Supplier<T> failed, Consumer<T> discard) {
        var promise = new Promise<T>();
        try {
            executor.execute(() -> {
                var result = runSafely(work, failed);
                if (!Shards.execute(caller, () -> promise.complete(result))) discard.accept(result);
            });
            return Optional.of(promise);
        } catch (RejectedExecutionException e) {
            return Optional.empty();
        }
    }

    private static <T> T runSafely(Supplier<T> work, Supplier<T> failed) {
        try {
            return work.get();
        } catch (NoMemoryException e) {
            LOG.warn("records cannot be read now: {}", e.getMessage());
            return failed.get();
        } catch (RuntimeException e) {
            LOG.error("a file task failed unexpectedly", e);
            return failed.get();
        }
    }
}
