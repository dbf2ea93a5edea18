package io.millrace.acceptance;

import static io.millrace.acceptance.LinkOperator.assertEachOnce;
import static io.millrace.acceptance.LinkOperator.assertShows;
import static io.millrace.acceptance.RunningClient.awaitProgress;
import static io.millrace.acceptance.RunningClient.valuesOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// Kills leaders of two clusters of three nodes under load, while a link with a round trip of 50 ms copies and
/// forwards.
@MillraceOnly("Kafka has no links")
@Tag("nightly")
@Tag("links")
@Weight(3)
class LinkKillScenario {

    private static final String TOPIC = "orders";
    private static final int NODES = 3;

    private final List<AutoCloseable> running = new ArrayList<>();

    @AfterEach
    void stop() throws Exception {
        for (var each : running) each.close();
    }

    @Test
    void everyAcknowledgedRecordIsOnBothSidesOnce() throws Exception {
        var sources = startCluster();
        var mirrors = startCluster();
        var east = operatorOf(sources);
        var west = operatorOf(mirrors);
        east.run("topic create orders --partitions 6 --replicas 3");
        west.run("link create east --topics orders --from "
                + sources.stream().map(BrokerProcess::detourBootstrap).collect(Collectors.joining(",")));
        west.awaitOutput("link status east", TOPIC, "lag       0 records");
        west.run("link forward east");

        try (var direct = RunningClient.producer(east.bootstrap(), TOPIC, "direct", 100);
                var transactions = RunningClient.transactionalProducer(east.bootstrap(), TOPIC, "transaction");
                var forwarded = RunningClient.producer(west.bootstrap(), TOPIC, "forwarded", 300)) {
            for (int partition = 0; partition < NODES; partition++) {
                awaitProgress(direct, transactions, forwarded);
                var leaders = List.of(leader(sources, partition), leader(mirrors, partition));
                leaders.getFirst().kill9();
                if (partition > 0) awaitProgress(forwarded); // at first both die at once
                leaders.getLast().kill9();
                forwarded.awaitCount(valuesOf(forwarded).size() + 900);
                leaders.forEach(BrokerProcess::restart);
                awaitHealthy(sources);
                awaitHealthy(mirrors);
            }
            direct.stop();
            transactions.stop();
            assertShows(west.run("link verify east"), " 0 differences");
            west.run("link promote east --yes");
            awaitProgress(forwarded);
            forwarded.stop();

            assertEachOnce(valuesOf(direct, transactions, forwarded), west.values(TOPIC));
            assertTrue(
                    Set.copyOf(west.records(TOPIC)).containsAll(east.records(TOPIC)),
                    "the same offsets and timestamps");
        }
    }

    /// Each node has a second listener behind a proxy.
    private List<BrokerProcess> startCluster() throws IOException {
        var nodes = new ArrayList<BrokerProcess>();
        while (nodes.size() < NODES) {
            var proxy = new DelayingProxy(Duration.ofMillis(50));
            running.add(proxy);
            var detour = proxy.newDetour();
            proxy.forwardTo(detour.port());
            nodes.add(
                    nodes.isEmpty()
                            ? BrokerProcess.start(Map.of(), detour)
                            : nodes.getFirst().join(detour));
            running.add(nodes.getLast());
        }
        awaitHealthy(nodes);
        return nodes;
    }

    private static void awaitHealthy(List<BrokerProcess> nodes) {
        operatorOf(nodes).run("cluster wait --timeout 3m");
    }

    private static LinkOperator operatorOf(List<BrokerProcess> nodes) {
        return new LinkOperator(nodes.stream().map(BrokerProcess::bootstrap).collect(Collectors.joining(",")));
    }

    private static BrokerProcess leader(List<BrokerProcess> nodes, int partition) {
        try (var admin = TestTopics.admin(nodes.getFirst())) {
            var topics = TestTopics.get(admin.describeTopics(List.of(TOPIC)).allTopicNames());
            int port = TestTopics.getValue(topics, TOPIC)
                    .partitions()
                    .get(partition)
                    .leader()
                    .port();
            return nodes.stream()
                    .filter(node -> node.port() == port)
                    .findFirst()
                    .orElseThrow();
        }
    }
}
