package io.millrace.metadata.controller;

import io.millrace.metadata.command.ReplicaCommand.ResetCorruptReplicas;
import io.millrace.metadata.controller.PartitionDecisions.Decision;
import io.millrace.metadata.image.ClusterImage;
import io.millrace.metadata.image.PartitionState;
import io.millrace.metadata.image.Topic;
import java.util.LinkedHashSet;
import org.apache.kafka.common.protocol.Errors;

/// Decides whether a node may delete its corrupt replicas and replicate them again: only if another live replica
/// has every committed record. A new partition that the node has not confirmed moves to another node.
final class CorruptReplicaReset {

    private CorruptReplicaReset() {}

    static ControllerResult reset(ClusterImage image, ResetCorruptReplicas command) {
        var isrRules = new LeaderAndIsrRules(image);
        var unconfirmed = new UnconfirmedPartitions(image);
        var decisions = new PartitionDecisions(image);
        for (var id : new LinkedHashSet<>(command.partitions())) {
            decisions.add(id, (topic, state) -> {
                if (!state.replicas().contains(command.node())) return new Decision(Errors.INELIGIBLE_REPLICA, state);
                var next = isrRules.hasOtherLiveCompleteReplica(state, command.node())
                        ? withoutReplica(isrRules, topic, state, command.node())
                        : unconfirmed.move(state).orElse(null);
                return next == null
                        ? new Decision(Errors.ELIGIBLE_LEADERS_NOT_AVAILABLE, state)
                        : new Decision(Errors.NONE, next);
            });
        }
        return decisions.result();
    }

    /// Starts a new leader epoch even if the leader stays the same. Otherwise the fetch offsets that the node
    /// reported in the previous epoch could bring it back into the ISR.
    private static PartitionState withoutReplica(
            LeaderAndIsrRules isrRules, Topic topic, PartitionState state, int node) {
        var next = isrRules.withLostReplica(topic, state, node);
        return next.leaderEpoch() > state.leaderEpoch() ? next : next.inNewEpochAfter(state);
    }
}
