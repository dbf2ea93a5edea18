package io.millrace.node;

import io.millrace.broker.UserRequestHandler;
import io.millrace.broker.audit.AuditLog;
import io.millrace.config.ConfigValues;
import io.millrace.config.ObjectStoreSettings;
import io.millrace.config.OutageSettings;
import io.millrace.config.SaslSettings;
import io.millrace.config.ServerSettings;
import io.millrace.disk.local.LocalDisk;
import io.millrace.http.PrometheusMetrics;
import io.millrace.http.schemas.SchemaChecks;
import io.millrace.link.cluster.Sources;
import io.millrace.link.connection.DialingConnector;
import io.millrace.link.connection.LinkSecrets;
import io.millrace.link.connection.LoginPolicy;
import io.millrace.log.directory.LogDirectories;
import io.millrace.log.directory.NodeIdentity;
import io.millrace.metadata.command.NodeCommand.RegisterNode;
import io.millrace.metadata.controller.KafkaConfigSchema;
import io.millrace.metadata.image.ClusterLevel;
import io.millrace.metadata.image.Endpoint;
import io.millrace.metadata.image.Node;
import io.millrace.metadata.rights.AccessPolicy;
import io.millrace.model.Clock;
import io.millrace.model.LoggerLevels;
import io.millrace.model.link.NamePatterns;
import io.millrace.model.metrics.ClientState;
import io.millrace.net.ConnectionRates;
import io.millrace.net.EventLoopGroup;
import io.millrace.node.cluster.ClusterMetrics;
import io.millrace.node.cluster.ClusterPeers;
import io.millrace.node.cluster.ClusterSearch;
import io.millrace.node.cluster.DemotionMetrics;
import io.millrace.node.cluster.InterruptionWatch;
import io.millrace.node.cluster.IsrMetrics;
import io.millrace.node.cluster.JoinOptions;
import io.millrace.node.cluster.NodeCredentials;
import io.millrace.node.cluster.NodeRegistration;
import io.millrace.node.cluster.PeerNetwork;
import io.millrace.node.http.ConditionalAppends;
import io.millrace.node.http.DeferredSchemas;
import io.millrace.node.http.HttpMembers;
import io.millrace.node.http.HttpMetrics;
import io.millrace.node.http.MonitoringServerStartup;
import io.millrace.node.http.RestApiStartup;
import io.millrace.node.keys.KeyFiles;
import io.millrace.node.keys.OperatorPassword;
import io.millrace.node.keys.TokenReplacement;
import io.millrace.node.listener.AddressQuotas;
import io.millrace.node.listener.KafkaListeners;
import io.millrace.node.partition.BlockedLoops;
import io.millrace.node.partition.BrokerRuntime;
import io.millrace.node.partition.DecompressionLimit;
import io.millrace.node.partition.LogDirUsage;
import io.millrace.node.partition.PartitionTasks;
import io.millrace.node.recovery.GenerationWatch;
import io.millrace.node.recovery.MetadataCopier;
import io.millrace.node.recovery.RecoveryParticipant;
import io.millrace.node.restore.BackupSecrets;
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
import io.millrace.node.startup.NodeConfig;
import io.millrace.node.startup.ObjectStoreSetup;
import io.millrace.node.startup.StartupException;
import io.millrace.node.startup.StartupProgress;
import io.millrace.node.tls.OwnCertificate;
import io.millrace.node.tls.TlsListeners;
import io.millrace.quorum.Quorum;
import io.millrace.replica.Shard;
import io.millrace.replica.context.ShardContext;
import io.millrace.replica.validation.BatchCodecs;
import io.millrace.replica.validation.RecordScannerPool;
import io.millrace.request.EffectiveConfig;
import io.millrace.request.login.PasswordChecks;
import io.millrace.rpc.KeyRing;
import io.millrace.rpc.PeerApi;
import io.millrace.tiering.TieringRuntime;
import io.millrace.wire.BuildInfo;
import io.millrace.wire.record.KafkaBatchCompressor;
import io.millrace.wire.record.KafkaBatchDecompressor;
import io.millrace.wire.record.KafkaBatchFilter;
import io.millrace.wire.record.KafkaRecordReader;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executors;
import java.util.function.Supplier;
import org.apache.kafka.common.Uuid;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// One attempt to start all parts of a node, on the main thread.
///
/// [#run] starts them in this order:
///
/// 1. the log directories and the event loops,
/// 2. the metadata quorum, which may begin with a backup ([Restore]), and this node's registration,
/// 3. the partitions that the metadata assigns to this node, with the group and transaction coordinators,
/// 4. the listeners for Kafka clients.
///
/// The Kafka listeners come last, so that clients connect only when the node can respond, and no partition is led
/// in a leader epoch from before this start. The HTTP server depends on none of these and starts in parallel.
final class NodeStartup {

    /// Operators know these lines by the name of the server.
    private static final Logger LOG = LoggerFactory.getLogger(NodeServer.class);

    private static final Duration START_TIMEOUT = Duration.ofMinutes(2);
    private static final Duration POLL_INTERVAL = Duration.ofMillis(50);

    /// What a node has before it is a member of its cluster.
    private record LocalParts(
            NodeConfig config,
            NodeCredentials credentials,
            JoinOptions joinOptions,
            NodeFiles files,
            Optional<OwnCertificate> ownCertificate,
            KafkaListeners listeners,
            MonitoringServerStartup monitoring,
            Restore restore,
            LogDirectories logDirectories,
            EventLoopGroup loops) {

        NodeIdentity identity() {
            return credentials.identity();
        }
    }

    /// The node is registered and has the metadata, but is not active yet.
    private record Membership(
            PeerNetwork peerNetwork,
            DeferredFrameHandler partitionHandler,
            Quorum quorum,
            RecoveryParticipant recovery,
            GenerationWatch generationWatch,
            List<Endpoint> endpoints,
            Uuid incarnation,
            NodeRegistration registration,
            EffectiveConfig configs,
            InterruptionWatch interruptionWatch) {

        KeyRing keys() {
            return peerNetwork.keys();
        }
    }

    /// The node is active and serves other nodes, but no clients yet.
    private record RunningPartitions(
            BrokerRuntime broker,
            ShardContext context,
            ClusterPeers peers,
            DeferredSchemas schemas,
            TlsListeners tlsListeners,
            String storeLocation) {}

    private final Clock clock;
    private final CloseableStack resources;
    private final CompletableFuture<Void> recovered;
    private final PrometheusMetrics metrics = new PrometheusMetrics();
    private final StartupProgress progress = new StartupProgress();

    /// @param resources gets each part that has started; the caller closes it after a failure
    /// @param recovered see [NodeServer#recovered]
    NodeStartup(Clock clock, CloseableStack resources, CompletableFuture<Void> recovered) {
        this.clock = clock;
        this.resources = resources;
        this.recovered = recovered;
    }

    NodeServer run(NodeConfig config, JoinOptions joinOptions, RestoreOptions restoreOptions)
            throws StartupException, InterruptedException {
        var local = openLocalParts(config, joinOptions, restoreOptions);
        var member = joinCluster(local);
        if (config.values().get(ServerSettings.AWAIT_SECOND_NODE))
            while (member.peerNetwork()
                    .conflict()
                    .awaitsSecondNode(member.quorum().image())) Thread.sleep(POLL_INTERVAL);
        var partitions = startPartitions(local, member);
        return serveClients(local, member, partitions);
    }

    private LocalParts openLocalParts(NodeConfig initialConfig, JoinOptions given, RestoreOptions restoreOptions)
            throws StartupException, InterruptedException {
        var resolvedListeners = KafkaListeners.resolve(initialConfig, clock);
        ClientState.METRIC_SERIES.exportUsage(metrics, metrics::fullestFamilyPercent);
        MonitoringServerStartup.openWithoutApis(initialConfig, metrics, progress)
                .ifPresent(resources::push);
        MonitoringServerStartup monitoring = MonitoringServerStartup.needsOwnCertificate(initialConfig)
                ? null
                : resources.push(MonitoringServerStartup.open(initialConfig, metrics, progress));
        ClusterFiles.repair(initialConfig.dataDir(), given);
        var search = new ClusterSearch(
                initialConfig, given, restoreOptions.isRequested(), Uuid.randomUuid(), clock, Thread::sleep);
        var join = search.run();
        var restore = resources.push(Restore.prepare(
                initialConfig.dataDir(),
                ConfigValues.of(initialConfig.layers().startup()),
                restoreOptions.withKey(join.key()),
                join.memberAddress().isPresent(),
                clock,
                Thread::sleep));
        DataDirSetup.create(initialConfig.dataDir());
        var disk = new LocalDisk();
        var credentials = NodeCredentials.loadOrCreate(initialConfig, join, disk, clock);
        var identity = credentials.identity();
        var config = search.config().withNodeId(identity.nodeId());
        MonitoringServerStartup.startExport(config, metrics, identity.clusterId())
                .ifPresent(resources::push);
        var ownCertificate = resolvedListeners.needOwnCertificate()
                ? Optional.of(OwnCertificate.issue(config, credentials.keyFile().key(), clock))
                : Optional.<OwnCertificate>empty();
        var listeners = resolvedListeners.loadOwnCertificate(config);
        if (monitoring == null) monitoring = resources.push(MonitoringServerStartup.open(config, metrics, progress));
        var files = new NodeFiles(config, identity, disk);
        var logDirectories = resources.push(files.openLogDirectories(clock, metrics));
        CodecLibraries.prepare(config.dataDir());
        var loops = resources.push(
                EventLoopGroup.startWithControlLoop(config.loopCount(), clock, config.netLimits(), metrics));
        progress.setLogDir(logDirectories::status);
        return new LocalParts(
                config,
                credentials,
                join,
                files,
                ownCertificate,
                listeners,
                monitoring,
                restore,
                logDirectories,
                loops);
    }

    private Membership joinCluster(LocalParts local) throws StartupException, InterruptedException {
        var config = local.config();
        var logDirectories = local.logDirectories();
        var loops = local.loops();
        progress.startStage("metadata");
        local.restore().createMetadata(local.identity());
        var recoveryFiles = local.files().openRecoveryFiles();
        var partitionHandler = new DeferredFrameHandler();
        var peerNetwork = resources.push(
                PeerNetwork.open(config, local.credentials(), local.joinOptions(), loops, partitionHandler, clock));
        var quorum = resources.push(
                peerNetwork.joinQuorum(new KafkaConfigSchema(config.values()), loops.control(), clock, START_TIMEOUT));
        var areLoopsBlocked = BlockedLoops.watch(
                loops,
                logDirectories::stallReason,
                () -> quorum.image().brokers().size() > 1);
        var _ = quorum.diverged().thenRun(() -> recovered.complete(null));
        resources.push(() -> recoveryFiles.saveIfDiverged(quorum, quorum.image()));
        var recovery = new RecoveryParticipant(
                recoveryFiles,
                quorum,
                task -> Thread.ofVirtual().name("recovery").start(task),
                recovered);
        var generationWatch = resources.push(peerNetwork.serveRecoveries(recovery, loops));
        generationWatch.start();
        var peerWatch = peerNetwork.watchPeers(local.joinOptions(), quorum, loops);
        resources.push(Thread.startVirtualThread(() -> peerWatch.run(Thread::sleep))::interrupt);

        var endpoints = new ArrayList<>(local.listeners().advertisedEndpoints(config, peerNetwork.defaultHost()));
        endpoints.add(peerNetwork.endpoint());
        var incarnation = Uuid.randomUuid();
        var registration = NodeRegistration.register(
                new RegisterNode(
                                config.nodeId(),
                                incarnation,
                                logDirectories.main().directoryId(),
                                config.rack(),
                                endpoints,
                                logDirectories.hasLostNothing())
                        .withPageCacheDefault(local.files().isPageCacheDefault()),
                config,
                logDirectories::status,
                quorum,
                loops.control(),
                recovered::isDone);
        resources.push(registration::fence);
        local.files().markRegistered(logDirectories);
        registration.applyMinInSync(config, local.credentials());
        LogDirUsage.warnOfMissingDisks(logDirectories, quorum.image());
        registration.checkReplicas(recoveryFiles, logDirectories);
        if (config.values().get(OutageSettings.RESTORED)) registration.reportRestore(clock.wallMs());
        resources.push(new MetadataCopier(recovery, loops.control(), clock)).start();
        var configs = new EffectiveConfig(config.nodeId(), config.layers());
        ClusterMetrics.register(quorum, configs, config.nodeId(), metrics);
        IsrMetrics.start(quorum, loops.control(), config.nodeId(), metrics);
        DemotionMetrics.start(quorum, loops.control(), metrics);
        return new Membership(
                peerNetwork,
                partitionHandler,
                quorum,
                recovery,
                generationWatch,
                endpoints,
                incarnation,
                registration,
                configs,
                new InterruptionWatch(
                        loops.interruptions(), quorum, config.nodeId(), areLoopsBlocked, loops.control()));
    }

    private RunningPartitions startPartitions(LocalParts local, Membership member)
            throws StartupException, InterruptedException {
        var config = local.config();
        var quorum = member.quorum();
        progress.startStage("listeners");
        var peers = member.peerNetwork().clusterPeers(quorum, Node.epoch(member.incarnation()));
        var schemas = new DeferredSchemas();
        var context = shardContext(local, member, peers, schemas);
        var encrypted = new ArrayList<>(local.listeners().tls());
        local.monitoring().tls().ifPresent(encrypted::add);
        var tlsListeners = new TlsListeners(
                encrypted, task -> Thread.ofVirtual().name("certificates").start(task));
        local.listeners().startKeyRefresh(config.dataDir(), local.loops().control(), tlsListeners.files());
        var tiering = ObjectStoreSetup.open(
                config.values(),
                local.files().generation(),
                quorum::image,
                image -> BackupSecrets.seal(image, member.keys().current(), Uuid::randomUuid));
        tiering.ifPresent(setup -> resources.push(setup.store()));
        var brokerConfig = brokerConfig(local, quorum, member.keys(), tlsListeners, tiering);
        var broker = BrokerRuntime.start(local.loops().all(), context, quorum, member.configs(), brokerConfig);
        var shards = broker.shards();
        resources.push(() -> PartitionTasks.runOnEachLoop(shards, Shard::stop));
        resources.push(() -> PartitionTasks.runOnEachLoop(shards, broker.groups()::close));
        resources.push(() -> PartitionTasks.runOnEachLoop(shards, broker.transactions()::close));
        resources.push(() -> PartitionTasks.runOnEachLoop(shards, broker.shares()::close));
        resources.push(() -> PartitionTasks.runOnEachLoop(shards, broker.delays()::close));
        resources.push(() -> PartitionTasks.runOnEachLoop(shards, broker::closeTiering));
        resources.push(() -> PartitionTasks.runOnEachLoop(shards, broker.links()::close));
        resources.push(member.registration()::leaveIsr);
        PartitionTasks.awaitMetadata(shards, quorum);
        broker.replicationHandlers().forEach(member.peerNetwork()::registerHandler);
        member.partitionHandler().setDelegate(broker.nodeFrameHandler());
        member.generationWatch().awaitFirstCheck();
        member.registration().activate();
        AccessControlCheck.check(config.values(), quorum.image());
        AccessControlCheck.warnAboutOpenListeners(config.listeners(), config.values(), quorum.image());
        PartitionTasks.awaitMetadata(shards, quorum);
        local.restore().complete(broker.tiering(), quorum);
        BackupWait.run(quorum, local.loops().control(), broker.tiering() != null, Thread::sleep);
        broker.startBalancing(
                context,
                quorum,
                member.configs(),
                task -> Thread.ofVirtual().name("balance").start(task));
        member.peerNetwork().conflict().refuseIfDetected();
        var storeLocation = tiering.map(setup -> setup.store().location()).orElse("");
        return new RunningPartitions(broker, context, peers, schemas, tlsListeners, storeLocation);
    }

    private ShardContext shardContext(
            LocalParts local, Membership member, ClusterPeers peers, DeferredSchemas schemas) {
        var reader = new KafkaRecordReader(
                new DecompressionLimit(local.config().maxDecompressedBytes(), member.configs(), member.quorum()::image),
                metrics.memory());
        var scanners = new RecordScannerPool(() -> new KafkaBatchDecompressor(metrics.memory()));
        var codecs = new BatchCodecs(reader, new KafkaBatchCompressor(reader), new KafkaBatchFilter(reader), scanners);
        return new ShardContext(
                local.config().nodeId(),
                member.incarnation(),
                local.logDirectories(),
                codecs,
                clock,
                metrics,
                member.configs()::topicValues,
                member.configs()::serverValues,
                peers,
                schemas);
    }

    private BrokerRuntime.Config brokerConfig(
            LocalParts local,
            Quorum quorum,
            KeyRing keys,
            TlsListeners tlsListeners,
            Optional<TieringRuntime.Setup> tiering) {
        var config = local.config();
        return new BrokerRuntime.Config(
                config.groupConfig(),
                config.transactionConfig(),
                config.shareConfig(),
                config.retentionCheckInterval(),
                config.requestLimits(),
                AccessPolicy.of(config.values()),
                config.tokenSecrets(keys),
                () -> LogDirUsage.of(local.logDirectories(), quorum.image()),
                LoggerFactory.getILoggerFactory() instanceof LoggerLevels levels ? levels : LoggerLevels.NONE,
                tlsListeners.check(local.listeners()::findLoginProblem),
                Uuid::randomUuid,
                tiering.orElse(null),
                () -> new Sources(
                        new DialingConnector(
                                local.loops(),
                                clock,
                                Thread::startVirtualThread,
                                new LoginPolicy(
                                        new NamePatterns(config.values().get(SaslSettings.LINK_IAM_BROKERS), List.of()),
                                        () -> quorum.image().level().includes(ClusterLevel.COMPLETE_CUTOVERS))),
                        new LinkSecrets(keys)));
    }

    /// Completes a replacement of the token that this node has missed, and takes part in later ones.
    private void replaceTokens(LocalParts local, Membership member, TlsListeners tlsListeners) throws StartupException {
        var quorum = member.quorum();
        var files = new KeyFiles(
                local.config().dataDir(),
                local.credentials().keyFile(),
                local.ownCertificate().orElse(null),
                member.endpoints().getFirst(),
                () -> tlsListeners.renew(member.configs().serverValues(quorum.image())));
        var replacement = new TokenReplacement(files, member.keys(), quorum, local.config(), new AuditLog(clock));
        resources.push(replacement).start(local.loops().control()).forEach(member.peerNetwork()::registerHandler);
    }

    private NodeServer serveClients(LocalParts local, Membership member, RunningPartitions partitions)
            throws StartupException, InterruptedException {
        var config = local.config();
        var listeners = local.listeners();
        var loops = local.loops();
        var peerNetwork = member.peerNetwork();
        var quorum = member.quorum();
        var broker = partitions.broker();
        var tlsListeners = partitions.tlsListeners();
        tlsListeners.startRenewal(loops.control(), () -> member.configs().serverValues(quorum.image()));
        local.ownCertificate()
                .ifPresent(certificate -> certificate.startRenewal(loops.control(), tlsListeners.files()));
        var administrator = local.ownCertificate().isPresent()
                ? Optional.of(Administrator.createIfNecessary(
                        config.dataDir(),
                        local.credentials().keyFile(),
                        member.endpoints().getFirst(),
                        AccessPolicy.of(config.values()),
                        quorum,
                        loops.control()))
                : Optional.<Administrator>empty();
        replaceTokens(local, member, tlsListeners);
        var rates = new ConnectionRates(NodeConfig.maxConnectionRate(config.values()));
        AddressQuotas.apply(quorum, member.configs()::serverValues, rates, loops.control());
        var passwordThreads = resources.push(Executors.newCachedThreadPool(
                Thread.ofPlatform().name("passwords-", 0).factory()));
        var passwordKey = new byte[32];
        new SecureRandom().nextBytes(passwordKey);
        var passwordChecks = new PasswordChecks(
                KafkaListeners.passwordQueue(passwordThreads, config.loopCount(), clock), passwordKey);
        Supplier<ConfigValues> currentValues = OperatorPassword.follow(
                () -> member.configs().serverValues(quorum.image()),
                local.joinOptions().key(),
                member.keys());
        var http = new RestApiStartup(config, broker, partitions.peers(), loops.all(), clock, tlsListeners.files());
        var sso = http.singleSignOn(member.keys());
        if (sso.isPresent()) local.monitoring().serve(http.closedUntilEnforced(resources.push(sso.get())));
        var appends = new ConditionalAppends(
                config.nodeId(),
                broker.shards(),
                partitions.peers(),
                loops.all().getFirst());
        peerNetwork.registerHandler(PeerApi.CONDITIONAL_APPEND, appends);
        var schemaStore = http.schemaStore(appends);
        partitions.schemas().setDelegate(new SchemaChecks(schemaStore));
        NewNodeOptions.write(config, peerNetwork.advertisedAddress());
        var httpUrl = local.monitoring().url();
        listeners.requireFree();
        local.restore().takeOver(local.identity().clusterId());
        local.restore().finish(quorum, loops.control());
        var stopReason = quorum.peers().removed();
        resources.push(() -> {
            var runtime = broker.tiering();
            if (runtime != null
                    && !config.values().get(ObjectStoreSettings.READ_ONLY)
                    && !recovered.isDone()
                    && !stopReason.isDone()) new ShutdownFlush(runtime, quorum, config.nodeId()).run();
        });
        member.interruptionWatch().start();
        local.monitoring().watch(loops.interruptions());
        resources.push(listeners.open(loops, broker, rates, currentValues, passwordChecks));
        peerNetwork.registerHandler(PeerApi.USER_REQUEST, new UserRequestHandler(broker.frameHandler()));
        var sessions =
                http.sessions(listeners, local.monitoring().tls(), currentValues, passwordChecks, passwordKey, sso);
        var restApi = http.restApi(sessions, metrics, schemaStore);
        peerNetwork.registerHandler(PeerApi.HTTP_MEMBER, HttpMembers.handler(restApi));
        peerNetwork.registerHandler(PeerApi.SAMPLED_METRICS, HttpMetrics.handler(restApi));
        broker.links().setBridges(resources.push(http.bridges(listeners)));
        local.monitoring().serve(restApi);
        local.monitoring().serve(http.schemaApi(sessions, schemaStore));
        resources.push(broker.shards()::markStopping);
        resources.push(() -> {
            if (peerNetwork.conflict().isDetected()) return;
            PartitionTasks.drainDeliveries(broker);
            member.registration().shutDownControlled();
        });
        resources.push(restApi);
        resources.push(http.queueGauges(listeners, partitions.context().metrics()));
        progress.setMetadata(config.nodeId(), quorum::image);
        progress.setPeerCheck(
                () -> stopReason.isDone() || quorum.peers().health().lacksPeers());
        progress.startStage("partitions");
        broker.onPartitionsOpen(partitions.context(), quorum, () -> {
            progress.complete();
            LOG.info(
                    "node {} of cluster {} is ready",
                    config.nodeId(),
                    local.identity().clusterId());
        });
        var banner = new StartupBanner(
                BuildInfo.CURRENT.version(),
                listeners.addresses(),
                listeners.localAddress(),
                administrator,
                peerNetwork.advertisedAddress().toString(),
                httpUrl,
                config.dataDir(),
                partitions.storeLocation(),
                member.configs().serverValues(quorum.image()).get(ServerSettings.AUTO_CREATE_TOPICS));
        peerNetwork.conflict().whenDetected(stopReason::complete);
        member.recovery().markServing();

        return new NodeServer(config, resources, banner, stopReason, recovered);
    }
}
