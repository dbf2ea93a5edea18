package io.millrace.tiering.backup;

import io.millrace.disk.FileSlice;
import io.millrace.metadata.image.PartitionState;
import io.millrace.model.Failure;
import io.millrace.model.PartitionId;
import io.millrace.model.Result;
import io.millrace.model.Task;
import io.millrace.wire.ZeroCopyRecords;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.function.Function;
import org.apache.kafka.common.IsolationLevel;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.message.FetchRequestData;
import org.apache.kafka.common.message.FetchRequestData.FetchPartition;
import org.apache.kafka.common.message.FetchRequestData.FetchTopic;
import org.apache.kafka.common.message.FetchResponseData;
import org.apache.kafka.common.message.FetchResponseData.PartitionData;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.record.internal.MemoryRecords;

/// Reads partitions, wherever their leaders are. Belongs to one event loop.
record LeaderReads(ClusterClient cluster, FileThread fileThread) {

    private static final int FETCH_BYTES = 1 << 20;

    /// With the ids of topics.
    private static final int FETCH_VERSION = 13;

    /// The leader may have to read from its disk first.
    private static final int FETCH_WAIT_MS = 500;

    /// The batches from `offset` on; the last may be incomplete.
    Task<ByteBuffer> batches(PartitionId id, long offset) {
        return fetch(
                id,
                offset,
                partition -> partition.records() instanceof MemoryRecords records
                        ? records.buffer().slice()
                        : ByteBuffer.allocate(0));
    }

    /// @param parser runs on a file thread
    <T> Task<T> fetch(PartitionId id, long offset, Function<PartitionData, T> parser) {
        var wanted = new FetchTopic()
                .setTopicId(id.topicId())
                .setPartitions(List.of(new FetchPartition()
                        .setPartition(id.index())
                        .setFetchOffset(offset)
                        .setPartitionMaxBytes(FETCH_BYTES)));
        var request = new FetchRequestData()
                .setIsolationLevel(IsolationLevel.READ_COMMITTED.id())
                .setMinBytes(1)
                .setMaxWaitMs(FETCH_WAIT_MS)
                .setTopics(List.of(wanted));
        return askLeader(id, FETCH_VERSION, request, FetchResponseData.class).then(response -> {
            if (response.responses().isEmpty())
                return Task.failed(Errors.forCode(response.errorCode()).name());
            var partition = response.responses().getFirst().partitions().getFirst();
            var code = Errors.forCode(partition.errorCode());
            return code == Errors.NONE ? parse(partition, parser) : Task.failed(code.name());
        });
    }

    /// The response of this node itself has a part of a file instead of bytes.
    private <T> Task<T> parse(PartitionData partition, Function<PartitionData, T> parser) {
        var file = partition.records() instanceof ZeroCopyRecords(var _, FileSlice slice) ? slice : null;
        var parsed = fileThread.<T>run(() -> {
            if (file != null) partition.setRecords(MemoryRecords.readableRecords(file.readFully()));
            try {
                return Result.of(parser.apply(partition));
            } catch (KafkaException e) {
                return Result.failed(Failure.Kind.INVALID, String.valueOf(e.getMessage()));
            }
        });
        if (file != null) parsed.thenAccept(_ -> file.release());
        return parsed;
    }

    <R extends ApiMessage> Task<R> askLeader(PartitionId id, int version, ApiMessage request, Class<R> type) {
        var state = cluster.image().partition(id).filter(PartitionState::hasLeader);
        if (state.isEmpty()) return Task.failed("it has no leader");
        return cluster.ask(state.get().leader(), version, request, type)
                .recover(_ -> Task.failed("its leader does not respond"));
    }
}
