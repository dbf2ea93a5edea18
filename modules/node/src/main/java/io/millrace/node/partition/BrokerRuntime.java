package io.millrace.node.partition;

import io.millrace.broker.ApiTable;
import io.millrace.broker.BrokerContext;
import io.millrace.broker.KafkaFrameHandler;
import io.millrace.broker.SaslFrameHandler;
import io.millrace.broker.group.GroupCoordinator;
import io.millrace.broker.group.QueueTopicRecorder;
import io.millrace.broker.security.ExpiredTokenDeletion;
import io.millrace.broker.security.OwnerGroups;
import io.millrace.broker.txn.TransactionCoordinator;
import io.millrace.coordinator.group.state.GroupCoordinatorConfig;
import io.millrace.coordinator.sharestate.ShareCoordinatorConfig;
import io.millrace.coordinator.txn.TxnCoordinatorConfig;
import io.millrace.link.LinkRuntime;
import io.millrace.link.cluster.Sources;
import io.millrace.log.directory.StoredPartition;
import io.millrace.metadata.balance.StoreHealth;
import io.millrace.metadata.rights.AccessPolicy;
import io.millrace.model.LoggerLevels;
import io.millrace.model.PartitionId;
import io.millrace.net.FrameHandler;
import io.millrace.net.Loop;
import io.millrace.queue.delay.DelayRuntime;
import io.millrace.queue.delivery.ShareDeliveries;
import io.millrace.queue.retention.JobRetention;
import io.millrace.queue.sharestate.DeadLetterScans;
import io.millrace.queue.sharestate.ShareCoordinator;
import io.millrace.quorum.HealthContext;
import io.millrace.quorum.Quorum;
import io.millrace.quorum.balance.BalanceContext;
import io.millrace.quorum.balance.ElectionContext;
import io.millrace.replica.PerShard;
import io.millrace.replica.Shard;
import io.millrace.replica.Shards;
import io.millrace.replica.context.ShardContext;
import io.millrace.replica.maintenance.CompactionScheduler;
import io.millrace.replica.maintenance.ScrubScheduler;
import io.millrace.replica.view.PartitionViews;
import io.millrace.request.AutoTopicCreator;
import io.millrace.request.DiskUsage;
import io.millrace.request.EffectiveConfig;
import io.millrace.request.NodeSettingsCheck;
import io.millrace.request.PartitionHeapCheck;
import io.millrace.request.login.DelegationTokenSecrets;
import io.millrace.request.login.PasswordChecks;
import io.millrace.request.login.SaslLogin;
import io.millrace.rpc.PeerApi;
import io.millrace.rpc.PeerHandler;
import io.millrace.tiering.TieringRuntime;
import io.millrace.tiering.report.StorageQueries;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.function.BiFunction;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.apache.kafka.common.Uuid;
import org.jspecify.annotations.Nullable;

/// The broker of this node: its partitions, the group, transaction and share coordinators, and the handlers for
/// requests of Kafka clients and of followers.
///
/// @param shards                the partitions, by event loop
/// @param groups                the group coordinator
/// @param transactions          the transaction coordinator
/// @param shares                the share coordinator
/// @param deliveries            hands records out to share groups
/// @param delays                delivers records later
/// @param tiering               uses the object store; null if the node has none
/// @param links                 copies topics of other clusters
/// @param frameHandler          handles Kafka requests
/// @param nodeFrameHandler      the same for other nodes, which access control does not limit
/// @param saslFrameHandlers     creates a handler for a listener where clients must log in
/// @param replicationHandlers   handle what followers send besides fetches
public record BrokerRuntime(
        Shards shards,
        GroupCoordinator groups,
        TransactionCoordinator transactions,
        ShareCoordinator shares,
        ShareDeliveries deliveries,
        DelayRuntime delays,
        @Nullable TieringRuntime tiering,
        LinkRuntime links,
        FrameHandler frameHandler,
        FrameHandler nodeFrameHandler,
        BiFunction<Supplier<SaslLogin.Settings>, PasswordChecks, FrameHandler> saslFrameHandlers,
        Map<PeerApi, PeerHandler> replicationHandlers) {

    private static final long OLD_COPIES_INTERVAL_NS = TimeUnit.SECONDS.toNanos(10);

    /// The settings of the broker.
    ///
    /// @param groups                 settings of the group coordinator
    /// @param transactions           settings of the transaction coordinator
    /// @param shares                 settings of the share coordinator
    /// @param retentionCheckInterval the interval of retention checks
    /// @param requestLimits          limits on single requests
    /// @param logDirs                the current state of each log directory
    /// @param accessPolicy           limits what clients may do
    /// @param tokenSecrets           the secrets of delegation tokens
    /// @param loggerLevels           the levels of this process's loggers
    /// @param settingsCheck          checks changes of this node's settings
    /// @param idGenerator            generates a new unique id on each call
    /// @param tiering                the object store; null if the node has none
    /// @param linkSources            connects to other clusters; called when the first link needs it
    public record Config(
            GroupCoordinatorConfig groups,
            TxnCoordinatorConfig transactions,
            ShareCoordinatorConfig shares,
            Duration retentionCheckInterval,
            BrokerContext.RequestLimits requestLimits,
            AccessPolicy accessPolicy,
            DelegationTokenSecrets tokenSecrets,
            Supplier<List<DiskUsage>> logDirs,
            LoggerLevels loggerLevels,
            NodeSettingsCheck settingsCheck,
            Supplier<Uuid> idGenerator,
            TieringRuntime.@Nullable Setup tiering,
            Supplier<Sources> linkSources) {}

    /// Creates the broker on these event loops and starts its background tasks. From then on it follows the
    /// cluster metadata, in later iterations of the loops. Does not block.
    ///
    /// @param context of a process that is registered with the cluster
    public static BrokerRuntime start(
            List<Loop> loops, ShardContext context, Quorum quorum, EffectiveConfig configs, Config config) {
        var shards = PartitionTasks.createShards(loops, context);
        var transactions = new TransactionCoordinator(context, shards, config.transactions());
        var heap = context.metrics().memory();
        quorum.countSettingsIn(heap);
        heap.export(context.metrics());
        heap.track(() -> PartitionHeapCheck.sharedBytes(quorum.image(), shards));
        var shares = new ShareCoordinator(context, shards, config.shares());
        var delays = new DelayRuntime(context, shards, quorum, configs, config.idGenerator());
        shards.setExtensions(List.of(PartitionViews.factory(context, shards), delays.extensionFactory()));
        var topics = new AutoTopicCreator(quorum, shards, configs, config.idGenerator());
        var tiering = config.tiering() == null
                ? null
                : new TieringRuntime(config.tiering(), context, shards, topics, config.idGenerator());
        var groups = new GroupCoordinator(context, shards, config.groups(), shares.stateStore());
        var links = new LinkRuntime(context, shards, quorum, topics, config.linkSources());
        var apis = new ApiTable(new BrokerContext(
                context,
                shards,
                quorum,
                groups,
                transactions,
                shares,
                delays.queries(),
                new StorageQueries(context, shards, tiering == null ? null : tiering.forQueries()),
                links,
                configs,
                config.logDirs(),
                config.requestLimits(),
                config.accessPolicy(),
                config.tokenSecrets(),
                config.loggerLevels(),
                config.settingsCheck(),
                config.idGenerator()));
        var handler = new KafkaFrameHandler(apis, shards, context.clock(), context.metrics());
        shards.setLocalClient(handler::localClient);
        var deadLetterScans = new PerShard<>(shards, shard -> new DeadLetterScans(shard, shards, context, quorum));
        var jobRetention = new PerShard<>(
                shards,
                shard -> new JobRetention(
                        shard, shares.stateStore(), apis.shareDeliveries().of(shard)));
        PartitionTasks.followMetadata(shards, quorum, (shard, before) -> {
            apis.onMetadataUpdate(shard, before);
            groups.onMetadataUpdate(shard, before);
            transactions.onMetadataUpdate(shard);
            shares.onMetadataUpdate(shard, before);
            delays.onMetadataUpdate(shard);
            if (tiering != null) tiering.onMetadataUpdate(shard, before);
            links.onMetadataUpdate(shard, before);
            deadLetterScans.of(shard).onMetadataUpdate(before);
            jobRetention.of(shard).onMetadataUpdate();
        });
        for (var shard : shards.all()) QueueTopicRecorder.start(shard, groups, quorum, context.clock());
        PartitionTasks.startRetention(shards, config.retentionCheckInterval());
        PartitionTasks.startIdleFlush(shards);
        quorum.peers().watchLoops(loops);
        quorum.peers().health().start(new HealthContext(configs::serverValues, context.logDirectories()::pollWaits));
        quorum.peers()
                .startElections(
                        new ElectionContext(configs::serverValues, configs::topicValues, new LeaderlessLogs(shards)));
        new ExpiredTokenDeletion(quorum, configs, context.clock(), loops.getFirst()).start();
        for (var directory : context.logDirectories().all()) {
            new CompactionScheduler(shards, context, directory).start();
            new ScrubScheduler(shards, context, directory).start();
        }
        return new BrokerRuntime(
                shards,
                groups,
                transactions,
                shares,
                apis.shareDeliveries(),
                delays,
                tiering,
                links,
                handler,
                handler.forNodes(),
                (logins, checks) -> new SaslFrameHandler(
                        handler,
                        logins,
                        checks,
                        config.tokenSecrets(),
                        shards,
                        context,
                        new OwnerGroups(quorum)::onLoggedIn),
                apis.replicationHandlers());
    }

    /// Ends the uploads and frees the cache of one loop. Runs on that loop.
    public void closeTiering(Shard shard) {
        if (tiering != null) tiering.close(shard);
    }

    /// Lets this node balance the cluster and measure disk quotas while it is the controller, and tell other
    /// controllers what its replicas cost.
    ///
    /// @param planning runs plans outside the event loops
    public void startBalancing(ShardContext context, Quorum quorum, EffectiveConfig configs, Executor planning) {
        var loads = new ReplicaLoads(shards, context.logDirectories(), context.clock(), () -> storeHealth(quorum));
        quorum.peers().watchStore(() -> storeHealth(quorum) == StoreHealth.FAILED);
        quorum.peers().startBalancing(new BalanceContext(configs::serverValues, planning, loads, context.metrics()));
    }

    private StoreHealth storeHealth(Quorum quorum) {
        if (tiering != null) return tiering.check().health();
        return quorum.image().remoteLogs().hasObjects() ? StoreHealth.FAILED : StoreHealth.UNKNOWN;
    }

    /// Runs `callback`, on any of the loops, when each partition that the newest metadata image assigns to this
    /// node is open or has failed to open. Then searches the log directories for stray partitions.
    public void onPartitionsOpen(ShardContext context, Quorum quorum, Runnable callback) {
        PartitionTasks.onPartitionsOpen(shards, quorum, () -> {
            callback.run();
            var first = shards.all().getFirst();
            Consumer<Runnable> timer =
                    task -> Shards.execute(first, () -> first.loop().schedule(OLD_COPIES_INTERVAL_NS, task));
            StrayPartitions.cleanUp(
                    context.logDirectories(), quorum::image, context.nodeId(), this::deleteIfMoved, timer);
            StrayPartitions.followDeletions(context.logDirectories(), quorum::image, timer);
        });
    }

    private void deleteIfMoved(StoredPartition stray) {
        var id = new PartitionId(stray.topicId(), stray.partition());
        var shard = shards.owner(id.topicId(), id.index());
        Shards.execute(shard, () -> shard.deleteIfMoved(id, stray.topic()));
    }
}
