package io.millrace.sim.cluster;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.millrace.metadata.image.NodeState;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// Other nodes lead the partitions of a node that cannot write to its disk within three seconds, also if that
/// node is the controller. What only this node has stays with it if it can still read.
@Tag("full")
class BrokenDiskTest {

    private static final int SEEDS = 8;
    private static final int HANDOVER_MS = 3_000;
    private static final int RECOVERY_MS = 20_000;

    /// One cluster for each node, so that one of them is the controller.
    private interface Scenario {
        void run(TestCluster cluster, int broken);
    }

    private static void forEachNode(Scenario scenario) {
        for (long seed = 1; seed <= SEEDS; seed++) {
            for (int broken = 1; broken <= 3; broken++) {
                var cluster = new TestCluster(3, seed);
                cluster.createTopic("orders", List.of(broken, broken % 3 + 1, (broken + 1) % 3 + 1));
                cluster.createTopic("single", List.of(broken));
                // a new partition would begin anew on another node
                cluster.await(
                        "the partition is confirmed",
                        HANDOVER_MS,
                        () -> !cluster.partition("single").isUnconfirmed());
                assertEquals(broken, cluster.partition("orders").leader());
                scenario.run(cluster, broken);
            }
        }
    }

    @Test
    void aNodeWhoseDiskHasFailedIsFenced() {
        forEachNode((cluster, broken) -> {
            cluster.node(broken).host().failDisk();
            cluster.write(broken);
            cluster.await(
                    "node " + broken + " is fenced",
                    HANDOVER_MS,
                    () -> cluster.registration(broken).isFenced());
            assertTrue(cluster.partition("orders").hasLeader());
            assertEquals(-1, cluster.partition("single").leader(), "it is offline, and counted as such");
        });
    }

    @Test
    void aNodeWhoseDiskHangsHandsOverWhatOthersCanLead() {
        forEachNode((cluster, broken) -> {
            cluster.node(broken).host().setDiskHanging(true);
            cluster.write(broken);
            cluster.await(
                    "another node leads",
                    HANDOVER_MS,
                    () -> cluster.partition("orders").leader() != broken);
            assertEquals(broken, cluster.partition("single").leader());
            cluster.node(broken).host().setDiskHanging(false);
            cluster.await(
                    "node " + broken + " is active again",
                    RECOVERY_MS,
                    () -> cluster.registration(broken).isActive());
            cluster.await(
                    "it is in sync",
                    RECOVERY_MS,
                    () -> cluster.partition("orders").inSync().size() == 3);
        });
    }

    @Test
    void aNodeWhoseDiskIsFullHandsOverWhatOthersCanLead() {
        forEachNode((cluster, broken) -> {
            cluster.node(broken).host().limitFreeSpace(0);
            cluster.write(broken);
            cluster.await(
                    "another node leads",
                    HANDOVER_MS,
                    () -> cluster.partition("orders").leader() != broken);
            assertEquals(broken, cluster.partition("single").leader());
            assertEquals(NodeState.RESIGNED, cluster.registration(broken).state());
            cluster.node(broken).host().removeSpaceLimit();
            cluster.await(
                    "node " + broken + " is active again",
                    RECOVERY_MS,
                    () -> cluster.registration(broken).isActive());
        });
    }

    @Test
    void ifAllDisksAreFullThePartitionsKeepTheirLeaders() {
        var cluster = new TestCluster(3, 1);
        cluster.createTopic("orders", List.of(1, 2, 3));
        for (var node : cluster.nodes) {
            node.host().limitFreeSpace(0);
            cluster.write(node.id());
        }
        cluster.await(
                "two nodes have resigned",
                RECOVERY_MS,
                () -> cluster.image().nodes().stream()
                                .filter(node -> node.state() == NodeState.RESIGNED)
                                .count()
                        == 2);
        assertTrue(cluster.partition("orders").hasLeader());
        assertTrue(cluster.partition("orders").inSync().size() >= 2);
    }
}
