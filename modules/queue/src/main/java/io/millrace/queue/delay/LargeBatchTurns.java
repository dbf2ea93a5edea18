package io.millrace.queue.delay;

import io.millrace.model.Promise;
import io.millrace.replica.Shard;
import io.millrace.replica.Shards;
import io.millrace.request.ConcurrencyLimiter;
import java.util.function.Function;
import java.util.function.Supplier;

/// Limits how many batches of more than [DelaySchedule#MAX_SMALL_BYTES] a node has in memory without compression.
/// A batch of a few kilobytes can decompress to a quarter of the heap. Any event loop may use it.
final class LargeBatchTurns {

    private static final long HEAP_BYTES_PER_TURN = 256 << 20;

    private final Shards shards;

    /// Belongs to the first event loop. Each waiting task stands for a request, or for one of a log's few reads.
    private final ConcurrencyLimiter limiter;

    LargeBatchTurns(Shards shards, long heapBytes) {
        this.shards = shards;
        this.limiter = new ConcurrencyLimiter(Math.toIntExact(Math.max(1, heapBytes / HEAP_BYTES_PER_TURN)));
    }

    /// Runs `work` on the loop of `caller`, in the order of the calls; perhaps never if the node shuts down.
    ///
    /// @param work must not wait for another turn. Its turn ends when it completes, or earlier if it runs its
    ///             argument. Then it must keep no large records
    <T> Promise<T> run(Shard caller, Function<Runnable, Promise<T>> work) {
        var result = new Promise<T>();
        var first = shards.all().getFirst();
        Supplier<Promise<Boolean>> turn = () -> shards.call(caller, first, _ -> begin(work, result), () -> false);
        Shards.execute(first, () -> {
            var _ = limiter.submit(turn, () -> false); // only the limiter waits for the end of a turn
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
