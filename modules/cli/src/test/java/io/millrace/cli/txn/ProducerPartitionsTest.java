package io.millrace.cli.txn;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.millrace.cli.command.CommandException;
import io.millrace.cli.command.ExitCode;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.apache.kafka.clients.admin.TopicDescription;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.TopicPartitionInfo;
import org.junit.jupiter.api.Test;

class ProducerPartitionsTest {

    private static final Node ONE = new Node(1, "host", 9092);

    /// The topic `orders`, with a partition for each of these leaders.
    private static TopicDescription orders(Node... leaders) {
        var partitions = new ArrayList<TopicPartitionInfo>();
        for (var leader : leaders)
            partitions.add(new TopicPartitionInfo(partitions.size(), leader, List.of(ONE), List.of(ONE)));
        return new TopicDescription("orders", false, partitions);
    }

    @Test
    void partitionsWithoutALeaderAreLeftOut() throws CommandException {
        var topic = orders(Node.noNode(), ONE, Node.noNode());
        var all = ProducerPartitions.select(topic, Set.of());
        assertEquals(List.of(new TopicPartition("orders", 1)), all.withLeader());
        assertEquals(Optional.of("left out: partitions 0, 2 of orders have no leader"), all.note());
        assertEquals(
                Optional.empty(), ProducerPartitions.select(topic, Set.of(1)).note());
    }

    @Test
    void aPartitionWithoutALeaderCannotBeSelectedAlone() {
        var refused = assertThrows(
                CommandException.class, () -> ProducerPartitions.select(orders(ONE, Node.noNode()), Set.of(1)));
        assertEquals(ExitCode.FAILED, refused.exitCode());
        assertEquals(
                "partition 1 of orders has no leader, and only a leader knows its producers", refused.getMessage());
    }
}
