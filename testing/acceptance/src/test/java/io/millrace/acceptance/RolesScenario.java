package io.millrace.acceptance;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.Node;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Dedicated controllers and brokers, with an object store.
@MillraceOnly("nodes join and leave with commands of Millrace")
@Tag("nightly")
@Tag("cluster")
@Weight(3)
class RolesScenario {

    private static final String TOKEN = "5a".repeat(32);

    private final List<BrokerProcess> nodes = new ArrayList<>();
    private final List<String> written = new ArrayList<>();
    private final Path store;

    RolesScenario(@TempDir Path store) {
        this.store = store;
    }

    @AfterEach
    void stopNodes() {
        nodes.forEach(BrokerProcess::close);
    }

    @Test
    void recordsSurviveTheLossOfABrokerAndOfAllControllers() throws Exception {
        for (var roles : List.of("controller", "broker", "broker", "controller", "controller")) start(roles, 1);
        node(1).run("cluster", "wait");
        awaitVoters(2, "1,4,5");
        assertEquals(List.of(2, 3), brokers());
        node(1).run("topic", "create", "orders");
        write(1);
        node(1).run("storage", "flush");
        node(2).run("config", "get", "process.roles", "--broker", "4");

        node(1).process().kill9();
        node(3).killAndRestart();
        node(3).awaitReady();
        write(4);

        node(4).process().kill9();
        node(5).process().kill9();
        Await.until("a recovery", () -> recover(node(2)));
        for (var lost : List.of("1", "4", "5")) node(2).run("node", "remove", lost, "--yes");
        start("controller", 2);
        awaitVoters(2, "106");
        write(2);
        assertEquals(written, node(3).values("orders"));
    }

    @Test
    void aFirstNodeBecomesABrokerWhenAControllerHasJoined() throws Exception {
        start("broker", 1);
        assertTrue(node(1).process().transcript().contains("the metadata quorum needs its vote"));
        node(1).run("topic", "create", "orders");
        write(1);

        start("controller", 1);
        node(1).killAndRestart("--set", "process.roles.change=true");
        node(1).awaitReady();
        awaitVoters(1, "2");

        start("controller", 1);
        node(1).run("node", "replace", "2", "3", "--yes");
        awaitVoters(1, "3");
        write(3);
        assertEquals(List.of(1), brokers());
        assertEquals(written, node(1).values("orders"));
    }

    @Test
    void threeNodesThatAllSayBrokerAreThreeVoters() {
        for (int i = 0; i < 3; i++) start("broker", 1);
        awaitVoters(1, "1,2,3");
        assertTrue(node(3).process().transcript().contains("the cluster has no dedicated controller"));
    }

    private void start(String roles, int member) {
        var settings =
                Map.of("process.roles", roles, "object.store.url", store.toUri().toString());
        var origin =
                nodes.isEmpty() ? "--new-cluster" : "--join=" + node(member).clusterAddress();
        nodes.add(BrokerProcess.launchSecured(settings, "--token", TOKEN, origin));
        nodes.getLast().awaitReady();
    }

    private BrokerProcess node(int id) {
        return nodes.get(id - 1);
    }

    private List<Integer> brokers() {
        try (var admin = node(1).admin()) {
            return TestTopics.get(admin.describeCluster().nodes()).stream()
                    .map(Node::id)
                    .sorted()
                    .toList();
        }
    }

    private void awaitVoters(int asked, String voters) {
        Await.until(
                "the voters " + voters,
                () -> node(asked).run("cluster", "describe").contains("voters      " + voters));
    }

    private void write(int bootstrap) throws Exception {
        try (var producer = node(bootstrap).producer(Map.of())) {
            for (int i = 0; i < 20; i++) {
                var value = "order " + written.size();
                producer.send(new ProducerRecord<>("orders", 0, "", value)).get();
                written.add(value);
            }
        }
    }

    /// Refused until the node has noticed that the quorum is gone.
    private static boolean recover(BrokerProcess node) {
        try (var process = Millrace.spawn(
                node.dataDir(),
                "cluster",
                "recover",
                "--yes",
                "--data",
                node.dataDir().toString())) {
            return process.awaitExit(Await.DEFAULT_TIMEOUT) == 0;
        }
    }
}
