package io.millrace.sim.cluster;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.millrace.log.EpochEnd;
import io.millrace.model.Promise;
import io.millrace.sim.host.Host;
import io.millrace.sim.workload.SimKafkaClient;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.SplittableRandom;
import org.apache.kafka.common.message.DeleteRecordsRequestData;
import org.apache.kafka.common.message.DeleteRecordsRequestData.DeleteRecordsPartition;
import org.apache.kafka.common.message.DeleteRecordsRequestData.DeleteRecordsTopic;
import org.apache.kafka.common.message.DeleteRecordsResponseData;
import org.apache.kafka.common.message.FetchRequestData;
import org.apache.kafka.common.message.FetchRequestData.FetchPartition;
import org.apache.kafka.common.message.FetchRequestData.FetchTopic;
import org.apache.kafka.common.message.FetchResponseData;
import org.apache.kafka.common.message.FetchResponseData.PartitionData;
import org.apache.kafka.common.message.ListOffsetsRequestData;
import org.apache.kafka.common.message.ListOffsetsRequestData.ListOffsetsPartition;
import org.apache.kafka.common.message.ListOffsetsRequestData.ListOffsetsTopic;
import org.apache.kafka.common.message.ListOffsetsResponseData;
import org.apache.kafka.common.message.ListOffsetsResponseData.ListOffsetsPartitionResponse;
import org.apache.kafka.common.message.OffsetForLeaderEpochRequestData;
import org.apache.kafka.common.message.OffsetForLeaderEpochRequestData.OffsetForLeaderPartition;
import org.apache.kafka.common.message.OffsetForLeaderEpochRequestData.OffsetForLeaderTopic;
import org.apache.kafka.common.message.OffsetForLeaderEpochResponseData;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.FetchResponse;

/// A Kafka client of a [TieredCluster]. Each method runs the simulation until the leader has responded.
final class TieredClient {

    /// More than a chunk has.
    static final int MAX_BYTES = 2 * TieredCluster.CHUNK_BYTES;

    private static final int FETCH = 18;
    private static final int LIST_OFFSETS = 10;
    private static final int DELETE_RECORDS = 2;
    private static final int OFFSET_FOR_LEADER_EPOCH = 4;
    private static final int TIMEOUT_MS = 30_000;
    private static final int MAX_FETCHES = 500;

    private final TestCluster nodes;
    private final SimKafkaClient client;

    /// @param number differs between the clients of a cluster, from 0
    TieredClient(TestCluster nodes, int number) {
        this.nodes = nodes;
        this.client = new SimKafkaClient(
                new Host(nodes.simulation, 11 + number, new SplittableRandom(number)),
                nodes.nodes.stream()
                        .map(node -> node.host().address(ClusterNode.KAFKA_PORT))
                        .toList());
    }

    /// The offsets of all records from `first` on. No fetch may fail.
    List<Long> readAll(String topic, long first) {
        var offsets = new ArrayList<Long>();
        long next = first;
        for (int i = 0; i < MAX_FETCHES; i++) {
            var data = fetch(topic, next);
            assertEquals(Errors.NONE, Errors.forCode(data.errorCode()), "at offset " + next);
            for (var batch : FetchResponse.recordsOrFail(data).batches()) {
                for (var record : batch) if (record.offset() >= next) offsets.add(record.offset());
                next = Math.max(next, batch.nextOffset());
            }
            if (next >= data.highWatermark()) return offsets;
        }
        throw new AssertionError("the consumer does not get past offset " + next);
    }

    PartitionData fetch(String topic, long offset) {
        return await(startFetch(topic, request(offset, topic))).getFirst();
    }

    /// A `read_committed` fetch of these topics from one offset.
    FetchRequestData request(long offset, String... topics) {
        var requested = Arrays.stream(topics)
                .map(topic -> new FetchTopic()
                        .setTopicId(
                                nodes.image().readableTopic(topic).orElseThrow().id())
                        .setPartitions(List.of(
                                new FetchPartition().setFetchOffset(offset).setPartitionMaxBytes(MAX_BYTES))))
                .toList();
        return new FetchRequestData()
                .setMaxWaitMs(500)
                .setMinBytes(1)
                .setIsolationLevel((byte) 1)
                .setTopics(requested);
    }

    /// Sends a fetch to the leader of `topic`.
    Promise<List<PartitionData>> startFetch(String topic, FetchRequestData request) {
        return this.<FetchResponseData>send(topic, request, FETCH)
                .map(response -> response.responses().stream()
                        .map(each -> each.partitions().getFirst())
                        .toList());
    }

    /// The offset that ListOffsets finds. It may not fail.
    long offsetOf(String topic, long timeMs) {
        var answer = await(startLookUp(topic, timeMs));
        assertEquals(Errors.NONE, Errors.forCode(answer.errorCode()));
        return answer.offset();
    }

    Promise<ListOffsetsPartitionResponse> startLookUp(String topic, long timeMs) {
        var requested = new ListOffsetsTopic()
                .setName(topic)
                .setPartitions(List.of(new ListOffsetsPartition().setTimestamp(timeMs)));
        var request = new ListOffsetsRequestData()
                .setReplicaId(-1)
                .setTimeoutMs(TIMEOUT_MS)
                .setTopics(List.of(requested));
        return this.<ListOffsetsResponseData>send(topic, request, LIST_OFFSETS)
                .map(response -> response.topics().getFirst().partitions().getFirst());
    }

    EpochEnd endOfEpoch(String topic, int epoch) {
        var request = new OffsetForLeaderEpochRequestData().setReplicaId(-1);
        request.topics()
                .add(new OffsetForLeaderTopic()
                        .setTopic(topic)
                        .setPartitions(List.of(new OffsetForLeaderPartition().setLeaderEpoch(epoch))));
        var response = await(this.<OffsetForLeaderEpochResponseData>send(topic, request, OFFSET_FOR_LEADER_EPOCH));
        var end = response.topics().find(topic).partitions().getFirst();
        return new EpochEnd(end.leaderEpoch(), end.endOffset());
    }

    void deleteRecords(String topic, long before) {
        var requested = new DeleteRecordsTopic()
                .setName(topic)
                .setPartitions(List.of(new DeleteRecordsPartition().setOffset(before)));
        var request = new DeleteRecordsRequestData().setTimeoutMs(TIMEOUT_MS).setTopics(List.of(requested));
        var response = await(this.<DeleteRecordsResponseData>send(topic, request, DELETE_RECORDS));
        assertEquals(before, response.topics().find(topic).partitions().find(0).lowWatermark());
    }

    private <T extends ApiMessage> Promise<T> send(String topic, ApiMessage request, int version) {
        var response = new Promise<T>();
        var leader = client.node(nodes.partition(topic).leader());
        client.loop()
                .execute(() -> client.<T>send(leader, request, version, TIMEOUT_MS)
                        .thenAccept(result -> response.complete(result.orElseThrow())));
        return response;
    }

    <T> T await(Promise<T> response) {
        nodes.await("the leader responds", TIMEOUT_MS, response::isDone);
        return response.value();
    }
}
