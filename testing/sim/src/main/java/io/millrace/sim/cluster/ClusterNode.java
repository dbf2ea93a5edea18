package io.millrace.sim.cluster;

import io.millrace.broker.BrokerContext;
import io.millrace.config.ConfigValues;
import io.millrace.config.HostPort;
import io.millrace.config.OutageSettings;
import io.millrace.config.ServerSettings;
import io.millrace.link.cluster.Sources;
import io.millrace.link.connection.DialingConnector;
import io.millrace.link.connection.LinkSecrets;
import io.millrace.link.connection.LoginPolicy;
import io.millrace.log.directory.LogDirDependencies;
import io.millrace.log.directory.LogDirLimits;
import io.millrace.log.directory.LogDirectories;
import io.millrace.log.directory.NodeIdentity;
import io.millrace.metadata.controller.Controller;
import io.millrace.metadata.image.ClusterImage;
import io.millrace.metadata.image.ClusterLevel;
import io.millrace.metadata.image.Node;
import io.millrace.metadata.rights.AccessPolicy;
import io.millrace.model.LoggerLevels;
import io.millrace.model.NodeRoles;
import io.millrace.model.Promise;
import io.millrace.model.metrics.MemoryAccount;
import io.millrace.model.metrics.Metrics;
import io.millrace.net.Loop;
import io.millrace.node.cluster.ClusterPeers;
import io.millrace.node.partition.BrokerRuntime;
import io.millrace.node.recovery.RecoveryFiles;
import io.millrace.node.startup.DeferredFrameHandler;
import io.millrace.quorum.Quorum;
import io.millrace.quorum.QuorumContext;
import io.millrace.quorum.peer.PeerAddresses;
import io.millrace.replica.context.ShardContext;
import io.millrace.replica.validation.BatchCodecs;
import io.millrace.replica.validation.RecordScannerPool;
import io.millrace.request.DiskUsage;
import io.millrace.request.EffectiveConfig;
import io.millrace.request.NodeSettingsCheck;
import io.millrace.request.login.DelegationTokenSecrets;
import io.millrace.rpc.KeyRing;
import io.millrace.rpc.PeerApi;
import io.millrace.rpc.PeerIdentity;
import io.millrace.rpc.PeerServer;
import io.millrace.rpc.RpcChannelFactory;
import io.millrace.rpc.replication.RemoteLeaderEndpoint;
import io.millrace.sim.InvariantViolation;
import io.millrace.sim.SimCrash;
import io.millrace.sim.SimDisk;
import io.millrace.sim.host.Host;
import io.millrace.sim.host.HostProcess;
import io.millrace.sim.host.SimVoterStorage;
import io.millrace.sim.store.SimObjectStore;
import io.millrace.tiering.TieringRuntime;
import io.millrace.wire.record.KafkaBatchCompressor;
import io.millrace.wire.record.KafkaBatchDecompressor;
import io.millrace.wire.record.KafkaBatchFilter;
import io.millrace.wire.record.KafkaRecordReader;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.SplittableRandom;
import java.util.function.UnaryOperator;
import org.apache.kafka.common.Uuid;
import org.jspecify.annotations.Nullable;

/// A simulated node: the product without sockets, HTTP and Ratis, assembled anew for each process.
///
/// It starts in the same steps as `io.millrace.node`. Where the product blocks its main thread, the next step here
/// is a callback.
final class ClusterNode {

    static final int CLUSTER_PORT = 9093;
    static final int KAFKA_PORT = 9092;
    static final String KAFKA_LISTENER = "PLAINTEXT";

    /// The main log directory.
    static final Path DATA_DIR = Path.of("/data");

    private final Host host;
    private final SplittableRandom random;
    private final NodeSettings settings;
    private SimVoterStorage voterStorage = new SimVoterStorage();
    private String savedPeerAddresses;
    private String rack;
    private boolean mayDiverge;
    private long heapBytes;
    private NodeRoles roles = NodeRoles.COMBINED;
    private ClusterLevel maxLevel = ClusterLevel.NEWEST;
    private @Nullable RunningProcess runningProcess;

    /// @param first the host of the first node, whose address the other nodes are configured with
    ClusterNode(Host host, Host first, NodeSettings settings, SplittableRandom random) {
        this.host = host;
        this.random = random;
        this.settings = settings;
        this.rack = Host.rack(host.number());
        this.savedPeerAddresses = host == first ? "" : first.number() + " " + clusterAddress(first) + "\n";
    }

    static HostPort clusterAddress(Host host) {
        var address = host.address(CLUSTER_PORT);
        return new HostPort(address.getAddress().getHostAddress(), address.getPort());
    }

    int id() {
        return host.number();
    }

    Host host() {
        return host;
    }

    String rack() {
        return rack;
    }

    /// The rack that its next processes register with.
    void setRack(String rack) {
        this.rack = rack;
    }

    NodeRoles roles() {
        return roles;
    }

    /// The roles that its next processes ask for.
    void setRoles(NodeRoles roles) {
        this.roles = roles;
    }

    /// The highest feature level that its next processes claim to support.
    void setMaxLevel(ClusterLevel maxLevel) {
        this.maxLevel = maxLevel;
    }

    /// The heap that partitions and clients share in its next processes; 0 for no limit.
    void setHeapBytes(long heapBytes) {
        this.heapBytes = heapBytes;
    }

    SimVoterStorage voterStorage() {
        return voterStorage;
    }

    void setVoterStorage(SimVoterStorage voterStorage) {
        this.voterStorage = voterStorage;
    }

    /// All that a node has on its volumes.
    record Snapshot(SimDisk disk, SimVoterStorage voter, String peerAddresses) {}

    /// A process may be running.
    Snapshot snapshot() {
        return new Snapshot(host.disk().snapshot(), voterStorage.copy(), savedPeerAddresses);
    }

    /// Sets back what the simulator keeps beside the main volume. No process may be running.
    void restoreMetadata(Snapshot snapshot) {
        voterStorage = host.simulation().raft().rollBackTo(snapshot.voter());
        savedPeerAddresses = snapshot.peerAddresses();
    }

    /// From now on it is no violation if the quorum has lost metadata of this node.
    void allowDivergence() {
        mayDiverge = true;
    }

    boolean mayDiverge() {
        return mayDiverge;
    }

    /// The running process, even if it is still starting; null if there is none.
    @Nullable
    RunningProcess runningProcess() {
        var running = runningProcess;
        return running == null || running.process.hasEnded() ? null : running;
    }

    /// Starts a process with the data on the disk. It may crash while it starts.
    void start() {
        if (host.process() != null) return;
        var process = host.startProcess(settings.loops());
        host.simulation().trace(() -> "node %d starts".formatted(id()));
        try {
            var started = new RunningProcess(process);
            runningProcess = started;
            started.registration.start(started::startBroker);
        } catch (SimCrash e) {
            host.onCrash();
        } catch (IOException e) {
            onFailure(e);
        }
    }

    /// The process cannot start or continue. The only valid reason is its disk.
    void onFailure(IOException cause) {
        if (!host.isFull() && !host.hasDiskFailed())
            throw new InvariantViolation(
                    "R1", "node %d fails although its disk is healthy: %s".formatted(id(), cause), cause);
        host.kill();
    }

    /// Whether it has a second disk that has failed, alone or together with the first one.
    boolean hasFailedSecondDisk() {
        return settings.disks() > 1 && (host.hasSecondDiskFailed() || host.hasDiskFailed());
    }

    /// Whether its process could not open one of the log directories, for example because the disk was full. It
    /// opens them at the next start.
    boolean hasUnopenedDisk() {
        var running = runningProcess();
        return running != null && !running.logDirectories.unavailable().isEmpty();
    }

    /// Whether its disk has the identity of a node, which a new disk does not.
    boolean hasData() {
        return host.disk().peek(DATA_DIR.resolve("meta.properties")) != null;
    }

    /// Starts the node with the disk of another node. It must refuse (M6).
    void startWithForeignDisk() {
        try {
            new RunningProcess(host.startProcess(settings.loops()));
            throw new InvariantViolation("M6", "node %d starts with the disk of another node".formatted(id()));
        } catch (IOException e) {
            host.simulation().trace(() -> "node %d refuses to start: %s".formatted(id(), e.getMessage()));
            host.kill();
        }
    }

    /// Starts a controlled shutdown. The process may crash during it.
    void shutDown() {
        var running = runningProcess();
        if (running == null || !running.isReady() || running.isShuttingDown) return;
        host.simulation().trace(() -> "node %d shuts down".formatted(id()));
        running.isShuttingDown = true;
        new ControlledShutdown(running).start();
    }

    /// One process, from its start to its end.
    final class RunningProcess {
        private final HostProcess process;
        private final Loop mainLoop;
        private final LogDirectories logDirectories;
        private final RecoveryFiles files;
        private final Uuid incarnation;
        private final DeferredFrameHandler replicationHandler = new DeferredFrameHandler();
        private final PeerServer peerServer;
        private final RpcChannelFactory channelFactory;
        private final PeerAddresses peerAddresses;
        private final Quorum quorum;
        private final SimRegistration registration;
        private @Nullable SimObjectStore objectStore;
        private @Nullable BrokerRuntime brokerRuntime;
        private boolean isReady;
        private boolean isShuttingDown;

        private RunningProcess(HostProcess process) throws IOException {
            this.process = process;
            this.mainLoop = process.loops().getFirst();
            this.incarnation = newId();
            var limits = LogDirLimits.DEFAULT.withReserveBytes(host.simulation().reserveBytes());
            this.logDirectories = LogDirectories.open(
                    settings.logDirs(),
                    new NodeIdentity(host.simulation().clusterId(), id()),
                    dir -> new LogDirDependencies(
                            host.disk(),
                            host.clock(),
                            Metrics.NONE,
                            dir.equals(DATA_DIR) ? process.fileIoExecutor() : process.secondFileIoExecutor(),
                            this::newId,
                            limits));
            this.files = RecoveryFiles.read(
                    host.disk(), DATA_DIR, new NodeIdentity(host.simulation().clusterId(), id()));
            this.peerAddresses = new PeerAddresses(id(), savedPeerAddresses, text -> savedPeerAddresses = text);
            var self = new PeerIdentity(id(), host.simulation().clusterId(), clusterAddress(host), maxLevel.number());
            this.peerServer =
                    new PeerServer(KeyRing.of(settings.key()), () -> self, replicationHandler, peerAddresses::update);
            this.channelFactory = new RpcChannelFactory(
                    host.simulation().network().dialerOf(process), KeyRing.of(settings.key()), () -> self);
            var quorumContext = new QuorumContext(
                    id(),
                    host.simulation().clusterId(),
                    id() == 1,
                    voterStorage.openFor(
                            host.simulation().raft(),
                            process,
                            ConfigValues.of(settings.layers().startup()).get(OutageSettings.RESTART_WAIT),
                            this::sendRaftMessage),
                    channelFactory,
                    peerServer,
                    peerAddresses,
                    Quorum.MIN_SESSION_TIMEOUT);
            this.quorum = Quorum.open(quorumContext, new Controller(settings.configSchema()), mainLoop, host.clock());
            host.simulation().network().listen(process, CLUSTER_PORT, PeerAddresses.LISTENER, peerServer);
            compareImagesAfter(0);
            this.registration = new SimRegistration(ClusterNode.this, this, files);
        }

        private void sendRaftMessage(int node) {
            mainLoop.execute(() -> {
                var channel = channelFactory.open(node, () -> peerAddresses.addressOf(node), "raft", mainLoop);
                channel.send(PeerApi.RAFT, ByteBuffer.allocate(0), Duration.ofSeconds(1))
                        .thenAccept(_ -> channel.close());
            });
        }

        SimRegistration registration() {
            return registration;
        }

        /// Compares every cluster image of this node with those of other nodes at the same index.
        private void compareImagesAfter(long index) {
            quorum.imageAfter(index, mainLoop).thenAccept(image -> {
                host.simulation().imageChecker(image.properties().forkId()).compare(id(), image.index(), image.hash());
                compareImagesAfter(image.index());
            });
        }

        private Uuid newId() {
            return new Uuid(random.nextLong(), random.nextLong());
        }

        HostProcess process() {
            return process;
        }

        Uuid incarnation() {
            return incarnation;
        }

        LogDirectories logDirectories() {
            return logDirectories;
        }

        Quorum quorum() {
            return quorum;
        }

        ClusterImage image() {
            return quorum.image();
        }

        /// The broker with its partitions; null before the node has registered.
        @Nullable
        BrokerRuntime brokerRuntime() {
            return brokerRuntime;
        }

        /// Whether it accepts client connections.
        boolean isReady() {
            return isReady;
        }

        private void startBroker() {
            var reader = new KafkaRecordReader(1 << 20);
            var configs = new EffectiveConfig(id(), settings.layers());
            var shardContext = new ShardContext(
                    id(),
                    incarnation,
                    logDirectories,
                    new BatchCodecs(
                            reader,
                            new KafkaBatchCompressor(reader),
                            new KafkaBatchFilter(reader),
                            new RecordScannerPool(KafkaBatchDecompressor::new)),
                    host.clock(),
                    new HeapOnlyMetrics(new MemoryAccount(heapBytes)),
                    configs::topicValues,
                    configs::serverValues,
                    new ClusterPeers(
                            quorum,
                            channelFactory,
                            peerAddresses,
                            new RemoteLeaderEndpoint.Follower(id(), Node.epoch(incarnation))));
            var broker = BrokerRuntime.start(
                    process.loops(),
                    shardContext,
                    quorum,
                    configs,
                    new BrokerRuntime.Config(
                            CoordinatorConfigs.groups(settings.timers()),
                            CoordinatorConfigs.transactions(
                                    settings.timers(), host.simulation().firstProducerEpoch()),
                            CoordinatorConfigs.SHARES,
                            Duration.ofSeconds(1),
                            new BrokerContext.RequestLimits(1 << 20, 100, 100, 2_000, true),
                            AccessPolicy.DEFAULT,
                            DelegationTokenSecrets.NONE,
                            () -> List.of(new DiskUsage(DATA_DIR, -1, -1, logDirectories.status())),
                            LoggerLevels.NONE,
                            NodeSettingsCheck.NONE,
                            this::newId,
                            tieringSetup(),
                            () -> new Sources(
                                    new DialingConnector(
                                            host.simulation().network().dialerOf(process),
                                            host.clock(),
                                            Runnable::run,
                                            LoginPolicy.DEFAULT),
                                    new LinkSecrets(KeyRing.of(settings.key())))));
            brokerRuntime = broker;
            whenAllLoopsHaveImage(broker, quorum.image().index(), () -> {
                broker.replicationHandlers().forEach(peerServer::registerHandler);
                replicationHandler.setDelegate(broker.nodeFrameHandler());
                quorum.peers().markReady();
                if (configs.serverValues(quorum.image()).get(ServerSettings.BALANCE))
                    broker.startBalancing(shardContext, quorum, configs, Runnable::run);
                awaitActive(broker, shardContext, -1);
            });
        }

        private TieringRuntime.@Nullable Setup tieringSetup() {
            var store = settings.store();
            if (store == null) return null;
            objectStore = new SimObjectStore(store.bucket(), process);
            return new TieringRuntime.Setup(
                    objectStore.withRetries(), store.config(), store.generation(), UnaryOperator.identity());
        }

        /// Null without an object store, and before the broker has started.
        @Nullable
        SimObjectStore objectStore() {
            return objectStore;
        }

        /// Runs `next` on the main loop when every event loop has the cluster image at `index`.
        private void whenAllLoopsHaveImage(BrokerRuntime broker, long index, Runnable next) {
            int[] remaining = {broker.shards().all().size()};
            for (var shard : broker.shards().all()) {
                shard.loop()
                        .execute(() -> shard.whenImageAt(index)
                                .thenAccept(_ -> mainLoop.execute(() -> {
                                    if (--remaining[0] == 0) next.run();
                                })));
            }
        }

        private void awaitActive(BrokerRuntime broker, ShardContext shardContext, long index) {
            Promise<ClusterImage> next = quorum.imageAfter(index, mainLoop);
            next.thenAccept(image -> {
                if (image.node(id()).filter(node -> !node.isFenced()).isEmpty()) {
                    awaitActive(broker, shardContext, image.index());
                    return;
                }
                whenAllLoopsHaveImage(broker, image.index(), () -> {
                    host.simulation().network().listen(process, KAFKA_PORT, KAFKA_LISTENER, broker.frameHandler());
                    isReady = true;
                    host.simulation().trace(() -> "node %d is ready".formatted(id()));
                    broker.onPartitionsOpen(
                            shardContext,
                            quorum,
                            () -> host.simulation().trace(() -> "node %d has opened its partitions".formatted(id())));
                });
            });
        }
    }
}
