package io.millrace.broker.access;

import static io.millrace.broker.access.AccessCheck.none;
import static io.millrace.broker.access.AccessCheck.requiresOfCluster;

import io.millrace.model.access.Operation;
import java.util.EnumMap;
import java.util.Map;
import org.apache.kafka.common.message.HeartbeatRequestData;
import org.apache.kafka.common.message.JoinGroupRequestData;
import org.apache.kafka.common.message.LeaveGroupRequestData;
import org.apache.kafka.common.message.ShareAcknowledgeRequestData;
import org.apache.kafka.common.message.ShareFetchRequestData;
import org.apache.kafka.common.message.SyncGroupRequestData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;

/// The rights that each API needs. An API without an entry cannot be registered.
public final class ApiAccess {

    private static final Map<ApiKeys, AccessCheck<?, ?>> CHECKS = new EnumMap<>(ApiKeys.class);

    static {
        // before the login, and about nothing but the connection
        CHECKS.put(ApiKeys.API_VERSIONS, none());
        CHECKS.put(ApiKeys.SASL_HANDSHAKE, none());
        CHECKS.put(ApiKeys.SASL_AUTHENTICATE, none());
        CHECKS.put(ApiKeys.GET_TELEMETRY_SUBSCRIPTIONS, none());
        CHECKS.put(ApiKeys.PUSH_TELEMETRY, none());

        // the handlers check them: the rights depend on the owner of the token, and owners need none
        CHECKS.put(ApiKeys.CREATE_DELEGATION_TOKEN, none());
        CHECKS.put(ApiKeys.RENEW_DELEGATION_TOKEN, none());
        CHECKS.put(ApiKeys.EXPIRE_DELEGATION_TOKEN, none());
        CHECKS.put(ApiKeys.DESCRIBE_DELEGATION_TOKEN, none());

        // partitions
        CHECKS.put(ApiKeys.PRODUCE, new ProduceCheck());
        CHECKS.put(ApiKeys.FETCH, none()); // the handler checks it, because a fetch session has further partitions
        CHECKS.put(ApiKeys.SHARE_FETCH, GroupChecks.ofMember(ShareFetchRequestData::groupId)); // likewise
        CHECKS.put(ApiKeys.SHARE_ACKNOWLEDGE, GroupChecks.ofMember(ShareAcknowledgeRequestData::groupId));
        CHECKS.put(ApiKeys.LIST_OFFSETS, TopicChecks.LIST_OFFSETS);
        CHECKS.put(ApiKeys.OFFSET_FOR_LEADER_EPOCH, TopicChecks.OFFSET_FOR_LEADER_EPOCH);
        CHECKS.put(ApiKeys.DELETE_RECORDS, TopicChecks.DELETE_RECORDS);
        CHECKS.put(ApiKeys.DESCRIBE_PRODUCERS, TopicChecks.DESCRIBE_PRODUCERS);

        // topics
        CHECKS.put(ApiKeys.METADATA, check(MetadataChecks::metadata));
        CHECKS.put(ApiKeys.DESCRIBE_TOPIC_PARTITIONS, check(MetadataChecks::describeTopicPartitions));
        CHECKS.put(ApiKeys.CREATE_TOPICS, TopicChangeChecks.CREATE_TOPICS);
        CHECKS.put(ApiKeys.DELETE_TOPICS, TopicChangeChecks.DELETE_TOPICS);
        CHECKS.put(ApiKeys.CREATE_PARTITIONS, TopicChecks.CREATE_PARTITIONS);

        // groups
        CHECKS.put(ApiKeys.FIND_COORDINATOR, new CoordinatorCheck());
        CHECKS.put(ApiKeys.JOIN_GROUP, GroupChecks.ofMember(JoinGroupRequestData::groupId));
        CHECKS.put(ApiKeys.SYNC_GROUP, GroupChecks.ofMember(SyncGroupRequestData::groupId));
        CHECKS.put(ApiKeys.HEARTBEAT, GroupChecks.ofMember(HeartbeatRequestData::groupId));
        CHECKS.put(ApiKeys.LEAVE_GROUP, GroupChecks.ofMember(LeaveGroupRequestData::groupId));
        CHECKS.put(ApiKeys.CONSUMER_GROUP_HEARTBEAT, GroupChecks.CONSUMER_GROUP_HEARTBEAT);
        CHECKS.put(ApiKeys.DESCRIBE_GROUPS, GroupChecks.DESCRIBE_GROUPS);
        CHECKS.put(ApiKeys.CONSUMER_GROUP_DESCRIBE, GroupChecks.CONSUMER_GROUP_DESCRIBE);
        CHECKS.put(ApiKeys.SHARE_GROUP_HEARTBEAT, ShareGroupChecks.HEARTBEAT);
        CHECKS.put(ApiKeys.SHARE_GROUP_DESCRIBE, ShareGroupChecks.DESCRIBE);
        CHECKS.put(ApiKeys.STREAMS_GROUP_HEARTBEAT, StreamsGroupChecks.HEARTBEAT);
        CHECKS.put(ApiKeys.STREAMS_GROUP_DESCRIBE, StreamsGroupChecks.DESCRIBE);
        CHECKS.put(ApiKeys.DESCRIBE_SHARE_GROUP_OFFSETS, new ShareOffsetsDescriptionCheck());
        CHECKS.put(ApiKeys.ALTER_SHARE_GROUP_OFFSETS, ShareGroupChecks.ALTER_OFFSETS);
        CHECKS.put(ApiKeys.DELETE_SHARE_GROUP_OFFSETS, ShareGroupChecks.DELETE_OFFSETS);
        CHECKS.put(ApiKeys.LIST_GROUPS, GroupChecks.LIST_GROUPS);
        CHECKS.put(ApiKeys.DELETE_GROUPS, GroupChecks.DELETE_GROUPS);
        CHECKS.put(ApiKeys.OFFSET_COMMIT, OffsetChecks.OFFSET_COMMIT);
        CHECKS.put(ApiKeys.OFFSET_FETCH, new OffsetFetchCheck());
        CHECKS.put(ApiKeys.OFFSET_DELETE, OffsetChecks.OFFSET_DELETE);

        // transactions
        CHECKS.put(ApiKeys.INIT_PRODUCER_ID, TransactionChecks.INIT_PRODUCER_ID);
        CHECKS.put(ApiKeys.ADD_PARTITIONS_TO_TXN, check(TransactionChecks::addPartitions));
        CHECKS.put(ApiKeys.ADD_OFFSETS_TO_TXN, TransactionChecks.ADD_OFFSETS_TO_TXN);
        CHECKS.put(ApiKeys.TXN_OFFSET_COMMIT, OffsetChecks.TXN_OFFSET_COMMIT);
        CHECKS.put(ApiKeys.END_TXN, TransactionChecks.END_TXN);
        CHECKS.put(ApiKeys.WRITE_TXN_MARKERS, TransactionChecks.WRITE_TXN_MARKERS);
        CHECKS.put(ApiKeys.DESCRIBE_TRANSACTIONS, TransactionChecks.DESCRIBE_TRANSACTIONS);
        CHECKS.put(ApiKeys.LIST_TRANSACTIONS, TransactionChecks.LIST_TRANSACTIONS);

        // the state of share groups, sent by brokers
        CHECKS.put(ApiKeys.INITIALIZE_SHARE_GROUP_STATE, requiresOfCluster(Operation.CLUSTER_ACTION));
        CHECKS.put(ApiKeys.READ_SHARE_GROUP_STATE, requiresOfCluster(Operation.CLUSTER_ACTION));
        CHECKS.put(ApiKeys.WRITE_SHARE_GROUP_STATE, requiresOfCluster(Operation.CLUSTER_ACTION));
        CHECKS.put(ApiKeys.DELETE_SHARE_GROUP_STATE, requiresOfCluster(Operation.CLUSTER_ACTION));
        CHECKS.put(ApiKeys.READ_SHARE_GROUP_STATE_SUMMARY, requiresOfCluster(Operation.CLUSTER_ACTION));

        // settings
        CHECKS.put(ApiKeys.DESCRIBE_CONFIGS, ConfigChecks.DESCRIBE_CONFIGS);
        CHECKS.put(ApiKeys.ALTER_CONFIGS, ConfigChecks.ALTER_CONFIGS);
        CHECKS.put(ApiKeys.INCREMENTAL_ALTER_CONFIGS, ConfigChecks.INCREMENTAL_ALTER_CONFIGS);
        CHECKS.put(ApiKeys.LIST_CONFIG_RESOURCES, requiresOfCluster(Operation.DESCRIBE_CONFIGS));
        CHECKS.put(ApiKeys.DESCRIBE_CLIENT_QUOTAS, requiresOfCluster(Operation.DESCRIBE_CONFIGS));
        CHECKS.put(ApiKeys.ALTER_CLIENT_QUOTAS, requiresOfCluster(Operation.ALTER_CONFIGS));

        // the cluster
        CHECKS.put(ApiKeys.DESCRIBE_CLUSTER, none()); // everybody needs the addresses of the brokers
        CHECKS.put(ApiKeys.DESCRIBE_QUORUM, requiresOfCluster(Operation.DESCRIBE));
        CHECKS.put(ApiKeys.DESCRIBE_LOG_DIRS, requiresOfCluster(Operation.DESCRIBE));
        CHECKS.put(ApiKeys.ALTER_REPLICA_LOG_DIRS, requiresOfCluster(Operation.ALTER));
        CHECKS.put(ApiKeys.LIST_PARTITION_REASSIGNMENTS, requiresOfCluster(Operation.DESCRIBE));
        CHECKS.put(ApiKeys.ALTER_PARTITION_REASSIGNMENTS, requiresOfCluster(Operation.ALTER));
        CHECKS.put(ApiKeys.ELECT_LEADERS, requiresOfCluster(Operation.ALTER));
        CHECKS.put(ApiKeys.UPDATE_FEATURES, requiresOfCluster(Operation.ALTER));
        CHECKS.put(ApiKeys.UNREGISTER_BROKER, requiresOfCluster(Operation.ALTER));
        CHECKS.put(ApiKeys.UNREGISTER_CONTROLLER, requiresOfCluster(Operation.ALTER));
        CHECKS.put(ApiKeys.ADD_RAFT_VOTER, requiresOfCluster(Operation.ALTER));
        CHECKS.put(ApiKeys.REMOVE_RAFT_VOTER, requiresOfCluster(Operation.ALTER));

        // users and ACLs
        CHECKS.put(ApiKeys.DESCRIBE_USER_SCRAM_CREDENTIALS, requiresOfCluster(Operation.DESCRIBE));
        CHECKS.put(ApiKeys.ALTER_USER_SCRAM_CREDENTIALS, requiresOfCluster(Operation.ALTER));
        CHECKS.put(ApiKeys.DESCRIBE_ACLS, requiresOfCluster(Operation.DESCRIBE));
        CHECKS.put(ApiKeys.CREATE_ACLS, requiresOfCluster(Operation.ALTER));
        CHECKS.put(ApiKeys.DELETE_ACLS, requiresOfCluster(Operation.ALTER));
    }

    private ApiAccess() {}

    /// The check of an API. Its message classes are those of the API.
    ///
    /// @throws IllegalArgumentException if it is not known which rights the API needs
    @SuppressWarnings("unchecked")
    public static AccessCheck<ApiMessage, ApiMessage> of(ApiKeys api) {
        var check = CHECKS.get(api);
        if (check == null) throw new IllegalArgumentException("add the permissions that API " + api.name + " needs");
        return (AccessCheck<ApiMessage, ApiMessage>) check;
    }

    /// Lets the compiler find the message classes of a method.
    private static <Q extends ApiMessage, R extends ApiMessage> AccessCheck<Q, R> check(AccessCheck<Q, R> check) {
        return check;
    }
}
