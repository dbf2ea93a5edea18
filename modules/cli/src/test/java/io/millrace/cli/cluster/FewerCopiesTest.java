package io.millrace.cli.cluster;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.millrace.client.cluster.NodeState;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.kafka.common.message.MetadataResponseData.MetadataResponsePartition;
import org.apache.kafka.common.message.MetadataResponseData.MetadataResponseTopic;
import org.junit.jupiter.api.Test;

class FewerCopiesTest {

    private static final List<MetadataResponseTopic> TOPICS = List.of(
            topic("orders", List.of(1, 2, 3), List.of(3, 1, 2)),
            topic("bills", List.of(2, 1), List.of(2, 3)),
            topic("cache", List.of(1)));

    @SafeVarargs
    private static MetadataResponseTopic topic(String name, List<Integer>... replicas) {
        var partitions = IntStream.range(0, replicas.length)
                .mapToObj(i -> new MetadataResponsePartition().setReplicaNodes(replicas[i]))
                .toList();
        return new MetadataResponseTopic().setName(name).setPartitions(partitions);
    }

    private static String afterRemovalOfNode1(NodeState stateOfNode3) {
        var nodes = Stream.of(NodeState.FENCED, NodeState.UP, stateOfNode3).toList();
        var registered = IntStream.range(0, 3)
                .mapToObj(i -> TestNodes.node(i + 1, nodes.get(i), ""))
                .toList();
        return FewerCopies.afterRemoval(1, registered, TOPICS).toString();
    }

    @Test
    void onlyPartitionsThatNoOtherNodeCanCopyLoseOne() {
        assertEquals("2 partitions will have 2 copies instead of 3", afterRemovalOfNode1(NodeState.UP));
        assertEquals(
                "2 partitions will have 2 copies instead of 3, 1 partition will have 1 copy instead of 2",
                afterRemovalOfNode1(NodeState.FENCED));
    }
}
