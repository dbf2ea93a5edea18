package io.millrace.cli.cluster;

import io.millrace.cli.command.CountFormat;
import io.millrace.client.cluster.ClusterState;
import io.millrace.client.cluster.NodeStatus;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Collectors;
import org.apache.kafka.common.message.MetadataResponseData.MetadataResponseTopic;

/// The partitions that lose a copy when a stopped node is removed, because no other node can take it.
///
/// @param partitions their number, by how many copies they have before
record FewerCopies(SortedMap<Integer, Integer> partitions) {

    /// Partitions whose only copy is on the node are left out: the cluster refuses to remove it then.
    static FewerCopies afterRemoval(int removed, Collection<NodeStatus> nodes, List<MetadataResponseTopic> topics) {
        var takers = nodes.stream()
                .filter(node -> node.id() != removed && node.takesReplicas())
                .map(NodeStatus::id)
                .toList();
        var partitions = new TreeMap<Integer, Integer>(Comparator.reverseOrder());
        for (var partition : ClusterState.partitionsOf(topics)) {
            var replicas = partition.replicaNodes();
            if (replicas.size() > 1 && replicas.contains(removed) && replicas.containsAll(takers))
                partitions.merge(replicas.size(), 1, Integer::sum);
        }
        return new FewerCopies(partitions);
    }

    /// As in `20 partitions will have 2 copies instead of 3`; empty if there are none.
    @Override
    public String toString() {
        return partitions.entrySet().stream()
                .map(entry -> "%s will have %s instead of %d"
                        .formatted(
                                CountFormat.format(entry.getValue(), "partition"),
                                entry.getKey() == 2 ? "1 copy" : entry.getKey() - 1 + " copies",
                                entry.getKey()))
                .collect(Collectors.joining(", "));
    }
}
