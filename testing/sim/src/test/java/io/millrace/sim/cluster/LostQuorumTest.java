package io.millrace.sim.cluster;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.millrace.config.DerivedDefaults.HostResources;
import io.millrace.config.LayeredServerConfig;
import io.millrace.model.Promise;
import io.millrace.rpc.ClusterKey;
import io.millrace.sim.host.Host;
import io.millrace.sim.host.SimulationContext;
import io.millrace.sim.workload.SimKafkaClient;
import java.nio.charset.StandardCharsets;
import java.security.SecureRandom;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.function.BooleanSupplier;
import java.util.stream.IntStream;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.message.CreateTopicsRequestData;
import org.apache.kafka.common.message.CreateTopicsRequestData.CreatableTopic;
import org.apache.kafka.common.message.CreateTopicsRequestData.CreatableTopicCollection;
import org.apache.kafka.common.message.CreateTopicsResponseData;
import org.apache.kafka.common.message.FetchRequestData;
import org.apache.kafka.common.message.FetchRequestData.FetchPartition;
import org.apache.kafka.common.message.FetchRequestData.FetchTopic;
import org.apache.kafka.common.message.FetchResponseData;
import org.apache.kafka.common.message.ListOffsetsRequestData;
import org.apache.kafka.common.message.ListOffsetsRequestData.ListOffsetsPartition;
import org.apache.kafka.common.message.ListOffsetsRequestData.ListOffsetsTopic;
import org.apache.kafka.common.message.ListOffsetsResponseData;
import org.apache.kafka.common.message.MetadataRequestData;
import org.apache.kafka.common.message.MetadataRequestData.MetadataRequestTopic;
import org.apache.kafka.common.message.MetadataResponseData;
import org.apache.kafka.common.message.MetadataResponseData.MetadataResponseTopic;
import org.apache.kafka.common.message.ProduceRequestData;
import org.apache.kafka.common.message.ProduceRequestData.PartitionProduceData;
import org.apache.kafka.common.message.ProduceRequestData.TopicProduceData;
import org.apache.kafka.common.message.ProduceResponseData;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.SimpleRecord;
import org.junit.jupiter.api.Test;

/// Two of three nodes end at the same moment. What the third one has can be read there.
class LostQuorumTest {

    private static final int TIMEOUT_MS = 60_000;
    private static final int PARTITIONS = 6;
    private static final long LATEST = -1;

    private final SplittableRandom random = new SplittableRandom(1);
    private final SimulationContext simulation = new SimulationContext(random.split(), null);
    private final List<Host> hosts = IntStream.rangeClosed(1, 3)
            .mapToObj(id -> new Host(simulation, id, random.split()))
            .toList();
    private final SimKafkaClient client = new SimKafkaClient(
            new Host(simulation, 11, random.split()),
            hosts.stream().map(host -> host.address(ClusterNode.KAFKA_PORT)).toList());

    @Test
    void theRemainingNodeServesReadersOfAllPartitions() {
        startNodes();
        createTopic();
        var topic = metadata();
        for (int partition = 0; partition < PARTITIONS; partition++) produce(topic, partition);
        until(() -> IntStream.range(0, PARTITIONS)
                .allMatch(partition -> endOffset(leader(topic, partition), partition) == 1));
        long knownMs = simulation.eventQueue().elapsedMs() + 1_000; // followers learn later what is committed
        until(() -> simulation.eventQueue().elapsedMs() > knownMs);
        hosts.get(1).kill();
        hosts.get(2).kill();

        until(() -> metadata().partitions().stream().allMatch(partition -> partition.leaderId() == 1));
        for (int partition = 0; partition < PARTITIONS; partition++) {
            assertEquals(1, endOffset(1, partition));
            assertTrue(hasRecord(topic, partition), "partition " + partition + " has no record");
        }
    }

    private void startNodes() {
        var settings = new NodeSettings(
                ClusterKey.random(new SecureRandom()),
                LayeredServerConfig.of(Map.of(), new HostResources(1, 1 << 28, 1000, false, 3)),
                1);
        var nodes = hosts.stream()
                .map(host -> new ClusterNode(host, hosts.getFirst(), settings, random.split()))
                .toList();
        nodes.forEach(ClusterNode::start);
        until(() -> nodes.stream().allMatch(node -> {
            var process = node.runningProcess();
            return process != null
                    && process.isReady()
                    && process.image().properties().voters().size() == 3;
        }));
    }

    private void createTopic() {
        var topics = new CreatableTopicCollection();
        topics.add(new CreatableTopic()
                .setName("orders")
                .setNumPartitions(PARTITIONS)
                .setReplicationFactor((short) 3));
        CreateTopicsResponseData created = call(
                1,
                new CreateTopicsRequestData().setTopics(topics).setTimeoutMs(10_000),
                7,
                CreateTopicsResponseData.class);
        assertEquals(Errors.NONE.code(), created.topics().iterator().next().errorCode());
    }

    private MetadataResponseTopic metadata() {
        var request = new MetadataRequestData().setTopics(List.of(new MetadataRequestTopic().setName("orders")));
        var response = call(1, request, 12, MetadataResponseData.class);
        return response.topics().iterator().next();
    }

    private static int leader(MetadataResponseTopic topic, int partition) {
        return topic.partitions().get(partition).leaderId();
    }

    private void produce(MetadataResponseTopic topic, int partition) {
        var records = MemoryRecords.withRecords(
                Compression.NONE, new SimpleRecord(1, "value".getBytes(StandardCharsets.UTF_8)));
        var data = new TopicProduceData().setName("orders");
        data.partitionData().add(new PartitionProduceData().setIndex(partition).setRecords(records));
        var request = new ProduceRequestData().setAcks((short) -1).setTimeoutMs(10_000);
        request.topicData().add(data);
        var response = call(leader(topic, partition), request, 12, ProduceResponseData.class);
        assertEquals(
                Errors.NONE.code(),
                response.responses()
                        .iterator()
                        .next()
                        .partitionResponses()
                        .getFirst()
                        .errorCode());
    }

    private long endOffset(int node, int partition) {
        var requested = new ListOffsetsPartition()
                .setPartitionIndex(partition)
                .setTimestamp(LATEST)
                .setCurrentLeaderEpoch(-1);
        var topics = List.of(new ListOffsetsTopic().setName("orders").setPartitions(List.of(requested)));
        var response = call(node, new ListOffsetsRequestData().setTopics(topics), 8, ListOffsetsResponseData.class);
        return response.topics().getFirst().partitions().getFirst().offset();
    }

    private boolean hasRecord(MetadataResponseTopic topic, int partition) {
        var requested = new FetchPartition()
                .setPartition(partition)
                .setCurrentLeaderEpoch(topic.partitions().get(partition).leaderEpoch())
                .setPartitionMaxBytes(1 << 20);
        var request = new FetchRequestData()
                .setMaxWaitMs(500)
                .setMinBytes(1)
                .setMaxBytes(1 << 20)
                .setTopics(List.of(new FetchTopic().setTopicId(topic.topicId()).setPartitions(List.of(requested))));
        var response = call(1, request, 13, FetchResponseData.class);
        var records = response.responses().getFirst().partitions().getFirst().records();
        return records != null && records.sizeInBytes() > 0;
    }

    /// Sends a request, and runs the simulation until the response arrives.
    private <T extends ApiMessage> T call(int node, ApiMessage request, int version, Class<T> responseClass) {
        var response = new ArrayList<Promise<Optional<ApiMessage>>>();
        var address = hosts.get(node - 1).address(ClusterNode.KAFKA_PORT);
        client.loop().execute(() -> response.add(client.send(address, request, version, TIMEOUT_MS)));
        until(() -> !response.isEmpty() && response.getFirst().isDone());
        return responseClass.cast(response.getFirst().value().orElseThrow());
    }

    private void until(BooleanSupplier condition) {
        long endMs = simulation.eventQueue().elapsedMs() + TIMEOUT_MS;
        while (!condition.getAsBoolean()) {
            assertTrue(
                    simulation.eventQueue().elapsedMs() < endMs, "the condition is not met after a simulated minute");
            simulation.eventQueue().step();
        }
    }
}
