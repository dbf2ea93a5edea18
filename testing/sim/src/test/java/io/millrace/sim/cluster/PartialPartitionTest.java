package io.millrace.sim.cluster;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.Map;
import java.util.function.BooleanSupplier;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Some nodes lose their links to each other.
class PartialPartitionTest {

    @Test
    void aControllerThatKeepsOnlyABareMajorityGivesWayToANodeThatReachesAll() {
        var cluster = new TestCluster(5, 1);
        int controller = cluster.controller();
        var stranded = IntStream.rangeClosed(1, 5)
                .filter(id -> id != controller)
                .limit(2)
                .boxed()
                .toList();
        stranded.forEach(id -> cut(cluster, controller, id));
        BooleanSupplier isWorkedAround = () -> cluster.registration(controller).isDemoted()
                && stranded.stream().allMatch(id -> cluster.registration(id).isActive());
        cluster.await("the former controller is demoted, and all others serve", 10_000, isWorkedAround);
        cluster.runFor("it stays so", 15_000, isWorkedAround);
    }

    /// A machine that is switched off refuses no connections.
    @Test
    void theLastNodeKeepsItsReadersWhenTheOtherMachinesAreSwitchedOffInTurn() {
        var cluster = new TestCluster(3, 1);
        cut(cluster, 3, 1);
        cut(cluster, 3, 2);
        var quorum = TestCluster.process(cluster.node(1)).quorum();
        cluster.await(
                "node 3 is fenced",
                10_000,
                () -> quorum.image().node(3).orElseThrow().isFenced());
        cut(cluster, 2, 1);
        cluster.runFor(
                "node 1 keeps its clients",
                8_000,
                () -> !quorum.peers().health().isCutOff());
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void theSettingDecidesWhetherNodesAreDemotedAndSendClientsElsewhere(boolean isEnabled) {
        var settings = TestCluster.settings(3, Map.of("cluster.demotion.enable", String.valueOf(isEnabled)));
        var cluster = new TestCluster(3, 1, 1, settings, null);
        var health = TestCluster.process(cluster.node(3)).quorum().peers().health();
        cut(cluster, 2, 3);
        cluster.runFor("node 3 has the quorum", 8_000, () -> !health.isCutOff());
        assertEquals(isEnabled, cluster.registration(3).isDemoted());
        cut(cluster, 1, 3);
        cluster.runFor("node 1 serves", 5_000, () -> cluster.registration(1).isActive());
        assertEquals(isEnabled, health.isCutOff());
    }

    private static void cut(TestCluster cluster, int one, int other) {
        cluster.simulation.network().cut(one, other);
        cluster.simulation.network().cut(other, one);
    }
}
