package io.millrace.acceptance;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.clients.admin.NewPartitionReassignment;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.StringSerializer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// The data directory of node 3 is restored from a snapshot, with its partitions and its metadata log.
@MillraceOnly("Kafka loses records")
@Tag("full")
@Tag("disks")
@Weight(3)
class OlderDiskScenario {

    private final Cluster cluster = Cluster.start(3);
    private final Set<String> acknowledged = new TreeSet<>();

    @TempDir
    Path snapshot;

    @BeforeEach
    void takeSnapshot() throws Exception {
        create(new NewTopic("orders", Map.of(0, List.of(1, 2, 3), 1, List.of(2, 3, 1), 2, List.of(3, 1, 2))));
        write("early");
        cluster.node(3).signal("STOP");
        TempDirectories.copy(cluster.dataDir(3), snapshot);
        cluster.node(3).signal("CONT");
    }

    @AfterEach
    void stop() {
        cluster.close();
    }

    @Test
    void neitherACloneNorARestoredNodeCostsARecord() throws Exception {
        write("late");
        assertCloneIsRefused("is already running at 127.0.0.1");

        // the controller goes on, and has counted entries that the voter lacks now
        cluster.kill9(3);
        cluster.node(3).restore(snapshot);
        start(3);
        assertNothingIsLost();
        cluster.stop(1);
        create(new NewTopic("decided-with-node-3", 1, (short) 2));

        write("without node 1");
        cluster.stop(2);
        cluster.kill9(3);
        cluster.node(3).restore(snapshot);
        start(3, 1);
        start(2);
        assertNothingIsLost();
        write("new");
        assertNothingIsLost();
        assertLogged(2, "the metadata of this node has diverged");
    }

    @Test
    @Tag("nightly")
    void votersThatStartInTimeLoseNoMetadata() throws Exception {
        cluster.kill9(1);
        write("without node 1");
        create(new NewTopic("late", 1, (short) 2));
        List.of(2, 3).forEach(cluster::kill9);
        cluster.node(3).restore(snapshot);
        for (int node : List.of(3, 1)) cluster.restart(node, "--set", "election.restart.wait.ms=600000");
        Await.until(
                "a waiting candidate",
                () -> hasLogged(1, "waits for the other voters") || hasLogged(3, "waits for the other voters"));
        start(2);
        assertNothingIsLost();
        cluster.run("topic", "describe", "late");
    }

    /// Nodes 1 and 3 cannot know of the records, and node 2 may not know that they are committed.
    @Test
    @Tag("nightly")
    void theOnlyNodeWithTheRecordsLeadsAlthoughItStartsLate() throws Exception {
        cluster.kill9(1);
        write("without node 1");
        List.of(2, 3).forEach(cluster::kill9);
        cluster.node(3).restore(snapshot);
        start(3, 1);
        assertEquals(30, TestTopics.readAll(cluster.bootstrap(), "orders").size());
        start(2);
        assertNothingIsLost();
    }

    @Test
    @Tag("nightly")
    void aConflictIsReportedAndBothSidesKeepTheirRecords() throws Exception {
        cluster.kill9(1);
        write("without node 1");
        write("so that followers know of the commit");
        cluster.stop(2);
        cluster.kill9(3);
        cluster.node(3).restore(snapshot);
        start(3, 1);
        acknowledged.removeIf(value -> !value.startsWith("early"));
        write("in their place");
        start(2);
        for (int partition = 0; partition < 3; partition++)
            assertLogged(2, "orders-" + partition + " out of the data directory");
        try (var http = HttpClient.newHttpClient()) {
            var request = HttpRequest.newBuilder(cluster.httpUri(2, "/metrics")).build();
            assertTrue(http.send(request, BodyHandlers.ofString()).body().contains("millrace_replica_conflict{"));
        }

        try (var admin = TestTopics.admin(cluster.bootstrap())) {
            var away = Optional.of(new NewPartitionReassignment(List.of(1, 3)));
            TestTopics.get(admin.alterPartitionReassignments(Map.of(new TopicPartition("orders", 0), away))
                    .all());
        }
        assertLogged(2, "partition orders-0 is set aside");
        cluster.stop(2);
        for (int partition = 0; partition < 3; partition++) {
            var saved = Files.move(directoryOf(2, "orders-" + partition), snapshot.resolve("saved-" + partition));
            var dump = Millrace.run(cluster.bootstrap(), "log", "dump", "--records", saved.toString());
            assertEquals(
                    10,
                    dump.stream()
                            .filter(line -> line.contains("without node 1"))
                            .count());
        }
        start(2);
        assertNothingIsLost();
    }

    @Test
    @Tag("nightly")
    void theControllerRefusesACloneWhoseOriginalHasMoved() throws Exception {
        var addresses = snapshot.resolve("cluster.nodes");
        Files.writeString(
                addresses, Files.readString(addresses).replaceAll("(?m)^3 .*", "3 127.0.0.1:" + Ports.free()));
        write("late");
        assertCloneIsRefused("is already running at another address");
        assertNothingIsLost();
    }

    @Test
    @Tag("nightly")
    void anUncleanElectionGivesUpRecordsOnlyIfTheTopicAllowsIt() throws Exception {
        cluster.run("config", "set", "--broker", "default", "election.restart.wait.ms=500");
        for (var topic : List.of("clean", "unclean")) {
            create(new NewTopic(topic, Map.of(0, List.of(2, 3)))
                    .configs(Map.of("unclean.leader.election.enable", "" + topic.equals("unclean"))));
            cluster.run("produce", topic, "both");
        }
        cluster.stop(3);
        for (var topic : List.of("clean", "unclean")) cluster.run("produce", topic, "only node 2");
        cluster.stop(2);
        start(3);
        assertEquals(List.of("both"), read("unclean"));
        start(2);
        cluster.run("cluster", "wait", "--timeout", "2m");
        assertEquals(List.of("both"), read("unclean"));
        assertEquals(List.of("both", "only node 2"), read("clean"));
    }

    @Test
    @Tag("nightly")
    void aCloneWaitsForASlowOriginal() {
        cluster.node(3).signal("STOP");
        // The clone waits 10 s for the handshake, in which the original also has to respond.
        var resumed = CompletableFuture.runAsync(
                () -> cluster.node(3).signal("CONT"), CompletableFuture.delayedExecutor(6, TimeUnit.SECONDS));
        assertCloneIsRefused("is already running at 127.0.0.1");
        resumed.join();
        assertNothingIsLost();
    }

    private void assertCloneIsRefused(String reason) {
        var data = cluster.home().resolve("clone");
        TempDirectories.copy(snapshot, data);
        try (var clone = Millrace.spawn(
                data,
                "start",
                "--data",
                data.toString(),
                "--listen",
                "127.0.0.1:" + Ports.free(),
                "--cluster",
                "127.0.0.1:" + Ports.free(),
                "--http",
                "127.0.0.1:" + Ports.free())) {
            assertEquals(1, clone.awaitExit(Await.DEFAULT_TIMEOUT));
            assertTrue(clone.transcript().contains(reason), clone::transcript);
        }
    }

    private Path directoryOf(int node, String partition) throws IOException {
        try (var found = Files.newDirectoryStream(cluster.dataDir(node), partition + "{,.*-stray}")) {
            return found.iterator().next();
        }
    }

    private void assertNothingIsLost() {
        cluster.run("cluster", "wait", "--timeout", "2m");
        assertEquals(List.copyOf(acknowledged), read("orders"));
    }

    private void assertLogged(int node, String text) {
        Await.until("node " + node + " logs: " + text, () -> hasLogged(node, text));
    }

    private boolean hasLogged(int node, String text) {
        return cluster.node(node).log().stream().anyMatch(line -> line.contains(text));
    }

    private List<String> read(String topic) {
        return TestTopics.readAll(cluster.bootstrap(), topic).stream()
                .map(record -> new String(record.value(), UTF_8))
                .sorted()
                .toList();
    }

    private void start(int... nodes) {
        for (int node : nodes) cluster.restart(node, "--set", "election.restart.wait.ms=1000");
        for (int node : nodes) cluster.awaitReady(node);
    }

    private void create(NewTopic topic) {
        try (var admin = TestTopics.admin(cluster.bootstrap())) {
            TestTopics.get(admin.createTopics(List.of(topic)).all());
        }
    }

    private void write(String prefix) throws Exception {
        Map<String, Object> settings = Map.of("bootstrap.servers", cluster.bootstrap());
        try (var producer = new KafkaProducer<>(settings, new StringSerializer(), new StringSerializer())) {
            var sent = new ArrayList<Future<?>>();
            for (int i = 0; i < 30; i++) {
                sent.add(producer.send(new ProducerRecord<>("orders", i % 3, "key", prefix + " " + i)));
                acknowledged.add(prefix + " " + i);
            }
            for (var response : sent) response.get();
        }
    }
}
