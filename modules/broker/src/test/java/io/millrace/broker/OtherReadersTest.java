package io.millrace.broker;

import static io.millrace.wire.operation.OtherReadersOperation.OTHER_READERS;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.millrace.broker.group.GroupCoordinator;
import io.millrace.metadata.image.ClusterImage;
import io.millrace.metadata.image.MetadataRecord;
import io.millrace.metadata.image.PartitionState;
import io.millrace.rpc.BrokerClient;
import io.millrace.wire.PrivateTag;
import io.millrace.wire.operation.OtherReadersOperation;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.message.ConsumerGroupHeartbeatRequestData;
import org.apache.kafka.common.message.FetchRequestData;
import org.apache.kafka.common.message.ListGroupsResponseData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// A node says that a topic has no consumers only if it knows that.
class OtherReadersTest {

    @AutoClose
    private final BrokerFixture fixture;

    private final GroupCoordinator groups;
    private final BrokerClient client;

    OtherReadersTest(@TempDir Path dir) throws IOException {
        fixture = new BrokerFixture(dir, 2);
        groups = fixture.groupCoordinator();
        var table = fixture.table(null, groups, fixture.transactionCoordinator());
        client = new KafkaFrameHandler(table, fixture.shards, fixture.clock, fixture.metrics, fixture.memory)
                .localClient(fixture.shard(0));
        fixture.createOrders(2);
    }

    private ApiMessage send(ApiMessage request, int version) {
        var outcome = client.send(ApiKeys.forId(request.apiKey()), (short) version, request, Duration.ofMinutes(1));
        fixture.runAll();
        if (outcome.value() instanceof BrokerClient.Outcome.Response(var response)) return response;
        throw new AssertionError(outcome.value());
    }

    private boolean mayHaveConsumers() {
        var response = send(OTHER_READERS.request(new OtherReadersOperation.Question("orders", "orders")), 5);
        return OTHER_READERS
                .readResponse((ListGroupsResponseData) response)
                .orElseThrow()
                .mayHaveConsumers();
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 1})
    void aFetchWithoutAGroupCountsOnEveryLoop(int partition) {
        assertFalse(mayHaveConsumers());
        var topic = new FetchRequestData.FetchTopic().setTopic("orders");
        topic.partitions().add(new FetchRequestData.FetchPartition().setPartition(partition));
        send(new FetchRequestData().setTopics(List.of(topic)), 12);
        assertTrue(mayHaveConsumers());
    }

    @ParameterizedTest
    @ValueSource(strings = {"orders", "other"})
    void aSubscriberCountsBeforeItsFirstFetch(String topic) {
        fixture.create("__consumer_offsets", new Uuid(5, 1), 1);
        for (var shard : fixture.shards.all()) groups.onMetadataUpdate(shard, ClusterImage.EMPTY);
        fixture.runAll();
        var join = new ConsumerGroupHeartbeatRequestData()
                .setGroupId("warehouse")
                .setMemberId("member")
                .setRebalanceTimeoutMs(60_000)
                .setSubscribedTopicNames(List.of(topic))
                .setTopicPartitions(List.of());
        send(join, 1);
        assertEquals(topic.equals("orders"), mayHaveConsumers());
    }

    @Test
    void theConsumersOfAnEarlierLeaderEpochAreUnknown() {
        var restarted = PartitionState.ofReplicas(List.of(BrokerFixture.NODE)).nextEpoch();
        fixture.applyRecords(new MetadataRecord.PartitionChanged(BrokerFixture.ORDERS, 1, restarted));
        assertTrue(mayHaveConsumers());
    }

    @Test
    void theConsumersOfAnOlderNodeAreUnknown() {
        var older =
                OTHER_READERS.readResponse(PrivateTag.OTHER_READERS.add(new byte[10], new ListGroupsResponseData()));
        assertTrue(new OtherReadersOperation.Answer(false, false, false, 0, 0)
                .plus(older.orElseThrow())
                .mayHaveConsumers());
    }
}
