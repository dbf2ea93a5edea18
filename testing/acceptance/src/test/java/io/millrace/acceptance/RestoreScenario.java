package io.millrace.acceptance;

import static io.millrace.acceptance.TestTopics.get;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertIterableEquals;
import static org.junit.jupiter.api.Assertions.assertLinesMatch;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.millrace.store.Azurite;
import io.millrace.store.S3Server;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.OffsetSpec;
import org.apache.kafka.clients.admin.RecordsToDelete;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.PolicyViolationException;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// All data directories are lost, and a cluster comes back from its object store.
@Tag("full")
@Tag("object-store")
@MillraceOnly("Kafka has no restore")
@Weight(3)
class RestoreScenario {

    private static final String TOKEN = "ab".repeat(32);

    private final List<BrokerProcess> nodes = new ArrayList<>();
    private final Map<String, String> settings = new HashMap<>();

    @AfterEach
    void stop() {
        nodes.forEach(BrokerProcess::close);
    }

    private BrokerProcess start(String... options) {
        nodes.add(BrokerProcess.launchSecured(settings, options));
        return nodes.getLast();
    }

    @Test
    void aLostNodeComesBackWithAllButItsNewestRecords(@TempDir Path folder) throws Exception {
        var url = "file://" + folder;
        settings.put("object.store.max.loss.ms", "3000");
        var lost = start("--object-store", url).awaitReady();
        var state = new RestoredState(lost);
        lost.run("topic", "create", "ticks");
        long uploaded = produceUntilBackedUp(lost);
        lost.close();

        var restored =
                start("--restore-from", url, "--take-over", state.clusterId()).awaitReady();

        state.assertGroups(restored);
        state.assertIsIn(restored);
        var ticks = restored.values("ticks");
        assertTrue(ticks.size() >= uploaded, "%d records are back, %d were uploaded".formatted(ticks.size(), uploaded));
        assertEquals(
                IntStream.range(0, ticks.size()).mapToObj(Integer::toString).toList(), ticks);
        assertLinesMatch(
                List.of(
                        "restored cluster \\Q%s from %s\\E, as of its backup of .*".formatted(state.clusterId(), url),
                        "  topics: 3, views: 1, groups: 2, users: 1, ACLs: 1, records of the schema registry: \\d+",
                        "  orders-0: offsets 0 to 2, up to 20.*Z",
                        "  ticks-0: offsets 0 to %d, up to 20.*Z".formatted(ticks.size() - 1),
                        "  no records in the store (not tiered, or nothing uploaded): local",
                        ">> the banner >>"),
                restored.process().lines());
        restored.run("produce", "orders", "after");
        assertEquals(List.of("o0", "o1", "o2", "after"), restored.values("orders"));
    }

    /// Produces until the node has uploaded records by itself, and has begun and finished a backup after that.
    ///
    /// @return how many records the store has at least
    private static long produceUntilBackedUp(BrokerProcess node) {
        var ticks = new TopicPartition("ticks", 0);
        var next = new AtomicInteger();
        var backups = new HashSet<String>();
        try (var producer = node.producer(Map.of());
                var admin = node.admin()) {
            Await.until("uploads, and backups after them", () -> {
                producer.send(new ProducerRecord<>("ticks", "" + next.getAndIncrement()))
                        .get();
                if (uploaded(admin, ticks) > 0 && uploaded(admin, new TopicPartition("orders", 0)) == 3)
                    backups.add(node.run("storage", "backups").getLast().split(" ", 2)[0]);
                return backups.size() > 2;
            });
            return uploaded(admin, ticks);
        }
    }

    private static long uploaded(Admin admin, TopicPartition partition) {
        var last = admin.listOffsets(Map.of(partition, OffsetSpec.latestTiered()));
        return TestTopics.get(last.partitionResult(partition)).offset() + 1;
    }

    @Test
    void aDeletedTopicAndALostNodeComeBackFromAzure(@TempDir Path directory) throws Exception {
        try (var azurite = new Azurite(directory)) {
            var url = Azurite.url("prod");
            settings.putAll(azurite.withKey());
            var lost = start("--object-store", url).awaitReady();
            var state = new RestoredState(lost);
            TieredTopic topic;
            try (var admin = lost.admin()) {
                topic = new TieredTopic(admin, lost.bootstrap(), 1, Map.of("retention.ms", "-1")).produce(250);
            }
            var values = IntStream.range(0, topic.count())
                    .mapToObj(TieredTopic::value)
                    .toList();
            lost.run("storage", "flush");

            lost.run("topic", "delete", topic.name(), "--yes");
            lost.run("topic", "restore", topic.name());
            assertIterableEquals(values, lost.values(topic.name()));
            lost.run("storage", "flush");
            lost.close();

            settings.clear();
            settings.putAll(azurite.withSas("rwdl"));
            var restored = start("--restore-from", url, "--take-over", state.clusterId())
                    .awaitReady();
            state.assertGroups(restored);
            state.assertIsIn(restored);
            assertIterableEquals(values, restored.values(topic.name()));
            restored.run("storage", "verify");
            assertFalse(lost.process().transcript().contains(Azurite.KEY));
            assertFalse(restored.process().transcript().contains("sig="));
        }
    }

    @Test
    void aClusterIsFollowedAndThenReplacedWhileItRuns(@TempDir Path directory) throws Exception {
        try (var server = new S3Server(S3Server.Kind.MINIO, directory).start()) {
            settings.putAll(server.settings());
            settings.put("object.store.max.loss.ms", "2000");
            followAndReplace(S3Server.url("prod"));
        }
    }

    private void followAndReplace(String url) throws Exception {
        var old =
                start("--object-store", url, "--token", TOKEN, "--new-cluster").awaitReady();
        var second = start("--object-store", url, "--token", TOKEN, "--join", old.clusterAddress())
                .awaitReady();
        var state = new RestoredState(old);

        Await.until("a backup", () -> metric(old, "requests_total{operation=\"delete\"}") > 1); // the check has one
        var refused = start("--restore-from", url);
        var readOnly = start("--restore-from", url, "--read-only");
        assertEquals(1, refused.process().awaitExit(Await.DEFAULT_TIMEOUT));
        assertTrue(
                refused.process().transcript().contains("add --take-over " + state.clusterId()),
                refused.process()::transcript);
        assertFalse(Files.exists(refused.dataDir()));

        readOnly.awaitReady();
        Await.until("the first records", () -> readOnly.values("orders").equals(RestoredState.VALUES));
        state.assertIsIn(readOnly);
        assertRefusesWrites(readOnly);
        assertFollows(old, readOnly);

        var restored = restoreWithAKill(url, state.clusterId());
        state.assertGroups(restored);
        Await.until(
                "the old cluster has stopped writing",
                () -> old.process().transcript().contains("it belongs to cluster"));
        old.close();
        second.close();
        state.assertIsIn(restored);
        assertGrowsAndRestarts(restored, url);
        Await.until(
                "a record of the restored cluster",
                () -> readOnly.values("orders").contains("after"));
        assertEquals(0, metric(readOnly, "requests_total{operation=\"put\"}"));
        assertEquals(0, metric(readOnly, "requests_total{operation=\"delete\"}"));
        Await.until("a new backup", () -> metric(readOnly, "backup_age_seconds") < 2);
    }

    private static double metric(BrokerProcess node, String name) throws IOException {
        var start = "millrace_object_store_" + name + " ";
        var line = SchemaRequests.get(node.httpUri("/metrics"))
                .body()
                .lines()
                .filter(one -> one.startsWith(start))
                .findFirst();
        return Double.parseDouble(line.orElseThrow().substring(start.length()));
    }

    private static void assertRefusesWrites(BrokerProcess readOnly) throws IOException {
        try (var producer = readOnly.producer(Map.of());
                var admin = readOnly.admin()) {
            var refusal = assertThrows(
                    ExecutionException.class,
                    () -> producer.send(new ProducerRecord<>("orders", "x")).get());
            var message = String.valueOf(assertInstanceOf(PolicyViolationException.class, refusal.getCause())
                    .getMessage());
            assertTrue(message.startsWith("orders is read-only"), message);
            var deletion = admin.deleteRecords(Map.of(RestoredState.ORDERS, RecordsToDelete.beforeOffset(1)))
                    .all();
            assertInstanceOf(
                    PolicyViolationException.class,
                    assertThrows(ExecutionException.class, deletion::get).getCause());
            assertEquals(List.of(), List.copyOf(get(admin.listGroups().all())));
        }
    }

    private static void assertFollows(BrokerProcess source, BrokerProcess readOnly) throws IOException {
        try (var admin = source.admin();
                var follower = readOnly.admin()) {
            get(admin.createTopics(List.of(RestoredState.topic("clicks", Map.of())))
                    .all());
            var schema =
                    SchemaRequests.register(source.httpUri("/subjects/clicks-value/versions"), "{\"type\":\"int\"}");
            source.run("produce", "clicks", "c0", "c1");
            Await.until("a new topic", () -> get(follower.listTopics().names()).contains("clicks"));
            assertConsumerFollows(source, readOnly);
            assertEquals(
                    SchemaRequests.id(schema),
                    SchemaRequests.id(SchemaRequests.get(readOnly.httpUri("/subjects/clicks-value/versions/1"))));
            get(admin.deleteRecords(Map.of(new TopicPartition("clicks", 0), RecordsToDelete.beforeOffset(1)))
                    .all());
            Await.until("a later start", () -> readOnly.values("clicks").equals(List.of("c1", "c2")));
            get(admin.deleteTopics(List.of("clicks")).all());
            Await.until(
                    "a deleted topic", () -> !get(follower.listTopics().names()).contains("clicks"));
        }
    }

    private static void assertConsumerFollows(BrokerProcess source, BrokerProcess readOnly) {
        var settings = Map.<String, Object>of(
                "bootstrap.servers", readOnly.bootstrap(), "group.id", "own", "auto.offset.reset", "earliest");
        try (var consumer = new KafkaConsumer<>(settings, new StringDeserializer(), new StringDeserializer())) {
            consumer.subscribe(List.of("clicks"));
            var values = new ArrayList<String>();
            Await.until("its records", () -> poll(consumer, values) >= 2);
            source.run("produce", "clicks", "c2");
            Await.until("a later record", () -> poll(consumer, values) >= 3);
            assertEquals(List.of("c0", "c1", "c2"), values);
            consumer.commitSync();
        }
    }

    /// @return the number of values afterwards
    private static int poll(KafkaConsumer<String, String> consumer, List<String> values) {
        consumer.poll(Duration.ofMillis(100)).forEach(record -> values.add(record.value()));
        return values.size();
    }

    /// The first attempt is killed when it has metadata.
    private BrokerProcess restoreWithAKill(String url, String oldCluster) {
        var restored = start("--restore-from", url, "--take-over", oldCluster, "--token", TOKEN, "--new-cluster");
        Await.until("the metadata log", () -> Files.exists(restored.dataDir().resolve("metadata")));
        restored.killAndRestart();
        return restored.awaitReady();
    }

    private void assertGrowsAndRestarts(BrokerProcess restored, String url) {
        start("--restore-from", url, "--token", TOKEN, "--join", restored.clusterAddress())
                .awaitReady();
        try (var admin = restored.admin()) {
            Await.until(
                    "a second replica",
                    () -> TestTopics.getValue(
                                            get(admin.describeTopics(List.of("orders"))
                                                    .allTopicNames()),
                                            "orders")
                                    .partitions()
                                    .getFirst()
                                    .isr()
                                    .size()
                            == 2);
            restored.run("produce", "orders", "after");
            get(admin.alterConsumerGroupOffsets("billing", Map.of(RestoredState.ORDERS, new OffsetAndMetadata(4)))
                    .all());
            restored.killAndRestart();
            restored.awaitReady();
            var offsets = get(admin.listConsumerGroupOffsets("billing").partitionsToOffsetAndMetadata());
            assertEquals(4, TestTopics.getValue(offsets, RestoredState.ORDERS).offset(), "it has not restored again");
        }
    }
}
