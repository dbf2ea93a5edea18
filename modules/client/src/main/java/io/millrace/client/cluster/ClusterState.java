package io.millrace.client.cluster;

import io.millrace.client.Call;
import io.millrace.client.KafkaSession;
import io.millrace.client.NodeRequests;
import io.millrace.client.topic.TopicMetadata;
import io.millrace.metadata.image.TopicNameRules;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.apache.kafka.common.message.DescribeQuorumRequestData;
import org.apache.kafka.common.message.DescribeQuorumResponseData;
import org.apache.kafka.common.message.DescribeQuorumResponseData.ReplicaState;
import org.apache.kafka.common.message.MetadataResponseData.MetadataResponsePartition;
import org.apache.kafka.common.message.MetadataResponseData.MetadataResponseTopic;
import org.apache.kafka.common.protocol.Errors;

/// The nodes, topics and controller of the cluster, as far as the client may see them.
///
/// @param quorum empty if the client may not see it
public record ClusterState(List<NodeStatus> nodes, List<MetadataResponseTopic> topics, Optional<Quorum> quorum) {

    /// The metadata quorum.
    ///
    /// @param leader the controller; empty without one
    /// @param voters empty without a controller
    public record Quorum(Optional<Integer> leader, List<Integer> voters) {}

    /// Asks the cluster.
    public static ClusterState of(KafkaSession kafka) throws IOException, InterruptedException {
        return new ClusterState(NodeStatus.all(kafka), TopicMetadata.all(kafka), quorumOf(kafka));
    }

    private static Optional<Quorum> quorumOf(KafkaSession kafka) throws InterruptedException {
        var responses =
                NodeRequests.sendToAll(List.of(kafka.nodeId()), _ -> describeQuorum(kafka, NodeRequests.TIMEOUT));
        var response = responses.get(kafka.nodeId());
        if (response != null && response.errorCode() == Errors.CLUSTER_AUTHORIZATION_FAILED.code())
            return Optional.empty();
        if (response == null || response.errorCode() != Errors.NONE.code())
            return Optional.of(new Quorum(Optional.empty(), List.of()));
        var partition = response.topics().getFirst().partitions().getFirst();
        return Optional.of(new Quorum(
                Optional.of(partition.leaderId()).filter(leader -> leader >= 0),
                partition.currentVoters().stream()
                        .map(ReplicaState::replicaId)
                        .sorted()
                        .toList()));
    }

    /// The partitions of all topics.
    public List<MetadataResponsePartition> partitions() {
        return partitionsOf(topics);
    }

    /// The partitions of these topics.
    public static List<MetadataResponsePartition> partitionsOf(List<MetadataResponseTopic> topics) {
        return topics.stream().flatMap(topic -> topic.partitions().stream()).toList();
    }

    /// What the controller says of the quorum.
    public static DescribeQuorumResponseData describeQuorum(KafkaSession kafka, Duration timeout)
            throws IOException, InterruptedException {
        var partition = new DescribeQuorumRequestData.PartitionData().setPartitionIndex(0);
        var metadata = new DescribeQuorumRequestData.TopicData()
                .setTopicName(TopicNameRules.CLUSTER_METADATA)
                .setPartitions(List.of(partition));
        return kafka.send(Call.of(new DescribeQuorumRequestData().setTopics(List.of(metadata))), timeout);
    }
}
