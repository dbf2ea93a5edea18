package io.millrace.sim.cluster;

import java.util.List;
import java.util.Map;
import java.util.function.BooleanSupplier;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// A leader stops in order under steady writes, while the disk of its last follower is slow.
class DemotedSuccessorTest {

    private static final int LEADER = 2;
    private static final int SLOW = 3;

    private final TestCluster cluster = new TestCluster(5, 1);

    @ParameterizedTest
    @ValueSource(ints = {2, 3})
    void theDemotedFollowerTakesOver(int replicas) {
        demoteFollower(List.of(LEADER, SLOW, 4).subList(0, replicas));

        stop(4);
        stop(LEADER);

        cluster.await("the follower leads", 0, () -> cluster.partition("orders").leader() == SLOW);
    }

    @Test
    void aFollowerThatCannotCatchUpOnlyDelaysTheStop() {
        demoteFollower(List.of(LEADER, SLOW));
        cluster.node(SLOW).host().setDiskHanging(true);

        stop(LEADER);

        cluster.await("nobody leads", 0, () -> !cluster.partition("orders").hasLeader());
    }

    private void demoteFollower(List<Integer> replicas) {
        cluster.createTopic("orders", replicas, Map.of("min.insync.replicas", "1"));
        cluster.node(SLOW).host().speed().setSyncDelayMs(800);
        writeUntil("the follower is demoted", () -> cluster.registration(SLOW).isDemoted());
    }

    private void stop(int node) {
        cluster.node(node).shutDown();
        writeUntil("the node has stopped", () -> cluster.registration(node).isFenced());
    }

    private void writeUntil(String what, BooleanSupplier condition) {
        for (int i = 0; i < 150 && !condition.getAsBoolean(); i++) {
            cluster.write(LEADER);
            cluster.runFor("time passes", 100, () -> true);
        }
        cluster.await(what, 0, condition);
    }
}
