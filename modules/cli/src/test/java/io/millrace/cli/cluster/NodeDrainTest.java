package io.millrace.cli.cluster;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.List;
import org.apache.kafka.common.TopicPartition;
import org.junit.jupiter.api.Test;

/// The messages about partitions that a node leads in spite of a drain.
class NodeDrainTest {

    private static NodeDrain.LedPartition led(String topic, boolean isAlone) {
        return new NodeDrain.LedPartition(new TopicPartition(topic, 0), isAlone, true);
    }

    @Test
    void partitionsWithoutOtherReplicaAreListedSeparately() {
        assertEquals(
                "node 1 stays drained, but still leads 2 partitions; no other node has a replica of orders-0; "
                        + "other nodes take over once they are in sync: bills-0",
                NodeDrain.notDrainedMessage(1, List.of(led("orders", true), led("bills", false))));
        assertEquals(
                "node 1 stays drained, but still leads 1 partition; no other node has a replica of orders-0",
                NodeDrain.notDrainedMessage(1, List.of(led("orders", true))));
    }

    @Test
    void aDryRunNamesThePartitionsThatWouldStay() {
        assertEquals("node 1 would hand over 7 partitions", NodeDrain.dryRunMessage(1, 7, List.of()));
        assertEquals(
                "node 1 would hand over 6 partitions, and still lead 1 without another replica in sync: orders-0",
                NodeDrain.dryRunMessage(1, 7, List.of(led("orders", true))));
    }
}
