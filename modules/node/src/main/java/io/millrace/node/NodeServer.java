package io.millrace.node;

import io.millrace.broker.UserRequestHandler;
import io.millrace.config.AccessSettings;
import io.millrace.config.ConfigValues;
import io.millrace.config.ObjectStoreSettings;
import io.millrace.config.SaslSettings;
import io.millrace.config.ServerSettings;
import io.millrace.disk.LocalDisk;
import io.millrace.http.PrometheusMetrics;
import io.millrace.http.schemas.SchemaChecks;
import io.millrace.link.cluster.Sources;
import io.millrace.link.connection.DialingConnector;
import io.millrace.link.connection.LinkSecrets;
import io.millrace.link.connection.LoginPolicy;
import io.millrace.log.directory.LogDirDependencies;
import io.millrace.log.directory.LogDirLimits;
import io.millrace.log.directory.LogDirectories;
import io.millrace.log.directory.NodeIdentity;
import io.millrace.metadata.controller.KafkaConfigSchema;
import io.millrace.metadata.controller.NodeCommand.RegisterNode;
import io.millrace.metadata.image.ClusterLevel;
import io.millrace.metadata.image.Node;
import io.millrace.model.Clock;
import io.millrace.model.LoggerLevels;
import io.millrace.model.link.NamePatterns;
import io.millrace.model.metrics.ClientState;
import io.millrace.net.ConnectionRates;
import io.millrace.net.EventLoopGroup;
import io.millrace.node.cluster.ClusterMetrics;
import io.millrace.node.cluster.JoinOptions;
import io.millrace.node.cluster.LogDirectoryReports;
import io.millrace.node.cluster.LostMetadata;
import io.millrace.node.cluster.NodeCredentials;
import io.millrace.node.cluster.NodeRegistration;
import io.millrace.node.cluster.PeerNetwork;
import io.millrace.node.http.ConditionalAppends;
import io.millrace.node.http.DeferredSchemas;
import io.millrace.node.http.HttpMembers;
import io.millrace.node.http.HttpMetrics;
import io.millrace.node.http.MonitoringServerStartup;
import io.millrace.node.http.RestApiStartup;
import io.millrace.node.listener.AddressQuotas;
import io.millrace.node.listener.KafkaListeners;
import io.millrace.node.partition.BlockedLoops;
import io.millrace.node.partition.BrokerRuntime;
import io.millrace.node.partition.DecompressionLimit;
import io.millrace.node.partition.LogDirUsage;
import io.millrace.node.partition.PartitionTasks;
import io.millrace.node.recovery.Generation;
import io.millrace.node.recovery.MetadataCopier;
import io.millrace.node.recovery.RecoveryFiles;
import io.millrace.node.recovery.RecoveryParticipant;
import io.millrace.node.restore.BackupWait;
import io.millrace.node.restore.Restore;
import io.millrace.node.restore.RestoreOptions;
import io.millrace.node.restore.ShutdownFlush;
import io.millrace.node.startup.AccessControlCheck;
import io.millrace.node.startup.Administrator;
import io.millrace.node.startup.CloseableStack;
import io.millrace.node.startup.CodecLibraries;
import io.millrace.node.startup.DataDirSetup;
import io.millrace.node.startup.DeferredFrameHandler;
import io.millrace.node.startup.FullDiskExplanation;
import io.millrace.node.startup.NodeConfig;
import io.millrace.node.startup.ObjectStoreSetup;
import io.millrace.node.startup.PageCacheMarker;
import io.millrace.node.startup.StartupException;
import io.millrace.node.startup.StartupProgress;
import io.millrace.node.tls.OwnCertificate;
import io.millrace.node.tls.TlsListeners;
import io.millrace.quorum.ratis.RatisStorage;
import io.millrace.replica.BatchCodecs;
import io.millrace.replica.RecordScannerPool;
import io.millrace.replica.Shard;
import io.millrace.replica.ShardContext;
import io.millrace.request.EffectiveConfig;
import io.millrace.request.login.PasswordChecks;
import io.millrace.rpc.PeerApi;
import io.millrace.wire.BuildInfo;
import io.millrace.wire.KafkaBatchCompressor;
import io.millrace.wire.KafkaBatchDecompressor;
import io.millrace.wire.KafkaBatchFilter;
import io.millrace.wire.KafkaRecordReader;
import java.io.IOException;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Supplier;
import org.apache.kafka.common.Uuid;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Starts all parts of a node, and stops them in reverse order.
///
/// [#open] starts them in this order:
///
/// 1. the log directories and the event loops,
/// 2. the metadata quorum, which may begin with a backup ([Restore]), and this node's registration,
/// 3. the partitions that the metadata assigns to this node, with the group and transaction coordinators,
/// 4. the listeners for Kafka clients.
///
/// The Kafka listeners come last, so that clients connect only when the node can respond, and no partition is led
/// in a leader epoch from before this start. The HTTP server depends on none of these and starts in parallel.
final class NodeServer implements AutoCloseable {

    private static final Logger LOG = LoggerFactory.getLogger(NodeServer.class);

    /// A check takes about 10 ms.
    private static final int MAX_WAITING_LOGINS = 500;

    private static final Duration START_TIMEOUT = Duration.ofMinutes(2);

    private final NodeConfig config;
    private final CloseableStack resources;
    private final StartupBanner banner;
    private final CompletableFuture<String> removed;
    private final CompletableFuture<Void> recovered;
    private final AtomicBoolean isClosed = new AtomicBoolean();

    private NodeServer(
            NodeConfig config,
            CloseableStack resources,
            StartupBanner banner,
            CompletableFuture<String> removed,
            CompletableFuture<Void> recovered) {
        this.config = config;
        this.resources = resources;
        this.banner = banner;
        this.removed = removed;
        this.recovered = recovered;
    }

    /// Starts a node. Returns when it is ready for clients.
    ///
    /// @param texts validated settings by name
    /// @throws StartupException when the node cannot start; all parts are stopped then
    static NodeServer open(
            Map<String, String> texts, JoinOptions joinOptions, RestoreOptions restoreOptions, Clock clock)
            throws StartupException, InterruptedException {
        var config = NodeConfig.of(texts);
        try {
            RatisStorage.requireDurableFiles();
        } catch (IOException e) {
            throw new StartupException(String.valueOf(e.getMessage()), e);
        }
        while (true) {
            var resources = new CloseableStack();
            var recovered = new CompletableFuture<Void>();
            try {
                return open(config, joinOptions, restoreOptions, clock, resources, recovered);
            } catch (StartupException e) {
                resources.close();
                if (!recovered.isDone())
                    throw FullDiskExplanation.explain(config.logDirs(), e, FullDiskExplanation.START_BYTES);
                LOG.debug("the start begins again, with the recovered quorum", e);
            } catch (InterruptedException | RuntimeException e) {
                resources.close();
                throw e;
            }
        }
    }

    /// Completes when this node has to start again: a recovery has replaced the quorum, or the metadata has diverged.
    CompletableFuture<Void> recovered() {
        return recovered;
    }

    /// Completes with a reason when this node must shut down: it was removed from the cluster, or replaced by
    /// another process, or another cluster has its address.
    CompletableFuture<String> removed() {
        return removed;
    }

    private static NodeServer open(
            NodeConfig initialConfig,
            JoinOptions joinOptions,
            RestoreOptions restoreOptions,
            Clock clock,
            CloseableStack resources,
            CompletableFuture<Void> recovered)
            throws StartupException, InterruptedException {
        var resolvedListeners = KafkaListeners.resolve(initialConfig, clock);
        var metrics = new PrometheusMetrics();
        ClientState.METRIC_SERIES.exportUsage(metrics, metrics::fullestFamilyPercent);
        var progress = new StartupProgress();
        var monitoring = resources.push(MonitoringServerStartup.open(initialConfig, metrics, progress));
        ClusterFiles.repair(initialConfig.dataDir(), joinOptions);
        var restore = resources.push(Restore.prepare(
                initialConfig.dataDir(),
                ConfigValues.of(initialConfig.layers().startup()),
                restoreOptions,
                joinOptions.memberAddress().isPresent(),
                clock,
                Thread::sleep));
        DataDirSetup.create(initialConfig.dataDir());
        var disk = new LocalDisk();
        var credentials = NodeCredentials.loadOrCreate(initialConfig, joinOptions, disk, clock);
        var identity = credentials.identity();
        var config = initialConfig.withNodeId(identity.nodeId());
        MonitoringServerStartup.startExport(config, metrics, identity.clusterId())
                .ifPresent(resources::push);
        var ownCertificate = resolvedListeners.needOwnCertificate()
                ? Optional.of(OwnCertificate.issue(config, credentials.keyFile().key(), clock))
                : Optional.<OwnCertificate>empty();
        var listeners = resolvedListeners.loadOwnCertificate(config);
        var logDirectories = resources.push(openLogDirectories(config, identity, disk, clock, metrics));
        CodecLibraries.prepare(config.dataDir());
        var loops = resources.push(
                EventLoopGroup.startWithControlLoop(config.loopCount(), clock, config.netLimits(), metrics));
        progress.setLogDir(logDirectories::status);
        BlockedLoops.watch(loops, logDirectories::status);
        progress.startStage("metadata");
        restore.createMetadata(identity);
        var recoveryFiles = openRecoveryFiles(config, identity);
        var partitionHandler = new DeferredFrameHandler();
        var peerNetwork = resources.push(PeerNetwork.open(config, credentials, loops, partitionHandler, clock));
        var quorum = resources.push(
                peerNetwork.joinQuorum(new KafkaConfigSchema(config.values()), loops.control(), clock, START_TIMEOUT));
        var _ = quorum.diverged().thenRun(() -> recovered.complete(null));
        var lostMetadata = new LostMetadata(recoveryFiles, quorum, config.nodeId());
        resources.push(lostMetadata::saveIfDiverged);
        var recovery = new RecoveryParticipant(
                recoveryFiles,
                quorum,
                task -> Thread.ofVirtual().name("recovery").start(task),
                recovered);
        var generationWatch = resources.push(peerNetwork.serveRecoveries(
                recovery, loops, credentials.keyFile().key()));
        generationWatch.start();

        var endpoints = new ArrayList<>(listeners.advertisedEndpoints(config, peerNetwork.defaultHost()));
        endpoints.add(peerNetwork.endpoint());
        var incarnation = Uuid.randomUuid();
        var pageCacheMarker = new PageCacheMarker(disk, config.dataDir());
        var registration = NodeRegistration.register(
                new RegisterNode(
                                config.nodeId(),
                                incarnation,
                                logDirectories.main().directoryId(),
                                config.rack(),
                                endpoints,
                                logDirectories.hasLostNothing())
                        .withPageCacheDefault(isPageCacheDefault(pageCacheMarker, config)),
                config.hasRack(),
                logDirectories::status,
                quorum,
                loops.control(),
                recovered::isDone);
        resources.push(registration::fence);
        markRegistered(logDirectories, pageCacheMarker, config);
        lostMetadata.checkReplicas(logDirectories, registration);
        resources.push(new MetadataCopier(recovery, loops.control(), clock)).start();
        LogDirUsage.warnOfMissingDisks(logDirectories, quorum.image());
        LogDirectoryReports.send(logDirectories, registration);
        var configs = new EffectiveConfig(config.nodeId(), config.layers());
        ClusterMetrics.register(quorum, configs, config.nodeId(), metrics);
        progress.startStage("listeners");
        var reader =
                new KafkaRecordReader(new DecompressionLimit(config.maxDecompressedBytes(), configs, quorum::image));
        var codecs = new BatchCodecs(
                reader,
                new KafkaBatchCompressor(reader),
                new KafkaBatchFilter(reader),
                new RecordScannerPool(KafkaBatchDecompressor::new));
        var peers = peerNetwork.clusterPeers(quorum, Node.epoch(incarnation));
        var schemas = new DeferredSchemas();
        var context = new ShardContext(
                config.nodeId(),
                incarnation,
                logDirectories,
                codecs,
                clock,
                metrics,
                configs::topicValues,
                configs::serverValues,
                peers,
                schemas);
        var encrypted = new ArrayList<>(listeners.tls());
        monitoring.tls().ifPresent(encrypted::add);
        var tlsListeners = new TlsListeners(
                encrypted, task -> Thread.ofVirtual().name("certificates").start(task));
        listeners.startKeyRefresh(config.dataDir(), loops.control(), tlsListeners.files());
        var tiering = ObjectStoreSetup.open(config.values(), generation(config.dataDir()), quorum::image);
        tiering.ifPresent(setup -> resources.push(setup.store()));
        var brokerConfig = new BrokerRuntime.Config(
                config.groupConfig(),
                config.transactionConfig(),
                config.shareConfig(),
                config.retentionCheckInterval(),
                config.requestLimits(),
                AccessSettings.rules(config.values()),
                config.tokenSecrets(credentials.keyFile().key()),
                () -> LogDirUsage.of(logDirectories, quorum.image()),
                LoggerFactory.getILoggerFactory() instanceof LoggerLevels levels ? levels : LoggerLevels.NONE,
                tlsListeners.check(listeners::findLoginProblem),
                Uuid::randomUuid,
                tiering.orElse(null),
                () -> new Sources(
                        new DialingConnector(
                                loops,
                                clock,
                                Thread::startVirtualThread,
                                new LoginPolicy(
                                        new NamePatterns(config.values().get(SaslSettings.LINK_IAM_BROKERS), List.of()),
                                        () -> quorum.image().level().includes(ClusterLevel.COMPLETE_CUTOVERS))),
                        new LinkSecrets(credentials.keyFile().key())));
        var broker = BrokerRuntime.start(loops.all(), context, quorum, configs, brokerConfig);
        var shards = broker.shards();
        resources.push(() -> PartitionTasks.runOnEachLoop(shards, Shard::stop));
        resources.push(() -> PartitionTasks.runOnEachLoop(shards, broker.groups()::close));
        resources.push(() -> PartitionTasks.runOnEachLoop(shards, broker.transactions()::close));
        resources.push(() -> PartitionTasks.runOnEachLoop(shards, broker.shares()::close));
        resources.push(() -> PartitionTasks.runOnEachLoop(shards, broker.delays()::close));
        resources.push(() -> PartitionTasks.runOnEachLoop(shards, broker::closeTiering));
        resources.push(() -> PartitionTasks.runOnEachLoop(shards, broker.links()::close));
        resources.push(registration::leaveIsr);
        PartitionTasks.awaitMetadata(shards, quorum);
        broker.replicationHandlers().forEach(peerNetwork::registerHandler);
        partitionHandler.setDelegate(broker.nodeFrameHandler());
        generationWatch.awaitFirstCheck();
        registration.activate();
        AccessControlCheck.check(config.values(), quorum.image());
        AccessControlCheck.warnAboutOpenListeners(config.listeners(), config.values(), quorum.image());
        PartitionTasks.awaitMetadata(shards, quorum);
        restore.complete(broker.tiering(), quorum);
        BackupWait.run(quorum, loops.control(), broker.tiering() != null, Thread::sleep);
        broker.startBalancing(
                context,
                quorum,
                configs,
                task -> Thread.ofVirtual().name("balance").start(task));
        peerNetwork.conflict().refuseIfDetected();
        tlsListeners.startRenewal(loops.control(), () -> configs.serverValues(quorum.image()));
        ownCertificate.ifPresent(certificate -> certificate.startRenewal(loops.control(), tlsListeners.files()));
        var administrator = ownCertificate.isPresent()
                ? Optional.of(Administrator.createIfNecessary(
                        config.dataDir(),
                        credentials.keyFile(),
                        endpoints.getFirst(),
                        AccessSettings.rules(config.values()) != null,
                        quorum,
                        loops.control()))
                : Optional.<Administrator>empty();
        var rates = new ConnectionRates(NodeConfig.maxConnectionRate(config.values()));
        AddressQuotas.apply(quorum, configs::serverValues, rates, loops.control());
        var passwordThreads = resources.push(passwordThreads(config.loopCount()));
        var passwordKey = new byte[32];
        new SecureRandom().nextBytes(passwordKey);
        var passwordChecks = new PasswordChecks(passwordThreads, passwordKey);
        Supplier<ConfigValues> currentValues = () -> configs.serverValues(quorum.image());
        var http = new RestApiStartup(config, broker, peers, loops.all(), clock, tlsListeners.files());
        var appends = new ConditionalAppends(
                config.nodeId(), shards, peers, loops.all().getFirst());
        peerNetwork.registerHandler(PeerApi.CONDITIONAL_APPEND, appends);
        var schemaStore = http.schemaStore(appends);
        schemas.setDelegate(new SchemaChecks(schemaStore));
        NewNodeOptions.write(config, peerNetwork.advertisedAddress());
        var httpUrl = monitoring.url();
        listeners.requireFree();
        restore.takeOver(identity.clusterId());
        restore.finish(quorum, loops.control());
        var stopReason = quorum.peers().removed();
        resources.push(() -> {
            var runtime = broker.tiering();
            if (runtime != null
                    && !config.values().get(ObjectStoreSettings.READ_ONLY)
                    && !recovered.isDone()
                    && !stopReason.isDone()) new ShutdownFlush(runtime, quorum, config.nodeId()).run();
        });
        resources.push(listeners.open(loops, broker, rates, currentValues, passwordChecks));
        peerNetwork.registerHandler(PeerApi.USER_REQUEST, new UserRequestHandler(broker.frameHandler()));
        var sessions = http.sessions(listeners, monitoring.tls(), currentValues, passwordChecks, passwordKey);
        var restApi = http.restApi(sessions, metrics.samples(), schemaStore);
        peerNetwork.registerHandler(PeerApi.HTTP_MEMBER, HttpMembers.handler(restApi));
        peerNetwork.registerHandler(PeerApi.SAMPLED_METRICS, HttpMetrics.handler(restApi));
        broker.links().setBridges(resources.push(http.bridges(listeners)));
        monitoring.serve(restApi);
        monitoring.serve(http.schemaApi(sessions, schemaStore));
        resources.push(shards::markStopping);
        resources.push(registration::shutDownControlled);
        resources.push(restApi);
        resources.push(http.queueGauges(listeners, context.metrics()));
        progress.startStage("partitions");
        broker.onPartitionsOpen(context, quorum, () -> {
            progress.complete();
            LOG.info("node {} of cluster {} is ready", config.nodeId(), identity.clusterId());
        });
        var banner = new StartupBanner(
                BuildInfo.CURRENT.version(),
                listeners.addresses(),
                listeners.localAddress(),
                administrator,
                peerNetwork.advertisedAddress().toString(),
                httpUrl,
                config.dataDir(),
                tiering.map(setup -> setup.store().location()).orElse(""),
                configs.serverValues(quorum.image()).get(ServerSettings.AUTO_CREATE_TOPICS));
        peerNetwork.conflict().whenDetected(stopReason::complete);
        recovery.markServing();

        return new NodeServer(config, resources, banner, stopReason, recovered);
    }

    @Override
    public void close() {
        if (!isClosed.compareAndSet(false, true)) return;
        LOG.info("node {} is shutting down", config.nodeId());
        resources.close();
        LOG.info("node {} has stopped", config.nodeId());
    }

    /// What to print when the node is ready.
    StartupBanner banner() {
        return banner;
    }

    private static LogDirectories openLogDirectories(
            NodeConfig config, NodeIdentity identity, LocalDisk disk, Clock clock, PrometheusMetrics metrics)
            throws StartupException {
        try {
            var limits = LogDirLimits.DEFAULT
                    .withReserveBytes(config.reserveBytes())
                    .withMaxOpenFiles(config.maxOpenLogFiles());
            var producers = config.producerBudget(metrics, clock.monotonicNs());
            return LogDirectories.open(
                    config.logDirs(),
                    identity,
                    _ -> LogDirDependencies.forProduction(disk, clock, metrics, limits, config.fileThreads())
                            .withProducerBudget(producers));
        } catch (IOException e) {
            throw DataDirSetup.startupException(config.logDirs(), e);
        }
    }

    private static RecoveryFiles openRecoveryFiles(NodeConfig config, NodeIdentity identity)
            throws StartupException, InterruptedException {
        try {
            return RecoveryFiles.open(config.dataDir(), identity);
        } catch (IOException e) {
            throw DataDirSetup.startupException(config.dataDir(), e);
        }
    }

    /// Threads for passwords, with half of the cores, so that clients that log in do not delay others. If too many
    /// wait, further ones have to connect again.
    private static ExecutorService passwordThreads(int cores) {
        int threads = Math.max(1, cores / 2);
        return new ThreadPoolExecutor(
                threads,
                threads,
                0,
                TimeUnit.SECONDS,
                new ArrayBlockingQueue<>(MAX_WAITING_LOGINS),
                Thread.ofPlatform().name("passwords-", 0).factory());
    }

    /// Whether this process or its predecessor was started with `log.durability=page-cache`.
    private static boolean isPageCacheDefault(PageCacheMarker marker, NodeConfig config) throws StartupException {
        try {
            return config.isPageCacheDefault() || marker.exists();
        } catch (IOException e) {
            throw DataDirSetup.startupException(config.dataDir(), e);
        }
    }

    /// Records that this process is registered: from here on the cluster relies on the data that it writes.
    private static void markRegistered(
            LogDirectories logDirectories, PageCacheMarker pageCacheMarker, NodeConfig config) throws StartupException {
        try {
            logDirectories.onRegistered();
            pageCacheMarker.update(config.isPageCacheDefault());
        } catch (IOException e) {
            throw DataDirSetup.startupException(config.dataDir(), e);
        }
    }

    private static int generation(Path dataDir) throws StartupException {
        try {
            return Generation.read(dataDir).number();
        } catch (IOException e) {
            throw StartupException.of("cannot read the data directory %s: %s".formatted(dataDir, e.getMessage()));
        }
    }
}
