package io.millrace.queue.delay;

import io.millrace.coordinator.delay.DelayLogEntry;
import io.millrace.model.OffsetRange;
import io.millrace.model.Promise;
import io.millrace.model.record.LogRecord;
import io.millrace.model.record.RecordBatch;
import io.millrace.replica.Partition;
import io.millrace.replica.Shards;
import io.millrace.request.RecordRangeReader.Chunk;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// Reads a partition of `__delayed_records` for its [DelayQueue], and appends to it. Belongs to the partition's
/// loop.
final class DelayLog {
    private static final long MAX_READ_BYTES = 1 << 20;

    private record Task(long endOffset, Runnable work) {}

    private final DelayQueue.Dependencies dependencies;
    private final Partition partition;
    private final Runnable onFailure;
    /// In the order of their offsets. [DelayQueueQueries] has one task at a time.
    private final ArrayDeque<Task> tasks = new ArrayDeque<>();

    private long appliedEnd = -1;
    private boolean isClosed;

    /// @param onFailure runs if an append fails, or another node leads
    DelayLog(DelayQueue.Dependencies dependencies, Partition partition, Runnable onFailure) {
        this.dependencies = dependencies;
        this.partition = partition;
        this.onFailure = onFailure;
    }

    /// Reads the first records of a range.
    Promise<Chunk> read(OffsetRange offsets) {
        return dependencies.reader().read(dependencies.shard(), partition, offsets, _ -> true, MAX_READ_BYTES);
    }

    /// Passes all records of a range to `whenRead`, or null if they cannot be read now.
    void readAll(OffsetRange range, Consumer<@Nullable List<LogRecord>> whenRead) {
        readFrom(range.first(), range, new ArrayList<>(), whenRead);
    }

    private void readFrom(
            long offset, OffsetRange range, List<LogRecord> found, Consumer<@Nullable List<LogRecord>> whenRead) {
        if (offset >= range.end()) {
            whenRead.accept(found);
            return;
        }
        read(new OffsetRange(offset, range.end())).thenAccept(chunk -> {
            if (isClosed) return;
            switch (chunk) {
                case Chunk.Failed _ -> whenRead.accept(null);
                case Chunk.Records(var records, long next) -> {
                    found.addAll(records);
                    readFrom(next, range, found, whenRead);
                }
            }
        });
    }

    void append(DelayLogEntry entry) {
        append(entry, List.of());
    }

    /// The entry is applied when it is committed.
    void append(DelayLogEntry entry, List<LogRecord> records) {
        var batch = DelayBatches.ofEntry(entry, records, dependencies.clock().wallMs())
                .build();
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
