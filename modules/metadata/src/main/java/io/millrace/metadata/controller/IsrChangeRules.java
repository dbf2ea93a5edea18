package io.millrace.metadata.controller;

import io.millrace.metadata.command.ReplicaCommand.AlterIsr;
import io.millrace.metadata.command.ReplicaCommand.IsrChange;
import io.millrace.metadata.command.ReplicaCommand.IsrMember;
import io.millrace.metadata.controller.PartitionDecisions.Decision;
import io.millrace.metadata.image.ClusterImage;
import io.millrace.metadata.image.MinInSyncReplicas;
import io.millrace.metadata.image.PartitionState;
import io.millrace.metadata.image.Topic;
import java.util.HashSet;
import java.util.List;
import org.apache.kafka.common.protocol.Errors;

/// Decides ISR changes requested by partition leaders, with the error codes of Kafka's AlterPartition.
final class IsrChangeRules {

    private IsrChangeRules() {}

    static ControllerResult change(ClusterImage image, AlterIsr command) {
        var isrRules = new LeaderAndIsrRules(image);
        var decisions = new PartitionDecisions(image);
        var duplicates = DuplicateItems.find(
                command.partitions().stream().map(IsrChange::partition).toList());
        for (var change : command.partitions()) {
            boolean isDuplicate = duplicates.contains(change.partition());
            decisions.add(change.partition(), (topic, state) -> {
                var code =
                        isDuplicate ? Errors.INVALID_REQUEST : validate(image, command.leader(), change, topic, state);
                var next = nextState(isrRules, topic, state, change, code);
                boolean moved = code == Errors.NONE && next.leader() != state.leader();
                return new Decision(moved ? Errors.NEW_LEADER_ELECTED : code, next);
            });
        }
        return decisions.result();
    }

    /// A rejected ISR change may be delivered again later, when the replica has become eligible. By then the
    /// leader no longer waits for that replica, so the change must fail: increment the partition epoch.
    private static PartitionState nextState(
            LeaderAndIsrRules isrRules, Topic topic, PartitionState state, IsrChange change, Errors code) {
        return switch (code) {
            case NONE -> {
                var members = change.inSync().stream().map(IsrMember::id).toList();
                var next = isrRules.withIsr(topic, state, members);
                yield next.isUnconfirmed() ? next.confirmed() : next;
            }
            case INELIGIBLE_REPLICA -> state.asSuccessorOf(state);
            default -> state;
        };
    }

    private static Errors validate(
            ClusterImage image, int leader, IsrChange change, Topic topic, PartitionState state) {
        // The leader has seen a later state than this image, so this node is no longer the controller.
        if (change.leaderEpoch() > state.leaderEpoch() || change.partitionEpoch() > state.partitionEpoch())
            return Errors.NOT_CONTROLLER;
        if (change.leaderEpoch() < state.leaderEpoch()) return Errors.FENCED_LEADER_EPOCH;
        if (leader != state.leader()) return Errors.NOT_LEADER_OR_FOLLOWER;
        if (change.partitionEpoch() < state.partitionEpoch()) return Errors.INVALID_UPDATE_VERSION;
        var members = change.inSync().stream().map(IsrMember::id).toList();
        boolean isSet = new HashSet<>(members).size() == members.size();
        if (!isSet || !state.replicas().containsAll(members)) return Errors.INVALID_REQUEST;
        if (!members.contains(leader) && !canTakeOver(members, state)) return Errors.INVALID_REQUEST;
        boolean hasEnough =
                MinInSyncReplicas.isMetBy(image, state.inSync(), MinInSyncReplicas.of(image, topic.name(), state));
        boolean allMay =
                change.inSync().stream().allMatch(member -> isEligibleForIsr(image, member, state.inSync(), hasEnough));
        return allMay ? Errors.NONE : Errors.INELIGIBLE_REPLICA;
    }

    /// A leader that cannot open its log, or has lost its followers, leaves itself out, so that another replica
    /// leads. It stays an eligible leader if the others are too few. All of them must have every committed record.
    private static boolean canTakeOver(List<Integer> members, PartitionState state) {
        return !members.isEmpty() && members.stream().allMatch(state::isVerified);
    }

    /// A node that may not join the ISR may still stay in it.
    private static boolean isEligibleForIsr(
            ClusterImage image, IsrMember member, List<Integer> inSync, boolean hasEnough) {
        var node = image.node(member.id()).orElse(null);
        if (node == null || node.isFenced()) return false;
        if (!node.mayJoinIsr(hasEnough) && !inSync.contains(member.id())) return false;
        return member.epoch() == IsrMember.UNKNOWN_EPOCH || member.epoch() == node.epoch();
    }
}
