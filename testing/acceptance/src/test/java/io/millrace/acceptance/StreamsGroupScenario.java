package io.millrace.acceptance;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.IntStream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.admin.StreamsGroupDescription;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.GroupState;
import org.apache.kafka.common.serialization.StringSerializer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Kafka Streams with `group.protocol=streams` joins, repartitions and counts in windows exactly once,
/// while a member and the coordinator are killed.
@MillraceOnly("the tests start Kafka only as a single node")
@Tag("full")
@Tag("clients")
@Weight(4)
class StreamsGroupScenario {

    private static final String GROUP = "paid-orders";
    private static final SourceProgram PAID_ORDERS = SourceProgram.of("streams/PaidOrders.java", "kafka-streams");
    private static final int MINUTE_MS = 60_000;
    private static final int ORDERS_PER_STEP = 200;

    private final long startMs = System.currentTimeMillis() - 60L * MINUTE_MS;

    /// For each customer and window: 1, 2, 3 and so on.
    private final Map<String, List<Long>> expected = new TreeMap<>();

    private int orders;

    @Test
    void everyPaidOrderIsCountedOnce(@TempDir Path state) {
        try (var cluster = Cluster.start(3);
                var admin = TestTopics.admin(cluster.bootstrap())) {
            var topics = List.of(
                    new NewTopic("orders", 2, (short) 3),
                    new NewTopic("payments", 3, (short) 3),
                    new NewTopic(StreamsScenario.COUNTS, 1, (short) 3));
            TestTopics.get(admin.createTopics(topics).all());
            cluster.run("config", "set", "--group", GROUP, "streams.initial.rebalance.delay.ms=0");
            try (var first = start(cluster, state.resolve("first"))) {
                orderUntilCounting(cluster, first);
                try (var second = start(cluster, state.resolve("second"))) {
                    awaitBalance(admin, 0);
                    cluster.run("config", "set", "--group", GROUP, "streams.num.standby.replicas=1");
                    awaitBalance(admin, 2);
                    assertShown(cluster);

                    int coordinator = describe(admin).coordinator().id();
                    awaitLagMetric(cluster, coordinator);
                    orderUntilCounting(cluster, second);
                    cluster.kill9(coordinator);
                    orderUntilCounting(cluster, first);
                    first.kill9();
                    remove(cluster, admin, "first");
                    cluster.restart(coordinator);
                    orderUntilCounting(cluster, second);
                    Await.until(
                            "all counts",
                            () -> TestTopics.readCommitted(cluster.bootstrap(), StreamsScenario.COUNTS)
                                            .size()
                                    >= orders);

                    assertEquals(expected, StreamsScenario.counts(cluster.bootstrap()));
                    assertKafkaTool(
                            cluster,
                            "--list --state",
                            GROUP + " .*",
                            "--describe --members --group " + GROUP,
                            ".*ACTIVE: 0:.*",
                            "--describe --offsets --group " + GROUP,
                            GROUP + " +orders +1 +0 *");
                    second.kill9();
                    remove(cluster, admin, "second");
                }
            }
            Await.until("an empty group", () -> describe(admin).groupState() == GroupState.EMPTY);
            assertKafkaTool(
                    cluster,
                    "--reset-offsets --input-topic orders --to-earliest --execute --group " + GROUP,
                    GROUP + " +orders +1 +0 *",
                    "--delete --delete-all-internal-topics --group " + GROUP,
                    ".*was successful.*");
            assertEquals(
                    List.of(), List.copyOf(TestTopics.get(admin.listGroups().all())));
        }
    }

    private static ChildProcess start(Cluster cluster, Path state) {
        return PAID_ORDERS.start(List.of(cluster.bootstrap(), state.toString()), Map.of());
    }

    /// Writes orders and payments, and returns while the application is busy with them.
    private void orderUntilCounting(Cluster cluster, ChildProcess application) {
        int before = application.lines("counted").size();
        try (var producer = new KafkaProducer<>(
                Map.of("bootstrap.servers", cluster.bootstrap()), new StringSerializer(), new StringSerializer())) {
            for (int i = 0; i < ORDERS_PER_STEP; i++) {
                long timeMs = startMs + 1_000L * orders;
                var customer = "customer-" + orders % 11;
                var id = "order-" + orders++;
                var _ = producer.send(new ProducerRecord<>("orders", null, timeMs, id, customer));
                var _ = producer.send(new ProducerRecord<>("payments", null, timeMs, "for " + id, id));
                var counts = expected.computeIfAbsent(
                        customer + "@" + (timeMs - timeMs % MINUTE_MS), _ -> new ArrayList<>());
                counts.add(counts.size() + 1L);
            }
        }
        application.awaitLines("more counts", _ -> application.lines("counted").size() > before);
    }

    /// Each of two members runs a task of all three subtopologies, which needs a warm-up for those with state.
    private static void awaitBalance(Admin admin, int standbys) {
        Await.until(
                "two members with " + standbys + " standby tasks each",
                () -> describe(admin).members().stream()
                                .map(member -> member.assignment())
                                .filter(tasks -> tasks.activeTasks().size() == 3
                                        && tasks.standbyTasks().size() == standbys)
                                .count()
                        == 2);
    }

    /// Saves the wait for the session timeout of a killed process.
    private static void remove(Cluster cluster, Admin admin, String process) {
        for (var member : describe(admin).members()) {
            var instance = member.instanceId().orElseThrow();
            if (instance.startsWith(process)) cluster.run("group", "remove-members", GROUP, instance, "--yes");
        }
    }

    private static StreamsGroupDescription describe(Admin admin) {
        return TestTopics.getValue(
                TestTopics.get(admin.describeStreamsGroups(List.of(GROUP)).all()), GROUP);
    }

    private static void assertShown(Cluster cluster) {
        var text = Millrace.run(cluster.bootstrap(), "group", "describe", GROUP);

        assertLine(text, "type +streams");
        assertLine(text, ".* 0_\\S+,1_\\d,2_\\S+ +1_\\d,2_\\S+ +-");
        assertLine(Millrace.run(cluster.bootstrap(), "group", "describe", GROUP, "--json"), ".*\"standby\".*");
        var group = HttpApi.of(cluster, 1).get("consumer-groups/" + GROUP);
        assertEquals(
                5,
                group.at("/members/0/tasks/standby").size()
                        + group.at("/members/1/tasks/standby").size(),
                group::toString);
        assertEquals(1, group.at("/members/0/partitions/orders").size(), group::toString);
    }

    private static void awaitLagMetric(Cluster cluster, int coordinator) {
        Await.until(
                "the lag metric",
                () -> ClusterScenario.metrics(cluster, coordinator)
                        .anyMatch(line -> line.startsWith("millrace_group_lag_records") && line.contains(GROUP)));
    }

    /// @param pairs the arguments of `kafka-streams-groups`, each followed by a pattern for a line of its output
    private static void assertKafkaTool(Cluster cluster, String... pairs) {
        var commands = IntStream.range(0, pairs.length / 2)
                .mapToObj(i -> "streams.StreamsGroupCommand " + pairs[2 * i])
                .toList();
        var outcomes = KafkaCommandRun.run(cluster.bootstrap(), commands);
        for (int i = 0; i < outcomes.size(); i++) {
            assertLine(outcomes.get(i).lines(), pairs[2 * i + 1]);
            assertEquals(0, outcomes.get(i).exitCode(), commands.get(i));
        }
    }

    private static void assertLine(List<String> lines, String pattern) {
        assertTrue(lines.stream().anyMatch(line -> line.matches(pattern)), () -> pattern + " is not in " + lines);
    }
}
