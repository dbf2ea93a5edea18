package io.millrace.acceptance;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.util.List;
import java.util.function.Function;
import java.util.function.IntFunction;
import java.util.stream.IntStream;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.message.AlterShareGroupOffsetsRequestData;
import org.apache.kafka.common.message.AlterShareGroupOffsetsRequestData.AlterShareGroupOffsetsRequestPartition;
import org.apache.kafka.common.message.AlterShareGroupOffsetsRequestData.AlterShareGroupOffsetsRequestTopic;
import org.apache.kafka.common.message.AlterShareGroupOffsetsResponseData;
import org.apache.kafka.common.message.ConsumerGroupHeartbeatRequestData;
import org.apache.kafka.common.message.ConsumerGroupHeartbeatResponseData;
import org.apache.kafka.common.message.FetchRequestData;
import org.apache.kafka.common.message.FetchResponseData;
import org.apache.kafka.common.message.InitProducerIdRequestData;
import org.apache.kafka.common.message.InitProducerIdResponseData;
import org.apache.kafka.common.message.OffsetCommitRequestData;
import org.apache.kafka.common.message.OffsetCommitRequestData.OffsetCommitRequestPartition;
import org.apache.kafka.common.message.OffsetCommitRequestData.OffsetCommitRequestTopic;
import org.apache.kafka.common.message.OffsetCommitResponseData;
import org.apache.kafka.common.message.ProduceRequestData;
import org.apache.kafka.common.message.ProduceResponseData;
import org.apache.kafka.common.message.ShareFetchRequestData;
import org.apache.kafka.common.message.ShareFetchResponseData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.SimpleRecord;

/// Fills the budgets of a node with few requests. Each method goes on until it is refused with the documented
/// error, and returns how many requests were accepted.
///
/// @param topicId of [#TOPIC]
record StateFlood(RawConnection rpc, Uuid topicId) {

    static final String TOPIC = "events";
    static final int PARTITIONS = 100;

    /// Takes two bytes of heap for each character, as the budgets assume.
    static final String TEXT = "\u0436".repeat(1_000);

    private static final int IN_FLIGHT = 20;
    private static final int MAX_REQUESTS = 100_000;

    private record Requests<A extends ApiMessage>(
            ApiKeys api, int version, IntFunction<ApiMessage> request, Function<A, Errors> codeOf) {}

    /// A budget is divided among coordinators, so it is full when a whole round of requests is refused.
    private <A extends ApiMessage> int untilRefused(Errors refusal, Requests<A> requests) throws IOException {
        int accepted = 0;
        for (int next = 0, before = -1; accepted > before; ) {
            assertTrue(next < MAX_REQUESTS, requests.api() + " is never refused");
            before = accepted;
            for (int i = 0; i < IN_FLIGHT; i++)
                rpc.send(requests.api(), requests.version(), requests.request().apply(next++));
            for (int i = 0; i < IN_FLIGHT; i++) {
                var code = requests.codeOf().apply(rpc.receive());
                if (code == Errors.NONE) accepted++;
                else assertEquals(refusal, code, requests.api().name);
            }
        }
        return accepted;
    }

    private static <T> List<T> ofPartitions(IntFunction<T> partition) {
        return IntStream.range(0, PARTITIONS).mapToObj(partition).toList();
    }

    /// Groups named `group-0` and so on.
    int groups() throws IOException {
        return untilRefused(
                Errors.POLICY_VIOLATION,
                new Requests<OffsetCommitResponseData>(
                        ApiKeys.OFFSET_COMMIT, 8, i -> commit("group-" + i, 1), StateFlood::codeOf));
    }

    static OffsetCommitRequestData commit(String group, long offset) {
        var partitions = IntStream.range(0, 12)
                .mapToObj(index -> new OffsetCommitRequestPartition()
                        .setPartitionIndex(index)
                        .setCommittedOffset(offset)
                        .setCommittedMetadata(TEXT))
                .toList();
        return new OffsetCommitRequestData()
                .setGroupId(group)
                .setTopics(List.of(new OffsetCommitRequestTopic().setName(TOPIC).setPartitions(partitions)));
    }

    static Errors codeOf(OffsetCommitResponseData response) {
        return Errors.forCode(
                response.topics().getFirst().partitions().getFirst().errorCode());
    }

    /// Members of the first hundred [#groups].
    int members() throws IOException {
        IntFunction<ApiMessage> request = i -> new ConsumerGroupHeartbeatRequestData()
                .setGroupId("group-" + i % 100)
                .setMemberId("member-" + i)
                .setRackId(TEXT)
                .setRebalanceTimeoutMs(60_000)
                .setSubscribedTopicNames(List.of("missing"))
                .setTopicPartitions(List.of());
        return untilRefused(
                Errors.POLICY_VIOLATION,
                new Requests<ConsumerGroupHeartbeatResponseData>(
                        ApiKeys.CONSUMER_GROUP_HEARTBEAT,
                        1,
                        request,
                        response -> Errors.forCode(response.errorCode())));
    }

    int transactionalIds() throws IOException {
        return untilRefused(
                Errors.POLICY_VIOLATION,
                new Requests<InitProducerIdResponseData>(
                        ApiKeys.INIT_PRODUCER_ID,
                        4,
                        i -> new InitProducerIdRequestData()
                                .setTransactionalId(TEXT + i)
                                .setTransactionTimeoutMs(60_000),
                        response -> Errors.forCode(response.errorCode())));
    }

    /// Groups named [#TEXT] and a number.
    int shareGroups() throws IOException {
        IntFunction<ApiMessage> request = i -> {
            var alter = new AlterShareGroupOffsetsRequestData().setGroupId(TEXT + i);
            alter.topics()
                    .add(new AlterShareGroupOffsetsRequestTopic()
                            .setTopicName(TOPIC)
                            .setPartitions(ofPartitions(
                                    index -> new AlterShareGroupOffsetsRequestPartition().setPartitionIndex(index))));
            return alter;
        };
        return untilRefused(
                Errors.POLICY_VIOLATION,
                new Requests<AlterShareGroupOffsetsResponseData>(
                        ApiKeys.ALTER_SHARE_GROUP_OFFSETS,
                        0,
                        request,
                        response -> Errors.forCode(
                                response.errorCode() != 0
                                        ? response.errorCode()
                                        : response.responses()
                                                .iterator()
                                                .next()
                                                .partitions()
                                                .getLast()
                                                .errorCode())));
    }

    /// Each session has all partitions, and asks for no records.
    int shareSessions() throws IOException {
        IntFunction<ApiMessage> request = i -> {
            var fetch = new ShareFetchRequestData()
                    .setGroupId("queue-0")
                    .setMemberId("member-" + i)
                    .setMaxRecords(0);
            var topic = new ShareFetchRequestData.FetchTopic().setTopicId(topicId);
            topic.partitions()
                    .addAll(ofPartitions(index -> new ShareFetchRequestData.FetchPartition().setPartitionIndex(index)));
            fetch.topics().add(topic);
            return fetch;
        };
        return untilRefused(
                Errors.SHARE_SESSION_LIMIT_REACHED,
                new Requests<ShareFetchResponseData>(
                        ApiKeys.SHARE_FETCH, 1, request, response -> Errors.forCode(response.errorCode())));
    }

    /// At the limit a fetch gets no session, and no error.
    int fetchSessions() throws IOException {
        var fetch = new FetchRequestData()
                .setSessionEpoch(0)
                .setMaxBytes(1)
                .setTopics(List.of(new FetchRequestData.FetchTopic()
                        .setTopic(TOPIC)
                        .setPartitions(
                                ofPartitions(index -> new FetchRequestData.FetchPartition().setPartition(index)))));
        return untilRefused(
                Errors.FETCH_SESSION_ID_NOT_FOUND,
                new Requests<FetchResponseData>(
                        ApiKeys.FETCH,
                        12,
                        _ -> fetch,
                        response -> response.sessionId() == 0
                                ? Errors.FETCH_SESSION_ID_NOT_FOUND
                                : Errors.forCode(response.errorCode())));
    }

    /// Each request is from a new producer, and for all partitions.
    int producers() throws IOException {
        return untilRefused(
                Errors.NOT_ENOUGH_REPLICAS,
                new Requests<ProduceResponseData>(
                        ApiKeys.PRODUCE,
                        9,
                        id -> produce(
                                TOPIC,
                                MemoryRecords.withIdempotentRecords(
                                        Compression.NONE, id, (short) 0, 0, new SimpleRecord(new byte[1]))),
                        StateFlood::codeOf));
    }

    /// The same records for all partitions of a topic.
    private static ProduceRequestData produce(String topic, MemoryRecords records) {
        var produce = new ProduceRequestData().setAcks((short) 1).setTimeoutMs(60_000);
        produce.topicData()
                .add(new ProduceRequestData.TopicProduceData()
                        .setName(topic)
                        .setPartitionData(ofPartitions(index -> new ProduceRequestData.PartitionProduceData()
                                .setIndex(index)
                                .setRecords(records))));
        return produce;
    }

    /// One of the errors in the response, or `NONE`.
    static Errors codeOf(ProduceResponseData response) {
        return response.responses().iterator().next().partitionResponses().stream()
                .map(partition -> Errors.forCode(partition.errorCode()))
                .filter(code -> code != Errors.NONE)
                .findAny()
                .orElse(Errors.NONE);
    }
}
