package io.millrace.metadata.controller;

import io.millrace.metadata.command.ControllerResponse.PartitionsReassigned;
import io.millrace.metadata.command.ControllerResponse.ReassignedPartition;
import io.millrace.metadata.command.ReplicaCommand.ReassignPartitions;
import io.millrace.metadata.command.ReplicaCommand.Reassignment;
import io.millrace.metadata.image.ClusterImage;
import io.millrace.metadata.image.ClusterLevel;
import io.millrace.metadata.image.MetadataRecord;
import io.millrace.metadata.image.MetadataRecord.PartitionChanged;
import io.millrace.metadata.image.PartitionState;
import io.millrace.metadata.image.TopicPartitionRef;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import org.apache.kafka.common.protocol.Errors;

/// Decides when a reassignment starts, is cancelled, and completes, with the error codes of Kafka's
/// AlterPartitionReassignments.
///
/// A partition keeps its replicas and gets the new ones in addition. When those are in the ISR,
/// [LeaderAndIsrRules] removes the replicas that leave, in the same step. So the reassignment is entirely in the
/// image: any later controller continues it.
///
/// Invariant: a reassignment never leaves a partition with fewer replicas in sync than it would have without, nor
/// with fewer than produce requests need. Committed records stay on `min.insync.replicas` nodes, or on all target
/// replicas if those are fewer: also when other replicas fail, the loss of one more disk must not lose them.
final class ReassignmentRules {

    private final ClusterImage image;
    private final LeaderAndIsrRules isrRules;
    private final ReplicaPlacement placement;
    private final List<MetadataRecord> records = new ArrayList<>();

    private ReassignmentRules(ClusterImage image) {
        this.image = image;
        this.isrRules = new LeaderAndIsrRules(image);
        this.placement = new ReplicaPlacement(image, 0);
    }

    static ControllerResult reassign(ClusterImage image, ReassignPartitions command) {
        if (!image.level().includes(ClusterLevel.REASSIGNMENT))
            return ControllerResult.refused(
                    Errors.UNSUPPORTED_VERSION,
                    "Replicas cannot be moved until the upgrade of the cluster is complete: when all nodes run the"
                            + " new release, type `millrace cluster upgrade`.");
        var rules = new ReassignmentRules(image);
        var results = new ArrayList<ReassignedPartition>();
        var duplicates = DuplicateItems.find(
                command.partitions().stream().map(Reassignment::partition).toList());
        for (var reassignment : command.partitions()) {
            if (duplicates.contains(reassignment.partition())) continue;
            results.add(rules.reassign(reassignment, command.mayChangeFactor()));
        }
        duplicates.forEach(partition ->
                results.add(new ReassignedPartition(partition, Errors.INVALID_REQUEST, "Duplicate partition.")));
        return new ControllerResult(rules.records, new PartitionsReassigned(results));
    }

    /// Whether nothing is left to do but to remove the replicas that leave.
    ///
    /// @param minBefore how many replicas must be in sync for the high watermark to advance now
    /// @param minAfter  the same with the target replicas only
    static boolean isComplete(PartitionState state, int minBefore, int minAfter) {
        if (!state.isReassigning() || !state.inSync().containsAll(state.adding())) return false;
        if (state.removing().isEmpty()) return true;
        var target = state.target();
        int originalInSync = count(state.inSync(), state.original());
        if (count(state.inSync(), target) < Math.max(minAfter, Math.min(target.size(), originalInSync))) return false;
        var complete = LeaderAndIsrRules.completeReplicas(state);
        int copies = Math.min(minBefore, complete.size());
        return count(complete, target) >= Math.min(target.size(), copies);
    }

    private static int count(Collection<Integer> ids, List<Integer> replicas) {
        return (int) ids.stream().filter(replicas::contains).count();
    }

    private ReassignedPartition reassign(Reassignment reassignment, boolean mayChangeFactor) {
        var partition = reassignment.partition();
        var topic = image.topic(partition.topic()).orElse(null);
        if (topic == null)
            return failed(partition, Errors.UNKNOWN_TOPIC_OR_PARTITION, "No such topic as " + partition.topic());
        var state = topic.partition(partition.partition()).orElse(null);
        if (state == null)
            return failed(
                    partition,
                    Errors.UNKNOWN_TOPIC_OR_PARTITION,
                    "No such partition as " + partition.topic() + "-" + partition.partition());
        var target = reassignment.target();
        if (target == null) {
            if (!state.isReassigning())
                return failed(
                        partition, Errors.NO_REASSIGNMENT_IN_PROGRESS, Errors.NO_REASSIGNMENT_IN_PROGRESS.message());
            target = state.original();
        } else {
            var error = placement.validate(target, state.replicas(), ReplicaPlacement.ANY_FACTOR);
            if (error != null) return failed(partition, Errors.INVALID_REPLICA_ASSIGNMENT, error);
            int factor = state.target().size();
            if (!mayChangeFactor && target.size() != factor)
                return failed(
                        partition,
                        Errors.INVALID_REPLICATION_FACTOR,
                        "The replication factor is changed from " + factor + " to " + target.size());
        }
        var next = isrRules.withReplicas(topic, state, state.original(), target);
        if (!next.equals(state)) records.add(new PartitionChanged(topic.id(), partition.partition(), next));
        return new ReassignedPartition(partition, Errors.NONE, null);
    }

    private static ReassignedPartition failed(TopicPartitionRef partition, Errors code, String message) {
        return new ReassignedPartition(partition, code, message);
    }
}
