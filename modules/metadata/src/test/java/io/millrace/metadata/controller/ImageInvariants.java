package io.millrace.metadata.controller;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.millrace.metadata.command.ControllerCommand;
import io.millrace.metadata.command.NodeCommand.RegisterNode;
import io.millrace.metadata.command.NodeCommand.UnregisterNode;
import io.millrace.metadata.command.ReplicaCommand.AlterIsr;
import io.millrace.metadata.command.ReplicaCommand.ElectLeaders;
import io.millrace.metadata.command.ReplicaCommand.Election;
import io.millrace.metadata.command.ReplicaCommand.ResetCorruptReplicas;
import io.millrace.metadata.history.EpochGaps;
import io.millrace.metadata.history.History;
import io.millrace.metadata.image.ClusterImage;
import io.millrace.metadata.image.ClusterLevel;
import io.millrace.metadata.image.ConfigResource;
import io.millrace.metadata.image.MinInSyncReplicas;
import io.millrace.metadata.image.PartitionState;
import io.millrace.metadata.image.Topic;
import java.util.ArrayList;
import java.util.HashSet;

/// Checks the invariants of every image, and of the transition to the next one.
final class ImageInvariants {

    private final ClusterImage now;
    private final LeaderEligibility electorate;

    private ImageInvariants(ClusterImage now) {
        this.now = now;
        this.electorate = new LeaderEligibility(now);
    }

    /// @param command the command that caused the transition
    static void check(ClusterImage before, ClusterImage now, ControllerCommand command) {
        var invariants = new ImageInvariants(now);
        // The leader ensures that replicas added to the ISR are complete.
        boolean anyLeader = command instanceof AlterIsr
                || (command instanceof ElectLeaders elect && elect.kind() == Election.UNCLEAN);
        for (var topic : now.topics()) {
            var former = before.topic(topic.id()).orElse(null);
            for (int i = 0; i < topic.partitions().size(); i++) {
                var state = topic.partitions().get(i);
                invariants.check(topic, state);
                if (former == null || i >= former.partitions().size()) continue;
                var formerState = former.partitions().get(i);
                boolean hasSkipped = isRestartOfOnlyVoter(before, now) && !state.awaitsLeaderAfterRecovery();
                check(
                        formerState,
                        hasSkipped ? withoutSkip(state) : state,
                        anyLeader,
                        command instanceof ResetCorruptReplicas);
                if (!(command instanceof RegisterNode)) checkCompleteReplicaRemains(formerState, state);
                if (!(command instanceof UnregisterNode)) invariants.checkReassignment(topic, formerState, state);
            }
        }
        invariants.checkNodes(before);
    }

    private static boolean isRestartOfOnlyVoter(ClusterImage before, ClusterImage now) {
        return before.nodes().stream()
                .filter(node -> before.isOnlyVoter(node.id()) && before.nodes().size() > 1)
                .filter(_ -> before.level().includes(ClusterLevel.VERIFIED_REPLICAS) && !History.isRecorded(before))
                .anyMatch(voter -> now.node(voter.id())
                        .filter(node -> !node.incarnation().equals(voter.incarnation()))
                        .isPresent());
    }

    private static PartitionState withoutSkip(PartitionState state) {
        return new PartitionState(
                state.replicas(),
                state.inSync(),
                state.eligibleLeaders(),
                state.leader(),
                state.leaderEpoch() - EpochGaps.PARTIAL_START,
                state.partitionEpoch() - 1,
                state.move(),
                state.verification());
    }

    private void check(Topic topic, PartitionState state) {
        var message = state.toString();
        var replicas = new HashSet<>(state.replicas());
        assertTrue(!replicas.isEmpty() && replicas.size() == state.replicas().size(), message);
        for (int id : replicas) assertTrue(now.node(id).isPresent(), () -> "unknown node " + id + ": " + message);

        assertTrue(!state.isUnconfirmed() || state.replicas().size() == 1, message);
        var complete = new ArrayList<>(state.inSync());
        if (!state.isUnconfirmed()) complete.addAll(state.eligibleLeaders());
        assertEquals(complete.size(), new HashSet<>(complete).size(), message);
        assertTrue(replicas.containsAll(complete), message);
        assertTrue(state.inSync().stream().allMatch(electorate::isLive), message);
        int min = MinInSyncReplicas.of(now, topic.name(), state);
        assertTrue(
                state.eligibleLeaders().isEmpty()
                        || state.isUnconfirmed()
                        || state.inSync().size() < min,
                message);

        if (state.hasLeader()) {
            assertTrue(state.inSync().contains(state.leader()), message);
            assertEquals(state.leader(), electorate.bestLeader(state.inSync(), state.leader()), message);
        } else {
            assertTrue(
                    complete.stream().filter(state::isVerified).noneMatch(electorate::isLive),
                    () -> "an eligible leader was not elected: " + message);
        }
    }

    private static void check(PartitionState before, PartitionState now, boolean anyLeader, boolean isReset) {
        var message = before + " became " + now;
        boolean same = before.equals(now);
        assertEquals(before.partitionEpoch() + (same ? 0 : 1), now.partitionEpoch(), message);
        boolean isAnotherEpoch =
                before.leader() != now.leader() || !before.replicas().equals(now.replicas()) || (isReset && !same);
        assertEquals(before.leaderEpoch() + (isAnotherEpoch ? 1 : 0), now.leaderEpoch(), message);
        if (same || !now.hasLeader() || anyLeader || before.isUnconfirmed()) return;
        assertTrue(LeaderAndIsrRules.completeReplicas(before).contains(now.leader()), message);
    }

    /// Only a node that returns without its disk can take the last replica with all committed records away.
    private static void checkCompleteReplicaRemains(PartitionState before, PartitionState now) {
        assertTrue(
                LeaderAndIsrRules.completeReplicas(before).isEmpty()
                        || !LeaderAndIsrRules.completeReplicas(now).isEmpty(),
                () -> before + " became " + now);
    }

    /// When replicas have left, enough others are in sync.
    private void checkReassignment(Topic topic, PartitionState before, PartitionState now) {
        if (now.replicas().containsAll(LeaderAndIsrRules.completeReplicas(before))) return;
        assertTrue(
                now.inSync().size() >= MinInSyncReplicas.of(this.now, topic.name(), now),
                () -> before + " became " + now);
    }

    private void checkNodes(ClusterImage before) {
        assertTrue(now.properties().nextNodeId() >= before.properties().nextNodeId());
        for (var node : now.nodes()) assertTrue(node.id() < now.properties().nextNodeId(), node::toString);
        for (var of : now.configuredResources()) {
            boolean isNode =
                    of.kind() == ConfigResource.Kind.BROKER && !of.name().isEmpty();
            assertTrue(!isNode || now.node(Integer.parseInt(of.name())).isPresent(), of::toString);
        }
    }
}
