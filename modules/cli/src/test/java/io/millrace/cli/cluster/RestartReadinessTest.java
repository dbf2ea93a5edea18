package io.millrace.cli.cluster;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.millrace.client.cluster.NodeState;
import io.millrace.client.cluster.NodeStatus;
import io.millrace.client.cluster.PartitionHealth;
import java.util.List;
import org.junit.jupiter.api.Test;

class RestartReadinessTest {

    private static final PartitionHealth HEALTHY = new PartitionHealth(22, 0, 0, 3);

    @Test
    void anotherNodeMayBeStoppedWhenNothingIsMissing() {
        assertTrue(new RestartReadiness(3, List.of(), List.of(), 0, HEALTHY).isReady());
    }

    @Test
    void everythingThatIsMissingIsNamed() {
        var restarting = new RestartReadiness(3, List.of(2), List.of(2), 0, new PartitionHealth(22, 1, 12, 3));
        assertFalse(restarting.isReady());
        assertEquals(
                List.of(
                        "node 2 is not up",
                        "voter 2 does not have the newest metadata yet",
                        "1 partition offline",
                        "12 partitions under-replicated"),
                restarting.obstacles());
        assertEquals(
                List.of("there is no controller"), new RestartReadiness(3, List.of(), null, 0, HEALTHY).obstacles());
    }

    @Test
    void aNodeThatCannotWriteToItsDiskIsNotReady() {
        for (var state : NodeState.values()) {
            var node = TestNodes.node(7, state, "");
            boolean isReady = state == NodeState.UP || state == NodeState.DRAINED;
            assertEquals(isReady ? List.of() : List.of(7), RestartReadiness.down(List.of(node)), state.name());
        }
    }

    /// The first node is the only voter for a moment after the third one has joined.
    @Test
    void nodesThatAreNotVotersYetAreWaitedFor() {
        var three = List.of(node(1, ""), node(2, ""), node(3, ""));
        int missing = RestartReadiness.missingVoters(three, 1);
        var joined = new RestartReadiness(3, List.of(), List.of(), missing, HEALTHY);

        assertEquals(List.of("2 voters not added yet"), joined.obstacles());
        assertFalse(joined.hasAllVoters());
        assertEquals(0, RestartReadiness.missingVoters(three, 3));
    }

    @Test
    void aNodeThatIsBeingEmptiedDoesNotBecomeAVoter() {
        var nodes = List.of(node(1, ""), node(2, ""), node(3, "any"));

        assertEquals(0, RestartReadiness.missingVoters(nodes, 1));
        assertEquals(0, RestartReadiness.missingVoters(nodes, 3));
    }

    private static NodeStatus node(int id, String movesTo) {
        return TestNodes.node(id, NodeState.UP, movesTo);
    }
}
