package io.millrace.queue.delay;

import io.millrace.coordinator.delay.DelayLogEntry;
import io.millrace.coordinator.delay.DelaySchedule;
import io.millrace.model.OffsetRange;
import io.millrace.model.Promise;
import io.millrace.model.record.LogRecord;
import io.millrace.model.record.RecordBatch;
import io.millrace.queue.delay.LargeBatchTurns.Purpose;
import io.millrace.replica.Partition;
import io.millrace.replica.Shards;
import io.millrace.request.RecordRangeReader.Chunk;
import java.util.ArrayDeque;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// Reads a partition of `__delayed_records` for its [DelayQueue], and appends to it. Belongs to the partition's
/// loop.
final class DelayLog {

    private record Task(long endOffset, Runnable work) {}

    private final DelayQueue.Dependencies dependencies;
    private final Partition partition;
    private final DelayLogReader reader;
    private final Runnable onFailure;
    /// In the order of their offsets. [DelayQueueQueries] has one task at a time.
    private final ArrayDeque<Task> tasks = new ArrayDeque<>();

    private long appliedEnd = -1;
    private boolean isClosed;

    /// @param onFailure runs if an append fails, or another node leads
    DelayLog(DelayQueue.Dependencies dependencies, Partition partition, Runnable onFailure) {
        this.dependencies = dependencies;
        this.partition = partition;
        this.reader = new DelayLogReader(dependencies, partition, Purpose.SCHEDULE);
        this.onFailure = onFailure;
    }

    /// Passes the first records of a range to `whenRead`, which must keep no large record.
    void readFirst(OffsetRange range, Consumer<Chunk> whenRead) {
        reader.readFirst(range, unlessClosed(whenRead));
    }

    /// The same with all records of a part of the log, or null if they cannot be read now.
    void readAll(OffsetRange range, Consumer<@Nullable List<LogRecord>> whenRead) {
        reader.readAll(
                range,
                unlessClosed(chunk -> whenRead.accept(chunk instanceof Chunk.Records read ? read.records() : null)));
    }

    private DelayLogReader.Use unlessClosed(Consumer<Chunk> whenRead) {
        return chunk -> {
            if (!isClosed) whenRead.accept(chunk);
            return Promise.completed(true);
        };
    }

    void append(DelayLogEntry entry) {
        append(entry, List.of());
    }

    /// The entry is applied when it is committed.
    void append(DelayLogEntry entry, List<LogRecord> records) {
        var builder = DelayBatches.ofEntry(entry, records, dependencies.clock().wallMs());
        // on this loop, because a sweep must not overtake the copy of a record
        var batch = entry instanceof DelayLogEntry.Stored copy && builder.maxSizeBytes() > DelaySchedule.MAX_SMALL_BYTES
                ? dependencies.batches().buildNow(builder, copy.source().codec())
                : builder.build();
        if (partition.append(new RecordBatch(batch, 0)).isEmpty()) onFailure.run();
    }

    /// Runs `work` later, when all entries are committed and applied that are in the log now.
    void whenApplied(Runnable work) {
        tasks.addLast(new Task(partition.logEndOffset(), work));
        runTasks();
    }

    /// The queue has applied the log up to this offset, and all that earlier leaders have committed.
    void onApplied(long endOffset) {
        appliedEnd = endOffset;
        runTasks();
    }

    private void runTasks() {
        while (!tasks.isEmpty() && tasks.getFirst().endOffset() <= appliedEnd) {
            var task = tasks.removeFirst();
            Shards.execute(dependencies.shard(), () -> {
                if (!isClosed) task.work().run();
            });
        }
    }

    /// No callback runs any more.
    void close() {
        isClosed = true;
        tasks.clear();
    }
}
