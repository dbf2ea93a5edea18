package io.millrace.cli.cluster;

import io.millrace.client.RequestSender;
import io.millrace.client.cluster.ClusterState;
import io.millrace.client.cluster.NodeStatus;
import io.millrace.client.config.Setting;
import io.millrace.client.topic.TopicMetadata;
import io.millrace.config.TopicSettings;
import io.millrace.model.tolerance.Loss;
import java.io.IOException;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.apache.kafka.common.message.DescribeQuorumResponseData.ReplicaState;
import org.apache.kafka.common.message.MetadataResponseData.MetadataResponsePartition;
import org.apache.kafka.common.message.MetadataResponseData.MetadataResponseTopic;

/// Finds out whether one node can stop without interrupting writes with `acks=all`.
///
/// Unlike [RestartReadiness], it does not ask for a healthy cluster. It ignores what waiting cannot protect: offline
/// partitions, partitions that need all their replicas, and the only voter of a small cluster.
///
/// It applies the rules of [Loss] itself, because the node's report covers only single losses, and older nodes
/// have no report.
///
/// @param node    the node that is to stop
/// @param leaving other nodes that may stop at any moment
record StopCheck(int node, Set<Integer> leaving) {

    /// Why the node should keep running; empty if it can stop.
    ///
    /// @throws IOException if that is unknown, as without a controller
    Optional<String> findObstacle(RequestSender kafka) throws Exception {
        var nodes = NodeStatus.all(kafka);
        var down = RestartReadiness.down(nodes);
        var quorum = ClusterState.awaitQuorum(kafka, ClusterQuorum.SHORT_TIMEOUT)
                .filter(info -> info.leaderId() >= 0)
                .orElseThrow(() -> new IOException("there is no controller"));
        var voters =
                quorum.currentVoters().stream().map(ReplicaState::replicaId).toList();
        var unavailable = new HashSet<>(down);
        unavailable.addAll(RestartReadiness.lateVoters(kafka, quorum, List.of()));
        if (isNeededAsVoter(voters, RestartReadiness.missingVoters(nodes, voters.size()), unavailable))
            return Optional.of("the metadata quorum would have no majority");
        return findPartitionAtRisk(kafka).map(partition -> partition + " would have too few in-sync replicas");
    }

    /// @param missing     how many nodes are still to become voters
    /// @param unavailable nodes that are down, or lack the newest metadata
    boolean isNeededAsVoter(List<Integer> voters, int missing, Set<Integer> unavailable) {
        if (!voters.contains(node) || voters.size() + missing == 1) return false;
        return !loss().and(unavailable).keepsMajority(voters);
    }

    private Optional<String> findPartitionAtRisk(RequestSender kafka) throws IOException, InterruptedException {
        var topics = TopicMetadata.all(kafka);
        var key = TopicSettings.MIN_INSYNC_REPLICAS;
        var names = topics.stream().map(MetadataResponseTopic::name).toList();
        var settings = Setting.ofTopics(kafka, names, List.of(key.name()));
        for (var topic : topics) {
            var value = Setting.valueIn(settings.getOrDefault(topic.name(), List.of()), key);
            for (var partition : topic.partitions()) {
                // if the setting is unknown, all other replicas have to be in sync
                int minInSync = value.isEmpty() ? partition.replicaNodes().size() - 1 : key.parse(value);
                if (isNeededAsReplica(partition, minInSync))
                    return Optional.of(topic.name() + "-" + partition.partitionIndex());
            }
        }
        return Optional.empty();
    }

    boolean isNeededAsReplica(MetadataResponsePartition partition, int minInSync) {
        return partition.leaderId() >= 0
                && partition.isrNodes().contains(node)
                && partition.replicaNodes().size() > minInSync
                && !loss().keepsWritable(partition.isrNodes(), minInSync);
    }

    private Loss loss() {
        return Loss.of(node).and(leaving);
    }
}
