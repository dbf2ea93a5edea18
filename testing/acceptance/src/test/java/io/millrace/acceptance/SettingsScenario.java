package io.millrace.acceptance;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.millrace.cli.CliRun;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ExecutionException;
import java.util.stream.Collectors;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.admin.ListTopicsOptions;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.common.KafkaFuture;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.message.ConsumerGroupHeartbeatRequestData;
import org.apache.kafka.common.message.ConsumerGroupHeartbeatResponseData;
import org.apache.kafka.common.message.FetchResponseData;
import org.apache.kafka.common.message.FindCoordinatorRequestData;
import org.apache.kafka.common.message.GetTelemetrySubscriptionsRequestData;
import org.apache.kafka.common.message.GetTelemetrySubscriptionsResponseData;
import org.apache.kafka.common.message.JoinGroupResponseData;
import org.apache.kafka.common.message.ShareFetchRequestData;
import org.apache.kafka.common.message.ShareFetchResponseData;
import org.apache.kafka.common.message.ShareGroupHeartbeatRequestData;
import org.apache.kafka.common.message.ShareGroupHeartbeatResponseData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.SimpleRecord;
import org.apache.kafka.common.requests.FindCoordinatorRequest.CoordinatorType;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;

/// A node does what its settings say, whether it was started with them or they change while it runs. These are
/// the settings that the scenarios of their features leave at their defaults.
@MillraceOnly("some settings are Millrace's own")
@Tag("full")
@Tag("cluster")
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@Execution(ExecutionMode.SAME_THREAD)
class SettingsScenario {

    private static final String SETTINGS = """
            delete.topic.enable=false
            fetch.max.bytes=1024
            group.consumer.assignors=range
            group.consumer.max.size=1
            group.consumer.migration.policy=disabled
            group.max.session.timeout.ms=120000
            group.max.size=1
            group.min.session.timeout.ms=100000
            group.share.max.share.sessions=1
            group.share.max.size=1
            group.streams.max.size=1
            log.cleaner.backoff.ms=100
            log.message.timestamp.after.max.ms=600000
            log.message.timestamp.before.max.ms=600000
            max.decompressed.message.bytes=10000
            max.incremental.fetch.session.cache.slots=0
            message.max.bytes=5000
            offset.metadata.max.bytes=3
            share.coordinator.state.topic.num.partitions=1
            share.coordinator.state.topic.segment.bytes=3000000
            socket.request.max.bytes=100000
            telemetry.max.bytes=777
            transaction.max.timeout.ms=7000
            transaction.state.log.num.partitions=1
            transaction.state.log.segment.bytes=2000000
            """;

    private static final String RANGES = """
            group.consumer.max.assignment.interval.ms=2000
            group.consumer.max.heartbeat.interval.ms=6000
            group.consumer.max.session.timeout.ms=70000
            group.consumer.min.assignment.interval.ms=10
            group.share.max.assignment.interval.ms=2001
            group.share.max.heartbeat.interval.ms=6001
            group.share.max.partition.max.record.locks=5000
            group.share.max.session.timeout.ms=70001
            group.share.min.assignment.interval.ms=11
            group.share.min.delivery.count.limit=4
            group.share.min.heartbeat.interval.ms=101
            group.share.min.partition.max.record.locks=200
            group.streams.max.assignment.interval.ms=2002
            group.streams.max.heartbeat.interval.ms=6002
            group.streams.max.standby.replicas=3
            group.streams.max.warmup.replicas=30
            group.streams.min.assignment.interval.ms=12
            group.streams.min.heartbeat.interval.ms=102
            group.streams.min.session.timeout.ms=20000
            group.streams.min.task.offset.interval.ms=500
            """;

    private BrokerProcess broker;
    private Admin admin;
    private RawConnection rpc;

    @BeforeAll
    void start() throws IOException {
        broker = BrokerProcess.start(parse(SETTINGS + RANGES));
        admin = TestTopics.admin(broker);
        rpc = RawConnection.connect(broker);
    }

    @AfterAll
    void stop() throws IOException {
        rpc.close();
        admin.close();
        broker.close();
    }

    @Test
    void theSettingsOfGroupsHaveTheRangesOfTheServer() {
        parse(RANGES).forEach((name, limit) -> {
            var group = new ConfigResource(ConfigResource.Type.GROUP, name);
            var setting = name.replaceFirst("group\\.(\\w+)\\.m..", name.endsWith("replicas") ? "$1.num" : "$1");
            int beyond = Integer.parseInt(limit) + (name.contains(".min.") ? -1 : 1);
            TestTopics.get(set(group, setting, limit));
            assertFails(Errors.INVALID_CONFIG, set(group, setting, "" + beyond));
        });
    }

    @Test
    void classicGroupsHaveTheirLimits() throws Exception {
        RawGroup.join(rpc, "classic", "");
        assertEquals(Errors.INVALID_SESSION_TIMEOUT, joinClassic(99_999));
        assertEquals(Errors.INVALID_SESSION_TIMEOUT, joinClassic(120_001));
        assertEquals(Errors.GROUP_MAX_SIZE_REACHED, joinClassic(100_000));
        broker.awaitLog("(setting group.max.size)");
        assertWhyNames("classic", "(setting group.max.size)");
        assertEquals(Errors.GROUP_ID_NOT_FOUND, joinConsumers("classic", "range"));
    }

    @Test
    void consumerGroupsHaveTheirLimits() throws IOException {
        assertEquals(Errors.UNSUPPORTED_ASSIGNOR, joinConsumers("consumers", "uniform"));
        assertEquals(Errors.NONE, joinConsumers("consumers", "range"));
        assertEquals(Errors.GROUP_MAX_SIZE_REACHED, joinConsumers("consumers", "range"));
        assertWhyNames("consumers", "(setting group.consumer.max.size)");
        var partition = new TopicPartition(TestTopics.create(broker, "offsets", 1), 0);
        assertFails(
                Errors.OFFSET_METADATA_TOO_LARGE,
                admin.alterConsumerGroupOffsets("wordy", Map.of(partition, new OffsetAndMetadata(0, "four")))
                        .all());
    }

    @Test
    void shareGroupsHaveTheirLimits() throws IOException {
        var topic = TestTopics.create(broker, "jobs", 1);
        RawGroup.awaitCoordinator(rpc, "workers");
        for (boolean isFirst : List.of(true, false)) {
            var member = Uuid.randomUuid().toString();
            ShareGroupHeartbeatResponseData joined = rpc.call(
                    ApiKeys.SHARE_GROUP_HEARTBEAT,
                    1,
                    new ShareGroupHeartbeatRequestData()
                            .setGroupId("workers")
                            .setMemberId(member)
                            .setSubscribedTopicNames(List.of(topic)));
            assertEquals(isFirst ? Errors.NONE : Errors.GROUP_MAX_SIZE_REACHED, Errors.forCode(joined.errorCode()));
            ShareFetchResponseData fetched = rpc.call(
                    ApiKeys.SHARE_FETCH,
                    1,
                    new ShareFetchRequestData().setGroupId("workers").setMemberId(member));
            assertEquals(
                    isFirst ? Errors.NONE : Errors.SHARE_SESSION_LIMIT_REACHED, Errors.forCode(fetched.errorCode()));
        }
        rpc.call(
                ApiKeys.FIND_COORDINATOR,
                6,
                new FindCoordinatorRequestData()
                        .setKeyType(CoordinatorType.SHARE.id())
                        .setCoordinatorKeys(List.of("workers:" + Uuid.randomUuid() + ":0")));
        assertEquals("3000000", segmentBytes("__share_group_state"));
    }

    @Test
    void streamsGroupsHaveTheirLimits() {
        TestTopics.setGroupConfig(broker, "streams", "streams.acceptable.recovery.lag", "77");
        RawGroup.awaitCoordinator(rpc, "streams");
        var member = new RawStreamsMember(rpc, "streams", TestTopics.create(broker, "source", 1));
        assertEquals(77, member.send(1, member.request(0)).acceptableRecoveryLag());
        var second = member.send(1, member.request(0).setMemberId("second"));
        assertEquals(Errors.GROUP_MAX_SIZE_REACHED, Errors.forCode(second.errorCode()));
    }

    @Test
    void transactionsHaveTheirLimits() {
        var transactions = RawTransactions.of(rpc, TestTopics.create(broker, "payments", 1));
        assertEquals(Errors.NONE, Errors.forCode(transactions.init(7_000).errorCode()));
        assertEquals(
                Errors.INVALID_TRANSACTION_TIMEOUT,
                Errors.forCode(transactions.init(7_001).errorCode()));
        assertEquals("2000000", segmentBytes("__transaction_state"));
    }

    @Test
    void requestsHaveTheirLimits() throws IOException {
        var topic = TestTopics.create(broker, "kept", 1);
        assertFails(
                Errors.TOPIC_DELETION_DISABLED,
                admin.deleteTopics(List.of(topic)).all());
        for (int i = 0; i < 4; i++) assertEquals(Errors.NONE, write(topic, Compression.NONE, 0, new byte[900]));
        FetchResponseData fetched = rpc.call(
                ApiKeys.FETCH,
                12,
                BatchRequests.fetchRequest(topic, 0, 0, 0, 1 << 20).setSessionEpoch(0));
        int bytes = BatchRequests.onlyPartition(fetched).records().sizeInBytes();
        assertTrue(bytes > 900 && bytes <= 1024, bytes + " bytes");
        assertEquals(0, fetched.sessionId());
        try (var large = RawConnection.connect(broker)) {
            large.sendRaw(ByteBuffer.allocate(4).putInt(0, 100_001));
            assertTrue(large.isClosedByPeer(Duration.ofSeconds(20)));
        }
    }

    @Test
    void clientsLearnTheLimitOfTheirMetrics() throws IOException {
        GetTelemetrySubscriptionsResponseData response =
                rpc.call(ApiKeys.GET_TELEMETRY_SUBSCRIPTIONS, 0, new GetTelemetrySubscriptionsRequestData());
        assertEquals(777, response.telemetryMaxBytes());
    }

    @Test
    void theDefaultsOfAnOpenPartitionChangeAtRunTime() throws IOException {
        var topic = TestTopics.create(broker, "defaults", 1);
        assertEquals(Errors.MESSAGE_TOO_LARGE, write(topic, Compression.NONE, 0, new byte[6_000]));
        assertEquals(Errors.INVALID_TIMESTAMP, write(topic, Compression.NONE, 900_000, null));
        assertEquals(Errors.INVALID_TIMESTAMP, write(topic, Compression.NONE, -900_000, null));
        var cluster = new ConfigResource(ConfigResource.Type.BROKER, "");
        TestTopics.get(set(cluster, "log.record.validation", "full"));
        TestTopics.get(set(cluster, "message.max.bytes", "7000"));
        TestTopics.get(set(
                new ConfigResource(ConfigResource.Type.BROKER, "1"), "log.message.timestamp.after.max.ms", "1000000"));
        Await.until("the new limits", () -> write(topic, Compression.NONE, 900_000, new byte[6_000]) == Errors.NONE);
    }

    @Test
    void aTopicMayDecompressMoreThanTheServer() throws IOException {
        var gzip = Compression.gzip().build();
        var topic = TestTopics.create(
                broker, "large", 1, Map.of("max.decompressed.message.bytes", "30000", "compression.type", "zstd"));
        assertEquals(Errors.NONE, write(topic, gzip, 0, new byte[20_000]));
        assertNotEquals(Errors.NONE, write(TestTopics.create(broker, "small", 1), gzip, 0, new byte[20_000]));
    }

    @Test
    void theLastTombstoneOfATopicExpires() throws IOException {
        var topic = TestTopics.create(
                broker,
                "idle",
                1,
                Map.of("cleanup.policy", "compact", "segment.ms", "100", "delete.retention.ms", "100"));
        assertEquals(Errors.NONE, write(topic, Compression.NONE, 0, new byte[1]));
        assertEquals(Errors.NONE, write(topic, Compression.NONE, 0, null));
        Await.until("an empty topic", () -> TestTopics.readAll(broker, topic).isEmpty());
    }

    private Errors write(String topic, Compression compression, long aheadMs, byte @Nullable [] value)
            throws IOException {
        var record = new SimpleRecord(System.currentTimeMillis() + aheadMs, new byte[1], value);
        return Errors.forCode(BatchRequests.send(rpc, topic, 0, MemoryRecords.withRecords(compression, record))
                .errorCode());
    }

    private void assertWhyNames(String group, String limit) {
        var said = CliRun.at(broker.bootstrap(), new byte[0], "why", group).out();
        assertTrue(said.contains(limit), said);
    }

    private Errors joinClassic(int sessionMs) throws IOException {
        var request = RawGroup.joinRequest("classic", "", RawGroup.PROTOCOL).setSessionTimeoutMs(sessionMs);
        JoinGroupResponseData response = rpc.call(ApiKeys.JOIN_GROUP, 9, request);
        return Errors.forCode(response.errorCode());
    }

    private Errors joinConsumers(String group, String assignor) throws IOException {
        RawGroup.awaitCoordinator(rpc, group);
        var request = new ConsumerGroupHeartbeatRequestData()
                .setGroupId(group)
                .setMemberId(Uuid.randomUuid().toString())
                .setRebalanceTimeoutMs(60_000)
                .setServerAssignor(assignor)
                .setSubscribedTopicNames(List.of("orders"))
                .setTopicPartitions(List.of());
        ConsumerGroupHeartbeatResponseData response = rpc.call(ApiKeys.CONSUMER_GROUP_HEARTBEAT, 1, request);
        return Errors.forCode(response.errorCode());
    }

    private String segmentBytes(String topic) {
        var all = new ListTopicsOptions().listInternal(true);
        Await.until(topic, () -> TestTopics.get(admin.listTopics(all).names()).contains(topic));
        var resource = new ConfigResource(ConfigResource.Type.TOPIC, topic);
        var configs = TestTopics.get(admin.describeConfigs(List.of(resource)).all());
        return TestTopics.getValue(configs, resource).get("segment.bytes").value();
    }

    private KafkaFuture<Void> set(ConfigResource resource, String name, String value) {
        var change = new AlterConfigOp(new ConfigEntry(name, value), AlterConfigOp.OpType.SET);
        return admin.incrementalAlterConfigs(Map.of(resource, List.of(change))).all();
    }

    private static void assertFails(Errors expected, KafkaFuture<?> result) {
        assertEquals(expected, Errors.forException(assertThrows(ExecutionException.class, result::get)));
    }

    private static Map<String, String> parse(String lines) {
        return lines.lines()
                .map(line -> line.split("=", 2))
                .collect(Collectors.toMap(pair -> pair[0], pair -> pair[1]));
    }
}
