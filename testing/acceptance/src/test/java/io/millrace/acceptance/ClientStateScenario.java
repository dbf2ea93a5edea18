package io.millrace.acceptance;

import static io.millrace.acceptance.TestTopics.get;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.message.OffsetCommitRequestData;
import org.apache.kafka.common.message.OffsetCommitRequestData.OffsetCommitRequestPartition;
import org.apache.kafka.common.message.OffsetCommitRequestData.OffsetCommitRequestTopic;
import org.apache.kafka.common.message.OffsetCommitResponseData;
import org.apache.kafka.common.message.ProduceResponseData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.SimpleRecord;
import org.apache.kafka.common.serialization.StringSerializer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Clients that leave state behind, on a node with the smallest default heap.
@MillraceOnly("Kafka has no budgets")
@Tag("full")
@Tag("clients")
class ClientStateScenario {

    private static final String TOPIC = "events";
    private static final int PARTITIONS = 48;
    private static final int IN_FLIGHT = 200;

    @TempDir
    private Path directory;

    private final int port = Ports.free();
    private final String bootstrap = "127.0.0.1:" + port;

    @Test
    void producersAndTransactionalIdsExpireAsConfigured() throws Exception {
        var settings =
                "producer.id.expiration.ms=500\ntransactional.id.expiration.ms=1000\ntransaction.max.timeout.ms=60000";
        try (var _ = start(settings);
                var admin = createTopic();
                var producer = producer(Map.of())) {
            var record = new ProducerRecord<>(TOPIC, 0, "k", "v");
            producer.send(record).get();
            var partition = new TopicPartition(TOPIC, 0);
            Await.until(
                    "the producer has expired",
                    () -> get(admin.describeProducers(List.of(partition)).partitionResult(partition))
                            .activeProducers()
                            .isEmpty());
            assertEquals(1, producer.send(record).get().offset());

            try (var brief = producer(Map.of("transactional.id", "brief"));
                    var slow = producer(Map.of("transactional.id", "slow", "transaction.timeout.ms", 60_001))) {
                brief.initTransactions();
                assertThrows(KafkaException.class, slow::initTransactions);
            }
            Await.until(
                    "the transactional id has expired",
                    () -> get(admin.listTransactions().all()).isEmpty());
        }
    }

    @Test
    @Tag("nightly")
    void aMillionProducersComeAndGo() throws Exception {
        var settings = "producer.id.eviction.idle.ms=5000";
        int sequence = 0;
        long lastOffset = -1;
        try (var node = start(settings);
                var _ = createTopic();
                var rpc = connect()) {
            for (long accepted = 0, id = 1; accepted < 1_000_000; ) {
                for (int i = 0; i < IN_FLIGHT; i++)
                    rpc.send(ApiKeys.PRODUCE, 9, BatchRequests.produceRequest(TOPIC, 0, batch(id++, 0)));
                for (int i = 0; i < IN_FLIGHT; i++) {
                    var code = Errors.forCode(BatchRequests.onlyPartition(rpc.<ProduceResponseData>receive())
                            .errorCode());
                    if (code == Errors.NONE) accepted++;
                    else assertEquals(Errors.NOT_ENOUGH_REPLICAS, code);
                }
                var ofActive = BatchRequests.send(rpc, TOPIC, 0, batch(0, sequence++));
                assertEquals(0, ofActive.errorCode());
                lastOffset = ofActive.baseOffset();
            }
            node.kill9();
        }
        try (var _ = start(settings);
                var producer = producer(Map.of());
                var rpc = connect()) {
            assertEquals(
                    lastOffset + 1,
                    producer.send(new ProducerRecord<>(TOPIC, 0, "k", "v"))
                            .get()
                            .offset());
            assertEquals(
                    lastOffset,
                    BatchRequests.send(rpc, TOPIC, 0, batch(0, sequence - 1)).baseOffset());
        }
    }

    @Test
    @Tag("nightly")
    void groupsAreRefusedAtTheLimitAndAllOthersSurviveACrash() throws Exception {
        int accepted = 0;
        try (var node = start("");
                var admin = createTopic();
                var rpc = connect()) {
            get(admin.listConsumerGroupOffsets("creates the coordinators").all());
            get(admin.listGroups().all());
            for (int group = 0; group < 120_000; ) {
                for (int i = 0; i < IN_FLIGHT; i++) rpc.send(ApiKeys.OFFSET_COMMIT, 8, commit("group-" + group++));
                for (int i = 0; i < IN_FLIGHT; i++) {
                    var code = Errors.forCode(rpc.<OffsetCommitResponseData>receive()
                            .topics()
                            .getFirst()
                            .partitions()
                            .getFirst()
                            .errorCode());
                    if (code == Errors.NONE) accepted++;
                    else assertEquals(Errors.POLICY_VIOLATION, code);
                }
                if (group <= 80_000) assertEquals(group, accepted);
            }
            assertTrue(accepted < 120_000);
            node.kill9();
        }
        try (var _ = start("");
                var admin = TestTopics.admin(bootstrap)) {
            assertEquals(accepted, get(admin.listGroups().all()).size());
            assertEquals(
                    PARTITIONS,
                    get(admin.listConsumerGroupOffsets("group-0").partitionsToOffsetAndMetadata())
                            .size());
        }
    }

    private ChildProcess start(String settings) throws IOException {
        var all = "listeners=PLAINTEXT://%s\nhttp.listen=off\nlog.dirs=%s\n%s"
                .formatted(bootstrap, directory.resolve("data"), settings);
        return Millrace.start(directory, all, "-Xmx256m");
    }

    private RawConnection connect() throws IOException {
        return RawConnection.connect(port, Await.DEFAULT_TIMEOUT);
    }

    private Admin createTopic() {
        var admin = TestTopics.admin(bootstrap);
        get(admin.createTopics(List.of(new NewTopic(TOPIC, PARTITIONS, (short) 1)))
                .all());
        return admin;
    }

    private KafkaProducer<String, String> producer(Map<String, Object> settings) {
        var all = new HashMap<>(settings);
        all.put("bootstrap.servers", bootstrap);
        return new KafkaProducer<>(all, new StringSerializer(), new StringSerializer());
    }

    private static MemoryRecords batch(long id, int sequence) {
        return MemoryRecords.withIdempotentRecords(
                Compression.NONE, id, (short) 0, sequence, new SimpleRecord(new byte[] {1}));
    }

    private static OffsetCommitRequestData commit(String group) {
        var topic = new OffsetCommitRequestTopic().setName(TOPIC);
        for (int i = 0; i < PARTITIONS; i++)
            topic.partitions()
                    .add(new OffsetCommitRequestPartition()
                            .setPartitionIndex(i)
                            .setCommittedOffset(1_000_000_000L + i)
                            .setCommittedLeaderEpoch(0));
        return new OffsetCommitRequestData().setGroupId(group).setTopics(List.of(topic));
    }
}
