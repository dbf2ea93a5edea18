package io.millrace.metadata.balance;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.List;
import org.junit.jupiter.api.Test;

class ReplicationDefaultsTest {

    private final TestLayout layout = TestLayout.withNodes(1, 2);

    ReplicationDefaultsTest() {
        layout.addTopic("orders", List.of(1, 2), List.of(2, 1));
    }

    private long countMissing() {
        return new ReplicationDefaults(3, 3, 3, 3).countPartitionsMissingReplicas(layout.image());
    }

    @Test
    void partitionsMissReplicasUntilANewNodeHasItsCopies() {
        assertEquals(0, countMissing());
        layout.addNode(3, "");
        assertEquals(2, countMissing());
        layout.plan(1).forEach(layout::apply);
        assertEquals(1, countMissing());
    }

    @Test
    void theFactorOfATopicCountsHoweverManyNodesThereAre() {
        layout.setFactor("orders", 3);
        assertEquals(2, countMissing());
        layout.addNode(3, "");
        layout.setFactor("orders", 2);
        assertEquals(0, countMissing());
    }
}
