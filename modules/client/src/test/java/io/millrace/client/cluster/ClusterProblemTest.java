package io.millrace.client.cluster;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.millrace.client.Remedy;
import io.millrace.client.cluster.ClusterProblem.Kind;
import io.millrace.client.cluster.ClusterState.Quorum;
import io.millrace.config.ServerSettings;
import io.millrace.metadata.image.ClusterLevel;
import io.millrace.model.LogDirStatus;
import io.millrace.wire.LogDirStatusField;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.apache.kafka.common.message.DescribeClusterResponseData.DescribeClusterBroker;
import org.apache.kafka.common.message.DescribeLogDirsResponseData.DescribeLogDirsResult;
import org.apache.kafka.common.message.MetadataResponseData.MetadataResponsePartition;
import org.apache.kafka.common.message.MetadataResponseData.MetadataResponseTopic;
import org.junit.jupiter.api.Test;

class ClusterProblemTest {

    private static final Optional<Quorum> QUORUM = Optional.of(new Quorum(Optional.of(1), List.of(1)));

    private static NodeStatus node(int id, NodeState state, List<DescribeLogDirsResult> disks) {
        return new NodeStatus(new DescribeClusterBroker().setBrokerId(id), state, disks, Map.of(), null);
    }

    /// @param partitions `LEADER REPLICAS ISR`, each with a digit per node
    private static MetadataResponseTopic topic(String... partitions) {
        var topic = new MetadataResponseTopic().setName("orders").setPartitions(new ArrayList<>());
        for (var text : partitions) {
            var parts = text.split(" ", -1);
            topic.partitions()
                    .add(new MetadataResponsePartition()
                            .setPartitionIndex(topic.partitions().size())
                            .setLeaderId(parts[0].equals("-") ? -1 : Integer.parseInt(parts[0]))
                            .setReplicaNodes(ids(parts[1]))
                            .setIsrNodes(ids(parts[2])));
        }
        return topic;
    }

    private static List<Integer> ids(String digits) {
        return digits.chars().map(digit -> digit - '0').boxed().toList();
    }

    private static List<ClusterProblem> find(List<NodeStatus> nodes, MetadataResponseTopic topic) {
        return ClusterProblem.find(new ClusterState(nodes, List.of(topic), QUORUM), ClusterLevel.NEWEST);
    }

    @Test
    void aHealthyClusterHasNone() {
        assertEquals(List.of(), find(List.of(node(1, NodeState.UP, List.of())), topic("1 12 12")));
    }

    @Test
    void partitionsNameTheNodesThatTheyWaitFor() {
        var problems = find(List.of(), topic("- 12 2", "- 13 ", "1 12 12", "1 123 1", "1 12 1", "1 12 1", "1 12 1"));
        assertEquals(2, problems.size());
        assertEquals(Kind.OFFLINE_PARTITIONS, problems.getFirst().kind());
        assertEquals(
                "start nodes 1, 2 and 3, where the messages are; if the messages are lost permanently:"
                        + " millrace topic recover-partition --all",
                problems.getFirst().next());
        assertTrue(find(List.of(), topic("1 1 1", "- 2 ")).getFirst().next().endsWith("recover-partition orders 1"));
        assertEquals(
                "nodes 2 and 3 are down, so 4 partitions are not fully replicated:"
                        + " orders-3, orders-4, orders-5 and 1 more",
                problems.getLast().detail());
        assertEquals(
                "start nodes 2 and 3; the replicas there then catch up by themselves",
                problems.getLast().next());
    }

    @Test
    void aNodeComesBetweenThePartitionsThatCannotBeUsedAndTheOthers() {
        var problems = find(List.of(node(2, NodeState.FENCED, List.of())), topic("1 12 1", "- 2 2"));
        assertEquals(
                List.of(Kind.OFFLINE_PARTITIONS, Kind.NODE, Kind.UNDER_REPLICATED_PARTITIONS),
                problems.stream().map(ClusterProblem::kind).toList());
    }

    @Test
    void aFencedNodeWithAFailedDiskNamesTheDisk() {
        var disk = new DescribeLogDirsResult();
        LogDirStatusField.write(
                new LogDirStatus(LogDirStatus.State.FAILED, "the disk of /data has failed"), disk, (short) 4);
        var problems =
                find(List.of(node(1, NodeState.FENCED, List.of(disk)), node(2, NodeState.FENCED, List.of())), topic());
        assertEquals(
                List.of(Kind.DISK, Kind.NODE),
                problems.stream().map(ClusterProblem::kind).toList());
        assertEquals("node 1: the disk of /data has failed", problems.getFirst().detail());
    }

    @Test
    void aRunningNodeWithoutTheDirectoryOfAPartitionNeedsItsDisk() {
        for (var state : List.of(LogDirStatus.State.WRITABLE, LogDirStatus.State.FAILED)) {
            var disk = new DescribeLogDirsResult();
            LogDirStatusField.write(new LogDirStatus(state, "/disk2 was found empty"), disk, (short) 4);
            var nodes = List.of(node(1, NodeState.UP, List.of(disk)), node(2, NodeState.FENCED, List.of()));
            var problems = find(nodes, topic("- 1 ", "- 12 2"));
            assertEquals(
                    "mount or repair the disk with these partitions, then restart node 1;"
                            + " start node 2, where the messages are; if the messages are lost"
                            + " permanently: millrace topic recover-partition --all",
                    problems.getFirst().next());
            assertEquals(
                    "mount or repair the disk, then restart the node",
                    problems.get(1).next());
        }
    }

    @Test
    void aDiskThatFillsUpIsNamedBeforeItIsFull() {
        var disk = new DescribeLogDirsResult().setLogDir("/data").setTotalBytes(1_000);
        assertEquals(List.of(), find(List.of(node(1, NodeState.UP, List.of(disk.setUsableBytes(100)))), topic()));
        var problems = find(List.of(node(1, NodeState.UP, List.of(disk.setUsableBytes(99)))), topic());
        assertEquals(
                "node 1: the disk of /data is 91 % full", problems.getFirst().detail());
    }

    @Test
    void aDrainedNodeNamesTheCommandThatEndsIt() {
        var problems = find(List.of(node(2, NodeState.DRAINED, List.of())), topic());
        assertEquals(Kind.DRAINED_NODE, problems.getFirst().kind());
        assertEquals(new Remedy.UndrainNode(2), problems.getFirst().remedy());
        assertEquals(
                "after its maintenance: millrace node drain 2 --undo",
                problems.getFirst().next());
        var emptied = new NodeStatus(
                new DescribeClusterBroker().setBrokerId(2),
                NodeState.DRAINED,
                List.of(),
                Map.of(ServerSettings.REPLICAS_MOVE_TO.name(), "any"),
                null);
        assertEquals(List.of(), find(List.of(emptied), topic()), "it will be removed");
    }

    @Test
    void aClientThatMayNotSeeTheQuorumIsNotToldThatItHasNoLeader() {
        var hidden = new ClusterState(List.of(), List.of(), Optional.empty());
        assertEquals(List.of(), ClusterProblem.find(hidden, ClusterLevel.NEWEST));
        var withoutLeader = new Quorum(Optional.empty(), List.of());
        var seen = new ClusterState(List.of(), List.of(), Optional.of(withoutLeader));
        assertEquals(
                Kind.NO_CONTROLLER,
                ClusterProblem.find(seen, ClusterLevel.NEWEST).getFirst().kind());
        assertEquals(
                Kind.UNFINISHED_UPGRADE,
                ClusterProblem.find(hidden, ClusterLevel.INITIAL).getFirst().kind());
    }

    @Test
    void causesComeFirstAndARunningNodeNeedsNoStart() {
        var nodes = List.of(node(2, NodeState.UP, List.of()), node(3, NodeState.FENCED, List.of()));
        var problems = ClusterProblem.causesFirst(nodes, List.of(topic("1 12 1", "- 32 ")));
        assertEquals(
                List.of("node 3 is down", "1 partition is offline", "1 partition is not fully replicated"),
                problems.stream().map(ClusterProblem::summary).toList());
        assertTrue(problems.get(1).detail().startsWith("node 3 is down, so 1 partition has no leader"));
        assertTrue(problems.get(1).next().startsWith("start node 3,"));
        assertTrue(problems.getLast().detail().startsWith("node 2 is behind, so"));
        assertTrue(problems.getLast().next().startsWith("wait for node 2"));
    }
}
