package io.millrace.metadata.controller;

import io.millrace.metadata.command.ReplicaCommand.ReportLostReplicas;
import io.millrace.metadata.command.ReplicaCommand.ReportReturnedReplicas;
import io.millrace.metadata.controller.PartitionDecisions.Decision;
import io.millrace.metadata.image.ClusterImage;
import io.millrace.model.PartitionId;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import org.apache.kafka.common.protocol.Errors;

/// Decides what happens to replicas whose log directory is gone: they are neither in the ISR nor eligible leaders
/// any more, even if no other replica has their records. Such a partition has no leader until a replica that has
/// them returns, or somebody requests an unclean election.
final class LostReplicas {

    private LostReplicas() {}

    static ControllerResult report(ClusterImage image, ReportLostReplicas command) {
        var refused = NodeRules.validateIncarnation(image, command.node(), command.incarnation());
        if (refused != null) return ControllerResult.responseOnly(refused);
        var isrRules = new LeaderAndIsrRules(image);
        var decisions = new PartitionDecisions(image);
        for (var id : new LinkedHashSet<>(command.partitions()))
            decisions.add(
                    id,
                    (topic, state) ->
                            new Decision(Errors.NONE, isrRules.withLostReplica(topic, state, command.node())));
        return decisions.result();
    }

    /// The log directory is there again. A replica has all committed records if it was the last one that had them,
    /// and the partition has not changed since: without a leader, no record was committed.
    static ControllerResult restore(ClusterImage image, ReportReturnedReplicas command) {
        var refused = NodeRules.validateIncarnation(image, command.node(), command.incarnation());
        if (refused != null) return ControllerResult.responseOnly(refused);
        var isrRules = new LeaderAndIsrRules(image);
        var decisions = new PartitionDecisions(image);
        var epochs = new LinkedHashMap<PartitionId, Integer>();
        for (var replica : command.replicas()) epochs.put(replica.partition(), replica.partitionEpoch());
        epochs.forEach((id, epoch) -> decisions.add(id, (topic, state) -> {
            boolean isComplete = !state.hasLeader()
                    && state.partitionEpoch() == epoch
                    && state.replicas().contains(command.node());
            return new Decision(
                    Errors.NONE, isComplete ? isrRules.withCompleteReplica(topic, state, command.node()) : state);
        }));
        return decisions.result();
    }
}
