package io.millrace.client.cluster;

import io.millrace.wire.PrivateTag;
import java.util.Collection;
import java.util.Optional;
import org.apache.kafka.common.message.DescribeClusterResponseData.DescribeClusterBroker;

/// What a response of DescribeCluster says about sick nodes, in the words that all tools use.
public final class SickNodes {

    public static final String DEMOTION_ADVICE =
            "check its disk and its network; it returns by itself when it has been healthy for its probation";

    public static final String CUT_OFF_ADVICE =
            "ask another node, and check the network between the nodes; if no other node runs, see docs/operate/failures.md";

    private SickNodes() {}

    /// Whether it is better to ask another node.
    public static boolean isSick(DescribeClusterBroker node) {
        return PrivateTag.DEMOTION.isIn(node) || PrivateTag.CUT_OFF.isIn(node);
    }

    /// For example `node 3 is demoted: nodes 1 and 2 cannot reach it`, as in the log of the controller.
    public static Optional<String> demotion(DescribeClusterBroker node) {
        return PrivateTag.DEMOTION
                .findText(node)
                .map(evidence -> "node %d is demoted: %s".formatted(node.brokerId(), evidence));
    }

    /// A warning, if the response is from this node, and the node is cut off.
    public static Optional<String> cutOff(DescribeClusterBroker node) {
        return PrivateTag.CUT_OFF
                .find(node)
                .map(_ -> "node %d is cut off from the metadata quorum, so its view of the cluster may be outdated"
                        .formatted(node.brokerId()));
    }

    /// The same for all nodes of a response.
    public static Optional<String> cutOff(Collection<DescribeClusterBroker> nodes) {
        return nodes.stream().flatMap(node -> cutOff(node).stream()).findFirst();
    }
}
