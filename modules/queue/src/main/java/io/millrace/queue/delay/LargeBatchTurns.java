package io.millrace.queue.delay;

import io.millrace.model.Promise;
import io.millrace.replica.Shard;
import io.millrace.replica.Shards;
import io.millrace.request.ConcurrencyLimiter;
import java.util.function.Function;
import java.util.function.Supplier;

/// Limits how many batches of more than `DelaySchedule.MAX_SMALL_BYTES` a node has in memory without compression.
/// A batch of a few kilobytes can decompress to a quarter of the heap. Any event loop may use it.
final class LargeBatchTurns {

    private static final long HEAP_BYTES_PER_TURN = 256 << 20;

    /// What a turn is for.
    enum Purpose {
        /// Reading for a log's schedule, which holds up the small records of that log meanwhile.
        SCHEDULE,

        /// Storing or delivering the batch. That compresses it, and takes much longer.
        WRITE
    }

    private final Shards shards;

    /// Belongs to the first event loop. Each waiting task stands for a request, or for one of a log's few reads.
    private final ConcurrencyLimiter limiter;

    /// Writes pass this limiter first, so that a schedule does not wait for all of them.
    private final ConcurrencyLimiter writes;

    LargeBatchTurns(Shards shards, long heapBytes) {
        this.shards = shards;
        int turns = Math.toIntExact(Math.max(1, heapBytes / HEAP_BYTES_PER_TURN));
        this.limiter = new ConcurrencyLimiter(turns);
        this.writes = new ConcurrencyLimiter(turns);
    }

    /// Runs `work` on the loop of `caller`, after earlier work of this purpose. It may never run
    /// if the node shuts down.
    ///
    /// @param work must not wait for another turn. Its turn ends when it completes, or earlier if it runs its
    ///             argument. Then it must keep no large records
    <T> Promise<T> run(Shard caller, Purpose purpose, Function<Runnable, Promise<T>> work) {
        var result = new Promise<T>();
        var first = shards.all().getFirst();
        Supplier<Promise<Boolean>> turn = () -> shards.call(caller, first, _ -> begin(work, result), () -> false);
        Supplier<Promise<Boolean>> queued = () -> limiter.submit(turn, () -> false);
        Shards.execute(first, () -> {
            // only the limiters wait for the end of a turn
            var _ = purpose == Purpose.WRITE ? writes.submit(queued, () -> false) : queued.get();
        });
        return result;
    }

    private static <T> Promise<Boolean> begin(Function<Runnable, Promise<T>> work, Promise<T> result) {
        var ended = new Promise<Boolean>();
        Runnable end = () -> {
            if (!ended.isDone()) ended.complete(true);
        };
        work.apply(end).thenAccept(value -> {
            end.run();
            result.complete(value);
        });
        return ended;
    }
}
