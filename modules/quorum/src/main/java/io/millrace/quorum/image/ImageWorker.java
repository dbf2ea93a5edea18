package io.millrace.quorum.image;

import io.millrace.metadata.image.ClusterImage;
import io.millrace.model.Promise;
import io.millrace.net.Loop;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.function.Function;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Keeps work that grows with the cluster off the quorum loop: runs it on another thread, one task at a time. In a
/// small cluster, the work takes less time than the change of threads, and runs at once. Belongs to the quorum
/// loop.
public final class ImageWorker {

    private static final Logger LOG = LoggerFactory.getLogger(ImageWorker.class);

    private static final int MAX_SMALL_PARTITIONS = 2_000;
    private static final int MAX_SMALL_NODES = 20;
    private static final int MAX_SMALL_OBJECTS = 50_000;
    private static final int MAX_SMALL_BYTES = 100_000;

    /// What a task has returned or thrown.
    public interface Outcome<T> {

        /// Returns the result of the task, or throws its exception.
        T get();
    }

    private final Loop quorumLoop;
    private final Executor threads;

    /// The first is running. Callers wait for their outcomes, which limits the queue.
    private final ArrayDeque<Runnable> tasks = new ArrayDeque<>();

    public ImageWorker(Loop quorumLoop, Executor threads) {
        this.quorumLoop = quorumLoop;
        this.threads = threads;
    }

    public static boolean isLarge(ClusterImage image) {
        return image.partitionCounts().all() > MAX_SMALL_PARTITIONS
                || image.nodes().size() > MAX_SMALL_NODES
                || image.objectCount() > MAX_SMALL_OBJECTS;
    }

    public static boolean isLarge(ByteBuffer message) {
        return message.remaining() > MAX_SMALL_BYTES;
    }

    /// The result of a task that reads `image`. An exception is thrown on the loop.
    public <T> Promise<T> compute(ClusterImage image, Supplier<T> task) {
        return attempt(isLarge(image), task).map(Outcome::get);
    }

    /// The decoded message. An exception is thrown on the loop.
    public <T> Promise<T> decode(ByteBuffer message, Function<ByteBuffer, T> decoder) {
        return attempt(isLarge(message), () -> decoder.apply(message)).map(Outcome::get);
    }

    /// Never completes if the node stops meanwhile.
    ///
    /// @param task must not access state of the loop
    public <T> Promise<Outcome<T>> attempt(boolean isLarge, Supplier<T> task) {
        if (!isLarge) return Promise.completed(outcomeOf(task));
        var promise = new Promise<Outcome<T>>();
        tasks.add(() -> {
            var outcome = outcomeOf(task);
            execute(quorumLoop, () -> {
                tasks.remove();
                if (!tasks.isEmpty()) execute(threads, tasks.element());
                promise.complete(outcome);
            });
        });
        if (tasks.size() == 1) execute(threads, tasks.element());
        return promise;
    }

    private static <T> Outcome<T> outcomeOf(Supplier<T> task) {
        try {
            var result = task.get();
            return () -> result;
        } catch (RuntimeException | AssertionError e) {
            return () -> {
                throw e;
            };
        }
    }

    private static void execute(Executor executor, Runnable task) {
        try {
            executor.execute(task);
        } catch (RejectedExecutionException e) {
            LOG.debug("work on the metadata is dropped, because this node stops", e);
        }
    }
}
