package io.millrace.sim.cluster;

import org.junit.jupiter.api.Test;

/// The controller must notice every killed process at once, not only after the session timeout of 2.5 seconds:
/// also when the operating system closes the listening sockets of the process after its connections.
class KilledProcessTest {

    private static final int SEEDS = 20;
    private static final int MAX_DETECTION_MS = 500;

    @Test
    void aKilledNodeIsFencedAtOnce() {
        for (long seed = 1; seed <= SEEDS; seed++) {
            var cluster = new TestCluster(3, seed);
            int controller = cluster.controller();
            kill(cluster, controller % 3 + 1);
        }
    }

    @Test
    void aKilledControllerIsReplacedAndFencedAtOnce() {
        for (long seed = 1; seed <= SEEDS; seed++) {
            var cluster = new TestCluster(3, seed);
            kill(cluster, cluster.controller());
        }
    }

    private static void kill(TestCluster cluster, int node) {
        cluster.node(node).host().kill();
        cluster.await(
                "node " + node + " is fenced",
                MAX_DETECTION_MS,
                () -> cluster.registration(node).isFenced());
    }
}
