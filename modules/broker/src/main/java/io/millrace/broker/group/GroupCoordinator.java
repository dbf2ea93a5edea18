package io.millrace.broker.group;

import io.millrace.broker.group.codec.GroupRecordCodec;
import io.millrace.broker.pause.FetchPauses;
import io.millrace.broker.pause.PausingBrokers;
import io.millrace.coordinator.group.GroupStateMachine;
import io.millrace.coordinator.group.state.Group;
import io.millrace.coordinator.group.state.GroupCommand;
import io.millrace.coordinator.group.state.GroupCommand.PositionQuery;
import io.millrace.coordinator.group.state.GroupCoordinatorConfig;
import io.millrace.coordinator.group.state.GroupRecord;
import io.millrace.coordinator.group.state.GroupRecord.OffsetCommitted;
import io.millrace.coordinator.group.state.GroupRecord.OffsetPending;
import io.millrace.coordinator.group.state.GroupRecord.TransactionEnded;
import io.millrace.coordinator.group.state.GroupRecordTimes;
import io.millrace.coordinator.group.state.GroupResponse;
import io.millrace.coordinator.group.state.GroupResponse.FetchedOffset;
import io.millrace.coordinator.group.state.GroupTask;
import io.millrace.coordinator.group.state.SplitRecord;
import io.millrace.coordinator.txn.ProducerIdAndEpoch;
import io.millrace.metadata.image.ClusterImage;
import io.millrace.metadata.image.TopicNameRules;
import io.millrace.model.PartitionId;
import io.millrace.model.Promise;
import io.millrace.model.metrics.ClientState;
import io.millrace.model.metrics.MemoryAccount;
import io.millrace.model.record.LogRecord;
import io.millrace.queue.retention.ConsumerRetention;
import io.millrace.queue.retention.GroupPositionsHandler;
import io.millrace.queue.sharestate.ShareStateStore;
import io.millrace.replica.Partition;
import io.millrace.replica.PerShard;
import io.millrace.replica.Shard;
import io.millrace.replica.Shards;
import io.millrace.replica.append.TransactionEnd;
import io.millrace.replica.context.ShardContext;
import io.millrace.replica.host.TaskExecutor;
import io.millrace.request.FileTaskRunner;
import io.millrace.request.coordinator.BrokerClients;
import io.millrace.request.coordinator.CoordinatorKind;
import io.millrace.request.coordinator.CoordinatorRuntime;
import io.millrace.request.coordinator.TxnMarkerAppender;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.LongFunction;
import java.util.function.LongUnaryOperator;
import org.apache.kafka.common.protocol.Errors;
import org.jspecify.annotations.Nullable;

/// Hosts the group coordinator of this node: one state machine for each partition of `__consumer_offsets` that the
/// node leads.
///
/// Also hosts [ConsumerRetention], which uses the same clients.
public final class GroupCoordinator
        implements GroupCommandRouter, TxnMarkerAppender, GroupPositionsHandler.Coordinators {

    private static final long LAG_INTERVAL_NS = 5_000_000_000L;

    private final CoordinatorRuntime<GroupStateMachine, GroupCommand, GroupRecord, GroupResponse> coordinators;

    private final PerShard<GroupLagMonitor> lagMonitors;
    private final PerShard<ShareGroupProgress> shareGroups;
    private final PerShard<SplitWaitGauges> splitWaits;
    private final PerShard<BrokerClients> clients;
    private final ConsumerRetention consumerRetention;
    private final GroupHistory history;
    private final GroupLimitLog limitLog;
    private final SplitWaitHistory waitHistory;
    private final FetchPauses fetchPauses;
    private final PerShard<PausingBrokers> pausingBrokers;
    private final LogStartReports logStarts;

    /// @param shareStates the state of share groups
    public GroupCoordinator(
            ShardContext context, Shards shards, GroupCoordinatorConfig config, ShareStateStore shareStates) {
        this.clients = BrokerClients.perShard(context, shards, "group lag");
        var fileTasks = FileTaskRunner.of(context);
        this.history = new GroupHistory(context.clock());
        this.limitLog = new GroupLimitLog(context.clock());
        this.waitHistory = new SplitWaitHistory(context.clock(), context.metrics());
        this.fetchPauses = new FetchPauses(shards, clients::of, context.clock());
        this.pausingBrokers = new PerShard<>(
                shards,
                shard -> new PausingBrokers(
                        context.nodeId(),
                        shard,
                        clients.of(shard),
                        () -> executeOn(shard, new GroupCommand.MetadataChanged(clusterView(shard), Set.of()))));
        var kind = new Kind(this::clusterView, this::report, config, fileTasks, shareStates, partitionEnds(), clients);
        this.coordinators = new CoordinatorRuntime<>(kind, context, shards);
        this.logStarts = new LogStartReports(this, partitionStarts(), context.clock());
        var lagBudget = new LagBudget(context.metrics().maxSeries());
        context.metrics().memory().track(lagBudget::usedBytes);
        this.lagMonitors = new PerShard<>(
                shards,
                shard -> new GroupLagMonitor(
                        shards, shard, context, logStarts, partitionEnds(), recordSearch(shard), lagBudget));
        this.shareGroups = new PerShard<>(shards, shard -> new ShareGroupProgress(shareStates, shard, context.clock()));
        this.splitWaits = new PerShard<>(shards, _ -> new SplitWaitGauges(context.metrics(), context.clock()));
        for (var shard : shards.all()) shard.loop().execute(() -> scheduleLagMeasurement(shard));
        this.consumerRetention =
                new ConsumerRetention(context.nodeId(), shards, clients.all().getFirst(), context.metrics());
    }

    /// See [CoordinatorRuntime#loadedOn]. Called on the shard's loop.
    public Map<Integer, GroupStateMachine> loadedOn(Shard shard) {
        return coordinators.loadedOn(shard);
    }

    /// What has happened lately in the groups of this node.
    public GroupHistory history() {
        return history;
    }

    /// The waits of these groups at splits.
    public SplitWaitHistory splitWaits() {
        return waitHistory;
    }

    /// Asks the coordinators of all nodes before a client begins a child of a split.
    public FetchPauses fetchPauses() {
        return fetchPauses;
    }

    /// Asks the coordinators of all nodes whether Kafka Streams reads a topic.
    public StreamsInputCheck streamsInputs() {
        return new StreamsInputCheck(clients::of);
    }

    /// The ends of partitions, from which the lag of groups is computed.
    public PartitionEnds partitionEnds() {
        return new RemotePartitionEnds(clients::of, RemotePartitionEnds.LATEST);
    }

    /// The first offsets of partitions, at which the groups of `retention.consumers` begin.
    public PartitionEnds partitionStarts() {
        return new RemotePartitionEnds(clients::of, RemotePartitionEnds.EARLIEST);
    }

    /// Starts and stops coordinators according to the partitions that this node leads, and deletes the committed
    /// offsets of deleted topics. Called on the shard's loop after the shard has applied a new metadata image.
    ///
    /// @param before the shard's previous image
    public void onMetadataUpdate(Shard shard, ClusterImage before) {
        coordinators.onMetadataUpdate(shard);
        consumerRetention.onMetadataUpdate(shard);
        var delta = shard.image().deltaSince(before);
        var deleted = new ArrayList<GroupCommand.TopicDeleted>();
        for (var topic : delta.deleted()) deleted.add(new GroupCommand.TopicDeleted(topic.name(), topic.id()));
        for (var view : delta.deletedViews()) deleted.add(new GroupCommand.TopicDeleted(view.name(), view.id()));
        for (var coordinator : coordinators.coordinatorsOn(shard))
            coordinator.executeConcerning(deleted, GroupStateMachine::concerningDeletions);
        clusterView(shard).metadataChanged(delta).ifPresent(changed -> executeOn(shard, changed));
        if (delta.nodesChanged()) pausingBrokers.of(shard).refresh();
    }

    private ImageClusterView clusterView(Shard shard) {
        return new ImageClusterView(shard.image(), pausingBrokers.of(shard).areAll());
    }

    private void executeOn(Shard shard, GroupCommand command) {
        coordinators.coordinatorsOn(shard).forEach(coordinator -> coordinator.execute(command));
    }

    /// Closes the shard's coordinators and clients when the node shuts down. Called on the shard's loop.
    public void close(Shard shard) {
        coordinators.close(shard);
        lagMonitors.of(shard).removeAll();
        splitWaits.of(shard).refresh(List.of());
        consumerRetention.close(shard);
        clients.of(shard).close();
    }

    @Override
    public Promise<GroupResponse> submit(Shard caller, String group, LongFunction<GroupCommand> command) {
        return coordinators.submit(caller, group, command).map(response -> limitLog.onResponse(group, response));
    }

    @Override
    public void onOffsetsFetched(Shard caller, String group, List<FetchedOffset> offsets) {
        logStarts.onOffsetsFetched(caller, group, offsets);
    }

    @Override
    public Promise<Boolean> scan(Shard caller, String group) {
        return new RequestedScan(caller, this, recordSearch(caller), group).run(partitionEnds());
    }

    private RecordSearch recordSearch(Shard shard) {
        return new RemoteRecordSearch(shard, clients.of(shard), UnreadScans.MAX_FETCHES);
    }

    @Override
    public Promise<Map<Integer, GroupResponse>> submitToAll(Shard caller, LongFunction<GroupCommand> command) {
        return coordinators.submitToEach(caller, command);
    }

    @Override
    public Promise<Map<Integer, GroupResponse>> findPositions(Shard caller, List<PositionQuery> queries) {
        return coordinators.submitToEach(caller, token -> new GroupCommand.FindPositions(token, queries));
    }

    @Override
    public Promise<GroupResponse> submit(
            Shard caller, String group, OffsetCommitTxnVerifier verifier, LongFunction<GroupCommand> command) {
        return coordinators.callCoordinator(
                caller,
                group,
                (owner, coordinator) -> coordinator.submit(
                        verifier.producer(), (topicId, index) -> verifier.verify(owner, topicId, index), command));
    }

    @Override
    public Promise<Errors> endTransaction(Shard owner, Partition partition, TransactionEnd end, long timeoutMs) {
        return coordinators.endTransaction(owner, partition, end, timeoutMs);
    }

    private void report(GroupRecord record) {
        GroupStateLogger.log(record);
        history.onApplied(record);
        if (record instanceof SplitRecord split) waitHistory.onApplied(split);
    }

    private void scheduleLagMeasurement(Shard shard) {
        shard.loop().schedule(LAG_INTERVAL_NS, () -> {
            scheduleLagMeasurement(shard);
            var progress = shareGroups.of(shard);
            var sources = new ArrayList<GroupLagMonitor.Source>(progress.sources());
            var coordinated = new ArrayList<GroupStateMachine>();
            for (var coordinator : coordinators.coordinatorsOn(shard)) {
                var groups = coordinator.stateMachine();
                if (groups == null) continue;
                coordinated.add(groups);
                groups.forEachGroup(group -> {
                    if (group.offsets().committedCount() > 0) sources.add(lagSource(group));
                });
            }
            lagMonitors.of(shard).startRound(sources);
            progress.refresh(coordinated);
            splitWaits.of(shard).refresh(coordinated);
            pausingBrokers.of(shard).refresh();
        });
    }

    private static GroupLagMonitor.Source lagSource(Group group) {
        var offsets = group.offsets();
        return new GroupLagMonitor.Source(
                group.id(),
                offsets.committedCount(),
                !group.isEmpty(),
                offsets.lastCommitMs(),
                reader -> offsets.forEach((topic, committed) -> committed.forEach((partition, offset) ->
                        reader.onOffset(topic, partition, GroupLagMonitor.Position.of(offset)))));
    }

    private record Kind(
            Function<Shard, ImageClusterView> views,
            Consumer<GroupRecord> reporter,
            GroupCoordinatorConfig config,
            FileTaskRunner fileTasks,
            ShareStateStore shareStates,
            PartitionEnds ends,
            PerShard<BrokerClients> clients)
            implements CoordinatorKind<GroupStateMachine, GroupCommand, GroupRecord, GroupResponse> {

        @Override
        public String topic() {
            return TopicNameRules.CONSUMER_OFFSETS;
        }

        @Override
        public GroupStateMachine newStateMachine(long heapBytes, MemoryAccount shared) {
            return new GroupStateMachine(config, heapBytes, shared);
        }

        @Override
        public List<Budget<GroupStateMachine>> budgets() {
            return List.of(
                    new Budget<>(
                            ClientState.GROUPS,
                            groups -> groups.memory().groupsPercent(),
                            groups -> groups.memory().groupBytes()),
                    new Budget<>(
                            ClientState.GROUP_MEMBERS,
                            groups -> groups.memory().membersPercent(),
                            groups -> groups.memory().memberBytes()));
        }

        @Override
        public LogRecord encode(GroupRecord record, long timestampMs) {
            return GroupRecordCodec.encode(record, timestampMs);
        }

        @Override
        public Optional<GroupRecord> decode(@Nullable ByteBuffer key, @Nullable ByteBuffer value) {
            return GroupRecordCodec.decode(key, value);
        }

        @Override
        public GroupRecord withTime(GroupRecord record, LongUnaryOperator convert) {
            return GroupRecordTimes.convert(record, convert);
        }

        @Override
        public boolean areIndependent(GroupRecord first, GroupRecord second) {
            return !first.group().equals(second.group());
        }

        @Override
        public @Nullable ProducerIdAndEpoch producer(GroupRecord record) {
            return record instanceof OffsetPending(var _, var producer) ? producer : null;
        }

        @Override
        public GroupRecord asTransactional(GroupRecord record, ProducerIdAndEpoch producer) {
            return record instanceof OffsetCommitted position ? new OffsetPending(position, producer) : record;
        }

        @Override
        public Optional<GroupRecord> transactionEnd(long producerId, boolean isCommit) {
            return Optional.of(new TransactionEnded(producerId, isCommit));
        }

        @Override
        public GroupCommand loadedCommand(Shard shard) {
            return new GroupCommand.Loaded(views.apply(shard));
        }

        @Override
        public Duration commitTimeout() {
            return Duration.ofMillis(config.commitTimeoutMs());
        }

        @Override
        public GroupResponse errorResponse(Errors code) {
            return new GroupResponse.Refused(code);
        }

        @Override
        public void onApplied(GroupRecord record) {
            reporter.accept(record);
        }

        @Override
        public TaskExecutor<GroupCommand> taskExecutor(
                Shard shard, PartitionId partition, int epoch, BooleanSupplier isClosed) {
            var tasks = new GroupTaskExecutor(shard, fileTasks, shareStates, ends);
            var splits = new SplitQueries(shard, clients.of(shard));
            return task -> task instanceof GroupTask.SplitQuery query ? splits.run(query) : tasks.run(task);
        }
    }
}
