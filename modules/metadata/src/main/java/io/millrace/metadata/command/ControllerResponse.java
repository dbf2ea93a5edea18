package io.millrace.metadata.command;

import io.millrace.metadata.image.ConfigResource;
import io.millrace.metadata.image.DelegationToken;
import io.millrace.metadata.image.PartitionState;
import io.millrace.metadata.image.QuotaEntity;
import io.millrace.metadata.image.Topic;
import io.millrace.metadata.image.TopicPartitionRef;
import io.millrace.model.PartitionId;
import io.millrace.model.Task;
import io.millrace.model.access.Acl;
import java.util.List;
import java.util.Map;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.protocol.Errors;
import org.jspecify.annotations.Nullable;

/// The controller's response to a [ControllerCommand]. Items are in the order of the request; an invalid item does
/// not affect the others.
public sealed interface ControllerResponse {

    /// A task that fails with the message of a refusal, and succeeds with any other response.
    default Task<ControllerResponse> unlessRefused() {
        return this instanceof Refused refused ? Task.failed(refused.message()) : Task.of(this);
    }

    /// The command was rejected without effect; `code` determines whether it can be retried.
    record Refused(Errors code, String message) implements ControllerResponse {}

    /// The command was executed, and has no result.
    record Done() implements ControllerResponse {}

    /// @param id a new node id, never used before; or that of the node registered with the same data directory
    record AssignedNodeId(int id) implements ControllerResponse {}

    /// @param remainingPartitions the number of partitions that the node still leads, because no other replica can
    record ShutdownProgress(int remainingPartitions) implements ControllerResponse {}

    record IsrAltered(List<AlteredIsr> partitions) implements ControllerResponse {

        public IsrAltered {
            partitions = List.copyOf(partitions);
        }
    }

    /// The result of an ISR change. The leader counts the replicas that it wanted to add as ISR members until its
    /// image has a later partition epoch. The only exception is a `state` with the partition epoch of the request:
    /// the change was not applied and never will be.
    ///
    /// @param code  as in Kafka's AlterPartition
    /// @param state the current state, changed or not; null when the partition does not exist
    record AlteredIsr(
            PartitionId partition, Errors code, @Nullable PartitionState state) {}

    record LeadersElected(List<ElectedLeader> partitions) implements ControllerResponse {

        public LeadersElected {
            partitions = List.copyOf(partitions);
        }
    }

    record ElectedLeader(
            TopicPartitionRef partition,
            Errors code,
            @Nullable String message) {}

    record PartitionsReassigned(List<ReassignedPartition> partitions) implements ControllerResponse {

        public PartitionsReassigned {
            partitions = List.copyOf(partitions);
        }
    }

    /// @param code as in Kafka's AlterPartitionReassignments
    record ReassignedPartition(
            TopicPartitionRef partition,
            Errors code,
            @Nullable String message) {}

    record TopicsCreated(List<CreatedTopic> topics) implements ControllerResponse {}

    /// @param topic   the created topic, or as it would be created; null when `code` is an error
    /// @param configs the topic's own settings
    record CreatedTopic(
            String name,
            Errors code,
            @Nullable String message,
            @Nullable Topic topic,
            Map<String, String> configs) {}

    record TopicsDeleted(List<DeletedTopic> topics) implements ControllerResponse {}

    /// @param name null when the topic was requested by an unknown id
    /// @param id   `Uuid.ZERO_UUID` when the topic was requested by an unknown name
    record DeletedTopic(
            @Nullable String name,
            Uuid id,
            Errors code,
            @Nullable String message) {}

    record PartitionsCreated(List<GrownTopic> topics) implements ControllerResponse {}

    record GrownTopic(String name, Errors code, @Nullable String message) {}

    record ConfigsAltered(List<AlteredConfigs> resources) implements ControllerResponse {}

    record AlteredConfigs(
            ConfigResource resource, Errors code, @Nullable String message) {}

    record ScramAltered(List<AlteredScram> users) implements ControllerResponse {

        public ScramAltered {
            users = List.copyOf(users);
        }
    }

    record AlteredScram(String user, Errors code, @Nullable String message) {}

    record QuotasAltered(List<AlteredQuotas> entities) implements ControllerResponse {

        public QuotasAltered {
            entities = List.copyOf(entities);
        }
    }

    record AlteredQuotas(
            QuotaEntity entity, Errors code, @Nullable String message) {}

    /// The deleted ACLs, for each filter.
    record AclsDeleted(List<List<Acl>> byFilter) implements ControllerResponse {

        public AclsDeleted {
            byFilter = byFilter.stream().map(List::copyOf).toList();
        }
    }

    /// The token after the change. If it was deleted, it expires now.
    record DelegationTokenChanged(DelegationToken token) implements ControllerResponse {}

    /// The allocated producer ids, from `first` up to but excluding `first + count`.
    record ProducerIds(long first, int count) implements ControllerResponse {}
}
