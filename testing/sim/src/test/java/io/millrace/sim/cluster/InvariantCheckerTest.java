package io.millrace.sim.cluster;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class InvariantCheckerTest {

    /// The replicas on the second disk of a running node count as lost when it fails, also if both disks fail.
    @ParameterizedTest
    @ValueSource(ints = {1, 2})
    void noDiskIsLostWhileTheSecondOneOfAnotherNodeHasFailed(int disks) {
        var cluster = new TestCluster(3, 1, disks);
        var checker = new InvariantChecker(cluster.nodes);
        assertTrue(checker.canLoseDisk(1));
        cluster.node(2).host().failDisk();
        assertEquals(disks == 1, checker.canLoseDisk(1));
    }
}
