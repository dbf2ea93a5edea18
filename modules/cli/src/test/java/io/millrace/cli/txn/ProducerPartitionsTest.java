package io.millrace.cli.txn;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.millrace.cli.command.CommandException;
import io.millrace.cli.command.ExitCode;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.message.MetadataResponseData.MetadataResponsePartition;
import org.apache.kafka.common.message.MetadataResponseData.MetadataResponseTopic;
import org.junit.jupiter.api.Test;

class ProducerPartitionsTest {

    private static final int ONE = 1;
    private static final int NO_LEADER = -1;

    /// The topic `orders`, with a partition for each of these leaders.
    private static MetadataResponseTopic orders(int... leaders) {
        var partitions = new ArrayList<MetadataResponsePartition>();
        for (var leader : leaders)
            partitions.add(new MetadataResponsePartition()
                    .setPartitionIndex(partitions.size())
                    .setLeaderId(leader));
        return new MetadataResponseTopic().setName("orders").setPartitions(partitions);
    }

    @Test
    void partitionsWithoutALeaderAreLeftOut() throws CommandException {
        var topic = orders(NO_LEADER, ONE, NO_LEADER);
        var all = ProducerPartitions.select(topic, Set.of());
        assertEquals(List.of(new TopicPartition("orders", 1)), all.withLeader());
        assertEquals(Optional.of("left out: partitions 0, 2 of orders have no leader"), all.note());
        assertEquals(
                Optional.empty(), ProducerPartitions.select(topic, Set.of(1)).note());
    }

    @Test
    void aPartitionWithoutALeaderCannotBeSelectedAlone() {
        var refused = assertThrows(
                CommandException.class, () -> ProducerPartitions.select(orders(ONE, NO_LEADER), Set.of(1)));
        assertEquals(ExitCode.FAILED, refused.exitCode());
        assertEquals(
                "partition 1 of orders has no leader, and only a leader knows its producers", refused.getMessage());
    }
}
