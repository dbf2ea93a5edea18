package io.millrace.acceptance;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewPartitionReassignment;
import org.apache.kafka.clients.admin.NewPartitions;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.KafkaFuture;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.StringSerializer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Node 1 is restored from a snapshot of the time when it was the only voter. It elects itself, and cannot know that it
/// uses leader epochs again.
@MillraceOnly("Kafka's voters do not grow with the cluster")
@Tag("nightly")
@Tag("disks")
@Weight(3)
class OnlyVoterSnapshotScenario {

    /// The balancer would undo the moves of the tests.
    private final Cluster cluster = Cluster.start(1, new Millrace(), Map.of("cluster.balance", "false"));

    private final List<Integer> running = new ArrayList<>(List.of(1));

    @TempDir
    Path snapshot;

    @AfterEach
    void stopAll() {
        running.forEach(cluster::kill9);
        cluster.close();
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 2})
    void whatItStoresAloneReplacesNothingAndIsKept(int nodesInSnapshot) throws Exception {
        create("orders", 1);
        create("local", 1);
        create("moving", 1);
        growTo(nodesInSnapshot);
        takeSnapshot();
        write("orders", "before the growth");
        growTo(3);
        move("orders", 1, 2, 3);
        stop(3);
        startMove("moving", 1, 2, 3);
        Await.until("a second copy", () -> isInSync("moving", 2));
        stop(2, 1);

        cluster.node(1).restore(snapshot);
        start(1);
        write("orders", "alone", "still alone");
        write("local", "alone");
        write("moving", "alone");
        start(2, 3);

        assertSetAside(cluster.dataDir(1), "orders-0", "still alone");
        assertSetAside(cluster.dataDir(1), "moving-0", "alone");
        move("orders", 1);
        assertEquals(List.of("first", "before the growth"), read("orders"));
        assertEquals(List.of("first", "alone"), read("local"));
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void theSecondOfTwoNodesKeepsItsRecords(boolean keepsRunning) throws Exception {
        growTo(2);
        create("orders", 1, 2);
        create("moved", 1);
        create("again", 1);
        create("grown", 2);
        create("retained", 2);
        takeSnapshot();
        for (int epochs = 0; epochs < 5; epochs++) {
            move("orders", 2, 1);
            move("orders", 1, 2);
        }
        move("moved", 2);
        cluster.run("config", "set", "--topic", "retained", "retention.ms=-1");
        write("retained", "late");
        move("again", 2);
        write("again", "late");
        ask(admin -> admin.createPartitions(Map.of("grown", NewPartitions.increaseTo(2, List.of(List.of(2)))))
                .all());
        write(new TopicPartition("grown", 1), "late");
        write("orders", "late");
        write("moved", "late");
        if (!keepsRunning) stop(2);
        stop(1);

        cluster.node(1).restore(snapshot);
        start(1);
        if (!keepsRunning) {
            startMove("again", 2);
            start(2);
        }

        for (var partition : List.of("moved-0", "again-0", "grown-1", "retained-0"))
            assertSetAside(cluster.home(), partition, "late");
        cluster.run("cluster", "wait", "--timeout", "2m");
        write("orders", "new");
        move("orders", 1);
        assertEquals(List.of("first", "late", "new"), read("orders"));
    }

    private void assertSetAside(Path below, String partition, String value) {
        var kept = Await.value("a directory of " + partition + " that is set aside", Await.DEFAULT_TIMEOUT, () -> {
            try (var find = ChildProcess.start(
                    "find",
                    below,
                    List.of(
                            "find",
                            below.toString(),
                            "-ignore_readdir_race",
                            "-maxdepth",
                            "3",
                            "-name",
                            partition + ".*-stray"))) {
                return find.awaitSuccess().lines().stream().findFirst();
            }
        });
        var dump = Millrace.run(cluster.bootstrap(), "log", "dump", "--records", kept);
        assertTrue(dump.stream().anyMatch(line -> line.contains(value)), dump::toString);
    }

    private void takeSnapshot() {
        stop(1);
        TempDirectories.copy(cluster.dataDir(1), snapshot);
        start(1);
    }

    private void growTo(int nodes) {
        while (running.size() < nodes) {
            cluster.join();
            running.add(running.size() + 1);
        }
    }

    private void start(Integer... nodes) {
        running.addAll(List.of(nodes));
        for (int node : nodes) cluster.restart(node, "--set", "election.restart.wait.ms=1000");
        for (int node : nodes) cluster.awaitReady(node);
    }

    private void stop(Integer... nodes) {
        running.removeAll(List.of(nodes));
        for (int node : nodes) cluster.stop(node);
    }

    private void create(String topic, Integer... replicas) throws Exception {
        ask(admin -> admin.createTopics(List.of(new NewTopic(topic, Map.of(0, List.of(replicas)))))
                .all());
        write(topic, "first");
    }

    private void move(String topic, Integer... replicas) {
        startMove(topic, replicas);
        Await.until(
                "the end of the move",
                () -> ask(admin -> admin.listPartitionReassignments(Set.of(new TopicPartition(topic, 0)))
                                .reassignments())
                        .isEmpty());
    }

    private void startMove(String topic, Integer... replicas) {
        var target = Optional.of(new NewPartitionReassignment(List.of(replicas)));
        ask(admin -> admin.alterPartitionReassignments(Map.of(new TopicPartition(topic, 0), target))
                .all());
    }

    private boolean isInSync(String topic, int node) {
        return ask(admin -> admin.describeTopics(List.of(topic)).allTopicNames()).values().stream()
                .flatMap(description -> description.partitions().getFirst().isr().stream())
                .anyMatch(replica -> replica.id() == node);
    }

    private <T> T ask(Function<Admin, KafkaFuture<T>> request) {
        try (var admin = TestTopics.admin(cluster.bootstrap())) {
            return TestTopics.get(request.apply(admin));
        }
    }

    private void write(String topic, String... values) throws Exception {
        write(new TopicPartition(topic, 0), values);
    }

    private void write(TopicPartition partition, String... values) throws Exception {
        Map<String, Object> settings = Map.of("bootstrap.servers", cluster.bootstrap());
        try (var producer = new KafkaProducer<>(settings, new StringSerializer(), new StringSerializer())) {
            for (var value : values)
                producer.send(new ProducerRecord<>(partition.topic(), partition.partition(), "key", value))
                        .get();
        }
    }

    private List<String> read(String topic) {
        return TestTopics.readAll(cluster.bootstrap(), topic).stream()
                .map(record -> new String(record.value(), StandardCharsets.UTF_8))
                .toList();
    }
}
