package io.millrace.acceptance;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.common.Node;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// Kafka's `kafka-reassign-partitions` moves partitions while a client produces to them, and a node that gets them
/// is killed meanwhile. No acknowledged record is lost.
@MillraceOnly("the tests start Kafka only as a single node")
@Tag("full")
@Tag("protocol")
@Weight(3)
class ReassignmentScenario {

    private static final String TOPIC = "orders";
    private static final String COMMAND = "reassign.ReassignPartitionsCommand ";
    private static final int ACKS = 3_000;

    // Bytes per second:
    private static final int SLOW = 1_000;
    private static final int FAST = 100_000_000;

    @Test
    void kafkasToolMovesPartitionsUnderLoad() throws IOException {
        try (var cluster = Cluster.start(3)) {
            cluster.run("cluster", "balance", "--off");
            create(cluster, new NewTopic(TOPIC, 4, (short) 2));
            try (var producer = produce(cluster)) {
                awaitAcks(producer, ACKS);
                var plan = cluster.dataDir(1).resolveSibling("plan.json");
                var topics = Files.writeString(
                        plan.resolveSibling("topics.json"),
                        "{\"version\":1,\"topics\":[{\"topic\":\"%s\"}]}".formatted(TOPIC));
                Files.writeString(plan, generate(cluster, topics));

                var execute = "--execute --reassignment-json-file " + plan + " --throttle ";
                run(cluster, execute + SLOW);
                cluster.kill9(2);
                cluster.restart(2);
                cluster.awaitReady(2);
                Await.until("node 2 is back", () -> nodes(cluster).contains(2));
                assertTrue(isMoving(cluster), "the partitions have moved before the node was back");
                run(cluster, execute + FAST + " --additional");
                Await.until("the partitions moved", () -> !isMoving(cluster));
                var verified = run(cluster, "--verify --reassignment-json-file " + plan);
                assertPrinted("Reassignment of partition orders-3 is completed\\.", verified.getFirst());
                awaitAcks(producer, 3 * ACKS);
                assertNothingLost(cluster, producer);
            }
            aThrottledMoveIsCancelled(cluster);
        }
    }

    private static void aThrottledMoveIsCancelled(Cluster cluster) throws IOException {
        create(cluster, new NewTopic("archive", Map.of(0, List.of(1))));
        cluster.run("produce", "archive", "x".repeat(100_000), "--count", "100");
        var plan = Files.writeString(
                cluster.dataDir(1).resolveSibling("archive.json"),
                "{\"version\":1,\"partitions\":[{\"topic\":\"archive\",\"partition\":0,\"replicas\":[2]}]}");
        var ofPlan = " --reassignment-json-file " + plan;
        var outcomes = run(cluster, "--execute --throttle " + SLOW + ofPlan, "--list", "--cancel" + ofPlan, "--list");
        assertPrinted("Successfully started partition reassignment for archive-0", outcomes.get(0));
        assertPrinted("archive-0: replicas: 2,1\\. adding: 2\\. removing: 1\\.", outcomes.get(1));
        assertPrinted("Successfully cancelled partition reassignment for: archive-0", outcomes.get(2));
        assertPrinted("No partition reassignments found\\.", outcomes.get(3));
    }

    private static void create(Cluster cluster, NewTopic topic) {
        try (var admin = TestTopics.admin(cluster.bootstrap())) {
            TestTopics.get(admin.createTopics(List.of(topic)).all());
        }
    }

    /// The plan that the tool proposes to move everything away from node 1.
    private static String generate(Cluster cluster, Path topics) {
        var lines = run(cluster, "--generate --broker-list 2,3 --topics-to-move-json-file " + topics)
                .getFirst()
                .lines();
        return lines.get(lines.indexOf("Proposed partition reassignment configuration") + 1);
    }

    private static List<Integer> nodes(Cluster cluster) {
        try (var admin = TestTopics.admin(cluster.bootstrap())) {
            return TestTopics.get(admin.describeCluster().nodes()).stream()
                    .map(Node::id)
                    .toList();
        }
    }

    private static boolean isMoving(Cluster cluster) {
        try (var admin = TestTopics.admin(cluster.bootstrap())) {
            return !TestTopics.get(admin.listPartitionReassignments().reassignments())
                    .isEmpty();
        }
    }

    private static List<KafkaCommandRun.Outcome> run(Cluster cluster, String... arguments) {
        var outcomes = KafkaCommandRun.run(
                cluster.bootstrap(),
                List.of(arguments).stream().map(COMMAND::concat).toList());
        for (var outcome : outcomes) assertEquals(0, outcome.exitCode(), () -> String.join("\n", outcome.lines()));
        return outcomes;
    }

    private static void assertPrinted(String pattern, KafkaCommandRun.Outcome outcome) {
        assertTrue(
                outcome.lines().stream().anyMatch(line -> line.matches(pattern)),
                () -> "no line matches " + pattern + ":\n" + String.join("\n", outcome.lines()));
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

    private static void awaitAcks(ChildProcess producer, int count) {
        producer.awaitLines(
                count + " acknowledgements", _ -> producer.lines("ack").size() >= count);
    }

    private static void assertNothingLost(Cluster cluster, ChildProcess producer) {
        producer.writeLine("stop");
        producer.awaitSuccess();
        assertEquals(List.of(), producer.lines("fail"));
        var seen = TestTopics.readAll(cluster.bootstrap(), TOPIC).stream()
                .map(ConsumedRecord::of)
                .toList();
        ConsumedRecord.assertEachOnceInOrder(seen, producer.lines("ack").size());
    }
}
