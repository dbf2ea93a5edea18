package io.millrace.queue.delay;

import io.millrace.model.Promise;
import io.millrace.model.metrics.MemoryAccount;
import io.millrace.model.metrics.Reservation;
import io.millrace.net.MemoryWait;
import io.millrace.replica.Shard;
import io.millrace.replica.Shards;
import io.millrace.request.ConcurrencyLimiter;
import java.util.function.Function;
import java.util.function.Supplier;

/// Lets the logs of delayed records take turns to read batches of more than `DelaySchedule.MAX_SMALL_BYTES`. A
/// batch of a few kilobytes can decompress to a quarter of the heap, and its size is not known before. So each
/// turn begins with a large reservation. Any event loop may use it.
final class LargeBatchTurns {

    private static final long HEAP_BYTES_PER_TURN = 256 << 20;

    /// The largest batch with default settings, and the batch that is made of it.
    private static final long TURN_BYTES = 96 << 20;

    /// A turn that waits asks again after this time, since the node may have less to give by then.
    private static final long MEMORY_RETRY_NS = 10_000_000_000L;

    /// What a turn is for.
    enum Purpose {
        /// Reading for a log's schedule, which holds up the small records of that log meanwhile.
        SCHEDULE,

        /// Delivering the batch. That compresses it, and takes much longer.
        WRITE
    }

    private final Shards shards;
    private final MemoryAccount memory;

    /// Belongs to the first event loop. Each waiting task stands for one of a log's few reads.
    private final ConcurrencyLimiter limiter;

    /// Writes pass this limiter first, so that a schedule does not wait for all of them.
    private final ConcurrencyLimiter writes;

    LargeBatchTurns(Shards shards, MemoryAccount memory) {
        this.shards = shards;
        this.memory = memory;
        int turns = Math.toIntExact(Math.max(1, memory.heapBytes() / HEAP_BYTES_PER_TURN));
        this.limiter = new ConcurrencyLimiter(turns);
        this.writes = new ConcurrencyLimiter(turns);
    }

    /// Runs `work` on the loop of `caller`, after earlier work of this purpose. It may never run
    /// if the node shuts down.
    ///
    /// @param work must not wait for another turn. Its turn ends when it completes. It may shrink the reservation
    <T> Promise<T> run(Shard caller, Purpose purpose, Function<Reservation, Promise<T>> work) {
        var result = new Promise<T>();
        var first = shards.all().getFirst();
        Supplier<Promise<Boolean>> turn =
                () -> shards.call(caller, first, _ -> begin(caller, work, result), () -> false);
        Supplier<Promise<Boolean>> queued = () -> limiter.submit(turn, () -> false);
        Shards.execute(first, () -> {
            // only the limiters wait for the end of a turn
            var _ = purpose == Purpose.WRITE ? writes.submit(queued, () -> false) : queued.get();
        });
        return result;
    }

    private <T> Promise<Boolean> begin(Shard caller, Function<Reservation, Promise<T>> work, Promise<T> result) {
        return reserve(caller)
                .flatMap(reservation -> work.apply(reservation).map(value -> {
                    MemoryWait.afterUnwinding(caller.loop(), reservation::close);
                    result.complete(value);
                    return true;
                }));
    }

    private Promise<Reservation> reserve(Shard caller) {
        var reservation = memory.newReservation(MemoryAccount.Purpose.REQUEST);
        long bytes = Math.min(TURN_BYTES, memory.maxReservationBytes());
        return MemoryWait.reserve(reservation, bytes, caller.loop(), MEMORY_RETRY_NS)
                .flatMap(granted -> granted.bytes() > 0 ? Promise.completed(granted) : reserve(caller));
    }
}
