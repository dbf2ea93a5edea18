package io.millrace.sim.cluster;

import java.util.List;
import org.junit.jupiter.api.Test;

/// All nodes share a machine that is overloaded. None of them has failed, so none is fenced.
class BusyMachineTest {

    private static final int SEEDS = 3;

    @Test
    void theControllerDoesNotCountItsOwnShortPausesAgainstTheOthers() {
        for (long seed = 1; seed <= SEEDS; seed++) {
            var cluster = new TestCluster(3, seed);
            int id = cluster.controller();
            var controller = List.of(cluster.node(id));

            setPaused(List.of(cluster.node(id), cluster.node(id % 3 + 1)), true);
            for (int i = 0; i < 8; i++) {
                runWithoutFencing(cluster, 400);
                setPaused(controller, false);
                runWithoutFencing(cluster, 5);
                setPaused(controller, true);
            }
            setPaused(cluster.nodes, false);
            runWithoutFencing(cluster, 6_000);
        }
    }

    @Test
    void oneWitnessThatHearsNothingForSomeSecondsDemotesNobody() {
        var cluster = new TestCluster(3, 1);
        int witness = cluster.controller() % 3 + 1;
        int subject = witness % 3 + 1;
        runWithoutFencing(cluster, 6_000);
        cluster.simulation.network().block(witness, subject);
        for (int i = 0; i < 2; i++) {
            setPaused(List.of(cluster.node(subject)), true);
            runWithoutFencing(cluster, 400);
            setPaused(cluster.nodes, false);
            runWithoutFencing(cluster, 3_000);
        }
        cluster.await(
                "a lasting fault is worked around",
                7_000,
                () -> cluster.registration(subject).isDemoted());
    }

    @Test
    void aNewControllerFencesOnlyItsPredecessor() {
        for (long seed = 1; seed <= SEEDS; seed++) {
            var cluster = new TestCluster(3, seed);
            int old = cluster.controller();
            setPaused(List.of(cluster.node(old)), true);

            cluster.runFor(
                    "the others stay active",
                    8_000,
                    () -> cluster.image().nodes().stream().allMatch(node -> node.id() == old || node.isActive()));
            cluster.await("it is fenced", 0, () -> cluster.registration(old).isFenced());
        }
    }

    private static void setPaused(List<ClusterNode> nodes, boolean isPaused) {
        nodes.forEach(node -> TestCluster.process(node).process().setPaused(isPaused));
    }

    private static void runWithoutFencing(TestCluster cluster, int ms) {
        cluster.runFor(
                "all nodes stay active",
                ms,
                () -> cluster.image().nodes().stream().allMatch(node -> node.isActive()));
    }
}
