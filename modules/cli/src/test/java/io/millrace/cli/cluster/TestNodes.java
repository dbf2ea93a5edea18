package io.millrace.cli.cluster;

import io.millrace.client.cluster.NodeState;
import io.millrace.client.cluster.NodeStatus;
import java.util.List;
import java.util.Map;
import org.apache.kafka.common.message.DescribeClusterResponseData.DescribeClusterBroker;

/// Nodes in a given state.
final class TestNodes {

    private TestNodes() {}

    static NodeStatus node(int id, NodeState state, String movesTo) {
        return new NodeStatus(
                new DescribeClusterBroker().setBrokerId(id),
                state,
                List.of(),
                Map.of("replicas.move.to", movesTo),
                null);
    }
}
