package io.millrace.cli.cluster;

import io.millrace.cli.command.CountFormat;
import io.millrace.client.RequestSender;
import io.millrace.client.cluster.ClusterState;
import io.millrace.client.cluster.NodeState;
import io.millrace.client.cluster.NodeStatus;
import io.millrace.client.cluster.PartitionHealth;
import io.millrace.client.config.ClusterFeatures;
import io.millrace.client.topic.TopicMetadata;
import io.millrace.json.Json;
import io.millrace.model.VoterCount;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.locks.LockSupport;
import org.apache.kafka.common.message.DescribeQuorumResponseData.PartitionData;
import org.apache.kafka.common.message.DescribeQuorumResponseData.ReplicaState;
import org.jspecify.annotations.Nullable;

/// Whether another node of a cluster may be stopped: all nodes are up, and have everything that the others have.
///
/// @param nodes         the number of nodes
/// @param down          the ids of nodes that are not up
/// @param lateVoters    the ids of voters without the newest metadata; null if there is no controller
/// @param missingVoters how many nodes are still to become voters
/// @param partitions    the state of all partitions
record RestartReadiness(
        int nodes,
        List<Integer> down,
        @Nullable List<Integer> lateVoters,
        int missingVoters,
        PartitionHealth partitions) {

    /// Two heartbeats of the metadata log, and some time for them to arrive.
    private static final long VOTER_REPORT_DELAY_NS = Duration.ofMillis(600).toNanos();

    static RestartReadiness check(RequestSender kafka) throws Exception {
        var nodes = NodeStatus.all(kafka);
        var quorum =
                ClusterState.awaitQuorum(kafka, ClusterQuorum.SHORT_TIMEOUT).filter(info -> info.leaderId() >= 0);
        var lateVoters = quorum.isPresent() ? lateVoters(kafka, quorum.get(), down(nodes)) : null;
        // The voters of Kafka do not follow the number of its brokers.
        boolean isMillrace = ClusterFeatures.describe(kafka).clusterLevels().isPresent();
        int missingVoters = isMillrace && quorum.isPresent()
                ? missingVoters(nodes, quorum.get().currentVoters().size())
                : 0;
        var partitions = PartitionHealth.ofMetadata(ClusterState.partitionsOf(TopicMetadata.all(kafka)));
        return new RestartReadiness(nodes.size(), down(nodes), lateVoters, missingVoters, partitions);
    }

    /// The nodes that cannot take over from another one. A node that cannot write to its disk serves no producers.
    static List<Integer> down(List<NodeStatus> nodes) {
        return nodes.stream()
                .filter(node -> node.state() != NodeState.UP && node.state() != NodeState.DRAINED)
                .map(NodeStatus::id)
                .toList();
    }

    /// Nodes become voters a moment after they have joined. Until then, the loss of one node can stop the quorum.
    static int missingVoters(List<NodeStatus> nodes, int voters) {
        var racks = nodes.stream()
                .filter(node -> node.roles().isController() && node.movesTo().isEmpty())
                .map(node -> Objects.requireNonNullElse(node.node().rack(), ""))
                .toList();
        return Math.max(0, VoterCount.forRacks(racks) - voters);
    }

    /// Voters report their progress with the next heartbeats. While the metadata keeps changing they always seem to
    /// be behind, so they get a moment to reach the high watermark of `quorum`.
    static List<Integer> lateVoters(RequestSender kafka, PartitionData quorum, List<Integer> down) throws Exception {
        long highWatermark = quorum.highWatermark();
        var behind = votersBefore(highWatermark, quorum);
        if (behind.isEmpty() || !down.isEmpty()) return behind;
        LockSupport.parkNanos(VOTER_REPORT_DELAY_NS);
        return votersBefore(
                highWatermark,
                ClusterState.awaitQuorum(kafka, ClusterQuorum.SHORT_TIMEOUT).orElse(quorum));
    }

    private static List<Integer> votersBefore(long offset, PartitionData quorum) {
        return quorum.currentVoters().stream()
                .filter(voter -> voter.logEndOffset() < offset)
                .map(ReplicaState::replicaId)
                .sorted()
                .toList();
    }

    /// Whether the metadata quorum has a leader and all the voters that it should have, with the newest metadata.
    boolean hasAllVoters() {
        return lateVoters != null && lateVoters.isEmpty() && missingVoters == 0;
    }

    boolean isReady() {
        return obstacles().isEmpty();
    }

    /// What there is to wait for, each as a clause; empty if another node may be stopped.
    List<String> obstacles() {
        var obstacles = new ArrayList<String>();
        for (int node : down) obstacles.add("node " + node + " is not up");
        if (lateVoters == null) obstacles.add("there is no controller");
        else for (int voter : lateVoters) obstacles.add("voter " + voter + " does not have the newest metadata yet");
        if (missingVoters > 0) obstacles.add(CountFormat.format(missingVoters, "voter") + " not added yet");
        if (partitions.offline() > 0) obstacles.add(CountFormat.format(partitions.offline(), "partition") + " offline");
        if (partitions.underReplicated() > 0)
            obstacles.add(CountFormat.format(partitions.underReplicated(), "partition") + " under-replicated");
        return obstacles;
    }

    Map<String, @Nullable Object> toJson() {
        return Json.object(
                "ready", isReady(),
                "nodes", nodes,
                "down", down,
                "lateVoters", lateVoters,
                "missingVoters", missingVoters,
                "partitions", partitions.total(),
                "offline", partitions.offline(),
                "underReplicated", partitions.underReplicated(),
                "unreplicated", partitions.unreplicated());
    }
}
