package io.millrace.client.cluster;

import io.millrace.client.Call;
import io.millrace.client.ClientException;
import io.millrace.client.Failure;
import io.millrace.client.NodeRequests;
import io.millrace.client.RequestSender;
import io.millrace.client.Retries;
import io.millrace.client.Subject;
import io.millrace.client.topic.TopicMetadata;
import io.millrace.metadata.image.TopicNameRules;
import io.millrace.metadata.layout.UnreadableRecordException;
import io.millrace.metadata.tolerance.ToleranceCodec;
import io.millrace.model.access.MissingRight;
import io.millrace.model.access.Operation;
import io.millrace.model.access.ResourceType;
import io.millrace.model.tolerance.ToleranceReport;
import io.millrace.wire.PrivateTag;
import io.millrace.wire.TopicOverviewField;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.apache.kafka.common.errors.UnsupportedVersionException;
import org.apache.kafka.common.message.DescribeQuorumRequestData;
import org.apache.kafka.common.message.DescribeQuorumResponseData.PartitionData;
import org.apache.kafka.common.message.DescribeQuorumResponseData.ReplicaState;
import org.apache.kafka.common.message.MetadataResponseData.MetadataResponsePartition;
import org.apache.kafka.common.message.MetadataResponseData.MetadataResponseTopic;

/// The nodes, topics and controller of the cluster, as far as the client may see them.
///
/// @param topics may lack healthy partitions: see [TopicMetadata#overview]
/// @param quorum empty if the client may not see it
public record ClusterState(List<NodeStatus> nodes, List<MetadataResponseTopic> topics, Optional<Quorum> quorum) {

    private static final Duration QUORUM_TIMEOUT = Duration.ofSeconds(10);
    private static final Duration TOLERANCE_TIMEOUT = Duration.ofSeconds(5);

    /// The metadata quorum.
    ///
    /// @param leader the controller; empty without one
    /// @param voters empty without a controller
    public record Quorum(Optional<Integer> leader, List<Integer> voters) {

        public static final Quorum WITHOUT_LEADER = new Quorum(Optional.empty(), List.of());

        public static Quorum of(PartitionData quorum) {
            var voters = quorum.currentVoters().stream().map(ReplicaState::replicaId);
            return new Quorum(
                    Optional.of(quorum.leaderId()).filter(id -> id >= 0),
                    voters.sorted().toList());
        }
    }

    /// Asks the cluster.
    public static ClusterState of(RequestSender kafka) throws IOException, InterruptedException {
        return new ClusterState(NodeStatus.all(kafka), TopicMetadata.overview(kafka), quorumOf(kafka));
    }

    private static Optional<Quorum> quorumOf(RequestSender kafka) throws InterruptedException {
        try {
            return Optional.of(Quorum.of(describeQuorum(kafka, NodeRequests.TIMEOUT)));
        } catch (IOException e) {
            return e instanceof ClientException refused && refused.isMissingRight()
                    ? Optional.empty()
                    : Optional.of(Quorum.WITHOUT_LEADER);
        }
    }

    boolean lacksController() {
        return quorum.filter(known -> known.leader().isEmpty()).isPresent();
    }

    /// The number of nodes that are known to run.
    public long countRunningNodes() {
        return nodes.stream().filter(node -> node.state().isRunning()).count();
    }

    /// The number of partitions of these topics, including those that an overview leaves out.
    public static int countPartitions(List<MetadataResponseTopic> topics) {
        return topics.stream().mapToInt(TopicOverviewField::partitionCount).sum();
    }

    /// The partitions of these topics.
    public static List<MetadataResponsePartition> partitionsOf(List<MetadataResponseTopic> topics) {
        return topics.stream().flatMap(topic -> topic.partitions().stream()).toList();
    }

    /// What the cluster would survive. Empty if that is unknown: there is no controller, the user may not describe
    /// the cluster, or the node does not say it in a form that this release reads.
    public static Optional<ToleranceReport> describeTolerance(RequestSender kafka) throws InterruptedException {
        try {
            var response = kafka.sendOnce(Call.of(PrivateTag.FAULT_TOLERANCE.add(quorumRequest())), TOLERANCE_TIMEOUT);
            return PrivateTag.FAULT_TOLERANCE.find(response).map(ToleranceCodec::decode);
        } catch (IOException | UnsupportedVersionException | UnreadableRecordException _) {
            return Optional.empty();
        }
    }

    private static DescribeQuorumRequestData quorumRequest() {
        var partition = new DescribeQuorumRequestData.PartitionData().setPartitionIndex(0);
        var metadata = new DescribeQuorumRequestData.TopicData()
                .setTopicName(TopicNameRules.CLUSTER_METADATA)
                .setPartitions(List.of(partition));
        return new DescribeQuorumRequestData().setTopics(List.of(metadata));
    }

    /// What the controller says of the quorum.
    public static PartitionData describeQuorum(RequestSender kafka, Duration timeout)
            throws IOException, InterruptedException {
        var response = kafka.sendOnce(Call.of(quorumRequest()), timeout);
        ClientException.check(response.errorCode(), null, "the metadata quorum");
        var quorum = response.topics().getFirst().partitions().getFirst();
        ClientException.check(quorum.errorCode(), null, "the metadata quorum");
        return quorum;
    }

    /// The same after waiting for a controller; empty without a controller.
    ///
    /// @throws ClientException if the user may not describe the cluster
    public static Optional<PartitionData> awaitQuorum(RequestSender kafka, Duration timeout)
            throws ClientException, InterruptedException {
        var perNode = timeout.compareTo(QUORUM_TIMEOUT) < 0 ? timeout : QUORUM_TIMEOUT;
        try {
            return Optional.of(Retries.within(kafka, timeout, () -> describeQuorum(kafka, perNode)));
        } catch (ClientException e) {
            if (!e.isMissingRight()) return Optional.empty();
            var right =
                    new MissingRight(kafka.user(), Operation.DESCRIBE, ResourceType.CLUSTER, ResourceType.CLUSTER_NAME);
            throw new ClientException(Failure.Refused.lacking(right, Subject.of("the metadata quorum")));
        } catch (IOException | UnsupportedVersionException _) {
            return Optional.empty();
        }
    }
}
