package io.millrace.acceptance;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.admin.OffsetSpec;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// What relies on the object store of a cluster: a read-only cluster, a mirror, and the last node of a quorum.
@Tag("nightly")
@Tag("object-store")
@MillraceOnly("Kafka has no restore")
@Weight(3)
class StoreDependentsScenario {

    private static final String TOKEN = "ab".repeat(32);

    private final List<BrokerProcess> nodes = new ArrayList<>();
    private final Path directory;
    private final String url;

    StoreDependentsScenario(@TempDir Path directory) throws IOException {
        this.directory = directory;
        this.url = createStore("bucket");
    }

    @AfterEach
    void stop() {
        nodes.forEach(BrokerProcess::close);
    }

    @Test
    void aReadOnlyClusterKeepsItsLocksWhileATopicGrows() throws IOException {
        var source = start("--object-store", url);
        source.run("topic", "create", "jobs");
        source.run("produce", "jobs", "first");
        source.run("storage", "flush");
        var readOnly = start("--restore-from", url, "--read-only");
        readOnly.run("config", "set", "share.auto.offset.reset=earliest", "--group", "workers");
        var receipt = receive(readOnly).replaceAll("(?s).*(\"receipt\":\\s*\"[^\"]+\").*", "{$1}");

        source.run("produce", "jobs", "second");

        var next = receive(readOnly);
        assertTrue(next.contains("\"second\"") && !next.contains("\"first\""), next);
        assertEquals(
                200,
                SchemaRequests.post(readOnly.httpUri("/api/v1/share-groups/workers/accept"), receipt)
                        .statusCode());
    }

    private static String receive(BrokerProcess node) throws IOException {
        return SchemaRequests.post(
                        node.httpUri("/api/v1/share-groups/workers/receive"),
                        "{\"topics\":[\"jobs\"],\"max\":10,\"wait_ms\":20000,\"lock_ms\":3600000}")
                .body();
    }

    @Test
    void aLinkGoesOnWithItsRestoredSourceAndSavesWhatOnlyItHas() throws IOException {
        var lost = start("--object-store", url);
        var mirror = start("--object-store", createStore("mirror"));
        for (var topic : List.of("same", "shorter", "cold")) {
            lost.run("topic", "create", topic);
            lost.run("produce", topic, "old");
        }
        register(lost, "int");
        lost.run("storage", "flush");
        mirror.run("link", "create", "east", "--from", lost.bootstrap(), "--topics", "*");
        mirror.run("config", "set", "local.retention.ms=1", "--topic", "cold");
        var away = Files.move(directory.resolve("bucket"), directory.resolve("away"));
        int lostId = register(lost, "long");
        for (var topic : List.of("shorter", "cold")) {
            lost.run("produce", topic, "lost");
            awaitValues(mirror, topic, "old", "lost");
        }
        lost.close();
        awaitOnlyInStore(mirror, new TopicPartition("cold", 0), 2);
        var restored = restore(away);
        restored.run("produce", "same", "new");
        restored.run("produce", "cold", "new", "newer");
        int newId = register(restored, "string");
        assertTrue(newId > lostId);

        mirror.run("link", "alter", "east", "--from", restored.bootstrap());

        awaitValues(mirror, "same", "old", "new");
        for (var topic : List.of("shorter", "cold", "_schemas"))
            Await.until(
                    topic + " has stopped",
                    () -> get(mirror, "/api/v1/links/east").contains(topic + " --truncate"));
        assertEquals(List.of("old", "lost"), mirror.values("cold"));
        mirror.run("link", "resume", "east", "--truncate", "--yes");
        Await.until("the new schema", () -> get(mirror, "/schemas/ids/" + newId).contains("string"));
        Await.until("no lag", () -> hasNoLag(mirror));
        awaitValues(mirror, "cold", "old", "new", "newer");
        awaitValues(mirror, "shorter", "old");
        assertEquals(List.of("lost"), mirror.values("shorter.unreplicated"));
        assertEquals(List.of("lost"), mirror.values("cold.unreplicated"));
    }

    @Test
    void aMirrorSavesACommittedTransactionThatTheRestoreHasAborted() throws Exception {
        var lost = start("--object-store", url);
        var mirror = start();
        lost.run("topic", "create", "orders");
        lost.run("topic", "create", "held");
        mirror.run("link", "create", "east", "--from", lost.bootstrap(), "--topics", "orders");
        try (var open = lost.producer(Map.of("transactional.id", "open"));
                var undone = lost.producer(Map.of("transactional.id", "undone"));
                var kept = lost.producer(Map.of("transactional.id", "kept"))) {
            begin(open, "held", "nothing after it is uploaded");
            begin(undone, "orders", "undone");
            begin(kept, "orders", "kept");
            kept.commitTransaction();
            awaitBackups(2);
            undone.send(new ProducerRecord<>("held", "undone")).get();
            undone.commitTransaction();
            awaitValues(mirror, "orders", "undone", "kept");
            awaitBackups(15);
            lost.close();
            open.close(Duration.ZERO);
        }
        var restored = restore(directory.resolve("bucket"));
        assertEquals(List.of("kept"), restored.values("orders"));

        mirror.run("link", "alter", "east", "--from", restored.bootstrap());
        Await.until(
                "the mirror has stopped",
                () -> get(mirror, "/api/v1/links/east").contains("--truncate"));
        mirror.run("link", "resume", "east", "--truncate", "--yes");

        Await.until("no lag", () -> hasNoLag(mirror));
        awaitValues(mirror, "orders", "kept");
        assertEquals(List.of("undone", "kept"), mirror.values("orders.unreplicated"));
    }

    private static void begin(KafkaProducer<String, String> producer, String topic, String value) throws Exception {
        producer.initTransactions();
        producer.beginTransaction();
        producer.send(new ProducerRecord<>(topic, value)).get();
    }

    /// Records are uploaded within the time of ten backups.
    private void awaitBackups(int count) throws IOException {
        var seen = new HashSet<>(backups());
        int wanted = seen.size() + count;
        Await.until(count + " backups", () -> seen.addAll(backups()) && seen.size() >= wanted);
    }

    private List<Path> backups() throws IOException {
        try (var files = Files.list(directory.resolve("bucket/backups").resolve(owner(directory.resolve("bucket"))))) {
            return files.toList();
        }
    }

    @Test
    void aRecoveryHasTheUploadedRecordsAtOnceAndNoDeletedUser() throws IOException {
        var survivor = start("--object-store", url, "--token", TOKEN, "--new-cluster");
        var second = start("--object-store", url, "--token", TOKEN, "--join", survivor.clusterAddress());
        var third = start("--object-store", url, "--token", TOKEN, "--join", survivor.clusterAddress());
        try (var admin = survivor.admin()) {
            Await.until(
                    "three voters",
                    () -> admin.describeMetadataQuorum()
                                    .quorumInfo()
                                    .get()
                                    .voters()
                                    .size()
                            == 3);
        }
        survivor.run("topic", "create", "orders");
        survivor.run("produce", "orders", "known");
        var password = Files.writeString(directory.resolve("password"), "correct-horse");
        for (var user : List.of("leaver", "stayer"))
            survivor.run("user", "create", user, "--password-file", "" + password);
        survivor.process().kill9();
        second.run("produce", "orders", "missed");
        second.run("user", "delete", "leaver", "--yes");
        second.run("storage", "flush");
        second.close();
        third.close();
        survivor.killAndRestart();

        var recover = List.of(
                Millrace.launcher().toString(),
                "cluster",
                "recover",
                "--yes",
                "--data",
                survivor.dataDir().toString());
        Await.until("the recovery", () -> {
            try (var command = ChildProcess.start("recover", directory, recover, new Millrace().environment())) {
                return command.awaitExit(Await.DEFAULT_TIMEOUT) == 0;
            }
        });

        assertEquals(List.of("known", "missed"), survivor.awaitReady().values("orders"));
        var users = survivor.run("user", "list").toString();
        assertTrue(users.contains("stayer") && !users.contains("leaver"), users);
    }

    private BrokerProcess restore(Path store) throws IOException {
        return start("--restore-from", "file://" + store, "--take-over=" + owner(store));
    }

    private static String owner(Path store) throws IOException {
        return Files.readString(store.resolve("cluster")).strip();
    }

    private static boolean hasNoLag(BrokerProcess mirror) throws IOException {
        return get(mirror, "/metrics").contains("millrace_link_lag_records{link=\"east\"} 0");
    }

    private String createStore(String name) throws IOException {
        return "file://" + Files.createDirectory(directory.resolve(name));
    }

    private BrokerProcess start(String... options) {
        nodes.add(BrokerProcess.launchSecured(Map.of("object.store.max.loss.ms", "3000"), options));
        return nodes.getLast().awaitReady();
    }

    private static void awaitOnlyInStore(BrokerProcess node, TopicPartition partition, long end) {
        try (var admin = node.admin()) {
            Await.until(
                    "no local records",
                    () -> admin.listOffsets(Map.of(partition, OffsetSpec.earliestLocal()))
                                    .partitionResult(partition)
                                    .get()
                                    .offset()
                            == end);
        }
    }

    private static void awaitValues(BrokerProcess node, String topic, String... values) {
        Await.until(topic + " has " + List.of(values), () -> node.values(topic).equals(List.of(values)));
    }

    private static int register(BrokerProcess node, String type) throws IOException {
        return SchemaRequests.id(
                SchemaRequests.register(node.httpUri("/subjects/" + type + "/versions"), '"' + type + '"'));
    }

    private static String get(BrokerProcess node, String path) throws IOException {
        return SchemaRequests.get(node.httpUri(path)).body();
    }
}
