package io.millrace.tiering.backup;

import io.millrace.coordinator.delay.DelayLogCodec;
import io.millrace.coordinator.delay.DelayLogEntry;
import io.millrace.coordinator.delay.DelayLogPlacement;
import io.millrace.metadata.image.Topic;
import io.millrace.metadata.image.TopicNameRules;
import io.millrace.model.PartitionId;
import io.millrace.model.Task;
import io.millrace.model.record.BatchBuilder;
import io.millrace.model.record.BatchCompressor;
import io.millrace.model.record.DelayProducers;
import io.millrace.model.record.LogRecord;
import io.millrace.model.record.RecordReader.MalformedRecords;
import io.millrace.replica.config.TopicConfig;
import io.millrace.tiering.delay.DelayLogStore;
import io.millrace.tiering.delay.OwedRecords;
import io.millrace.wire.record.KafkaBatchCompressor;
import io.millrace.wire.record.KafkaRecordReader;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.UnaryOperator;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.protocol.Errors;

/// Puts the delayed records that a backup owes into this cluster's `__delayed_records`. Each batch has an offset
/// in the copy as its sequence number, so the log recognizes what a second attempt stores again.
final class DelayedRestore {

    private static final BatchCompressor COMPRESSOR =
            new KafkaBatchCompressor(new KafkaRecordReader(Integer.MAX_VALUE));

    /// Records are collected up to this size, so that small batches do not cost a commit each.
    private static final int MAX_PENDING_BYTES = 256 << 10;

    private static final int APPENDS_AT_A_TIME = 16;

    /// @param codec with which the records are delivered
    private record Pending(PartitionId target, int codec, List<LogRecord> records) {}

    private final ClusterClient cluster;
    private final Backup backup;
    private final Topic logs;
    private final UnaryOperator<Uuid> newIds;
    private final Map<PartitionId, Pending> pending = new LinkedHashMap<>();
    private long pendingBytes;

    private DelayedRestore(ClusterClient cluster, Backup backup, Topic logs, UnaryOperator<Uuid> newIds) {
        this.cluster = cluster;
        this.backup = backup;
        this.logs = logs;
        this.newIds = newIds;
    }

    /// See [Backups#restoreDelayed].
    static Task<?> write(ClusterClient cluster, DelayLogStore store, Backup backup, UnaryOperator<Uuid> newIds) {
        var recent = backup.recent();
        if (recent == null || recent.targets().isEmpty()) return Task.done();
        var topic = cluster.image().topic(TopicNameRules.DELAYED_RECORDS);
        if (topic.isEmpty()) return Task.failed("their log does not exist yet");
        var restore = new DelayedRestore(cluster, backup, topic.get(), newIds);
        return Task.forEach(
                List.copyOf(recent.delayLogs().entrySet()),
                copy -> OwedRecords.forEach(store, copy.getKey(), copy.getValue(), recent.targets(), restore::add)
                        .then(_ -> restore.flush()));
    }

    private Task<?> add(DelayLogEntry.Stored original, List<LogRecord> records) {
        return Task.forEach(records, record -> {
            long bytes = BatchBuilder.maxSizeOf(record);
            return (pendingBytes + bytes > MAX_PENDING_BYTES ? flush() : Task.done()).map(_ -> {
                pendingBytes += bytes;
                return pending.computeIfAbsent(
                                original.target(),
                                target -> new Pending(target, original.source().codec(), new ArrayList<>()))
                        .records()
                        .add(record);
            });
        });
    }

    private Task<?> flush() {
        var batches = List.copyOf(pending.values());
        pending.clear();
        pendingBytes = 0;
        return Task.forEachConcurrently(batches, APPENDS_AT_A_TIME, this::append);
    }

    private Task<?> append(Pending owed) {
        var target = new PartitionId(
                newIds.apply(owed.target().topicId()), owed.target().index());
        var log = new PartitionId(
                logs.id(), DelayLogPlacement.indexOf(target, logs.partitions().size()));
        int sequence = (int) (owed.records().getLast().offset() & Integer.MAX_VALUE);
        var source = new DelayLogEntry.SourceBatch(
                DelayProducers.id(backup.wallMs()), (short) 0, sequence, false, owed.codec());
        var entry = new DelayLogEntry.Stored(
                target, cluster.image().index(), source, owed.records().size(), List.of());
        var batch = new BatchBuilder().add(DelayLogCodec.encode(entry, backup.wallMs()));
        owed.records().forEach(batch::add);
        return cluster.append(log, compress(batch, owed.codec()))
                .then(code -> code == Errors.NONE ? Task.done() : Task.failed(code.name()));
    }

    /// Without compression, a large record would be in memory twice.
    private static ByteBuffer compress(BatchBuilder batch, int codec) {
        if (codec == 0) return batch.build();
        try {
            return batch.compress(COMPRESSOR, codec, TopicConfig.defaultLevel(codec))
                    .orElseGet(batch::build);
        } catch (MalformedRecords e) {
            throw new IllegalStateException("a batch that was just built is malformed", e);
        }
    }
}
