package io.millrace.broker;

import static io.millrace.broker.operation.OperationHandler.queued;
import static io.millrace.broker.pause.CandidatesOperation.CANDIDATE_GROUPS;
import static io.millrace.client.operation.AccessControlOperation.ACCESS_CONTROL;
import static io.millrace.client.operation.AccessStateOperation.ACCESS_STATE;
import static io.millrace.client.operation.ActivityOperation.CLIENTS;
import static io.millrace.client.operation.ActivityOperation.CONDITIONS;
import static io.millrace.client.operation.ActivityOperation.KEYS;
import static io.millrace.client.operation.ActivityOperation.READERS;
import static io.millrace.client.operation.LinkOperation.LINK;
import static io.millrace.client.operation.MemoryOperation.MEMORY;
import static io.millrace.client.operation.OwnerChangeOperation.OWNER_CHANGE;
import static io.millrace.client.operation.OwnerQueryOperation.OWNER_QUERY;
import static io.millrace.client.operation.StorageOperation.STORAGE;
import static io.millrace.link.query.LinkQueryOperation.LINK_QUERY;
import static io.millrace.queue.retention.GroupPositionsOperation.GROUP_POSITIONS;
import static io.millrace.tiering.cut.CutOperation.CUT;
import static io.millrace.wire.operation.AccessQuestionOperation.ACCESS_QUESTION;
import static io.millrace.wire.operation.BalancePlanOperation.BALANCE_PLAN;
import static io.millrace.wire.operation.DeadLetterTopicOperation.DEAD_LETTER_TOPIC;
import static io.millrace.wire.operation.DelayedRecordsOperation.DELAYED_PURGE;
import static io.millrace.wire.operation.DelayedRecordsOperation.DELAYED_QUERY;
import static io.millrace.wire.operation.DeliveryCountsOperation.DELIVERY_COUNTS;
import static io.millrace.wire.operation.OffsetLookupsOperation.OFFSET_LOOKUPS;
import static io.millrace.wire.operation.OtherReadersOperation.OTHER_READERS;
import static io.millrace.wire.operation.ShareCapacityOperation.SHARE_CAPACITY;
import static io.millrace.wire.operation.TopicUseOperation.TOPIC_USE;
import static io.millrace.wire.operation.UndoObstacleOperation.UNDO_OBSTACLE;

import io.millrace.broker.access.OperationChecks;
import io.millrace.broker.activity.AccessPreview;
import io.millrace.broker.activity.ClientListing;
import io.millrace.broker.activity.ClientRecorder;
import io.millrace.broker.activity.ConditionListing;
import io.millrace.broker.activity.OffsetLookupsHandler;
import io.millrace.broker.admin.DelayedRecordsHandler;
import io.millrace.broker.admin.DeleteTopicsHandler;
import io.millrace.broker.admin.OwnerHandlers;
import io.millrace.broker.audit.AuditedOperations;
import io.millrace.broker.group.api.ShareCapacityHandler;
import io.millrace.broker.operation.Audit;
import io.millrace.broker.operation.OperationHandler;
import io.millrace.broker.operation.OperationRow;
import io.millrace.broker.operation.Permission;
import io.millrace.broker.pause.CandidatesHandler;
import io.millrace.broker.security.AccessControlHandler;
import io.millrace.broker.security.AccessQuestionHandler;
import io.millrace.broker.split.SplitRuntime;
import io.millrace.broker.txn.CutHandler;
import io.millrace.client.operation.MemoryOperation;
import io.millrace.metadata.image.ClusterLevel;
import io.millrace.model.Promise;
import io.millrace.model.access.Operation;
import io.millrace.model.balance.BalancePlan;
import io.millrace.model.balance.PlanRequest;
import io.millrace.model.link.LinkAnswer;
import io.millrace.model.link.LinkRequest;
import io.millrace.model.storage.StorageAnswer;
import io.millrace.model.storage.StorageQuery;
import io.millrace.queue.api.DeliveryCountsHandler;
import io.millrace.queue.api.ShareRequests;
import io.millrace.queue.retention.GroupPositionsHandler;
import io.millrace.queue.retention.OtherReadersHandler;
import io.millrace.queue.retention.TopicUseHandler;
import io.millrace.queue.sharestate.DeadLetterTopicHandler;
import io.millrace.request.RequestContext;
import io.millrace.request.RequestQueue;
import io.millrace.wire.operation.PrivateOperation;
import io.millrace.wire.operation.Reply;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.Errors;

/// All private operations that this node runs: for each its declaration, its permission, its audit rule and its
/// handler. [ApiTable] has Kafka's APIs, which carry them.
final class OperationTable {

    private final BrokerContext broker;
    private final List<OperationRow<?, ?, ?, ?>> rows = new ArrayList<>();

    /// @param queueOf the queue in which the long requests of an API wait, so that operations wait with them
    OperationTable(
            BrokerContext broker,
            ClientRecorder clients,
            SplitRuntime splits,
            ShareRequests shareRequests,
            Function<ApiKeys, RequestQueue> queueOf) {
        this.broker = broker;
        addCluster();
        addAccessControl(clients, queueOf.apply(ApiKeys.DESCRIBE_CLUSTER));
        addStorage(queueOf.apply(ApiKeys.LIST_TRANSACTIONS));
        addLinks();
        addOwners();
        addActivity(clients, splits, queueOf.apply(ApiKeys.DESCRIBE_CLUSTER));
        addDelayedRecords();
        addGroups(clients, queueOf.apply(ApiKeys.LIST_GROUPS));
        addShareGroups(shareRequests);
    }

    private void addCluster() {
        add(BALANCE_PLAN, Permission.sameAsCarrier(), Audit.changesNothing(), this::planBalance);
    }

    private void addAccessControl(ClientRecorder recorder, RequestQueue describeCluster) {
        var policy = broker.accessPolicy();
        add(
                ACCESS_QUESTION,
                Permission.sameAsCarrier(),
                Audit.changesNothing(),
                new AccessQuestionHandler(policy)::answer);
        var preview = new AccessPreview(recorder, broker.shards(), broker.shardContext(), policy, broker.configs());
        add(
                ACCESS_STATE,
                Permission.filteredByHandler(),
                Audit.changesNothing(),
                queued(describeCluster, preview::answer));
        add(
                ACCESS_CONTROL,
                Permission.inCluster(Operation.ALTER),
                Audit.changes(AuditedOperations::accessControl),
                new AccessControlHandler(broker.quorum(), broker.metadataBarrier())::change);
    }

    private void addStorage(RequestQueue listTransactions) {
        add(
                STORAGE,
                Permission.byQuestion(OperationChecks::storage),
                Audit.changes(AuditedOperations::storage),
                this::askStorage);
        var deletions = broker.storageQueries().deletions();
        add(
                UNDO_OBSTACLE,
                Permission.filteredByHandler(),
                Audit.changesNothing(),
                (context, topics) -> DeleteTopicsHandler.findObstacle(context, deletions, topics)
                        .map(Reply::of));
        var cuts = new CutHandler(broker.shards(), broker.transactions(), broker.groups());
        add(CUT, Permission.nodesOnly(), Audit.betweenNodes(), queued(listTransactions, cuts::answer));
    }

    private void addLinks() {
        add(LINK, Permission.byQuestion(OperationChecks::link), Audit.changes(AuditedOperations::link), this::askLinks);
        add(
                LINK_QUERY,
                Permission.byQuestion(OperationChecks::linkQuery),
                Audit.changes(AuditedOperations::linkQuery),
                (context, query) ->
                        broker.links().answer(context.shard(), query).map(Reply::of));
    }

    private void addOwners() {
        var owners = new OwnerHandlers(broker.quorum(), broker.metadataBarrier());
        addFrom(
                ClusterLevel.UNDO,
                OWNER_QUERY,
                Permission.filteredByHandler(),
                Audit.changesNothing(),
                owners::describe);
        add(
                OWNER_CHANGE,
                Permission.byQuestion(OperationChecks::ownerChange),
                Audit.changes(AuditedOperations::ownerChange),
                owners::change);
    }

    private void addActivity(ClientRecorder recorder, SplitRuntime splits, RequestQueue describeCluster) {
        var clients = new ClientListing(
                recorder, splits.samples(), broker.shards(), broker.shardContext(), broker.accessPolicy());
        var conditions = new ConditionListing(broker.shards(), broker.groups().history(), broker.nodeId());
        add(
                MEMORY,
                Permission.inCluster(Operation.DESCRIBE),
                Audit.changesNothing(),
                (context, _) -> Promise.completed(Reply.of(MemoryOperation.Usage.of(
                        broker.nodeId(), context.shard().memory()))));
        add(
                CLIENTS,
                Permission.filteredByHandler(),
                Audit.changesNothing(),
                queued(
                        describeCluster,
                        (context, query) -> clients.answer(context, query).map(Reply::of)));
        add(
                CONDITIONS,
                Permission.filteredByHandler(),
                Audit.changesNothing(),
                queued(
                        describeCluster,
                        (context, query) -> conditions.answer(context, query).map(Reply::of)));
        add(
                READERS,
                Permission.filteredByHandler(),
                Audit.changesNothing(),
                queued(
                        describeCluster,
                        (context, query) -> clients.readers(context, query).map(Reply::of)));
        add(
                KEYS,
                Permission.filteredByHandler(),
                Audit.changesNothing(),
                queued(describeCluster, (context, query) -> Promise.completed(Reply.of(clients.keys(context, query)))));
    }

    private void addDelayedRecords() {
        var delayed = new DelayedRecordsHandler(
                broker.delayedQueries(), broker.storageQueries().deletions());
        add(
                DELAYED_QUERY,
                Permission.byQuestion(OperationChecks::delayedQuery),
                Audit.changesNothing(),
                delayed::answer);
        add(
                DELAYED_PURGE,
                Permission.byQuestion(OperationChecks::delayedPurge),
                Audit.changes(AuditedOperations::delayedPurge),
                delayed::answer);
    }

    private void addGroups(ClientRecorder clients, RequestQueue listGroups) {
        var groups = broker.groups();
        var shards = broker.shards();
        var lookups =
                new OffsetLookupsHandler(clients, shards, broker.shardContext().clock());
        add(OFFSET_LOOKUPS, Permission.nodesOnly(), Audit.changesNothing(), lookups::answer);
        add(
                CANDIDATE_GROUPS,
                Permission.nodesOnly(),
                Audit.changesNothing(),
                new CandidatesHandler(groups::submitToAll)::answer);
        var positions = new GroupPositionsHandler(groups, broker.shares().stateStore());
        // with a queue of its own, the retention of topics does not wait for clients that list groups
        add(
                GROUP_POSITIONS,
                Permission.inCluster(Operation.CLUSTER_ACTION),
                Audit.changesNothing(),
                queued(new RequestQueue(shards.all().size()), positions::answer));
        var otherReaders = new OtherReadersHandler(groups, groups::submitToAll, shards);
        add(
                OTHER_READERS,
                Permission.byQuestion(OperationChecks::otherReaders),
                Audit.changesNothing(),
                queued(listGroups, otherReaders::answer));
    }

    /// Below the feature level of share groups, the tags of these operations are ignored, and the carrier's
    /// handler answers `UNSUPPORTED_VERSION`.
    private void addShareGroups(ShareRequests shareRequests) {
        var level = ClusterLevel.SHARE_GROUPS;
        var counts = new DeliveryCountsHandler(shareRequests, broker.shares().stateStore());
        addFrom(level, DELIVERY_COUNTS, Permission.sameAsCarrier(), Audit.changesNothing(), counts::answer);
        var topicUse = new TopicUseHandler(broker.configs());
        addFrom(level, TOPIC_USE, Permission.filteredByHandler(), Audit.changesNothing(), topicUse::answer);
        var capacity = new ShareCapacityHandler(broker.groups(), broker.shares().capacity());
        addFrom(level, SHARE_CAPACITY, Permission.sameAsCarrier(), Audit.changesNothing(), capacity::answer);
        var deadLetters = new DeadLetterTopicHandler(broker.deadLetterTopics());
        addFrom(
                level,
                DEAD_LETTER_TOPIC,
                Permission.sameAsCarrier(),
                Audit.changes(AuditedOperations::deadLetterTopic),
                deadLetters::answer);
    }

    private Promise<Reply<BalancePlan>> planBalance(RequestContext context, PlanRequest request) {
        return broker.quorum()
                .peers()
                .describeBalance(request, context.shard().loop())
                .map(plan -> plan.map(Reply::of).orElseGet(() -> Reply.refused(Errors.NOT_CONTROLLER, "")));
    }

    private Promise<Reply<StorageAnswer>> askStorage(RequestContext context, StorageQuery query) {
        return broker.storageQueries()
                .answer(context.shard(), query, context.access())
                .map(answer -> answer instanceof StorageAnswer.Failed(var code, var reason)
                        ? Reply.refused(code, reason)
                        : Reply.of(answer));
    }

    private Promise<Reply<LinkAnswer>> askLinks(RequestContext context, LinkRequest request) {
        return broker.links()
                .answer(context.shard(), request, context.requester())
                .map(answer -> answer instanceof LinkAnswer.Failed(var code, var reason)
                        ? Reply.refused(code, reason)
                        : Reply.of(answer));
    }

    /// The rows whose operations travel in this API, in the order of the table.
    List<OperationRow<?, ?, ?, ?>> carriedBy(ApiKeys api) {
        return rows.stream().filter(row -> row.operation().carrier() == api).toList();
    }

    private <Q, A, M extends ApiMessage, R extends ApiMessage> void add(
            PrivateOperation<Q, A, M, R> operation,
            Permission<Q> permission,
            Audit<Q> audit,
            OperationHandler<Q, A> handler) {
        rows.add(new OperationRow<>(operation, permission, audit, handler));
    }

    /// Adds an operation that the node ignores while the cluster is below `level`.
    private <Q, A, M extends ApiMessage, R extends ApiMessage> void addFrom(
            ClusterLevel level,
            PrivateOperation<Q, A, M, R> operation,
            Permission<Q> permission,
            Audit<Q> audit,
            OperationHandler<Q, A> handler) {
        add(operation, permission.fromLevel(level), audit, handler);
    }
}
