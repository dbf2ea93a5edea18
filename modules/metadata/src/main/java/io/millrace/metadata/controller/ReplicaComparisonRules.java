package io.millrace.metadata.controller;

import io.millrace.metadata.controller.PartitionDecisions.Decision;
import io.millrace.metadata.controller.ReplicaCommand.ElectByLogs;
import io.millrace.metadata.controller.ReplicaCommand.RequestComparison;
import io.millrace.metadata.image.ClusterImage;
import io.millrace.metadata.image.ClusterLevel;
import io.millrace.metadata.image.PartitionState;
import java.util.LinkedHashSet;
import org.apache.kafka.common.protocol.Errors;

/// Decides the commands that begin and end a [ReplicaComparison].
final class ReplicaComparisonRules {

    private ReplicaComparisonRules() {}

    /// The logs must not grow while they are compared, so the leader loses its role first.
    static ControllerResult request(ClusterImage image, RequestComparison command) {
        if (!image.level().includes(ClusterLevel.VERIFIED_REPLICAS))
            return ControllerResult.refused(Errors.UNSUPPORTED_VERSION, "logs are compared after `cluster upgrade`");
        var isrRules = new LeaderAndIsrRules(image);
        var decisions = new PartitionDecisions(image);
        for (var disputed : new LinkedHashSet<>(command.partitions())) {
            int epoch = disputed.leaderEpoch();
            decisions.add(disputed.partition(), (topic, state) -> {
                if (epoch < state.leaderEpoch()) return new Decision(Errors.FENCED_LEADER_EPOCH, state);
                if (epoch > state.leaderEpoch())
                    return new Decision(Errors.NONE, SkippedEpochs.skip(state.inEpoch(epoch), 0));
                return new Decision(Errors.NONE, isrRules.withUnverified(topic, state, state.replicas()));
            });
        }
        return decisions.result();
    }

    static ControllerResult elect(ClusterImage image, ElectByLogs command) {
        var isrRules = new LeaderAndIsrRules(image);
        var decisions = new PartitionDecisions(image);
        for (var result : command.partitions()) {
            decisions.add(result.partition(), (topic, state) -> {
                if (state.partitionEpoch() != result.partitionEpoch())
                    return new Decision(Errors.INVALID_UPDATE_VERSION, state);
                if (result.leader() != PartitionState.NO_LEADER
                        && !isrRules.eligibility().isLive(result.leader()))
                    return new Decision(Errors.INELIGIBLE_REPLICA, state);
                return new Decision(Errors.NONE, isrRules.withComparedLogs(topic, state, result));
            });
        }
        return decisions.result();
    }
}
