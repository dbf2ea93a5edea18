package io.millrace.queue.delay;

import static io.millrace.coordinator.delay.DelaySchedule.MAX_SMALL_BYTES;

import io.millrace.model.OffsetRange;
import io.millrace.model.Promise;
import io.millrace.model.record.LogRecord;
import io.millrace.queue.delay.LargeBatchTurns.Purpose;
import io.millrace.replica.Partition;
import io.millrace.replica.Shard;
import io.millrace.replica.Shards;
import io.millrace.request.RecordRangeReader;
import io.millrace.request.RecordRangeReader.Chunk;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.TreeSet;
import java.util.function.Function;
import java.util.function.LongFunction;
import java.util.function.LongUnaryOperator;
import org.apache.kafka.common.protocol.Errors;

/// Reads a partition of `__delayed_records` in bounded memory. Belongs to the partition's loop.
///
/// A read that turns out to be large is given up, and repeated in one of the node's [LargeBatchTurns].
final class DelayLogReader {

    private static final long MAX_FIRST_BYTES = 1 << 20;
    private static final Chunk TOO_LARGE = new Chunk.Failed(Errors.MESSAGE_TOO_LARGE);
    private static final Chunk NOT_LEADER = new Chunk.Failed(Errors.NOT_LEADER_OR_FOLLOWER);

    /// Takes the result of a read. Its promise completes when it does not keep large records any more.
    interface Use extends Function<Chunk, Promise<?>> {}

    private final Shard shard;
    private final Partition partition;
    private final RecordRangeReader reader;
    private final LargeBatchTurns turns;
    private final Purpose purpose;

    DelayLogReader(DelayQueue.Dependencies dependencies, Partition partition, Purpose purpose) {
        this.shard = dependencies.shard();
        this.partition = partition;
        this.reader = dependencies.reader();
        this.turns = dependencies.turns();
        this.purpose = purpose;
    }

    /// Reads the first records of a range.
    void readFirst(OffsetRange range, Use use) {
        read(maxBytes -> reader.refusingAbove(maxBytes).read(shard, partition, range, _ -> true, MAX_FIRST_BYTES), use);
    }

    /// Reads all records of a range, which has at most one large batch.
    void readAll(OffsetRange range, Use use) {
        read(maxBytes -> new Scan(range.end(), offset -> offset, maxBytes).from(range.first()), use);
    }

    /// Reads single records, in the order of the log. Deleted records are missing.
    ///
    /// @param offsets not empty
    void readEach(List<Long> offsets, Use use) {
        var sorted = new TreeSet<>(offsets);
        long end = sorted.getLast() + 1;
        LongUnaryOperator nextWanted = offset -> Objects.requireNonNullElse(sorted.ceiling(offset), end);
        read(maxBytes -> new Scan(end, nextWanted, maxBytes).from(sorted.getFirst()), use);
    }

    private void read(LongFunction<Promise<Chunk>> within, Use use) {
        LongFunction<Promise<Chunk>> attempt =
                maxBytes -> partition.isLeader() ? within.apply(maxBytes) : Promise.completed(NOT_LEADER);
        attempt.apply(MAX_SMALL_BYTES).thenAccept(chunk -> {
            var _ = chunk.equals(TOO_LARGE) ? readInTurn(attempt, use) : use.apply(chunk); // nobody waits
        });
    }

    private Promise<Boolean> readInTurn(LongFunction<Promise<Chunk>> attempt, Use use) {
        return turns.run(
                shard,
                purpose,
                memory -> attempt.apply(Long.MAX_VALUE).flatMap(chunk -> {
                    memory.resize(Math.min(memory.bytes(), chunk.heapBytes()));
                    return use.apply(chunk).map(_ -> true);
                }));
    }

    /// Collects the wanted records before an offset, unless they exceed a size.
    private final class Scan {

        private final long end;

        /// Gives the first wanted offset from an offset on. File threads call it too.
        private final LongUnaryOperator nextWanted;

        private final long maxBytes;
        private final List<LogRecord> found = new ArrayList<>();
        private final Promise<Chunk> result = new Promise<>();
        private long foundBytes;

        private Scan(long end, LongUnaryOperator nextWanted, long maxBytes) {
            this.end = end;
            this.nextWanted = nextWanted;
            this.maxBytes = maxBytes;
        }

        private Promise<Chunk> from(long first) {
            readFrom(first);
            return result;
        }

        private void readFrom(long first) {
            if (!partition.isLeader()) {
                result.complete(NOT_LEADER);
                return;
            }
            reader.refusingAbove(maxBytes)
                    .read(shard, partition, new OffsetRange(first, end), this::isWanted, maxBytes - foundBytes)
                    .thenAccept(chunk -> {
                        switch (chunk) {
                            case Chunk.Failed _ -> result.complete(chunk);
                            case Chunk.Records(var records, long next) -> add(records, nextWanted.applyAsLong(next));
                        }
                    });
        }

        private boolean isWanted(long offset) {
            return nextWanted.applyAsLong(offset) == offset;
        }

        private void add(List<LogRecord> records, long next) {
            found.addAll(records);
            for (var record : records) foundBytes += record.sizeBytes();
            if (foundBytes > maxBytes) result.complete(TOO_LARGE);
            else if (next >= end) result.complete(new Chunk.Records(found, end));
            else Shards.execute(shard, () -> readFrom(next));
        }
    }
}
