package io.millrace.acceptance;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.time.Duration;
import java.util.List;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.TopicPartitionInfo;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// An operator who has turned balancing off changes the copies of a topic, balances once, and replaces a node.
@MillraceOnly("Kafka has none of these commands")
@Tag("full")
@Tag("cluster")
@Weight(3)
class BalancingScenario {

    private static final String TOPIC = "orders";
    private static final int PARTITIONS = 12;
    private static final int RECORDS = 30;

    /// Much less than the time between the elections that the controller makes by itself.
    private static final Duration ELECTION_TIMEOUT = Duration.ofSeconds(15);

    @Test
    void replicasMoveByCommands() {
        try (var cluster = Cluster.startWithoutFailover(3);
                var admin = TestTopics.admin(cluster.bootstrap())) {
            cluster.run("cluster", "balance", "--off");
            cluster.run("topic", "create", TOPIC, "--partitions", "" + PARTITIONS, "--replicas", "2");
            cluster.run("produce", TOPIC, "an order", "--count", "" + RECORDS);

            cluster.run("topic", "alter", TOPIC, "--replication-factor", "3", "--wait");
            awaitThreeCopies(admin);
            kafkasToolElectsPreferredLeaders(cluster, admin);
            aNewNodeGetsItsShareOnRequest(cluster, admin);
            anInterruptedReplacementIsCompleted(cluster, admin);

            assertEquals(RECORDS, TestTopics.readAll(cluster.bootstrap(), TOPIC).size());
        }
    }

    private static void kafkasToolElectsPreferredLeaders(Cluster cluster, Admin admin) {
        cluster.run("node", "drain", "2");
        Await.until("other leaders than the preferred ones", () -> !arePreferredLeading(admin));
        // unlike `node drain --undo`, this elects no leaders
        cluster.run("config", "unset", "leadership.allowed", "--broker", "2");
        var outcome = KafkaCommandRun.run(
                        cluster.bootstrap(),
                        List.of("LeaderElectionCommand --election-type preferred --all-topic-partitions"))
                .getFirst();
        assertEquals(0, outcome.exitCode(), outcome::toString);
        Await.until("the preferred leaders", ELECTION_TIMEOUT, () -> arePreferredLeading(admin));
    }

    private static void aNewNodeGetsItsShareOnRequest(Cluster cluster, Admin admin) {
        cluster.join();
        var plan = output(cluster, "cluster", "balance");
        assertTrue(plan.contains("balancing  off") && plan.contains("replicas, node 4 has 0"), plan);
        assertEquals(List.of(), partitionsOn(admin, 4));

        cluster.run("cluster", "balance", "--now");
        Await.until("replicas on node 4", () -> !partitionsOn(admin, 4).isEmpty());
        awaitThreeCopies(admin);
        var afterwards = output(cluster, "cluster", "balance");
        assertTrue(afterwards.contains("the cluster is balanced"), afterwards);
    }

    private static void anInterruptedReplacementIsCompleted(Cluster cluster, Admin admin) {
        cluster.join();
        var replaced = partitionsOn(admin, 2);
        assertFalse(replaced.isEmpty());
        var dryRun = output(cluster, "node", "replace", "2", "5", "--dry-run");
        assertTrue(dryRun.startsWith("would make "), dryRun);
        assertEquals(List.of(), partitionsOn(admin, 5));

        // the first step of the command
        cluster.run("config", "set", "replicas.move.to=5", "--broker", "2");
        Await.until("replicas on node 5", () -> !partitionsOn(admin, 5).isEmpty());
        assertEquals("replaced node 2 by node 5", output(cluster, "node", "replace", "2", "5", "--yes"));
        awaitThreeCopies(admin);
        assertEquals(replaced, partitionsOn(admin, 5));
    }

    private static String output(Cluster cluster, String... arguments) {
        return String.join("\n", Millrace.run(cluster.bootstrap(), arguments));
    }

    /// A partition that moves has more replicas.
    private static void awaitThreeCopies(Admin admin) {
        Await.until(
                "three copies in sync, and no moves",
                () -> partitions(admin).stream()
                        .allMatch(partition -> partition.replicas().size() == 3
                                && partition.isr().size() == 3));
    }

    private static boolean arePreferredLeading(Admin admin) {
        return partitions(admin).stream()
                .allMatch(partition -> partition.replicas().getFirst().equals(partition.leader()));
    }

    private static List<Integer> partitionsOn(Admin admin, int node) {
        return partitions(admin).stream()
                .filter(partition -> partition.replicas().stream().map(Node::id).anyMatch(id -> id == node))
                .map(TopicPartitionInfo::partition)
                .toList();
    }

    private static List<TopicPartitionInfo> partitions(Admin admin) {
        var topics = TestTopics.get(admin.describeTopics(List.of(TOPIC)).allTopicNames());
        return TestTopics.getValue(topics, TOPIC).partitions();
    }
}
