package io.millrace.broker.audit;

import io.millrace.broker.security.AclFields;
import io.millrace.metadata.image.ClusterImage;
import io.millrace.metadata.image.Topic;
import io.millrace.request.login.DelegationTokenSecrets;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Locale;
import java.util.function.Function;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.acl.AclPermissionType;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.message.AlterClientQuotasRequestData;
import org.apache.kafka.common.message.AlterConfigsRequestData;
import org.apache.kafka.common.message.AlterPartitionReassignmentsRequestData;
import org.apache.kafka.common.message.AlterReplicaLogDirsRequestData;
import org.apache.kafka.common.message.AlterShareGroupOffsetsRequestData;
import org.apache.kafka.common.message.AlterUserScramCredentialsRequestData;
import org.apache.kafka.common.message.CreateAclsRequestData;
import org.apache.kafka.common.message.CreateAclsRequestData.AclCreation;
import org.apache.kafka.common.message.CreateDelegationTokenRequestData;
import org.apache.kafka.common.message.CreatePartitionsRequestData;
import org.apache.kafka.common.message.CreateTopicsRequestData;
import org.apache.kafka.common.message.DeleteAclsRequestData;
import org.apache.kafka.common.message.DeleteAclsRequestData.DeleteAclsFilter;
import org.apache.kafka.common.message.DeleteGroupsRequestData;
import org.apache.kafka.common.message.DeleteRecordsRequestData;
import org.apache.kafka.common.message.DeleteShareGroupOffsetsRequestData;
import org.apache.kafka.common.message.DeleteShareGroupStateRequestData;
import org.apache.kafka.common.message.DeleteTopicsRequestData;
import org.apache.kafka.common.message.ElectLeadersRequestData;
import org.apache.kafka.common.message.ExpireDelegationTokenRequestData;
import org.apache.kafka.common.message.FetchRequestData;
import org.apache.kafka.common.message.IncrementalAlterConfigsRequestData;
import org.apache.kafka.common.message.InitProducerIdRequestData;
import org.apache.kafka.common.message.InitializeShareGroupStateRequestData;
import org.apache.kafka.common.message.LeaveGroupRequestData;
import org.apache.kafka.common.message.OffsetCommitRequestData;
import org.apache.kafka.common.message.OffsetDeleteRequestData;
import org.apache.kafka.common.message.ProduceRequestData;
import org.apache.kafka.common.message.RenewDelegationTokenRequestData;
import org.apache.kafka.common.message.UnregisterBrokerRequestData;
import org.apache.kafka.common.message.UpdateFeaturesRequestData;
import org.apache.kafka.common.message.WriteShareGroupStateRequestData;
import org.apache.kafka.common.message.WriteTxnMarkersRequestData;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.resource.PatternType;
import org.apache.kafka.common.resource.ResourceType;
import org.apache.kafka.common.utils.Utils;
import org.jspecify.annotations.Nullable;

/// The names of what a request changes or reads. Values are left out, because they can be secrets.
final class AuditedNames {

    private AuditedNames() {}

    /// Empty if the request changes nothing, or is of no API that [AuditLog] covers.
    ///
    /// @param image has the names of the topics that are given by id
    static List<String> of(ApiMessage request, ClusterImage image) {
        return switch (request) {
            case CreateTopicsRequestData r when !r.validateOnly() -> names(r.topics(), topic -> topic(topic.name()));
            case CreatePartitionsRequestData r
            when !r.validateOnly() -> names(r.topics(), topic -> topic(topic.name()));
            case DeleteTopicsRequestData r -> deletedTopics(r, image);
            case DeleteRecordsRequestData r -> names(r.topics(), topic -> topic(topic.name()));
            case AlterReplicaLogDirsRequestData r ->
                names(r.dirs().stream().flatMap(dir -> dir.topics().stream()).toList(), topic -> topic(topic.name()));
            case AlterPartitionReassignmentsRequestData r -> names(r.topics(), topic -> topic(topic.name()));
            case ElectLeadersRequestData r ->
                r.topicPartitions() == null
                        ? List.of("all topics")
                        : names(r.topicPartitions(), topic -> topic(topic.topic()));
            case AlterConfigsRequestData r
            when !r.validateOnly() ->
                names(
                        r.resources(),
                        resource -> config(
                                resource.resourceType(),
                                resource.resourceName(),
                                names(resource.configs(), config -> config.name())));
            case IncrementalAlterConfigsRequestData r
            when !r.validateOnly() ->
                names(
                        r.resources(),
                        resource -> config(
                                resource.resourceType(),
                                resource.resourceName(),
                                names(resource.configs(), config -> config.name())));
            case AlterClientQuotasRequestData r when !r.validateOnly() -> names(r.entries(), AuditedNames::quota);
            case AlterUserScramCredentialsRequestData r -> users(r);
            case CreateAclsRequestData r -> names(r.creations(), AuditedNames::rule);
            case DeleteAclsRequestData r -> names(r.filters(), AuditedNames::rules);
            case CreateDelegationTokenRequestData r ->
                List.of("token of " + (Utils.isBlank(r.ownerPrincipalName()) ? "the client" : r.ownerPrincipalName()));
            case RenewDelegationTokenRequestData r -> token(r.hmac());
            case ExpireDelegationTokenRequestData r -> token(r.hmac());
            case DeleteGroupsRequestData r -> names(r.groupsNames(), AuditedNames::group);
            case OffsetDeleteRequestData r -> List.of(group(r.groupId()));
            case AlterShareGroupOffsetsRequestData r -> List.of(group(r.groupId()));
            case DeleteShareGroupOffsetsRequestData r -> List.of(group(r.groupId()));
            case UnregisterBrokerRequestData r -> List.of("node " + r.brokerId());
            case UpdateFeaturesRequestData r
            when !r.validateOnly() -> names(r.featureUpdates(), update -> "feature " + update.feature());
            case ProduceRequestData r ->
                names(r.topicData(), topic -> topic(topic.name().isEmpty() ? topic.topicId() : topic.name()));
            case FetchRequestData r ->
                names(r.topics(), topic -> topic(topic.topic().isEmpty() ? topic.topicId() : topic.topic()));
            case OffsetCommitRequestData r -> offsets(r, image);
            case LeaveGroupRequestData r -> List.of(group(r.groupId()));
            case InitProducerIdRequestData r -> List.of("transactional id " + r.transactionalId());
            case WriteTxnMarkersRequestData r ->
                names(r.markers(), marker -> "transaction of producer " + marker.producerId());
            case InitializeShareGroupStateRequestData r -> List.of(group(r.groupId()));
            case WriteShareGroupStateRequestData r -> List.of(group(r.groupId()));
            case DeleteShareGroupStateRequestData r -> List.of(group(r.groupId()));
            default -> List.of();
        };
    }

    private static <T> List<String> names(Collection<T> items, Function<T, String> name) {
        return items.stream().map(name).toList();
    }

    /// @param nameOrId newer versions of some APIs have the id of the topic instead of its name
    static String topic(Object nameOrId) {
        return "topic " + nameOrId;
    }

    /// An id means nothing to the reader of the log, least of all after the topic's deletion.
    private static String topic(@Nullable String name, Uuid id, ClusterImage image) {
        if (name != null && !name.isEmpty()) return topic(name);
        return topic(image.readableTopic(id).map(Topic::name).orElse(id.toString()));
    }

    static String group(String id) {
        return "group " + id;
    }

    /// For example `User:billing may read topic orders`. An invalid rule, which is refused, has only names.
    private static String rule(AclCreation acl) {
        return AclFields.problem(acl).isEmpty()
                ? AclFields.acl(acl).toString()
                : "rule for " + acl.principal() + " on " + acl.resourceName();
    }

    /// What selects the rules, in Kafka's terms.
    private static String rules(DeleteAclsFilter filter) {
        return "rules for %s on %s: permission %s, operation %s, type %s, pattern %s"
                .formatted(
                        orAny(filter.principalFilter()),
                        orAny(filter.resourceNameFilter()),
                        word(AclPermissionType.fromCode(filter.permissionType())),
                        word(AclOperation.fromCode(filter.operation())),
                        word(ResourceType.fromCode(filter.resourceTypeFilter())),
                        word(PatternType.fromCode(filter.patternTypeFilter())));
    }

    private static String word(Enum<?> value) {
        return value.name().toLowerCase(Locale.ROOT);
    }

    private static String orAny(@Nullable String name) {
        return name == null ? "any" : name;
    }

    private static List<String> deletedTopics(DeleteTopicsRequestData request, ClusterImage image) {
        var topics = new ArrayList<>(names(request.topicNames(), AuditedNames::topic));
        for (var topic : request.topics()) topics.add(topic(topic.name(), topic.topicId(), image));
        return topics;
    }

    private static String config(byte type, String name, List<String> settings) {
        var kind = ConfigResource.Type.forId(type).name().toLowerCase(Locale.ROOT);
        return "%s %s: %s".formatted(kind, name.isEmpty() ? "default" : name, String.join(", ", settings));
    }

    private static String quota(AlterClientQuotasRequestData.EntryData entry) {
        var entity = names(
                entry.entity(),
                part -> part.entityType() + " " + (part.entityName() == null ? "default" : part.entityName()));
        return String.join(", ", entity) + ": " + String.join(", ", names(entry.ops(), edit -> edit.key()));
    }

    private static List<String> users(AlterUserScramCredentialsRequestData request) {
        var users = new ArrayList<>(names(request.upsertions(), user -> "password of user " + user.name()));
        users.addAll(names(request.deletions(), user -> "user " + user.name()));
        return users;
    }

    private static List<String> offsets(OffsetCommitRequestData request, ClusterImage image) {
        var names = new ArrayList<>(List.of(group(request.groupId())));
        for (var topic : request.topics()) names.add(topic(topic.name(), topic.topicId(), image));
        return names;
    }

    private static List<String> token(byte[] secret) {
        return List.of("a delegation token"
                + DelegationTokenSecrets.claimedId(secret).map(id -> ", " + id).orElse(""));
    }
}
