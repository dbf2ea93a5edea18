package io.millrace.acceptance;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.common.TopicPartitionInfo;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.OS;

/// Real clients produce to three nodes while nodes are killed, restarted and drained. No acknowledged record is
/// lost, and the clients see retriable errors only.
@Tag("full")
@Tag("cluster")
@MillraceOnly("the tests start Kafka only as a single node")
@Weight(3)
class ClusterScenario {

    private static final String TOPIC = "orders";
    private static final int PARTITIONS = 6;
    private static final int MORE_ACKS = 2_000;

    @Test
    void acknowledgedRecordsSurviveTheLossOfEachLeader() {
        try (var cluster = Cluster.start(3)) {
            create(cluster);
            try (var producer = produce(cluster)) {
                awaitMoreAcks(producer);
                for (int node = 1; node <= 3; node++) {
                    cluster.kill9(node);
                    awaitMoreAcks(producer);
                    cluster.restart(node);
                    awaitAllInSync(cluster);
                }
                assertNothingLost(cluster, producer);
            }
        }
    }

    @Test
    void aRollingRestartCausesNoProducerError() {
        try (var cluster = Cluster.start(3)) {
            create(cluster);
            try (var producer = produce(cluster)) {
                awaitMoreAcks(producer);
                for (int node = 1; node <= 3; node++) {
                    cluster.stop(node);
                    awaitMoreAcks(producer);
                    cluster.restart(node);
                    awaitAllInSync(cluster);
                }
                assertEquals(List.of(), producer.lines("fail"));
                assertNothingLost(cluster, producer);
            }
        }
    }

    @Test
    void drainingNodesCausesNoProducerError() {
        try (var cluster = Cluster.startWithoutFailover(3)) {
            create(cluster);
            try (var producer = produce(cluster)) {
                awaitMoreAcks(producer);
                for (int node = 1; node <= 3; node++) {
                    awaitLeading(cluster, node, true);
                    awaitCounted(cluster, node, "millrace_replication_pushed_bytes_total");
                    if (OS.LINUX.isCurrentOs()) awaitCounted(cluster, node, "millrace_log_loop_commits_total");
                    cluster.run("node", "drain", "" + node);
                    awaitLeading(cluster, node, false);
                    awaitMoreAcks(producer);
                    cluster.run("node", "drain", "" + node, "--undo");
                }
                awaitMoreAcks(producer);
                assertEquals(List.of(), producer.lines("fail"));
                assertNothingLost(cluster, producer);
            }
        }
    }

    @Test
    void topicsAreCreatedAndRecordsProducedAfterTheControllerIsKilled() {
        try (var cluster = Cluster.start(3)) {
            create(cluster);
            try (var producer = produce(cluster)) {
                awaitMoreAcks(producer);
                for (int kill = 1; kill <= 2; kill++) {
                    int controller = controller(cluster);
                    cluster.kill9(controller);
                    create(cluster, "made-without-" + kill);
                    awaitMoreAcks(producer);
                    cluster.restart(controller);
                    awaitAllInSync(cluster);
                }
                assertEquals(List.of(), producer.lines("fail"));
                assertNothingLost(cluster, producer);
            }
        }
    }

    private static void create(Cluster cluster) {
        create(cluster, TOPIC);
    }

    private static void create(Cluster cluster, String topic) {
        try (var admin = TestTopics.admin(cluster.bootstrap())) {
            TestTopics.get(admin.createTopics(List.of(new NewTopic(topic, PARTITIONS, (short) 3)))
                    .all());
        }
    }

    /// The leader of the metadata quorum.
    private static int controller(Cluster cluster) {
        try (var admin = TestTopics.admin(cluster.bootstrap())) {
            return TestTopics.get(admin.describeMetadataQuorum().quorumInfo()).leaderId();
        }
    }

    /// The slower ways to replicate and to commit give the same results, so only counters show which way is used.
    private static void awaitCounted(Cluster cluster, int node, String counter) {
        Await.until(
                counter + " of node " + node,
                () -> metrics(cluster, node).anyMatch(line -> line.matches(counter + ".* [1-9]\\S*")));
    }

    static Stream<String> metrics(Cluster cluster, int node) {
        try (var in = cluster.httpUri(node, "/metrics").toURL().openStream()) {
            return new String(in.readAllBytes(), StandardCharsets.UTF_8).lines();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private static void awaitLeading(Cluster cluster, int node, boolean leads) {
        Await.until(
                "node " + node + (leads ? " leading" : " leading nothing"),
                () -> partitions(cluster).stream()
                                .anyMatch(partition -> partition.leader() != null
                                        && partition.leader().id() == node)
                        == leads);
    }

    private static List<TopicPartitionInfo> partitions(Cluster cluster) {
        try (var admin = TestTopics.admin(cluster.bootstrap())) {
            return TestTopics.getValue(
                            TestTopics.get(admin.describeTopics(List.of(TOPIC)).allTopicNames()), TOPIC)
                    .partitions();
        }
    }

    private static ChildProcess produce(Cluster cluster) {
        var settings = Map.of(
                "topic", TOPIC,
                "plain", "true",
                "keys", "30",
                "value", "200",
                "rate", "1000",
                "client.acks", "all",
                "client.linger.ms", "20");
        return JavaClient.V4_4.start("ProduceProgram", cluster.bootstrap(), settings);
    }

    private static void awaitMoreAcks(ChildProcess producer) {
        int before = producer.lines("ack").size();
        producer.awaitLines("more acknowledgements", _ -> producer.lines("ack").size() >= before + MORE_ACKS);
    }

    private static void awaitAllInSync(Cluster cluster) {
        Await.until(
                "every replica in sync",
                () -> partitions(cluster).stream()
                        .allMatch(partition -> partition.isr().size() == 3));
    }

    private static void assertNothingLost(Cluster cluster, ChildProcess producer) {
        producer.writeLine("stop");
        producer.awaitSuccess();
        int acknowledged = producer.lines("ack").size();
        assertTrue(acknowledged > 3 * MORE_ACKS, "only " + acknowledged + " records were acknowledged");
        var seen = TestTopics.readAll(cluster.bootstrap(), TOPIC).stream()
                .map(ConsumedRecord::of)
                .toList();
        ConsumedRecord.assertEachOnceInOrder(seen, acknowledged);
    }
}
