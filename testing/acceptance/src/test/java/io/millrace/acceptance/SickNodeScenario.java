package io.millrace.acceptance;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.ObjectMapper;
import io.millrace.cli.CliRun;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// A leader loses its peers but not its clients, first in one direction and then in both, while clients run.
@Tag("full")
@Tag("cluster")
@MillraceOnly("Kafka demotes no nodes")
@Weight(3)
class SickNodeScenario {

    /// Tools prefer the lowest id.
    private static final int SICK = 1;
    private static final String WHY = "topics/" + CheckedTraffic.TOPIC + "/why";

    @Test
    void clientsGoOnAndAllToolsNameTheNode() throws Exception {
        try (var first = new DelayingProxy(Duration.ZERO);
                var second = new DelayingProxy(Duration.ZERO);
                var third = new DelayingProxy(Duration.ZERO);
                var cluster = Cluster.startBehind(
                        List.of(first, second, third), Map.of("cluster.demotion.probation.ms", "500"))) {
            cluster.run(
                    "topic",
                    "create",
                    CheckedTraffic.TOPIC,
                    "--partitions=" + CheckedTraffic.PARTITIONS,
                    "--replicas=3");
            try (var traffic = new CheckedTraffic(cluster.bootstrap())) {
                traffic.awaitProgress();
                awaitLeadership(cluster);
                first.hold(_ -> true);
                traffic.awaitProgress();
                awaitSameEvidence(cluster);

                first.hold(_ -> false);
                awaitLeadership(cluster);
                Await.until(
                        "the end of the series",
                        () -> !get(cluster, 2, "/metrics").body().contains("millrace_node_demoted{"));
                traffic.awaitProgress();

                var fromSickNode = new ProcessPorts(cluster.node(SICK).process().pid());
                first.hold(_ -> true);
                second.hold(fromSickNode);
                third.hold(fromSickNode);
                traffic.awaitProgress();
                checkCutOff(cluster);

                for (var proxy : List.of(first, second, third)) proxy.hold(_ -> false);
                cluster.awaitHealthy();
                traffic.finishAndVerify();
            }
        }
    }

    @Test
    void anAdvertisedAddressThatNobodyListensAtIsNamed() {
        var detour = new BrokerSetup.Detour(Ports.free(), Ports.free());
        try (var node = BrokerProcess.start(Map.of(), detour)) {
            var run = Await.value(
                    "a response",
                    Await.DEFAULT_TIMEOUT,
                    () -> Optional.of(CliRun.at("127.0.0.1:" + detour.port(), new byte[0], "cluster", "describe"))
                            .filter(each -> each.exitCode() == 0));
            assertContains("node 1 does not respond at its advertised address " + node.detourBootstrap(), run.out());
            assertContains("controller  1", run.out());
        }
    }

    private static void awaitLeadership(Cluster cluster) {
        cluster.awaitHealthy();
        Await.until("a partition that the node leads", () -> {
            run(cluster, "topic", "elect-leaders");
            var topic = run(cluster, "topic", "describe", CheckedTraffic.TOPIC, "--json");
            return new ObjectMapper()
                    .readTree(topic.out())
                    .findValuesAsText("leader")
                    .contains("" + SICK);
        });
    }

    private static void awaitSameEvidence(Cluster cluster) throws Exception {
        var api = HttpApi.of(cluster, 2);
        var node = Await.value(
                "the demotion",
                Await.DEFAULT_TIMEOUT,
                () -> Optional.of(api.get("nodes").at("/nodes/0"))
                        .filter(found -> found.required("state").asText().equals("demoted")));
        var sentence = node.required("problem").asText();
        assertTrue(sentence.matches("node 1 is demoted: .+"), sentence);
        var evidence = sentence.split(": ", 2)[1];

        var listed = new ObjectMapper()
                .readTree(run(cluster, "node", "list", "--json").out())
                .at("/nodes/0");
        assertEquals(node.get("state"), listed.get("state"));
        assertContains(sentence, listed.get("problem"));
        assertContains(sentence, run(cluster, "cluster", "describe").err());
        assertContains(sentence, HttpApi.of(cluster, SICK).get("cluster"));
        for (var name : List.of(CheckedTraffic.TOPIC, "readers"))
            assertContains(
                    "Node 1 is demoted: " + evidence, run(cluster, "why", name).out());
        assertContains(
                "millrace_node_demoted{evidence=\"%s\",node_id=\"1\"} 1".formatted(evidence),
                get(cluster, 2, "/metrics").body());
    }

    private static void checkCutOff(Cluster cluster) throws Exception {
        Await.until(
                "a node that is not ready",
                () -> get(cluster, SICK, "/health/ready").statusCode() == 503);
        assertContains("peers", get(cluster, SICK, "/health/ready").body());
        assertContains(
                "this node cannot reach other nodes",
                get(cluster, SICK, "/api/v1/topics/" + CheckedTraffic.TOPIC + "/messages")
                        .body());
        assertContains("cut_off", HttpApi.of(cluster, SICK).get(WHY));
        Await.until(
                "the view of another node",
                () -> run(cluster, "node", "list").out().contains("fenced"));
        var recovery =
                run(cluster, "topic", "recover-partition", "--all", "--yes").exits(1);
        assertContains("node 1 is cut off from the metadata quorum", recovery.err());
    }

    private static CliRun run(Cluster cluster, String... command) {
        return CliRun.at(cluster.node(SICK).bootstrap(), new byte[0], command);
    }

    private static HttpResponse<String> get(Cluster cluster, int node, String path) throws Exception {
        try (var client = HttpClient.newHttpClient()) {
            return client.send(
                    HttpRequest.newBuilder(cluster.httpUri(node, path)).build(), HttpResponse.BodyHandlers.ofString());
        }
    }

    private static void assertContains(String expected, Object actual) {
        assertTrue(actual.toString().contains(expected), actual::toString);
    }
}
