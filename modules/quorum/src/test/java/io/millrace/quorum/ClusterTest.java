package io.millrace.quorum;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.millrace.metadata.command.ClusterCommand.AllocateProducerIds;
import io.millrace.metadata.command.ConfigCommand.AlterConfigs;
import io.millrace.metadata.command.ConfigCommand.ConfigEdit;
import io.millrace.metadata.command.ConfigCommand.ConfigEdits;
import io.millrace.metadata.command.ConfigCommand.Op;
import io.millrace.metadata.command.ControllerResponse;
import io.millrace.metadata.command.ControllerResponse.Refused;
import io.millrace.metadata.command.ControllerResponse.TopicsCreated;
import io.millrace.metadata.command.NodeCommand.FenceNode;
import io.millrace.metadata.command.NodeCommand.UnregisterNode;
import io.millrace.metadata.image.ConfigResource;
import io.millrace.quorum.ratis.RatisConfig;
import io.millrace.rpc.ClusterKey;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Several quorums in one process, with real sockets and real Raft.
class ClusterTest {

    private static final Duration TIMEOUT = Duration.ofMinutes(2);

    @TempDir
    Path dir;

    private final ClusterKey key = ClusterKey.random(new SecureRandom());
    private final List<QuorumNode> nodes = new ArrayList<>();
    private Failover failover = Failover.NEVER;

    @AfterEach
    void closeAll() {
        nodes.forEach(QuorumNode::close);
    }

    @Test
    void oneVoterBecomesThreeWithTheSameImage() throws Exception {
        begin(3);
        create(nodes.get(1), "orders");
        await(() -> nodes.stream()
                .allMatch(node -> node.quorum.image().topic("orders").isPresent()));
        assertEquals(
                nodes.get(0).quorum.image().hash(), nodes.get(2).quorum.image().hash());
    }

    @Test
    void anotherNodeTakesOverWhenTheControllerDies() throws Exception {
        failover = Failover.AFTER_TIMEOUT;
        begin(3);
        create(nodes.get(0), "before");
        var controller = controller();
        nodes.remove(controller);
        controller.kill();

        create(nodes.get(0), "after");
        await(() ->
                nodes.get(1).quorum.image().node(controller.id).orElseThrow().isFenced());
        assertTrue(nodes.get(1).quorum.image().topic("before").isPresent());
    }

    /// A majority of three is left without the controller and one more voter.
    @Test
    void fiveVotersTolerateTwoFailures() throws Exception {
        failover = Failover.AFTER_TIMEOUT;
        begin(5);
        create(nodes.getFirst(), "before");
        var controller = controller();
        nodes.remove(controller);
        controller.kill();
        nodes.removeLast().kill();
        create(nodes.getFirst(), "after");
        await(() -> nodes.stream()
                .allMatch(node -> node.quorum.image().topic("after").isPresent()));
    }

    /// The log of the first node starts after its last snapshot, so a new voter gets the snapshot instead of the
    /// earlier entries.
    @Test
    void aNewVoterGetsTheSnapshotWhenEarlierEntriesAreDeleted() throws Exception {
        for (int restart = 0; restart < 3; restart++) {
            nodes.forEach(QuorumNode::close);
            nodes.clear();
            begin(1);
            create(nodes.getFirst(), "topic-" + restart);
            // the log keeps so many entries although a snapshot has them
            for (int i = 0; restart == 1 && i < RatisConfig.ENTRIES_PER_SNAPSHOT; i++)
                nodes.getFirst().submit(new AllocateProducerIds(1));
        }
        assertFalse(hasFirstEntry(1), "everything is still in the log");

        begin(3);
        assertFalse(hasFirstEntry(3), "the new voter got all entries instead of the snapshot");
        await(() -> hash(nodes.getFirst()) == hash(nodes.getLast()));
        for (int restart = 0; restart < 3; restart++) {
            assertTrue(nodes.getLast().quorum.image().topic("topic-" + restart).isPresent());
        }
    }

    /// Only one of the first two nodes is a voter. The third node knows only the other one, which has no Raft log.
    @Test
    void aNewNodeFindsTheControllerThroughAnyMember() throws Exception {
        for (int id = 1; id <= 3; id++) {
            var seed = nodes.isEmpty() ? null : nodes.getLast();
            nodes.add(new QuorumNode(id, dir.resolve("" + id), key, seed, failover).register());
        }
        await(() -> nodes.getLast().quorum.image().nodes().size() == 3);
    }

    /// By then the first node of the cluster has no special role.
    @Test
    void theFirstNodeRejoinsUnderAnotherController() throws Exception {
        failover = Failover.AFTER_TIMEOUT;
        begin(3);
        nodes.removeFirst().kill();
        create(nodes.getFirst(), "meanwhile");
        var back = new QuorumNode(1, dir.resolve("1"), key, null, failover).register();
        nodes.add(back);
        assertTrue(back.quorum.image().topic("meanwhile").isPresent());
    }

    /// A node that has lost its data cannot find its cluster by itself. This one was not a voter, so Raft does not
    /// contact it.
    @Test
    void theControllerKeepsContactingAFencedNode() throws Exception {
        failover = Failover.AFTER_TIMEOUT;
        begin(1);
        nodes.add(new QuorumNode(2, dir.resolve("2"), key, nodes.getFirst(), failover).register());
        await(() -> nodes.getFirst().quorum.image().node(2).isPresent());
        var lost = nodes.removeLast();
        lost.kill();
        await(() -> nodes.getFirst().quorum.image().node(2).orElseThrow().isFenced());
        for (int start = 0; start < 2; start++) {
            try (var newcomer = new ServerSocket(lost.address().port(), 1, InetAddress.getLoopbackAddress())) {
                newcomer.setSoTimeout((int) TIMEOUT.toMillis());
                newcomer.accept().close();
            }
        }
    }

    /// A stopping node still sends heartbeats for a while, until its files are closed.
    @Test
    void aStoppingNodeStaysFenced() throws Exception {
        begin(3);
        var stopped = nodes.getLast();
        stopped.quorum.peers().markNotReady();
        var response = stopped.submit(new FenceNode(stopped.id, stopped.incarnation, "was stopped"));
        assertInstanceOf(ControllerResponse.Done.class, response);
        for (int signs = 0; signs < 2; signs++) {
            long sinceNs = System.nanoTime();
            await(() -> stopped.quorum
                    .peers()
                    .hadQuorumContactWithin(Duration.ofNanos(System.nanoTime() - sinceNs), Long.MAX_VALUE));
        }
        assertTrue(
                nodes.getFirst().quorum.image().node(stopped.id).orElseThrow().isFenced());
    }

    @Test
    void aPausedControllerFollowsTheNextOne() throws Exception {
        failover = Failover.AFTER_TIMEOUT;
        begin(3);
        var paused = controller();
        var resume = paused.pause();
        nodes.remove(paused);
        create(controller(), "meanwhile");
        resume.countDown();
        nodes.add(paused);
        await(() -> paused.quorum.image().topic("meanwhile").isPresent() && paused.raftLeader() == controller().id);
    }

    /// With two nodes there is one voter, so the Raft log of the other one stops. Later the same process has to
    /// become a voter again.
    @Test
    void aFormerVoterCanBecomeAVoterAgain() throws Exception {
        begin(3);
        await(() -> nodes.getFirst().leads());
        var removed = nodes.removeLast();
        removed.close();
        nodes.getFirst().submit(new FenceNode(removed.id, removed.incarnation, "was stopped"));
        assertInstanceOf(ControllerResponse.Done.class, nodes.getFirst().submit(new UnregisterNode(removed.id)));
        await(() -> nodes.getFirst().quorum.image().properties().voters().size() == 1);
        var dismissed = nodes.getLast();
        nodes.add(new QuorumNode(4, dir.resolve("4"), key, nodes.getFirst(), failover).register());
        await(() -> nodes.getFirst().quorum.image().properties().voters().equals(List.of(1, 2, 4)));
        create(dismissed, "after");
    }

    /// The leader may have added it in the same moment, and would have no majority without it.
    @Test
    void aLogThatHasStoppedByItselfIsReopened() throws Exception {
        failover = Failover.AFTER_TIMEOUT;
        for (int tries = 1; !isLogOfDismissedVoterReopened(); tries++)
            assertTrue(tries < 5, "the log is never reopened");
    }

    /// False if the log is deleted first: on a busy machine, its election timeout can exceed the grace period.
    private boolean isLogOfDismissedVoterReopened() throws Exception {
        begin(3);
        var controller = controller();
        var followers = nodes.stream().filter(node -> node.id != controller.id).toList();
        var dismissed = followers.getFirst();
        await(() -> dismissed.recentEntries().isPresent());
        var ofFirstLog = dismissed.recentEntries().orElseThrow();
        Callable<Boolean> isReopened = () -> dismissed
                .recentEntries()
                .filter(entries -> !entries.equals(ofFirstLog))
                .isPresent();
        editEmptying(followers.getLast(), Op.SET);
        await(() -> isReopened.call()
                || Files.notExists(dir.resolve(dismissed.id + "/metadata"))
                || Files.notExists(dir.resolve(controller.id + "/metadata")));
        if (isReopened.call()) return true;
        editEmptying(followers.getLast(), Op.DELETE);
        return false;
    }

    private static void editEmptying(QuorumNode node, Op op) throws Exception {
        var edits =
                new ConfigEdits(ConfigResource.broker(node.id), List.of(new ConfigEdit("replicas.move.to", op, "any")));
        node.submitUntilDecided(new AlterConfigs(List.of(edits), false));
    }

    /// A node is fenced while it starts, although it votes already.
    @Test
    void aFencedVoterThatTheQuorumNeedsIsNotRemoved() throws Exception {
        begin(3);
        var controller = controller();
        nodes.remove(controller);
        var stopped = nodes.removeLast();
        nodes.add(controller);
        var starting = nodes.getFirst();
        stopped.kill();
        starting.quorum.peers().markNotReady();
        await(() -> {
            controller.submit(new FenceNode(starting.id, starting.incarnation, "restarts"));
            return controller.quorum.image().node(starting.id).orElseThrow().isFenced();
        });
        await(() -> controller.contactAgeMs(stopped.id) > Quorum.MIN_SESSION_TIMEOUT.toMillis());

        var refused = assertInstanceOf(Refused.class, controller.submit(new UnregisterNode(starting.id)));
        assertTrue(refused.message().contains("no majority without it"), refused::toString);
        assertEquals(new ControllerResponse.Done(), controller.submit(new UnregisterNode(stopped.id)));
    }

    /// Node 1 returns with its log from before node 3 joined, when it was the only voter.
    @Test
    void aVoterDoesNotFollowAControllerFromBeforeTheClusterGrew() throws Exception {
        failover = Failover.AFTER_TIMEOUT;
        begin(3);
        await(() -> nodes.get(1).quorum.peers().votersOfOwnLog().size() == 3);
        closeAll();
        nodes.clear();
        var restored = new QuorumNode(1, dir.resolve("earlier 1"), key, null, failover).register();
        nodes.add(restored);
        new QuorumNode(2, dir.resolve("earlier 2"), key, restored, failover)
                .register()
                .close();

        var second = new QuorumNode(2, dir.resolve("2"), key, restored, failover);
        nodes.add(second);
        nodes.add(new QuorumNode(3, dir.resolve("3"), key, restored, failover));

        await(() -> restored.quorum.diverged().isDone());
        assertFalse(second.quorum.peers().mayRegister());
        assertFalse(second.quorum.diverged().isDone());
    }

    @Test
    void theOnlyVoterSkipsProducerIdsIfItsLogIsRestoredFromACopy() throws Exception {
        begin(1);
        nodes.removeLast().close();
        var log = dir.resolve("1/metadata");
        var copy = dir.resolve("copy");
        try (var files = Files.walk(log)) {
            for (var file : files.toList()) Files.copy(file, copy.resolve(log.relativize(file)));
        }
        begin(1);
        nodes.getFirst().submit(new AllocateProducerIds(1));
        long used = nodes.getFirst().quorum.image().properties().nextProducerId();
        nodes.removeLast().close();
        Files.move(log, dir.resolve("lost"));
        Files.move(copy, log);

        begin(1);

        assertTrue(nodes.getFirst().quorum.image().properties().nextProducerId() > used);
    }

    @Test
    void anEmptyFileOfVotersDoesNoHarmBeforeTheFirstSnapshot() throws Exception {
        begin(1);
        create(nodes.getFirst(), "before");
        nodes.removeLast().close();
        try (var files = Files.walk(dir)) {
            for (var file : files.toList()) {
                if (file.endsWith("raft-meta.conf")) Files.write(file, new byte[0]);
                if (file.toString().matches(".*/(snapshot\\..*|raft-meta.conf.backup)")) Files.delete(file);
            }
        }

        begin(1);

        assertTrue(nodes.getFirst().quorum.image().topic("before").isPresent());
    }

    private void begin(int count) throws Exception {
        for (int id = nodes.size() + 1; id <= count; id++) {
            var seed = nodes.isEmpty() ? null : nodes.getFirst();
            nodes.add(new QuorumNode(id, dir.resolve("" + id), key, seed, failover).register());
        }
        var allIds = nodes.stream().map(node -> node.id).toList();
        await(() -> nodes.getLast().quorum.image().properties().voters().equals(allIds));
        await(() -> nodes.getLast().quorum.image().nodes().stream().noneMatch(node -> node.isFenced()));
    }

    private static long hash(QuorumNode node) {
        return node.quorum.image().hash();
    }

    /// Whether the Raft log on disk still has the very first entry. Ratis names its files by their first and last
    /// index.
    private boolean hasFirstEntry(int id) throws IOException {
        try (var files = Files.walk(dir.resolve("" + id))) {
            var logs = files.map(file -> String.valueOf(file.getFileName()))
                    .filter(name -> name.startsWith("log_"))
                    .toList();
            assertFalse(logs.isEmpty(), "node " + id + " has no log");
            return logs.stream().anyMatch(name -> name.startsWith("log_0-") || name.equals("log_inprogress_0"));
        }
    }

    private QuorumNode controller() throws Exception {
        var leading = new ArrayList<QuorumNode>();
        await(() -> {
            leading.clear();
            for (var node : nodes) if (node.leads()) leading.add(node);
            return leading.size() == 1;
        });
        return leading.getFirst();
    }

    private static void create(QuorumNode node, String topic) throws Exception {
        var response = node.submitUntilDecided(QuorumTest.create(topic));
        assertInstanceOf(TopicsCreated.class, response);
        assertTrue(node.quorum.image().topic(topic).isPresent(), response::toString);
    }

    private static void await(Callable<Boolean> condition) throws Exception {
        long endNs = System.nanoTime() + TIMEOUT.toNanos();
        while (!condition.call()) {
            if (System.nanoTime() > endNs) throw new AssertionError("timed out after " + TIMEOUT);
            Thread.onSpinWait();
            java.util.concurrent.locks.LockSupport.parkNanos(5_000_000);
        }
    }
}
