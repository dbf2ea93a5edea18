package io.millrace.metadata.controller;

import io.millrace.metadata.command.ReplicaCommand.ElectByLogs;
import io.millrace.metadata.command.ReplicaCommand.RequestComparison;
import io.millrace.metadata.controller.PartitionDecisions.Decision;
import io.millrace.metadata.history.Forks;
import io.millrace.metadata.image.ClusterImage;
import io.millrace.metadata.image.ClusterLevel;
import io.millrace.metadata.image.Fork;
import io.millrace.metadata.image.MetadataRecord;
import io.millrace.metadata.image.MetadataRecord.PartitionChanged;
import io.millrace.metadata.image.PartitionState;
import io.millrace.metadata.image.TopicNameRules;
import java.util.ArrayList;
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
        var elected = decisions.result();
        var records = new ArrayList<>(elected.records());
        if (records.stream().anyMatch(record -> mayLoseSchemas(image, record)))
            records.addAll(Forks.markLossy(image, Fork.Cause.PARTIAL_START));
        return new ControllerResult(records, elected.response());
    }

    /// The only voter elects itself at once. That it starts without other nodes shows only when logs are compared.
    private static boolean mayLoseSchemas(ClusterImage image, MetadataRecord record) {
        return image.properties().voters().size() == 1
                && record instanceof PartitionChanged(var topic, int _, var state)
                && image.topic(topic).orElseThrow().name().equals(TopicNameRules.SCHEMAS)
                && !state.verification().uncompared().isEmpty();
    }
}
