package io.millrace.client.cluster;

import io.millrace.wire.PrivateTag;
import java.util.Collection;
import java.util.Optional;
import org.apache.kafka.common.message.DescribeClusterResponseData.DescribeClusterBroker;

/// What a response of DescribeCluster says about sick nodes, in the words that all tools use.
public final class SickNodes {

    public static final String DEMOTION_ADVICE =
            "check its disk, network and clock; it returns by itself when it has been healthy for its probation";

    public static final String CLOCK_ADVICE = "synchronise the clocks of the machines; no node needs a restart";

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

    /// For example `node 3: its clock is 2h behind most nodes`.
    public static Optional<String> clockSkew(DescribeClusterBroker node) {
        return PrivateTag.CLOCK_SKEW.findText(node).map(evidence -> "node %d: %s".formatted(node.brokerId(), evidence));
    }

    /// The same, unless the [#demotion] says that already.
    static Optional<String> clockSkewBesideDemotion(DescribeClusterBroker node) {
        boolean isRepeated = PrivateTag.CLOCK_SKEW.findText(node).equals(PrivateTag.DEMOTION.findText(node));
        return isRepeated ? Optional.empty() : clockSkew(node);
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
