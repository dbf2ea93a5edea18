package io.millrace.tiering.backup;

import io.millrace.client.read.CommittedRecords;
import io.millrace.metadata.image.TopicNameRules;
import io.millrace.model.OffsetRange;
import io.millrace.model.PartitionId;
import io.millrace.model.Task;
import io.millrace.model.record.BatchBuilder;
import io.millrace.model.record.LogRecord;
import java.nio.ByteBuffer;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.apache.kafka.common.IsolationLevel;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.message.ListOffsetsRequestData;
import org.apache.kafka.common.message.ListOffsetsRequestData.ListOffsetsPartition;
import org.apache.kafka.common.message.ListOffsetsRequestData.ListOffsetsTopic;
import org.apache.kafka.common.message.ListOffsetsResponseData;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.ListOffsetsRequest;

/// Reads and writes the topic `_schemas`, wherever its leader is. Belongs to one event loop.
final class SchemaLog {

    /// More than a registry accepts. A larger topic is not read.
    private static final long MAX_BYTES = 512 << 20;

    /// A batch ends before the record with which it would be larger.
    private static final int BATCH_BYTES = 256 << 10;

    private static final int LIST_OFFSETS_VERSION = 6;

    private final ClusterClient cluster;
    private final LeaderReads reads;

    SchemaLog(ClusterClient cluster, FileThread fileThread) {
        this.cluster = cluster;
        this.reads = new LeaderReads(cluster, fileThread);
    }

    LeaderReads reads() {
        return reads;
    }

    /// All committed records. If the topic has grown since `known`, it is read from its start, because compaction
    /// may have removed tombstones after that.
    Task<SchemaRecords> read(SchemaRecords known) {
        var topic = cluster.image().topic(TopicNameRules.SCHEMAS);
        if (topic.isEmpty()) return Task.of(SchemaRecords.NONE);
        var id = topic.get().id();
        return listOffset(id, ListOffsetsRequest.LATEST_TIMESTAMP).then(end -> {
            if (id.equals(known.topic()) && end == known.endOffset()) return Task.of(known);
            return listOffset(id, ListOffsetsRequest.EARLIEST_TIMESTAMP)
                    .then(start -> read(id, new OffsetRange(Math.min(start, end), end), new LinkedHashMap<>(), 0));
        });
    }

    private Task<SchemaRecords> read(Uuid topic, OffsetRange left, Map<ByteBuffer, LogRecord> byKey, long bytes) {
        if (left.first() == left.end())
            return Task.of(new SchemaRecords(topic, left.end(), List.copyOf(byKey.values())));
        if (bytes > MAX_BYTES) return Task.failed("it has more than %d MiB".formatted(MAX_BYTES >> 20));
        var response = reads.fetch(
                new PartitionId(topic, 0),
                left.first(),
                data -> CommittedRecords.of(data, left.first(), Integer.MAX_VALUE));
        return response.then(fetched -> {
            if (fetched.nextOffset() <= left.first()) return Task.failed("its leader does not send all records");
            long total = bytes;
            for (var message : fetched.messages()) {
                var record = message.toLogRecord().copy();
                var key = record.key();
                if (key == null || record.offset() >= left.end()) continue;
                var replaced = byKey.remove(key);
                byKey.put(key, new LogRecord(-1, record.timestampMs(), key, record.value(), record.headers()));
                total += record.sizeBytes() - (replaced == null ? 0 : replaced.sizeBytes());
            }
            return read(topic, new OffsetRange(Math.min(fetched.nextOffset(), left.end()), left.end()), byKey, total);
        });
    }

    /// A new leader refuses this request until it knows all that is committed.
    private Task<Long> listOffset(Uuid topic, long timestamp) {
        var wanted = new ListOffsetsTopic()
                .setName(TopicNameRules.SCHEMAS)
                .setPartitions(List.of(new ListOffsetsPartition().setTimestamp(timestamp)));
        var request = new ListOffsetsRequestData()
                .setReplicaId(ListOffsetsRequest.CONSUMER_REPLICA_ID)
                .setIsolationLevel(IsolationLevel.READ_COMMITTED.id())
                .setTopics(List.of(wanted));
        return reads.askLeader(new PartitionId(topic, 0), LIST_OFFSETS_VERSION, request, ListOffsetsResponseData.class)
                .then(response -> {
                    var partition = response.topics().getFirst().partitions().getFirst();
                    var code = Errors.forCode(partition.errorCode());
                    return code == Errors.NONE ? Task.of(partition.offset()) : Task.failed(code.name());
                });
    }

    /// Appends what the topic lacks of `wanted`, so it can be repeated after any failure. Does nothing if the
    /// topic here is another one.
    Task<?> write(SchemaRecords wanted) {
        if (cluster.image().topic(wanted.topic()).isEmpty()) return Task.done();
        return read(SchemaRecords.NONE)
                .then(present -> append(new PartitionId(wanted.topic(), 0), wanted.missingIn(present)));
    }

    private Task<?> append(PartitionId partition, List<LogRecord> records) {
        if (records.isEmpty()) return Task.done();
        var batch = new BatchBuilder();
        int count = 0;
        for (long bytes = 0; count < records.size(); count++) {
            bytes += BatchBuilder.maxSizeOf(records.get(count));
            if (bytes > BATCH_BYTES && count > 0) break;
            batch.add(records.get(count));
        }
        var rest = records.subList(count, records.size());
        return cluster.append(partition, batch.build())
                .then(code -> code == Errors.NONE ? append(partition, rest) : Task.failed(code.name()));
    }
}
