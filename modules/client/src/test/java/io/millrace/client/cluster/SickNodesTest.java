package io.millrace.client.cluster;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import io.millrace.client.Call;
import io.millrace.client.RequestSender;
import io.millrace.client.UnansweredException;
import io.millrace.client.why.Cause;
import io.millrace.client.why.Inquiry;
import io.millrace.metadata.image.ClusterImage;
import io.millrace.metadata.image.ClusterLevel;
import io.millrace.model.LogDirStatus;
import io.millrace.wire.LogDirStatusField;
import io.millrace.wire.PrivateTag;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.apache.kafka.common.message.DescribeClusterResponseData;
import org.apache.kafka.common.message.DescribeClusterResponseData.DescribeClusterBroker;
import org.apache.kafka.common.message.DescribeConfigsResponseData;
import org.apache.kafka.common.message.DescribeLogDirsResponseData;
import org.apache.kafka.common.message.DescribeLogDirsResponseData.DescribeLogDirsResult;
import org.apache.kafka.common.message.MetadataResponseData;
import org.apache.kafka.common.message.MetadataResponseData.MetadataResponsePartition;
import org.apache.kafka.common.message.MetadataResponseData.MetadataResponseTopic;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.Errors;
import org.junit.jupiter.api.Test;

/// What the tools make of the tags of DescribeCluster, for a user who may see neither disks nor settings.
class SickNodesTest {

    private static final String DEMOTION = "node 3 is demoted: nodes 1 and 2 cannot reach it";

    private final DescribeClusterBroker sick =
            new DescribeClusterBroker().setBrokerId(3).setHost("three").setPort(9092);
    private final DescribeLogDirsResponseData disks = new DescribeLogDirsResponseData();
    private final MetadataResponsePartition partition = new MetadataResponsePartition()
            .setLeaderId(1)
            .setReplicaNodes(List.of(1, 3))
            .setIsrNodes(List.of(1));
    private final MetadataResponseTopic topic =
            new MetadataResponseTopic().setName("orders").setPartitions(List.of(partition));
    private boolean responds = true;
    private boolean isInsideNode;

    private final RequestSender kafka = new RequestSender() {
        @Override
        public int nodeId() {
            return 1;
        }

        @Override
        public Optional<ClusterImage> localImage() {
            return isInsideNode ? Optional.of(ClusterImage.EMPTY) : Optional.empty();
        }

        @Override
        public <R extends ApiMessage> R send(int node, Call<R> call, Duration timeout) throws UnansweredException {
            if (node == 3 && !responds) throw new UnansweredException("silent");
            var response = call.api() == ApiKeys.DESCRIBE_LOG_DIRS
                    ? disks
                    : call.api().messageType.newResponse();
            switch (response) {
                case DescribeClusterResponseData cluster -> cluster.brokers().add(copyOfSickNode());
                case MetadataResponseData metadata -> metadata.topics().add(topic.duplicate());
                case DescribeConfigsResponseData settings ->
                    settings.results()
                            .add(new DescribeConfigsResponseData.DescribeConfigsResult()
                                    .setErrorCode(Errors.CLUSTER_AUTHORIZATION_FAILED.code()));
                default -> {}
            }
            return call.responseType().cast(response);
        }
    };

    private DescribeClusterBroker copyOfSickNode() {
        var copy = sick.duplicate();
        copy.unknownTaggedFields().addAll(sick.unknownTaggedFields());
        return copy;
    }

    private void demote() {
        PrivateTag.DEMOTION.add("nodes 1 and 2 cannot reach it".getBytes(UTF_8), sick);
    }

    private void assertShown(NodeState state, String problem) throws Exception {
        var node = NodeStatus.all(kafka).getFirst();
        assertEquals(state, node.state());
        assertEquals(problem, node.problem());
    }

    @Test
    void aDemotedNodeLooksTheSameWhetherOrNotItsClusterPortResponds() throws Exception {
        demote();
        assertShown(NodeState.DEMOTED, DEMOTION);
        isInsideNode = true;
        responds = false;
        assertShown(NodeState.DEMOTED, DEMOTION);
    }

    @Test
    void aWrongClockIsNamedOnceWithOrWithoutADemotion() throws Exception {
        var evidence = "its clock is 2h behind most nodes";
        PrivateTag.CLOCK_SKEW.add(evidence.getBytes(UTF_8), sick);
        assertShown(NodeState.UP, "node 3: " + evidence);
        assertEquals(
                "node 3: " + evidence,
                ClusterProblem.causesFirst(NodeStatus.all(kafka), List.of(topic))
                        .getFirst()
                        .detail());

        PrivateTag.DEMOTION.add(evidence.getBytes(UTF_8), sick);
        assertShown(NodeState.DEMOTED, "node 3 is demoted: " + evidence);
    }

    @Test
    void aDemotedNodeTakesNoReplicas() throws Exception {
        demote();
        assertFalse(NodeStatus.all(kafka).getFirst().takesReplicas());
    }

    @Test
    void stalledAndFencedHaveTheEvidenceBesideThem() throws Exception {
        demote();
        disks.results().add(new DescribeLogDirsResult());
        LogDirStatusField.write(
                new LogDirStatus(LogDirStatus.State.STALLED, "it hangs"),
                disks.results().getFirst(),
                (short) 4);
        assertShown(NodeState.STALLED, "it hangs; " + DEMOTION);
        sick.setIsFenced(true);
        responds = false;
        assertShown(NodeState.FENCED, DEMOTION);
    }

    @Test
    void theAdvertisedAddressIsNamedOnlyIfItWasTried() throws Exception {
        responds = false;
        assertShown(NodeState.SILENT, "node 3 does not respond at its advertised address three:9092");
        isInsideNode = true;
        assertShown(NodeState.SILENT, "node 3 does not respond");
    }

    @Test
    void theReplicasOfADemotedNodeAreNotCalledBehind() throws Exception {
        demote();
        assertEquals(
                List.of(DEMOTION, "node 3 is demoted, so 1 partition is not fully replicated: orders-0"),
                ClusterProblem.causesFirst(NodeStatus.all(kafka), List.of(topic)).stream()
                        .map(ClusterProblem::detail)
                        .toList());
    }

    @Test
    void aNodeThatIsCutOffAdvisesNoRecovery() throws Exception {
        PrivateTag.CUT_OFF.add(sick);
        partition.setLeaderId(-1);
        var cluster = new ClusterState(
                NodeStatus.all(kafka), List.of(topic), Optional.of(ClusterState.Quorum.WITHOUT_LEADER));
        var problems = ClusterProblem.find(cluster, ClusterLevel.NEWEST);
        assertEquals("node 3 is cut off", problems.getFirst().summary());
        assertFalse(problems.toString().contains("recover"), problems::toString);
        assertEquals(
                List.of(Cause.Kind.CUT_OFF),
                Inquiry.ofTopic(kafka, "orders").causes().stream()
                        .map(Cause::kind)
                        .toList());
    }
}
