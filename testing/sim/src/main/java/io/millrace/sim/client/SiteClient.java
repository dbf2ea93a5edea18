package io.millrace.sim.client;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.millrace.model.Promise;
import io.millrace.model.record.BatchBuilder;
import io.millrace.model.record.LogRecord;
import io.millrace.sim.client.RequestRouter.Coordinator;
import io.millrace.sim.client.RequestRouter.Leader;
import io.millrace.sim.client.RequestRouter.Target;
import io.millrace.sim.cluster.Site;
import io.millrace.sim.workload.SimKafkaClient;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.function.Function;
import org.apache.kafka.common.IsolationLevel;
import org.apache.kafka.common.message.AlterShareGroupOffsetsRequestData;
import org.apache.kafka.common.message.AlterShareGroupOffsetsRequestData.AlterShareGroupOffsetsRequestPartition;
import org.apache.kafka.common.message.AlterShareGroupOffsetsRequestData.AlterShareGroupOffsetsRequestTopic;
import org.apache.kafka.common.message.AlterShareGroupOffsetsResponseData;
import org.apache.kafka.common.message.DescribeShareGroupOffsetsRequestData;
import org.apache.kafka.common.message.DescribeShareGroupOffsetsRequestData.DescribeShareGroupOffsetsRequestGroup;
import org.apache.kafka.common.message.DescribeShareGroupOffsetsRequestData.DescribeShareGroupOffsetsRequestTopic;
import org.apache.kafka.common.message.DescribeShareGroupOffsetsResponseData;
import org.apache.kafka.common.message.DescribeShareGroupOffsetsResponseData.DescribeShareGroupOffsetsResponsePartition;
import org.apache.kafka.common.message.FetchRequestData;
import org.apache.kafka.common.message.FetchRequestData.FetchPartition;
import org.apache.kafka.common.message.FetchRequestData.FetchTopic;
import org.apache.kafka.common.message.FetchResponseData;
import org.apache.kafka.common.message.ListOffsetsRequestData;
import org.apache.kafka.common.message.ListOffsetsRequestData.ListOffsetsPartition;
import org.apache.kafka.common.message.ListOffsetsRequestData.ListOffsetsTopic;
import org.apache.kafka.common.message.ListOffsetsResponseData;
import org.apache.kafka.common.message.ListOffsetsResponseData.ListOffsetsPartitionResponse;
import org.apache.kafka.common.message.OffsetCommitRequestData;
import org.apache.kafka.common.message.OffsetCommitRequestData.OffsetCommitRequestPartition;
import org.apache.kafka.common.message.OffsetCommitRequestData.OffsetCommitRequestTopic;
import org.apache.kafka.common.message.OffsetCommitResponseData;
import org.apache.kafka.common.message.OffsetCommitResponseData.OffsetCommitResponsePartition;
import org.apache.kafka.common.message.OffsetFetchRequestData;
import org.apache.kafka.common.message.OffsetFetchRequestData.OffsetFetchRequestTopic;
import org.apache.kafka.common.message.OffsetFetchResponseData;
import org.apache.kafka.common.message.OffsetFetchResponseData.OffsetFetchResponsePartition;
import org.apache.kafka.common.message.ProduceRequestData;
import org.apache.kafka.common.message.ProduceRequestData.PartitionProduceData;
import org.apache.kafka.common.message.ProduceRequestData.TopicProduceData;
import org.apache.kafka.common.message.ProduceResponseData;
import org.apache.kafka.common.message.ProduceResponseData.PartitionProduceResponse;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.requests.FindCoordinatorRequest.CoordinatorType;
import org.jspecify.annotations.Nullable;

/// Writes and reads the records and offsets of one cluster.
public final class SiteClient {

    private static final int MAX_FETCH_BYTES = 1 << 20;

    public final SimKafkaClient kafka;
    public final RequestRouter router;
    private final int patienceMs;

    /// @param patienceMs for how long each request is repeated
    public SiteClient(Site site, int patienceMs) {
        this(site.newClient(), patienceMs);
    }

    public SiteClient(SimKafkaClient kafka, int patienceMs) {
        this.kafka = kafka;
        this.router = new RequestRouter(kafka, patienceMs);
        this.patienceMs = patienceMs;
    }

    /// A batch with a record for each text: `key=value`, `key=` for a tombstone, or `value` without a key.
    public BatchBuilder batch(String... records) {
        return batchAt(kafka.wallMs(), records);
    }

    /// The same with an event time.
    public BatchBuilder batchAt(long timestampMs, String... records) {
        var batch = new BatchBuilder();
        for (var text : records) {
            int separator = text.indexOf('=');
            var value = text.substring(separator + 1);
            batch.add(LogRecord.of(
                    timestampMs,
                    separator < 0 ? null : UTF_8.encode(text.substring(0, separator)),
                    value.isEmpty() ? null : UTF_8.encode(value)));
        }
        return batch;
    }

    /// The text that [#batch] makes this record of.
    public static String text(LogRecord record) {
        var key = record.key();
        var value = record.value();
        return (key == null ? "" : UTF_8.decode(key.duplicate()) + "=")
                + (value == null ? "" : UTF_8.decode(value.duplicate()));
    }

    /// With `acks=all`. A transactional batch adds the partition to its transaction.
    public Promise<Outcome<PartitionProduceResponse>> produce(
            String topic, int partition, ByteBuffer batch, @Nullable String transactionalId) {
        return produce(topic, partition, batch, transactionalId, true);
    }

    public Promise<Outcome<PartitionProduceResponse>> produce(
            String topic, int partition, ByteBuffer batch, @Nullable String transactionalId, boolean mayRepeat) {
        var request = new ProduceRequestData()
                .setAcks((short) -1)
                .setTimeoutMs(patienceMs)
                .setTransactionalId(transactionalId);
        request.topicData()
                .add(new TopicProduceData()
                        .setName(topic)
                        .setPartitionData(List.of(new PartitionProduceData()
                                .setIndex(partition)
                                .setRecords(MemoryRecords.readableRecords(batch)))));
        Function<ProduceResponseData, PartitionProduceResponse> partOf =
                all -> all.responses().iterator().next().partitionResponses().getFirst();
        var errorOf = partOf.andThen(PartitionProduceResponse::errorCode);
        return router.send(new Leader(topic, partition), request, 12, errorOf, mayRepeat)
                .map(outcome -> outcome.map(partOf));
    }

    public Promise<Outcome<FetchResponseData.PartitionData>> fetch(
            String topic, int partition, long offset, IsolationLevel isolation) {
        var request = new FetchRequestData()
                .setIsolationLevel(isolation.id())
                .setTopics(List.of(new FetchTopic()
                        .setTopic(topic)
                        .setPartitions(List.of(new FetchPartition()
                                .setPartition(partition)
                                .setFetchOffset(offset)
                                .setPartitionMaxBytes(MAX_FETCH_BYTES)))));
        return send(
                new Leader(topic, partition),
                request,
                12,
                (FetchResponseData all) ->
                        all.responses().getFirst().partitions().getFirst(),
                FetchResponseData.PartitionData::errorCode);
    }

    /// @param timestampMs -2 for the log start offset, -1 for the high watermark
    public Promise<Outcome<ListOffsetsPartitionResponse>> listOffset(String topic, int partition, long timestampMs) {
        var request = new ListOffsetsRequestData()
                .setReplicaId(-1)
                .setTopics(List.of(new ListOffsetsTopic()
                        .setName(topic)
                        .setPartitions(List.of(new ListOffsetsPartition()
                                .setPartitionIndex(partition)
                                .setTimestamp(timestampMs)))));
        return send(
                new Leader(topic, partition),
                request,
                7,
                (ListOffsetsResponseData all) ->
                        all.topics().getFirst().partitions().getFirst(),
                ListOffsetsPartitionResponse::errorCode);
    }

    /// Commits an offset without being a member of the group.
    public Promise<Outcome<OffsetCommitResponsePartition>> commit(
            String group, String topic, int partition, long offset) {
        var request = new OffsetCommitRequestData()
                .setGroupId(group)
                .setTopics(List.of(new OffsetCommitRequestTopic()
                        .setName(topic)
                        .setPartitions(List.of(new OffsetCommitRequestPartition()
                                .setPartitionIndex(partition)
                                .setCommittedOffset(offset)))));
        return send(
                coordinatorOf(group),
                request,
                8,
                (OffsetCommitResponseData all) ->
                        all.topics().getFirst().partitions().getFirst(),
                OffsetCommitResponsePartition::errorCode);
    }

    /// The committed offset; -1 if there is none.
    public Promise<Outcome<Long>> committed(String group, String topic, int partition) {
        var request = new OffsetFetchRequestData()
                .setGroupId(group)
                .setTopics(
                        List.of(new OffsetFetchRequestTopic().setName(topic).setPartitionIndexes(List.of(partition))));
        return send(
                        coordinatorOf(group),
                        request,
                        7,
                        (OffsetFetchResponseData all) -> all.errorCode() != 0
                                ? new OffsetFetchResponsePartition().setErrorCode(all.errorCode())
                                : all.topics().getFirst().partitions().getFirst(),
                        OffsetFetchResponsePartition::errorCode)
                .map(outcome -> outcome.map(OffsetFetchResponsePartition::committedOffset));
    }

    /// Sets the start offset of a share group without members.
    public Promise<Outcome<Short>> setShareStart(String group, String topic, int partition, long offset) {
        var request = new AlterShareGroupOffsetsRequestData().setGroupId(group);
        request.topics()
                .add(new AlterShareGroupOffsetsRequestTopic()
                        .setTopicName(topic)
                        .setPartitions(List.of(new AlterShareGroupOffsetsRequestPartition()
                                .setPartitionIndex(partition)
                                .setStartOffset(offset))));
        return send(
                coordinatorOf(group),
                request,
                0,
                (AlterShareGroupOffsetsResponseData all) -> all.errorCode() != 0
                        ? all.errorCode()
                        : all.responses()
                                .iterator()
                                .next()
                                .partitions()
                                .getFirst()
                                .errorCode(),
                code -> code);
    }

    /// The start offset of a share group; -1 if there is none.
    public Promise<Outcome<Long>> shareStart(String group, String topic, int partition) {
        var request = new DescribeShareGroupOffsetsRequestData()
                .setGroups(List.of(new DescribeShareGroupOffsetsRequestGroup()
                        .setGroupId(group)
                        .setTopics(List.of(new DescribeShareGroupOffsetsRequestTopic()
                                .setTopicName(topic)
                                .setPartitions(List.of(partition))))));
        return send(
                        coordinatorOf(group),
                        request,
                        0,
                        (DescribeShareGroupOffsetsResponseData all) -> {
                            var found = all.groups().getFirst();
                            return found.errorCode() != 0
                                    ? new DescribeShareGroupOffsetsResponsePartition().setErrorCode(found.errorCode())
                                    : found.topics().getFirst().partitions().getFirst();
                        },
                        DescribeShareGroupOffsetsResponsePartition::errorCode)
                .map(outcome -> outcome.map(DescribeShareGroupOffsetsResponsePartition::startOffset));
    }

    /// Sends a request of whose response only one part matters.
    public <R extends ApiMessage, P> Promise<Outcome<P>> send(
            Target target, ApiMessage request, int version, Function<R, P> partOf, Function<P, Short> errorOf) {
        return router.send(target, request, version, partOf.andThen(errorOf)).map(outcome -> outcome.map(partOf));
    }

    public static Target coordinatorOf(String group) {
        return new Coordinator(CoordinatorType.GROUP, group);
    }
}
