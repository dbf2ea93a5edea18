package io.millrace.broker;

import io.millrace.config.DeadLetterSettings;
import io.millrace.link.query.LinkQuery;
import io.millrace.link.query.LinkQueryField;
import io.millrace.metadata.image.Export;
import io.millrace.metadata.image.OwnerCodec;
import io.millrace.metadata.link.LinkCodec;
import io.millrace.metadata.storage.StorageCodec;
import io.millrace.model.access.Acl;
import io.millrace.model.access.Operation;
import io.millrace.model.access.ResourceType;
import io.millrace.model.link.LinkRequest;
import io.millrace.model.owner.OwnedObject;
import io.millrace.model.owner.OwnerChange;
import io.millrace.model.storage.StorageQuery;
import io.millrace.wire.PrivateTag;
import java.lang.reflect.ParameterizedType;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.acl.AclBindingFilter;
import org.apache.kafka.common.message.CreateAclsRequestData;
import org.apache.kafka.common.message.DeleteAclsRequestData;
import org.apache.kafka.common.message.DeleteGroupsRequestData;
import org.apache.kafka.common.message.IncrementalAlterConfigsRequestData;
import org.apache.kafka.common.message.InitProducerIdRequestData;
import org.apache.kafka.common.message.LeaveGroupRequestData;
import org.apache.kafka.common.message.ListPartitionReassignmentsRequestData;
import org.apache.kafka.common.message.OffsetCommitRequestData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.Message;
import org.apache.kafka.common.requests.DeleteAclsRequest;

/// Classifies every API and private field for the audit log. A new one is a change until it is listed here.
final class ChangingRequests {

    private static final String READS = """
            API_VERSIONS METADATA FETCH OFFSET_FETCH FIND_COORDINATOR OFFSET_FOR_LEADER_EPOCH LIST_OFFSETS
            LIST_GROUPS LIST_TRANSACTIONS LIST_CONFIG_RESOURCES READ_SHARE_GROUP_STATE
            READ_SHARE_GROUP_STATE_SUMMARY""";

    private static final String WORK_OF_APPLICATIONS = """
            SASL_HANDSHAKE SASL_AUTHENTICATE PRODUCE JOIN_GROUP SYNC_GROUP HEARTBEAT CONSUMER_GROUP_HEARTBEAT
            STREAMS_GROUP_HEARTBEAT SHARE_GROUP_HEARTBEAT SHARE_FETCH SHARE_ACKNOWLEDGE ADD_PARTITIONS_TO_TXN
            ADD_OFFSETS_TO_TXN TXN_OFFSET_COMMIT END_TXN GET_TELEMETRY_SUBSCRIPTIONS PUSH_TELEMETRY""";

    private static final String ALWAYS_REFUSED = "ADD_RAFT_VOTER REMOVE_RAFT_VOTER UNREGISTER_CONTROLLER";

    /// These ask or answer a question, pass between nodes, or refine a request that its API classifies.
    private static final String NEUTRAL_FIELDS = """
            ONLY_DUPLICATES WRITTEN_AGAIN
            METADATA_INDEX RELAYED ORIGINAL_TIMESTAMP REFUSED_AFTER_APPEND PRODUCER_SNAPSHOT PURGE_POINT SEGMENT_AGE
            DELAYED_RECORDS REDRIVE_CHECK REDRIVE_ADDRESSEES REDRIVE_FORMER_ID TOPIC_OVERVIEW REPLICA_COUNTS
            GROUP_POSITIONS OWN_OFFSET GENERATION OTHER_READERS READERS_OF LEASE DELIVERY_COUNTS DEAD_LETTER_TOPIC
            FINISHED TOPIC_USE SKIPPED_END SHARE_STATE IGNORED_HEADERS PROGRESS RECORD_LOCK CUT LAST_ADMINISTRATOR
            ACCESS_QUESTION BUILD_VERSION BUILD_COMMIT LOG_DIR_STATUS HELD_RECORDS COPIES PARTITION_RECOVERY
            SCAN READER_GROUP CANDIDATE_GROUPS SPLIT_WAITS
            OFFSET_LOOKUPS DELETED_ON_REQUEST LISTED_COORDINATORS FAULT_TOLERANCE CLOCK_SKEW
            BALANCE_PLAN WITH_CONTROLLERS ONLY_ROLE CLIENTS CONDITIONS READERS CLUSTER_DELETE DEMOTION CUT_OFF
            EMPTY_RANGE SKIPS_HIDDEN SCAN_FIRST
            UNREAD_TIME
            DELETED_UNREAD REJOIN SPLITS KEEP_ORDER KEYS COPIED_TOPIC BACKUP_PROBLEM SHARE_CAPACITY""";

    private ChangingRequests() {}

    /// A request that changes something; empty if the API has none.
    static Optional<ApiMessage> of(ApiKeys api) throws ReflectiveOperationException {
        if (api.name().contains("DESCRIBE") || isIn(api, READS, WORK_OF_APPLICATIONS, ALWAYS_REFUSED))
            return Optional.empty();
        return switch (api) {
            case LIST_PARTITION_REASSIGNMENTS -> of(PrivateTag.LINK);
            case OFFSET_COMMIT -> of(PrivateTag.OFFSET_RESET);
            case INIT_PRODUCER_ID ->
                Optional.of(new InitProducerIdRequestData()
                        .setTransactionalId("dlq.a" + DeadLetterSettings.REDRIVE_SUFFIX));
            case LEAVE_GROUP ->
                Optional.of(new LeaveGroupRequestData()
                        .setMembers(List.of(new LeaveGroupRequestData.MemberIdentity()
                                .setReason("member was removed by an admin"))));
            case CREATE_ACLS ->
                Optional.of(new CreateAclsRequestData()
                        .setCreations(List.of(new CreateAclsRequestData.AclCreation()
                                .setResourceType(ResourceType.TOPIC.code())
                                .setOperation(Operation.READ.code())
                                .setPermissionType(Acl.Permission.DENY.code()))));
            case DELETE_ACLS ->
                Optional.of(new DeleteAclsRequestData()
                        .setFilters(List.of(DeleteAclsRequest.deleteAclsFilter(AclBindingFilter.ANY))));
            case DELETE_GROUPS -> Optional.of(new DeleteGroupsRequestData().setGroupsNames(List.of("a")));
            default -> Optional.of(withItems(api.messageType.newRequest()));
        };
    }

    /// A request that the field turns into a change; empty if there is none.
    static Optional<ApiMessage> of(PrivateTag tag) {
        if (isIn(tag, NEUTRAL_FIELDS)) return Optional.empty();
        var carrier = new ListPartitionReassignmentsRequestData();
        return Optional.of(
                switch (tag) {
                    case OFFSET_RESET -> tag.add(new OffsetCommitRequestData());
                    case OWNERS ->
                        tag.add(
                                OwnerCodec.encodeChanges(List.of(new OwnerChange(OwnedObject.topic("a"), "", null))),
                                new IncrementalAlterConfigsRequestData());
                    case STORAGE -> tag.add(StorageCodec.encode(new StorageQuery.Flush(7)), carrier);
                    case LINK -> tag.add(LinkCodec.encode(new LinkRequest.Delete("a")), carrier);
                    case LINK_QUERY ->
                        LinkQueryField.request(new LinkQuery.SetExports(new TreeMap<>(Map.of(
                                Uuid.ONE_UUID, new Export(Uuid.ONE_UUID, "c", 1, Export.Fence.HOLDING, List.of())))));
                    default -> throw new AssertionError("does a request with the field " + tag + " change something?");
                });
    }

    /// Adds an item to each list of structures.
    private static <M> M withItems(M message) throws ReflectiveOperationException {
        for (var getter : message.getClass().getDeclaredMethods()) {
            if (!Collection.class.isAssignableFrom(getter.getReturnType())) continue;
            var list = getter.getReturnType() == List.class
                    ? getter.getGenericReturnType()
                    : getter.getReturnType().getGenericSuperclass();
            var item = (Class<?>) ((ParameterizedType) list).getActualTypeArguments()[0];
            if (Message.class.isAssignableFrom(item))
                Collection.class
                        .getMethod("add", Object.class)
                        .invoke(
                                getter.invoke(message),
                                withItems(item.getConstructor().newInstance()));
        }
        return message;
    }

    private static boolean isIn(Enum<?> value, String... lists) {
        return List.of(String.join(" ", lists).split("\\s+", -1)).contains(value.name());
    }
}
