package io.millrace.link.mirror;

import io.millrace.coordinator.delay.DelaySchedule;
import io.millrace.coordinator.delay.DueRecordMemory;
import io.millrace.coordinator.delay.UndeliveredRecords.Undelivered;
import io.millrace.link.cluster.LocalCluster;
import io.millrace.link.cluster.PartitionAddress;
import io.millrace.link.cluster.PartitionRequests;
import io.millrace.metadata.image.Topic;
import io.millrace.model.OffsetRange;
import io.millrace.model.PartitionId;
import io.millrace.model.Result;
import io.millrace.model.Task;
import io.millrace.model.record.LogRecord;
import io.millrace.model.record.RecordBatch;
import io.millrace.model.record.RecordReader;
import io.millrace.queue.delay.DelayedAppends;
import io.millrace.wire.record.KafkaRecordReader;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Function;

/// Reads a partition of `__delayed_records`, or of its mirror, to find the records that still wait. The first pass
/// applies the entries, the second returns the records. File threads parse them, one after the other.
public final class DelayLogReplay {

    private static final int READ_BYTES = 256 << 10;

    /// Without a limit: a stored batch is larger than the producer's batch, which may have been at the limit.
    private static final RecordReader READER = new KafkaRecordReader(Integer.MAX_VALUE);

    private final LocalCluster cluster;
    private final PartitionAddress log;
    private final long end;
    private DelaySchedule schedule = newSchedule();

    /// The offset from which the log has no gap.
    private long first;

    private long position;

    private DelayLogReplay(LocalCluster cluster, PartitionAddress log, OffsetRange offsets) {
        this.cluster = cluster;
        this.log = log;
        this.first = offsets.first();
        this.position = offsets.first();
        this.end = offsets.end();
    }

    /// The partition of `delayLog` in which the records for `target` wait.
    public static PartitionAddress logOf(Topic delayLog, PartitionId target) {
        return PartitionAddress.of(
                delayLog, DelayedAppends.logOf(target, delayLog.partitions().size()));
    }

    /// The first pass, up to the high watermark.
    public static Task<DelayLogReplay> of(LocalCluster cluster, PartitionAddress log) {
        return PartitionRequests.range(cluster, log).then(offsets -> {
            var replay = new DelayLogReplay(cluster, log, offsets);
            long[] expected = {offsets.first()};
            return Task.repeat(() -> replay.readNext(record -> {
                        if (record.offset() != expected[0]) replay.restartAt(record.offset());
                        replay.schedule.apply(record, 0);
                        expected[0] = record.offset() + 1;
                    }))
                    .map(_ -> replay);
        });
    }

    /// The source has deleted what is before a gap, because nothing waits there any more.
    private void restartAt(long offset) {
        schedule = newSchedule();
        first = offset;
    }

    private static DelaySchedule newSchedule() {
        return new DelaySchedule(0, new DueRecordMemory(1));
    }

    /// The second pass. Hands the records to `sink` in parts, and waits for it after each part.
    Task<Boolean> forEach(PartitionId target, Function<List<Undelivered>, Task<Boolean>> sink) {
        var undelivered = schedule.undelivered(target);
        position = undelivered.isEmpty() ? end : first;
        return Task.repeat(() -> {
            var part = new ArrayList<Undelivered>();
            var read = readNext(record -> {
                var found = undelivered.next(record);
                if (found != null) part.add(found);
            });
            return read.then(hasMore ->
                    part.isEmpty() ? Task.of(hasMore) : sink.apply(part).map(_ -> hasMore));
        });
    }

    /// Completes with whether there is more.
    private Task<Boolean> readNext(Consumer<LogRecord> visitor) {
        if (position >= end) return Task.of(false);
        return PartitionRequests.read(cluster, log, position, READ_BYTES)
                .then(read -> read.batches().isEmpty()
                        ? Task.failed("offset %d of %s cannot be read now".formatted(position, log))
                        : cluster.onFileThread(() -> parse(read.batches(), visitor), () -> {}));
    }

    private Result<Boolean> parse(List<RecordBatch> batches, Consumer<LogRecord> visitor) {
        try {
            for (var batch : batches) {
                long recordBytes = batch.baseOffset() < end && !batch.isControl() ? visit(batch, visitor) : 0;
                position = batch.endOffset();
                // it may be many times as large in memory
                if (batch.isCompressed() && batch.sizeBytes() > READ_BYTES / 16) break;
                if (recordBytes > DelaySchedule.MAX_SMALL_BYTES) break;
            }
            return Result.of(position < end);
        } catch (RecordReader.MalformedRecords | IllegalArgumentException e) {
            return Result.failed(
                    "%s has an entry at offset %d that this release cannot read (%s); deleting that topic gives its delayed records up"
                            .formatted(log, position, e.getMessage()));
        }
    }

    /// Returns the size of the records without compression.
    private static long visit(RecordBatch batch, Consumer<LogRecord> visitor) throws RecordReader.MalformedRecords {
        long[] bytes = {0};
        READER.read(batch, record -> {
            bytes[0] += record.sizeBytes();
            visitor.accept(record.detachedFrom(batch));
        });
        return bytes[0];
    }

    /// Whether the outcome of a transaction with delayed records for `target` is missing.
    public boolean hasOpenTransaction(PartitionId target) {
        return schedule.undelivered(target).hasOpenTransaction();
    }

    /// One past the last entry that was applied.
    public long end() {
        return end;
    }
}
