package io.millrace.client.why;

import io.millrace.client.cluster.SickNodes;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import org.apache.kafka.common.message.DescribeClusterResponseData.DescribeClusterBroker;
import org.apache.kafka.common.message.MetadataResponseData.MetadataResponseTopic;

/// The causes in the health of nodes.
record NodeCauses(Collection<DescribeClusterBroker> nodes) {

    /// Present if the node that was asked is cut off. Then no other cause can be trusted.
    Optional<Cause> ofCutOff() {
        return SickNodes.cutOff(nodes).map(warning -> cause(Cause.Kind.CUT_OFF, warning, SickNodes.CUT_OFF_ADVICE));
    }

    /// By node id, for the running nodes with replicas of the topic.
    Map<Integer, Cause> ofDemotions(MetadataResponseTopic topic) {
        var causes = new TreeMap<Integer, Cause>();
        for (var node : nodes)
            SickNodes.demotion(node)
                    .filter(_ -> !node.isFenced() && hasReplica(topic, node.brokerId()))
                    .ifPresent(demotion -> causes.put(
                            node.brokerId(), cause(Cause.Kind.DEMOTED, demotion, SickNodes.DEMOTION_ADVICE)));
        return causes;
    }

    /// For the nodes with replicas of the topic.
    List<Cause> ofClocks(MetadataResponseTopic topic) {
        return nodes.stream()
                .filter(node -> hasReplica(topic, node.brokerId()))
                .flatMap(node -> SickNodes.clockSkew(node).stream())
                .map(skew -> cause(Cause.Kind.CLOCK_SKEW, skew, SickNodes.CLOCK_ADVICE))
                .toList();
    }

    private static boolean hasReplica(MetadataResponseTopic topic, int node) {
        return topic.partitions().stream()
                .anyMatch(partition -> partition.replicaNodes().contains(node));
    }

    private static Cause cause(Cause.Kind kind, String summary, String advice) {
        return new Cause(kind, sentence(summary), sentence(advice) + " This shows the nodes:", "millrace node list");
    }

    private static String sentence(String clause) {
        return Character.toUpperCase(clause.charAt(0)) + clause.substring(1) + ".";
    }
}
