package io.millrace.acceptance;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.millrace.cli.Advice;
import io.millrace.cli.CliRun;
import io.millrace.cli.JsonTree;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// Nodes are lost for good, and the operator types only what the messages advise.
@MillraceOnly("Kafka has neither millrace dev nor these commands")
@Tag("full")
@Tag("cluster")
@Weight(3)
class RecoveryScenario {

    private final Cluster cluster = Cluster.start(3);

    /// Node 1 is never lost.
    private final String bootstrap = cluster.bootstrap().split(",", -1)[0];

    private final HttpApi api = HttpApi.of(cluster, 1);

    @AfterEach
    void stop() {
        cluster.kill9(1); // a clean shutdown would wait for the other nodes
        cluster.close();
    }

    @Test
    void theQuorumAndTheOnlyReplicasAreLost() {
        succeed("topic", "create", "orders", "--replicas", "3");
        succeed("produce", "orders", "before");
        createOnEachNode("logs");
        int givenUp = partitionsOn(3, "logs").getFirst();
        int kept = partitionsOn(2, "logs").getFirst();

        cluster.kill9(2);
        cluster.kill9(3);
        recoverQuorum(givenUp);
        assertEquals(List.of("before"), succeed("consume", "orders").lines());
        giveUpOverHttp(givenUp);

        startFormerMajority();
        assertEquals(List.of("before", "after"), succeed("consume", "orders").lines());
        assertEquals(
                List.of("new"),
                succeed("consume", "logs", "--partition", "" + givenUp).lines());
        assertEquals(
                List.of("old"),
                succeed("consume", "logs", "--partition", "" + kept).lines());

        var setAside =
                Await.value("the records that were given up", Await.DEFAULT_TIMEOUT, () -> straySegment(givenUp));
        var dump = CliRun.of("log", "dump", setAside.toString(), "--records").exits(0);
        assertTrue(dump.out().contains("old"), dump::out);

        replaceNodeWithOnlyReplica();
        recoverAgainAndGiveUpTheOthers();
    }

    private Optional<Path> straySegment(int partition) {
        var strays =
                cluster.dataDir(3).toFile().listFiles((_, name) -> name.matches("logs-" + partition + "\\..*-stray"));
        return Stream.ofNullable(strays)
                .flatMap(Stream::of)
                .map(stray -> stray.toPath().resolve("00000000000000000000.log"))
                .filter(Files::exists)
                .findFirst();
    }

    private void createOnEachNode(String topic) {
        succeed("topic", "create", topic, "--partitions", "3", "--replicas", "1");
        for (int i = 0; i < 3; i++) succeed("produce", topic, "old", "--partition", "" + i);
    }

    private void recoverQuorum(int lostPartition) {
        var dryRun = Await.value(
                "the advice",
                Await.DEFAULT_TIMEOUT,
                () -> Optional.of(succeed("cluster", "describe").err()).filter(err -> err.contains("no controller")));
        try (var plan = launch(Advice.lastIn(dryRun))) {
            assertEquals(
                    List.of("missing     2, 3"),
                    plan.awaitSuccess().lines().stream()
                            .filter(line -> line.startsWith("missing"))
                            .toList());
            assertTrue(plan.transcript().contains("logs-" + lostPartition + ": all records"), plan::transcript);
        }
        try (var recovery = launch("cluster", "recover", "--yes", "--json")) {
            var outcome = JsonTree.object(recovery.awaitSuccess().lines().getFirst());
            assertEquals(
                    List.of(
                            "millrace topic recover-partition --all",
                            "millrace node remove 2",
                            "millrace node remove 3"),
                    outcome.get("next"));
        }
        try (var again = launch("cluster", "recover", "--yes")) {
            assertEquals(1, again.awaitExit(Await.DEFAULT_TIMEOUT));
            assertTrue(again.transcript().contains("there is nothing to recover"), again::transcript);
        }
    }

    private void giveUpOverHttp(int partition) {
        var body = "{\"topic\": \"logs\", \"partition\": %d}".formatted(partition);
        var command = run("topic", "recover-partition", "logs", "" + partition).exits(2);
        assertTrue(command.err().contains("--allow-loss"), command::err);
        api.expect(409, "POST", "partitions/recover", body);
        assertEquals(
                1,
                api.expect(200, "POST", "partitions/recover?allow_loss=true", body)
                        .at("/partitions/0/leader")
                        .asInt());
        assertEquals(
                0,
                api.expect(200, "POST", "partitions/recover", body)
                        .get("partitions")
                        .size());
        api.expect(400, "POST", "partitions/recover", "{}");
        succeed("produce", "logs", "new", "--partition", "" + partition);
    }

    /// Together they are a majority of the old voters.
    private void startFormerMajority() {
        cluster.restart(2);
        cluster.restart(3);
        var wait = run("cluster", "wait", "--timeout", "2m");
        assertEquals(
                0,
                wait.exitCode(),
                () -> wait.err() + cluster.node(2).log() + cluster.node(3).log());
        for (int node = 2; node <= 3; node++) {
            var log = String.join("\n", cluster.node(node).log());
            assertFalse(log.substring(0, log.indexOf("leaves the old one")).contains("is ready"), log);
        }
        succeed("produce", "orders", "after");
    }

    /// The new node gets all other replicas, although one partition cannot move.
    private void replaceNodeWithOnlyReplica() {
        succeed("cluster", "balance", "--off");
        createOnEachNode("clicks");
        createOnEachNode("views");
        int partition = partitionsOn(3, "clicks").getFirst();
        cluster.joinWithoutWaiting();
        int successor = api.get("nodes").at("/nodes/3/id").asInt();
        assertTrue(successor > 100, "ids that the lost quorum may have used are skipped");
        cluster.kill9(3);
        Await.until(
                "a fenced node",
                () -> api.get("nodes").at("/nodes/2/state").asText().equals("fenced"));

        var replace = new String[] {"node", "replace", "3", "" + successor, "--yes"};
        var refusal = run(replace).exits(1).err();
        assertEquals(List.of(0), partitionsOn(successor, "orders"));

        var advised = Advice.lastIn(refusal, "--yes");
        assertArrayEquals(
                advised,
                Advice.lastIn(run("node", "remove", "3", "--yes").exits(1).err(), "--yes"));
        assertArrayEquals(advised, Advice.lastIn(advice("offline-partitions"), "--yes"));
        var unconfirmed = run("topic", "recover-partition", "--all").exits(2);
        assertTrue(unconfirmed.err().contains("--allow-loss"), unconfirmed::err);
        succeed(advised);
        assertEquals(
                "{\"partitions\":[]}",
                succeed("topic", "recover-partition", "--all", "--json").out().strip());
        succeed(Advice.lastIn(advice("node"), "--yes"));
        succeed("produce", "clicks", "new", "--partition", "" + partition);
        assertEquals(0, api.get("cluster").get("offline_partitions").asInt());
    }

    private void recoverAgainAndGiveUpTheOthers() {
        succeed("cluster", "wait", "--timeout", "2m");
        cluster.kill9(2);
        cluster.kill9(4);
        try (var recovery = launch("cluster", "recover", "--yes")) {
            var advised = Advice.allIn(String.join("\n", recovery.awaitSuccess().lines()));
            assertEquals(3, advised.size(), recovery::transcript);
            for (var command : advised)
                succeed(Stream.concat(command.stream(), Stream.of("--yes")).toArray(String[]::new));
        }
        succeed("produce", "orders", "alone");
        assertEquals(
                List.of("before", "after", "alone"),
                succeed("consume", "orders").lines());
        assertEquals(
                0,
                api.get("cluster").get("problems").findValuesAsText("kind").stream()
                        .filter(kind -> !kind.equals("disk"))
                        .count());
    }

    /// What the REST API and the console advise about a problem.
    private String advice(String kind) {
        for (var problem : api.get("cluster").get("problems"))
            if (problem.get("kind").asText().equals(kind))
                return problem.get("next").asText();
        throw new AssertionError("there is no problem of the kind " + kind);
    }

    private List<Integer> partitionsOn(long node, String topic) {
        return JsonTree.objects(
                        JsonTree.object(
                                succeed("topic", "describe", topic, "--json").out()),
                        "partitions")
                .stream()
                .filter(partition -> partition.get("replicas") instanceof List<?> replicas && replicas.contains(node))
                .map(partition -> Integer.valueOf(String.valueOf(partition.get("partition"))))
                .toList();
    }

    private CliRun succeed(String... words) {
        return run(words).exits(0);
    }

    private CliRun run(String... words) {
        return CliRun.at(bootstrap, new byte[0], words);
    }

    /// Runs a command with the launcher, on the data of node 1.
    private ChildProcess launch(String... words) {
        var command = new ArrayList<>(List.of(Millrace.launcher().toString()));
        command.addAll(List.of(words));
        command.addAll(List.of("--data", cluster.dataDir(1).toString()));
        return ChildProcess.start("recover", cluster.dataDir(1), command, new Millrace().environment());
    }
}
