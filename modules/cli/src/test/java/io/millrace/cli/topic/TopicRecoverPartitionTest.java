package io.millrace.cli.topic;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

/// Which replica an unclean election makes the leader.
class TopicRecoverPartitionTest {

    /// Node 1 has lost its disk, and node 3 is down.
    @Test
    void theLargestReplicaIsFirst() {
        assertEquals(List.of(2, 1, 3), TopicRecoverPartition.largestFirst(List.of(1, 2, 3), Map.of(2, 700L)));
        assertEquals(List.of(2, 1), TopicRecoverPartition.largestFirst(List.of(1, 2), Map.of(1, 0L, 2, 700L)));
    }

    @Test
    void theOrderIsKeptIfNoReplicaIsLarger() {
        assertEquals(List.of(1, 2), TopicRecoverPartition.largestFirst(List.of(1, 2), Map.of()));
        assertEquals(List.of(1, 2), TopicRecoverPartition.largestFirst(List.of(1, 2), Map.of(1, 5L, 2, 5L)));
    }
}
