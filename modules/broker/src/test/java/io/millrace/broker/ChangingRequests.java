package io.millrace.broker;

import io.millrace.config.DeadLetterSettings;
import io.millrace.model.access.Acl;
import io.millrace.model.access.Operation;
import io.millrace.model.access.ResourceType;
import io.millrace.wire.PrivateTag;
import java.lang.reflect.ParameterizedType;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import org.apache.kafka.common.acl.AclBindingFilter;
import org.apache.kafka.common.message.CreateAclsRequestData;
import org.apache.kafka.common.message.DeleteAclsRequestData;
import org.apache.kafka.common.message.DeleteGroupsRequestData;
import org.apache.kafka.common.message.InitProducerIdRequestData;
import org.apache.kafka.common.message.LeaveGroupRequestData;
import org.apache.kafka.common.message.OffsetCommitRequestData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.Message;
import org.apache.kafka.common.requests.DeleteAclsRequest;

/// Classifies every API and private field for the audit log. A new API is a change until it is listed here.
/// Private operations are classified by their rows in [OperationTable].
final class ChangingRequests {

    private static final String READS = """
            API_VERSIONS METADATA FETCH OFFSET_FETCH FIND_COORDINATOR OFFSET_FOR_LEADER_EPOCH LIST_OFFSETS
            LIST_GROUPS LIST_TRANSACTIONS LIST_CONFIG_RESOURCES READ_SHARE_GROUP_STATE
            READ_SHARE_GROUP_STATE_SUMMARY LIST_PARTITION_REASSIGNMENTS""";

    private static final String WORK_OF_APPLICATIONS = """
            SASL_HANDSHAKE SASL_AUTHENTICATE PRODUCE JOIN_GROUP SYNC_GROUP HEARTBEAT CONSUMER_GROUP_HEARTBEAT
            STREAMS_GROUP_HEARTBEAT SHARE_GROUP_HEARTBEAT SHARE_FETCH SHARE_ACKNOWLEDGE ADD_PARTITIONS_TO_TXN
            ADD_OFFSETS_TO_TXN TXN_OFFSET_COMMIT END_TXN GET_TELEMETRY_SUBSCRIPTIONS PUSH_TELEMETRY""";

    private static final String ALWAYS_REFUSED = "ADD_RAFT_VOTER REMOVE_RAFT_VOTER UNREGISTER_CONTROLLER";

    /// These ask or answer a question, pass between nodes, or refine a request that its API classifies.
    private static final String NEUTRAL_FIELDS = """
            ONLY_DUPLICATES WRITTEN_AGAIN METADATA_INDEX RELAYED ORIGINAL_TIMESTAMP REFUSED_AFTER_APPEND
            PRODUCER_SNAPSHOT PURGE_POINT SEGMENT_AGE REDRIVE_CHECK REDRIVE_ADDRESSEES REDRIVE_FORMER_ID
            TOPIC_OVERVIEW REPLICA_COUNTS OWN_OFFSET GENERATION READERS_OF LEASE FINISHED SKIPPED_END
            SHARE_STATE IGNORED_HEADERS PROGRESS RECORD_LOCK LAST_ADMINISTRATOR BUILD_VERSION BUILD_COMMIT
            LOG_DIR_STATUS HELD_RECORDS COPIES PARTITION_RECOVERY SCAN READER_GROUP SPLIT_WAITS
            RETENTION_PREVIEW DELETED_ON_REQUEST LISTED_COORDINATORS FAULT_TOLERANCE CLOCK_SKEW WITH_CONTROLLERS ONLY_ROLE
            CLUSTER_DELETE DEMOTION CUT_OFF EMPTY_RANGE SKIPS_HIDDEN SCAN_FIRST UNREAD_TIME DELETED_UNREAD
            REJOIN SPLITS KEEP_ORDER COPIED_TOPIC HONOURED_HEADERS BACKUP_PROBLEM IF_UNDOABLE KEPT_UNTIL""";

    private ChangingRequests() {}

    /// A request that changes something; empty if the API has none.
    static Optional<ApiMessage> of(ApiKeys api) throws ReflectiveOperationException {
        if (api.name().contains("DESCRIBE") || isIn(api, READS, WORK_OF_APPLICATIONS, ALWAYS_REFUSED))
            return Optional.empty();
        return switch (api) {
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

    /// Whether the tag only adds a field to Kafka's own request or response.
    static boolean isField(PrivateTag tag) {
        return isIn(tag, NEUTRAL_FIELDS) || of(tag).isPresent();
    }

    /// A request that the field turns into a change; empty if there is none.
    static Optional<ApiMessage> of(PrivateTag tag) {
        return tag == PrivateTag.OFFSET_RESET ? Optional.of(tag.add(new OffsetCommitRequestData())) : Optional.empty();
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
