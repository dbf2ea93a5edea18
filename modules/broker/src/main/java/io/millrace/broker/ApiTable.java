package io.millrace.broker;

import io.millrace.broker.access.AccessCheck;
import io.millrace.broker.access.ApiAccess;
import io.millrace.broker.activity.ClientRecorder;
import io.millrace.broker.activity.OffsetLookupRecorder;
import io.millrace.broker.admin.AlterClientQuotasHandler;
import io.millrace.broker.admin.AlterConfigsHandlers;
import io.millrace.broker.admin.AlterPartitionReassignmentsHandler;
import io.millrace.broker.admin.AlterReplicaLogDirsHandler;
import io.millrace.broker.admin.CreatePartitionsHandler;
import io.millrace.broker.admin.CreateTopicsHandler;
import io.millrace.broker.admin.DeleteRecordsHandler;
import io.millrace.broker.admin.DeleteTopicsHandler;
import io.millrace.broker.admin.DescribeClientQuotasHandler;
import io.millrace.broker.admin.DescribeClusterHandler;
import io.millrace.broker.admin.DescribeConfigsHandler;
import io.millrace.broker.admin.DescribeLogDirsHandler;
import io.millrace.broker.admin.DescribeProducersHandler;
import io.millrace.broker.admin.DescribeQuorumHandler;
import io.millrace.broker.admin.DescribeTopicPartitionsHandler;
import io.millrace.broker.admin.ElectLeadersHandler;
import io.millrace.broker.admin.ListConfigResourcesHandler;
import io.millrace.broker.admin.ListPartitionReassignmentsHandler;
import io.millrace.broker.admin.MetadataHandler;
import io.millrace.broker.admin.OwnerHandlers;
import io.millrace.broker.admin.SecuritySettingChanges;
import io.millrace.broker.admin.UnregisterBrokerHandler;
import io.millrace.broker.admin.UpdateFeaturesHandler;
import io.millrace.broker.admin.VoterHandlers;
import io.millrace.broker.fetch.FetchHandler;
import io.millrace.broker.fetch.ListOffsetsHandler;
import io.millrace.broker.fetch.OffsetForLeaderEpochHandler;
import io.millrace.broker.group.api.AlterShareGroupOffsetsHandler;
import io.millrace.broker.group.api.ConsumerGroupDescribeHandler;
import io.millrace.broker.group.api.ConsumerGroupHeartbeatHandler;
import io.millrace.broker.group.api.DeleteGroupsHandler;
import io.millrace.broker.group.api.DeleteShareGroupOffsetsHandler;
import io.millrace.broker.group.api.DescribeGroupsHandler;
import io.millrace.broker.group.api.DescribeShareGroupOffsetsHandler;
import io.millrace.broker.group.api.HeartbeatHandler;
import io.millrace.broker.group.api.JoinGroupHandler;
import io.millrace.broker.group.api.LeaveGroupHandler;
import io.millrace.broker.group.api.ListGroupsHandler;
import io.millrace.broker.group.api.MovingGroupCheck;
import io.millrace.broker.group.api.OffsetCommitHandler;
import io.millrace.broker.group.api.OffsetDeleteHandler;
import io.millrace.broker.group.api.OffsetFetchHandler;
import io.millrace.broker.group.api.ShareGroupDescribeHandler;
import io.millrace.broker.group.api.ShareGroupHeartbeatHandler;
import io.millrace.broker.group.api.StreamsGroupDescribeHandler;
import io.millrace.broker.group.api.StreamsGroupHeartbeatHandler;
import io.millrace.broker.group.api.SyncGroupHandler;
import io.millrace.broker.group.api.TxnOffsetCommitHandler;
import io.millrace.broker.operation.Dispatch;
import io.millrace.broker.operation.OperationRow;
import io.millrace.broker.produce.ProduceHandler;
import io.millrace.broker.push.PushHandler;
import io.millrace.broker.security.AclHandlers;
import io.millrace.broker.security.AlterScramCredentialsHandler;
import io.millrace.broker.security.DelegationTokenHandlers;
import io.millrace.broker.security.LastAdministratorCheck;
import io.millrace.broker.security.RedriveCheckHandler;
import io.millrace.broker.security.SaslHandlers;
import io.millrace.broker.security.ScramCredentialsHandler;
import io.millrace.broker.split.SplitRuntime;
import io.millrace.broker.telemetry.TelemetryHandlers;
import io.millrace.broker.txn.AddOffsetsToTxnHandler;
import io.millrace.broker.txn.AddPartitionsToTxnHandler;
import io.millrace.broker.txn.DescribeTransactionsHandler;
import io.millrace.broker.txn.EndTxnHandler;
import io.millrace.broker.txn.InitProducerIdHandler;
import io.millrace.broker.txn.ListTransactionsHandler;
import io.millrace.broker.txn.ProducerIdOnDemand;
import io.millrace.broker.txn.WriteTxnMarkersHandler;
import io.millrace.metadata.image.ClusterImage;
import io.millrace.model.Promise;
import io.millrace.net.Loop;
import io.millrace.queue.api.ShareAcknowledgeHandler;
import io.millrace.queue.api.ShareFetchHandler;
import io.millrace.queue.delivery.ShareDeliveries;
import io.millrace.queue.sharestate.ShareStateHandlers;
import io.millrace.replica.LeaderLogCheck;
import io.millrace.replica.NoticeHandler;
import io.millrace.replica.Shard;
import io.millrace.request.AccessDecisions;
import io.millrace.request.ApiHandler;
import io.millrace.request.FileTaskRunner;
import io.millrace.request.RequestContext;
import io.millrace.request.RequestQueue;
import io.millrace.request.SequentialHandler;
import io.millrace.request.ShareGroupLevelCheck;
import io.millrace.request.coordinator.FindCoordinatorHandler;
import io.millrace.rpc.PeerApi;
import io.millrace.rpc.PeerHandler;
import io.millrace.wire.PrivateTag;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Function;
import org.apache.kafka.common.message.CreateTopicsRequestData;
import org.apache.kafka.common.message.CreateTopicsResponseData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;
import org.jspecify.annotations.Nullable;

/// All Kafka APIs that this broker supports, with their versions and handlers, in the order of their API keys.
/// The ApiVersions response is made from this table; there is no other list.
///
/// Some of these APIs also carry the operations of [OperationTable].
public final class ApiTable {

    /// An API, the supported versions and the handler.
    ///
    /// @param access     the check of the client's permissions
    /// @param operations the private operations that the API carries
    public record Row(
            ApiKeys api,
            short minVersion,
            short maxVersion,
            AccessCheck<ApiMessage, ApiMessage> access,
            ApiHandler<ApiMessage, ApiMessage> handler,
            List<OperationRow<?, ?, ?, ?>> operations) {

        boolean supports(short version) {
            return minVersion <= version && version <= maxVersion;
        }

        /// Finds out who handles a request. For another node, which may do everything, the result needs no check.
        Dispatch dispatch(ApiMessage request) {
            return Dispatch.of(request, operations, handler);
        }

        /// Handles a request of a client, as far as the client has the rights for it.
        Promise<ApiMessage> handle(
                RequestContext context, ApiMessage request, Dispatch dispatch, AccessDecisions decisions) {
            context.limitAccess(decisions);
            return access.handle(context, request, dispatch);
        }
    }

    private final Map<ApiKeys, Row> rows = new EnumMap<>(ApiKeys.class);

    private final OperationTable operations;

    /// By event loop.
    private final List<AccessDecisions> accessDecisions;

    private final FetchHandler fetchHandler;
    private final PushHandler pushHandler;
    private final NoticeHandler noticeHandler;
    private final LeaderLogCheck logCheck;
    private final ClientRecorder clients;
    private final SplitRuntime splits;
    private final ShareDeliveries shareDeliveries;

    public ApiTable(BrokerContext context) {
        var quorum = context.quorum();
        var shards = context.shards();
        var configs = context.configs();
        var links = context.links();
        var shardContext = context.shardContext();
        var policy = context.accessPolicy();
        accessDecisions = shards.all().stream()
                .map(shard -> new AccessDecisions(policy, shard::image))
                .toList();
        fetchHandler = context.newFetchHandler();
        clients = new ClientRecorder(shards);
        splits = new SplitRuntime(shardContext, shards, quorum, context.delayedQueries());
        var telemetry = new TelemetryHandlers(
                configs::serverValues, shardContext.clock(), shardContext.metrics(), context.newIds());
        noticeHandler = new NoticeHandler(shards, shardContext);
        logCheck = new LeaderLogCheck(shards);
        pushHandler = new PushHandler(shards, shardContext.metrics());
        var keyOrder = context.shares().keyOrderCheck(context.delayedQueries());
        var securityChanges = new SecuritySettingChanges(configs, context.settingsCheck());
        var alterConfigsHandlers = new AlterConfigsHandlers(
                quorum, securityChanges, keyOrder, configs, context.loggerLevels(), context.nodeId());
        var barrier = context.metadataBarrier();
        var owners = new OwnerHandlers(quorum, barrier);
        var lastAdministrator = new LastAdministratorCheck(policy, configs);
        var aclHandlers = new AclHandlers(policy, lastAdministrator, quorum, barrier, context.newIds());
        var tokenHandlers =
                new DelegationTokenHandlers(context.tokenSecrets(), configs, quorum, barrier, context.newIds());
        int loops = shards.all().size();
        var groups = context.groups();
        var lookup = context.lookup();
        var deletions = context.storageQueries().deletions();
        var transactions = context.transactions();
        var shareStates = new ShareStateHandlers(context.shares());
        var shareStore = context.shares().stateStore();
        var shareRequests = context.newShareRequests();
        this.shareDeliveries = shareRequests.deliveries();
        var producerIds = context.newProducerIdAllocators();
        var producerIdOnDemand = ProducerIdOnDemand.of(transactions, producerIds);
        var queues = new EnumMap<ApiKeys, RequestQueue>(ApiKeys.class);
        Function<ApiKeys, RequestQueue> queueOf = api -> queues.computeIfAbsent(api, _ -> new RequestQueue(loops));
        operations = new OperationTable(context, clients, splits, shareRequests, queueOf);

        register(ApiKeys.PRODUCE, 3, 13, splits.produce(new ProduceHandler(shards, transactions.coordinatorClient())));
        register(ApiKeys.FETCH, 4, 18, splits.fetch(fetchHandler));
        var logOffsets = new ListOffsetsHandler(
                lookup, FileTaskRunner.of(shardContext), shardContext.codecs().reader());
        register(ApiKeys.LIST_OFFSETS, 1, 11, new OffsetLookupRecorder(logOffsets, shardContext.clock()));
        var metadata = splits.metadata(new MetadataHandler(context.topicCreator()));
        register(ApiKeys.METADATA, 0, 13, new RedriveCheckHandler(metadata, policy));
        register(ApiKeys.OFFSET_COMMIT, 2, 10, new OffsetCommitHandler(groups));
        register(ApiKeys.OFFSET_FETCH, 1, 10, new OffsetFetchHandler(groups, groups.partitionStarts()));
        register(ApiKeys.FIND_COORDINATOR, 0, 6, new FindCoordinatorHandler(context.topicCreator()));
        var joinGroup = MovingGroupCheck.ofJoins(links, new JoinGroupHandler(groups, context.newIds()));
        register(ApiKeys.JOIN_GROUP, 0, 9, joinGroup);
        register(ApiKeys.HEARTBEAT, 0, 4, new HeartbeatHandler(groups));
        register(ApiKeys.LEAVE_GROUP, 0, 5, new LeaveGroupHandler(groups));
        register(ApiKeys.SYNC_GROUP, 0, 5, new SyncGroupHandler(groups));
        register(ApiKeys.DESCRIBE_GROUPS, 0, 6, groups.splitWaits().addTo(new DescribeGroupsHandler(groups)));
        var listGroups =
                new SequentialHandler<>(new ListGroupsHandler(groups), queueOf.apply(ApiKeys.LIST_GROUPS), _ -> true);
        register(ApiKeys.LIST_GROUPS, 0, 5, listGroups);
        register(ApiKeys.SASL_HANDSHAKE, 0, 1, SaslHandlers::handshake);
        register(ApiKeys.API_VERSIONS, 0, 5, new ApiVersionsHandler(this::rows, context.nodeId()));
        register(ApiKeys.CREATE_TOPICS, 2, 7, new CreateTopicsHandler(context.topicCreator(), barrier, configs));
        register(
                ApiKeys.DELETE_TOPICS,
                1,
                6,
                new DeleteTopicsHandler(quorum, barrier, deletions, context.mayDeleteTopics()));
        register(ApiKeys.DELETE_RECORDS, 0, 2, new DeleteRecordsHandler(lookup));
        register(ApiKeys.INIT_PRODUCER_ID, 0, 5, new InitProducerIdHandler(producerIds, producerIdOnDemand));
        register(ApiKeys.OFFSET_FOR_LEADER_EPOCH, 2, 4, new OffsetForLeaderEpochHandler(lookup));
        register(ApiKeys.ADD_PARTITIONS_TO_TXN, 0, 5, new AddPartitionsToTxnHandler(transactions));
        register(ApiKeys.ADD_OFFSETS_TO_TXN, 0, 4, new AddOffsetsToTxnHandler(transactions));
        register(ApiKeys.END_TXN, 0, 5, new EndTxnHandler(producerIdOnDemand));
        register(ApiKeys.WRITE_TXN_MARKERS, 1, 2, new WriteTxnMarkersHandler(lookup, groups));
        register(ApiKeys.TXN_OFFSET_COMMIT, 0, 6, new TxnOffsetCommitHandler(groups, transactions.coordinatorClient()));
        register(ApiKeys.DESCRIBE_ACLS, 1, 3, aclHandlers::describe);
        register(ApiKeys.CREATE_ACLS, 1, 3, aclHandlers::create);
        register(ApiKeys.DELETE_ACLS, 1, 3, aclHandlers::delete);
        var describeConfigs = new DescribeConfigsHandler(configs, context.loggerLevels(), context.nodeId());
        register(ApiKeys.DESCRIBE_CONFIGS, 1, 4, describeConfigs);
        register(ApiKeys.ALTER_CONFIGS, 0, 2, alterConfigsHandlers::alterConfigs);
        var logDirs = new DescribeLogDirsHandler(shards, context.logDirs());
        var describeLogDirs = new SequentialHandler<>(
                logDirs, queueOf.apply(ApiKeys.DESCRIBE_LOG_DIRS), DescribeLogDirsHandler::isAboutPartitions);
        register(ApiKeys.DESCRIBE_LOG_DIRS, 1, 5, describeLogDirs);
        register(ApiKeys.ALTER_REPLICA_LOG_DIRS, 1, 2, new AlterReplicaLogDirsHandler(shards));
        register(ApiKeys.SASL_AUTHENTICATE, 0, 2, SaslHandlers::authenticate);
        var createPartitions = new CreatePartitionsHandler(
                quorum, barrier, keyOrder::checkPartitions, groups.streamsInputs()::findObstacle);
        register(ApiKeys.CREATE_PARTITIONS, 0, 3, createPartitions);
        register(ApiKeys.CREATE_DELEGATION_TOKEN, 1, 3, tokenHandlers::create);
        register(ApiKeys.RENEW_DELEGATION_TOKEN, 1, 2, tokenHandlers::renew);
        register(ApiKeys.EXPIRE_DELEGATION_TOKEN, 1, 2, tokenHandlers::expire);
        register(ApiKeys.DESCRIBE_DELEGATION_TOKEN, 1, 3, tokenHandlers::describe);
        register(ApiKeys.DELETE_GROUPS, 0, 3, owners.releasing(new DeleteGroupsHandler(context.busyWorkers())));
        register(ApiKeys.ELECT_LEADERS, 0, 2, new ElectLeadersHandler(quorum, barrier));
        register(ApiKeys.INCREMENTAL_ALTER_CONFIGS, 0, 1, alterConfigsHandlers::incrementalAlterConfigs);
        register(ApiKeys.ALTER_PARTITION_REASSIGNMENTS, 0, 1, new AlterPartitionReassignmentsHandler(quorum, barrier));
        register(ApiKeys.LIST_PARTITION_REASSIGNMENTS, 0, 0, new ListPartitionReassignmentsHandler());
        register(ApiKeys.OFFSET_DELETE, 0, 0, new OffsetDeleteHandler(groups));
        register(ApiKeys.DESCRIBE_CLIENT_QUOTAS, 0, 1, new DescribeClientQuotasHandler());
        register(ApiKeys.ALTER_CLIENT_QUOTAS, 0, 1, new AlterClientQuotasHandler(quorum, barrier));
        register(ApiKeys.DESCRIBE_USER_SCRAM_CREDENTIALS, 0, 0, new ScramCredentialsHandler());
        var alterUserScramCredentials = new AlterScramCredentialsHandler(quorum, barrier, lastAdministrator);
        register(ApiKeys.ALTER_USER_SCRAM_CREDENTIALS, 0, 0, alterUserScramCredentials);
        var describeQuorum = new SequentialHandler<>(
                new DescribeQuorumHandler(
                        loop -> quorum.peers().describe(loop), shardContext.clock(), FileTaskRunner.of(shardContext)),
                queueOf.apply(ApiKeys.DESCRIBE_QUORUM),
                PrivateTag.FAULT_TOLERANCE::isIn);
        register(ApiKeys.DESCRIBE_QUORUM, 0, 2, describeQuorum);
        register(ApiKeys.UPDATE_FEATURES, 0, 2, new UpdateFeaturesHandler(quorum, barrier));
        var describeCluster = new SequentialHandler<>(
                new DescribeClusterHandler(),
                queueOf.apply(ApiKeys.DESCRIBE_CLUSTER),
                request -> !request.unknownTaggedFields().isEmpty());
        register(ApiKeys.DESCRIBE_CLUSTER, 0, 2, describeCluster);
        register(ApiKeys.DESCRIBE_PRODUCERS, 0, 0, new DescribeProducersHandler(lookup));
        register(ApiKeys.UNREGISTER_BROKER, 0, 0, new UnregisterBrokerHandler(quorum, barrier));
        var describeTransactions = new DescribeTransactionsHandler(transactions, shardContext.clock());
        register(ApiKeys.DESCRIBE_TRANSACTIONS, 0, 0, describeTransactions);
        var listTransactions = new SequentialHandler<>(
                new ListTransactionsHandler(transactions), queueOf.apply(ApiKeys.LIST_TRANSACTIONS), _ -> true);
        register(ApiKeys.LIST_TRANSACTIONS, 0, 2, listTransactions);
        var consumerGroupHeartbeat =
                MovingGroupCheck.ofHeartbeats(links, new ConsumerGroupHeartbeatHandler(groups, context.newIds()));
        register(ApiKeys.CONSUMER_GROUP_HEARTBEAT, 0, 1, consumerGroupHeartbeat);
        register(ApiKeys.CONSUMER_GROUP_DESCRIBE, 0, 1, new ConsumerGroupDescribeHandler(groups));
        var streamsGroupHeartbeat =
                MovingGroupCheck.ofStreams(links, new StreamsGroupHeartbeatHandler(groups, this::createTopics));
        register(ApiKeys.STREAMS_GROUP_HEARTBEAT, 0, 1, streamsGroupHeartbeat);
        register(ApiKeys.STREAMS_GROUP_DESCRIBE, 0, 1, new StreamsGroupDescribeHandler(groups));
        var shareGroupHeartbeat =
                new ShareGroupLevelCheck<>(MovingGroupCheck.ofShares(links, new ShareGroupHeartbeatHandler(groups)));
        register(ApiKeys.SHARE_GROUP_HEARTBEAT, 1, 1, shareGroupHeartbeat);
        var shareGroupDescribe =
                new ShareGroupLevelCheck<>(new ShareGroupDescribeHandler(groups, context.busyWorkers()));
        register(ApiKeys.SHARE_GROUP_DESCRIBE, 1, 1, shareGroupDescribe);
        var describeShareGroupOffsets = new ShareGroupLevelCheck<>(
                new DescribeShareGroupOffsetsHandler(groups, shareStore, groups.partitionEnds()));
        register(ApiKeys.DESCRIBE_SHARE_GROUP_OFFSETS, 0, 1, describeShareGroupOffsets);
        var alterShareGroupOffsets =
                new ShareGroupLevelCheck<>(new AlterShareGroupOffsetsHandler(context.busyWorkers(), shareStore));
        register(ApiKeys.ALTER_SHARE_GROUP_OFFSETS, 0, 0, alterShareGroupOffsets);
        var deleteShareGroupOffsets =
                new ShareGroupLevelCheck<>(new DeleteShareGroupOffsetsHandler(context.busyWorkers()));
        register(ApiKeys.DELETE_SHARE_GROUP_OFFSETS, 0, 0, deleteShareGroupOffsets);
        var shareFetch = new ShareGroupLevelCheck<>(
                new ShareFetchHandler(shareRequests, context.limits().fetchMaxBytes()));
        register(ApiKeys.SHARE_FETCH, 1, 2, splits.shareFetch(shareFetch));
        var shareAcknowledge = new ShareGroupLevelCheck<>(new ShareAcknowledgeHandler(shareRequests));
        register(ApiKeys.SHARE_ACKNOWLEDGE, 1, 2, shareAcknowledge);
        register(ApiKeys.GET_TELEMETRY_SUBSCRIPTIONS, 0, 0, telemetry::subscribe);
        register(ApiKeys.PUSH_TELEMETRY, 0, 0, telemetry::push);
        register(ApiKeys.LIST_CONFIG_RESOURCES, 0, 1, new ListConfigResourcesHandler());
        var describeTopicPartitions =
                new DescribeTopicPartitionsHandler(context.limits().describedPartitions());
        register(ApiKeys.DESCRIBE_TOPIC_PARTITIONS, 0, 0, describeTopicPartitions);
        register(ApiKeys.INITIALIZE_SHARE_GROUP_STATE, 0, 0, shareStates::initialize);
        register(ApiKeys.READ_SHARE_GROUP_STATE, 0, 0, shareStates::read);
        register(ApiKeys.WRITE_SHARE_GROUP_STATE, 0, 1, shareStates::write);
        register(ApiKeys.DELETE_SHARE_GROUP_STATE, 0, 0, shareStates::delete);
        register(ApiKeys.READ_SHARE_GROUP_STATE_SUMMARY, 0, 1, shareStates::readSummary);
        register(ApiKeys.ADD_RAFT_VOTER, 0, 1, VoterHandlers::add);
        register(ApiKeys.REMOVE_RAFT_VOTER, 0, 0, VoterHandlers::remove);
        register(ApiKeys.UNREGISTER_CONTROLLER, 0, 0, VoterHandlers::unregister);
    }

    /// The handlers of what followers send besides fetches.
    public Map<PeerApi, PeerHandler> replicationHandlers() {
        return Map.of(
                PeerApi.DURABLE_OFFSETS,
                fetchHandler.durableOffsetsHandler(),
                PeerApi.STREAM_HEARTBEAT,
                pushHandler::onHeartbeat,
                PeerApi.STREAM_REPORT,
                pushHandler::onReport,
                PeerApi.LEADER_NOTICES,
                noticeHandler,
                PeerApi.CHECK_LOGS,
                logCheck);
    }

    /// What the clients of this event loop may do.
    AccessDecisions accessDecisions(Loop loop) {
        return accessDecisions.get(loop.index());
    }

    ClientRecorder clients() {
        return clients;
    }

    List<Row> rows() {
        return List.copyOf(rows.values());
    }

    @Nullable
    Row row(ApiKeys api) {
        return rows.get(api);
    }

    /// Registers the handler of an API. The compiler cannot check that the handler's message classes are those of
    /// the API. So an acceptance test sends every API in every version to a running broker; a unit test compares
    /// the versions with those that Kafka declares stable.
    @SuppressWarnings("unchecked")
    private <Q extends ApiMessage, R extends ApiMessage> void register(
            ApiKeys api, int minVersion, int maxVersion, ApiHandler<Q, R> handler) {
        var untyped = (ApiHandler<ApiMessage, ApiMessage>) (ApiHandler<?, ?>) handler;
        var carried = operations.carriedBy(api);
        rows.put(api, new Row(api, (short) minVersion, (short) maxVersion, ApiAccess.of(api), untyped, carried));
    }

    /// Creates topics as if the client of another request had asked for them: with its rights and quotas.
    private Promise<CreateTopicsResponseData> createTopics(RequestContext context, CreateTopicsRequestData request) {
        var row = Objects.requireNonNull(rows.get(ApiKeys.CREATE_TOPICS));
        return row.access().handle(context, request, row.handler()).map(CreateTopicsResponseData.class::cast);
    }

    public ShareDeliveries shareDeliveries() {
        return shareDeliveries;
    }

    /// Called after a shard has applied a new metadata image.
    public void onMetadataUpdate(Shard shard, ClusterImage before) {
        splits.onMetadataUpdate(shard, before);
    }
}
