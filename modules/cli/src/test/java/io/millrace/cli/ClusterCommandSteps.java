package io.millrace.cli;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.millrace.cli.command.ExitCode;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import org.apache.kafka.common.Uuid;

/// Tests the `cluster`, `node` and `topic` commands against a cluster of several nodes. Each method is a step; the
/// caller kills and restarts nodes between the steps.
public final class ClusterCommandSteps {

    private static final Duration TIMEOUT = Duration.ofSeconds(60);
    private static final long POLL_INTERVAL_NS = 100_000_000;

    private final String bootstrap;
    private final String topic = "cluster-" + Uuid.randomUuid();

    /// @param bootstrap HOST:PORT of nodes that are up, with commas
    public ClusterCommandSteps(String bootstrap) {
        this.bootstrap = bootstrap;
    }

    private CliRun run(String... words) {
        return CliRun.of(Map.of("MILLRACE_BOOTSTRAP", bootstrap), new byte[0], words);
    }

    private Map<?, ?> json(String... words) {
        return JsonTree.object(run(words).exits(ExitCode.OK).out());
    }

    private static void until(String expected, BooleanSupplier condition) {
        long deadlineNs = System.nanoTime() + TIMEOUT.toNanos();
        while (!condition.getAsBoolean()) {
            if (System.nanoTime() - deadlineNs > 0) throw new AssertionError("timed out waiting for " + expected);
            LockSupport.parkNanos(POLL_INTERVAL_NS);
        }
    }

    private Map<?, ?> node(int id) {
        return JsonTree.objects(json("node", "list", "--json"), "nodes").stream()
                .filter(node -> Long.valueOf(id).equals(node.get("id")))
                .findFirst()
                .orElseThrow();
    }

    private List<Map<?, ?>> partitions(String name) {
        return JsonTree.objects(json("topic", "describe", name, "--json"), "partitions");
    }

    private boolean areAllInSync(String name) {
        return partitions(name).stream()
                .allMatch(one -> JsonTree.list(one, "inSync").size()
                        == JsonTree.list(one, "replicas").size());
    }

    /// All nodes are voters, one is the controller, and a new topic gets a replica on each.
    public void describesCluster(int nodes) {
        assertEquals(
                nodes,
                JsonTree.list(json("cluster", "describe", "--json"), "voters").size());
        var quorum = json("cluster", "quorum", "--json");
        assertEquals(json("cluster", "describe", "--json").get("controller"), quorum.get("leader"));
        assertEquals(nodes, JsonTree.objects(quorum, "nodes").size());
        assertEquals(
                3L,
                json("topic", "create", topic, "--partitions", "6", "--json").get("replicas"));
        until("every replica in sync", () -> areAllInSync(topic));
        for (int id = 1; id <= nodes; id++) {
            assertEquals("up", node(id).get("state"));
            assertTrue(JsonTree.number(node(id), "leads") >= 2, "the work is spread");
        }
        until("a healthy status", () -> run("status").out().startsWith("health    healthy\n"));
    }

    /// A drained node leads no partitions, and leads them again after `--undo`.
    public void drainsNodeAndUndoesIt(int id) {
        long leads = JsonTree.number(node(id), "leads");
        var planned = json("node", "drain", "" + id, "--dry-run", "--json");
        assertEquals(List.of(), planned.get("keeps"));
        var noPlace = run("node", "drain", "" + id, "--replicas", "--dry-run").exits(ExitCode.FAILED);
        assertTrue(noPlace.err().contains("not possible: "), noPlace.err());
        var noRemoval = run("node", "remove", "" + id, "--dry-run").exits(ExitCode.FAILED);
        assertTrue(noRemoval.err().contains("--fewer-copies"), noRemoval.err());
        assertEquals("up", node(id).get("state"));

        run("node", "drain", "" + id).exits(ExitCode.OK);
        assertEquals("drained", node(id).get("state"));
        assertEquals(0L, node(id).get("leads"));
        run("produce", topic, "while drained", "--count", "10").exits(ExitCode.OK);
        run("node", "drain", "" + id, "--undo").exits(ExitCode.OK);
        assertEquals("up", node(id).get("state"));
        until("node " + id + " leading again", () -> {
            run("topic", "elect-leaders");
            return JsonTree.number(node(id), "leads") == leads;
        });
    }

    /// After a node was killed, other nodes lead its partitions, and clients continue.
    public void continuesWithoutNode(int id) {
        until("others leading", () -> JsonTree.number(node(id), "leads") == 0);
        run("produce", topic, "without node " + id, "--count", "10").exits(ExitCode.OK);
        assertEquals("fenced", node(id).get("state"));
        assertEquals(0L, json("cluster", "describe", "--json").get("offline"));
        until("a risk", () -> run("cluster", "describe").out().contains("no majority of the voters would remain"));
        var status = run("status").exits(ExitCode.FAILED).out();
        assertTrue(status.startsWith("health    degraded: node %d is down".formatted(id)), status);
        assertTrue(status.contains("the loss of any node: no"), status);
        assertTrue(status.contains("start it again"), status);
        var refused = run("cluster", "wait", "--timeout", "1s").exits(ExitCode.FAILED);
        assertTrue(refused.err().contains("waiting: node " + id + " is not up"), refused.err());
        assertTrue(refused.err().contains("do not stop another node yet"), refused.err());
    }

    /// A restarted node catches up, and becomes the leader of its partitions by `elect-leaders`.
    public void leadsAgainAfterRestart(int id) {
        assertEquals(true, json("cluster", "wait", "--timeout", "60s", "--json").get("ready"));
        until(
                "no risk",
                () -> json("cluster", "describe", "--json").get("faultTolerance") instanceof Map<?, ?> tolerance
                        && Boolean.TRUE.equals(tolerance.get("survivesAnyNode")));
        assertTrue(areAllInSync(topic));
        run("topic", "elect-leaders").exits(ExitCode.OK);
        assertTrue(JsonTree.number(node(id), "leads") > 0);
        assertTrue(run("topic", "elect-leaders", topic).exits(ExitCode.OK).out().contains("already"));
    }

    /// A partition with two replicas.
    public record Kept(String topic, int partition, int leader, int other) {}

    public Kept createWithTwoReplicas() {
        var name = topic + "-two";
        run("topic", "create", name, "--partitions", "3", "--replicas", "2").exits(ExitCode.OK);
        until("both replicas in sync", () -> areAllInSync(name));
        var one = partitions(name).getFirst();
        var replicas = JsonTree.list(one, "replicas").stream()
                .map(id -> ((Long) id).intValue())
                .toList();
        int leader = (int) JsonTree.number(one, "leader");
        return new Kept(name, 0, leader, replicas.get(replicas.getFirst() == leader ? 1 : 0));
    }

    /// The follower was killed, and misses the records that are produced now.
    public void continuesWithOneReplica(Kept kept) {
        until(
                "one replica in sync",
                () -> JsonTree.list(partitions(kept.topic()).getFirst(), "inSync")
                        .equals(List.of((long) kept.leader())));
        run("produce", kept.topic(), "only one has it", "--partition", "0").exits(ExitCode.OK);
    }

    /// The leader with all records is gone and the outdated follower is back: only `recover-partition` makes it
    /// the leader.
    public void recoversOnlyByCommand(Kept kept) {
        until(
                "a partition without a leader",
                () -> partitions(kept.topic()).getFirst().get("leader") == null);
        until(
                "node " + kept.other() + " up",
                () -> "up".equals(node(kept.other()).get("state")));
        var status =
                JsonTree.object(run("status", "--json").exits(ExitCode.FAILED).out());
        assertEquals("unavailable", status.get("health"));
        var words = List.of("topic", "recover-partition", kept.topic(), "0");
        var asked = run(words.toArray(String[]::new)).exits(ExitCode.USAGE);
        assertTrue(asked.err().contains("add --allow-loss"), asked.err());
        assertTrue(
                asked.lines().stream().anyMatch(line -> line.matches(" +" + kept.leader() + " +fenced .*")),
                asked.out());
        assertTrue(run("topic", "elect-leaders", kept.topic())
                .exits(ExitCode.FAILED)
                .out()
                .contains("not in sync"));
        var done = json("topic", "recover-partition", kept.topic(), "0", "--yes", "--json");
        assertEquals((long) kept.other(), done.get("leader"));
        run("produce", kept.topic(), "it goes on", "--partition", "0").exits(ExitCode.OK);
        var again = run("topic", "recover-partition", kept.topic(), "0").exits(ExitCode.OK);
        assertTrue(again.out().contains("nothing to recover"), again.out());
    }

    /// A cordoned node is listed as such, and gets no replicas of new topics.
    public void cordonsNodeAndUndoesIt(int id) {
        var others = JsonTree.list(json("node", "cordon", "" + id, "--dry-run", "--json"), "otherNodes");
        assertTrue(others.size() == 2 && !others.contains((long) id), others::toString);
        assertEquals(false, node(id).get("cordoned"));

        run("node", "cordon", "" + id).exits(ExitCode.OK);
        until("node " + id + " cordoned", () -> Boolean.TRUE.equals(node(id).get("cordoned")));
        assertEquals("up", node(id).get("state"));
        var name = topic + "-elsewhere";
        run("topic", "create", name, "--partitions", "6").exits(ExitCode.OK);
        for (var partition : partitions(name))
            assertFalse(JsonTree.list(partition, "replicas").contains((long) id));
        run("topic", "delete", name, "--yes").exits(ExitCode.OK);
        run("node", "uncordon", "" + id).exits(ExitCode.OK);
        until("node " + id + " uncordoned", () -> Boolean.FALSE.equals(node(id).get("cordoned")));
    }

    /// A node that has stopped can be removed from the cluster. One that is up cannot while its replicas have no
    /// other place.
    public void removesStoppedNode(int gone, int up) {
        var refused = run("node", "remove", "" + up, "--yes").exits(ExitCode.FAILED);
        assertTrue(refused.err().contains("node " + up + " cannot be emptied: "), refused.err());
        assertTrue(refused.err().contains("start node " + gone + " again"), refused.err());
        assertFalse(refused.err().contains("--fewer-copies"), refused.err());
        assertNull(node(up).get("movesTo"), "nothing was changed");
        assertEquals(
                "removed node " + gone + "\n",
                run("node", "remove", "" + gone, "--yes").exits(ExitCode.OK).out());
        run("node", "remove", "" + gone, "--yes").exits(ExitCode.NOT_FOUND);
        for (var partition : partitions(topic)) {
            assertFalse(JsonTree.list(partition, "replicas").contains((long) gone), "others took over its replicas");
        }
    }

    /// Of two nodes, one leaves. The other has a copy of everything already.
    public void removesOneOfTwoNodes(int id) {
        var refused = run("node", "remove", "" + id, "--yes").exits(ExitCode.FAILED);
        assertTrue(refused.err().contains("node remove " + id + " --fewer-copies"), refused.err());
        var removed = run(Advice.lastIn(refused.err(), "--yes"));
        assertEquals("removed node " + id + "\n", removed.exits(ExitCode.OK).out());
    }

    /// The output of `cluster invite` for the data directory of a node.
    public String inviteOutput(Path data) {
        return run("cluster", "invite", "--data", data.toString())
                .exits(ExitCode.OK)
                .out();
    }
}
