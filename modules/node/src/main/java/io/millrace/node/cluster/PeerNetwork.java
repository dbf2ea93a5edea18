package io.millrace.node.cluster;

import io.millrace.config.HostPort;
import io.millrace.config.OutageSettings;
import io.millrace.config.ServerSettings;
import io.millrace.disk.local.LocalDisk;
import io.millrace.metadata.controller.ConfigSchema;
import io.millrace.metadata.controller.Controller;
import io.millrace.metadata.image.ClusterLevel;
import io.millrace.metadata.image.Endpoint;
import io.millrace.model.Clock;
import io.millrace.net.EventLoopGroup;
import io.millrace.net.Listener;
import io.millrace.net.Loop;
import io.millrace.node.cluster.NodeCredentials.Origin;
import io.millrace.node.listener.KafkaListeners;
import io.millrace.node.recovery.Generation;
import io.millrace.node.recovery.GenerationWatch;
import io.millrace.node.recovery.RecoveryParticipant;
import io.millrace.node.startup.DataDirSetup;
import io.millrace.node.startup.DeferredFrameHandler;
import io.millrace.node.startup.NodeConfig;
import io.millrace.node.startup.StartupException;
import io.millrace.quorum.Quorum;
import io.millrace.quorum.QuorumContext;
import io.millrace.quorum.peer.PeerAddressFile;
import io.millrace.quorum.peer.PeerAddresses;
import io.millrace.quorum.ratis.ElectionTimes;
import io.millrace.quorum.ratis.RatisStorage;
import io.millrace.rpc.KeyRing;
import io.millrace.rpc.PeerApi;
import io.millrace.rpc.PeerHandler;
import io.millrace.rpc.PeerIdentity;
import io.millrace.rpc.PeerServer;
import io.millrace.rpc.RpcChannelFactory;
import io.millrace.rpc.replication.RemoteLeaderEndpoint;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.time.Duration;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Communication with the other nodes of the cluster: the server for their requests, their addresses, and the RPC
/// channels to them.
public final class PeerNetwork implements AutoCloseable {

    private static final Logger LOG = LoggerFactory.getLogger(PeerNetwork.class);

    private static final String PROTOCOL = "PLAINTEXT";

    private final QuorumContext context;
    private final String defaultHost;
    private final HostPort advertisedAddress;
    private final ClusterConflict conflict;
    private final Listener listener;
    private final PeerAddressFile addressFile;

    private PeerNetwork(
            QuorumContext context,
            String defaultHost,
            HostPort advertisedAddress,
            ClusterConflict conflict,
            Listener listener,
            PeerAddressFile addressFile) {
        this.context = context;
        this.defaultHost = defaultHost;
        this.advertisedAddress = advertisedAddress;
        this.conflict = conflict;
        this.listener = listener;
        this.addressFile = addressFile;
    }

    /// Starts to listen for other nodes.
    ///
    /// @param partitionHandler handles requests for partitions; its delegate may be set later
    public static PeerNetwork open(
            NodeConfig config,
            NodeCredentials credentials,
            JoinOptions options,
            EventLoopGroup loops,
            DeferredFrameHandler partitionHandler,
            Clock clock)
            throws StartupException {
        var address = resolveAddress(config);
        var identity = credentials.identity();
        var dataDir = config.dataDir();
        try {
            var addressFile = PeerAddressFile.open(dataDir.resolve(DataDirSetup.ADDRESS_FILE), identity.nodeId());
            var peerAddresses = addressFile.addresses();
            if (credentials.origin() instanceof Origin.Joined(var member))
                peerAddresses.update(member.nodeId(), member.clusterAddress());
            ReachabilityCheck.refuseLoopback(config, identity.nodeId(), peerAddresses);
            var defaultHost = config.needsAdvertisedHost()
                    ? AdvertisedHost.determine(identity.nodeId(), peerAddresses, options.seeds())
                    : "";
            var advertisedAddress = advertisedAddress(config, defaultHost, address.getPort());
            var lastAddress = peerAddresses.addressOf(identity.nodeId());
            var keys = new KeyRing(credentials.keyFile().keys());
            if (lastAddress.isPresent() && !peerAddresses.others().isEmpty())
                CloneCheck.run(identity, lastAddress.get(), keys, loops);
            if (!peerAddresses.others().isEmpty()) peerAddresses.updateOwn(advertisedAddress);
            var qualifiedId = Generation.read(new LocalDisk(), dataDir).qualify(identity.clusterId());
            var self =
                    new PeerIdentity(identity.nodeId(), qualifiedId, advertisedAddress, ClusterLevel.NEWEST.number());
            boolean isNewCluster = credentials.origin() instanceof Origin.NewCluster;
            var conflict = new ClusterConflict(dataDir, identity.clusterId(), peerAddresses, isNewCluster, clock);
            var peerServer = new PeerServer(keys, () -> self, partitionHandler, conflict);
            var context = new QuorumContext(
                    identity.nodeId(),
                    identity.clusterId(),
                    credentials.keyFile().isFirstNode(),
                    new RatisStorage(
                            dataDir.resolve(DataDirSetup.METADATA_DIR),
                            qualifiedId,
                            identity.nodeId(),
                            new ElectionTimes(
                                    ServerSettings.electionTimeout(config.values()),
                                    config.values().get(OutageSettings.RESTART_WAIT))),
                    new RpcChannelFactory(loops, keys, () -> self),
                    peerServer,
                    peerAddresses,
                    config.values().get(ServerSettings.SESSION_TIMEOUT));
            var listener = loops.listen(address, PeerAddresses.LISTENER, peerServer);
            return new PeerNetwork(context, defaultHost, advertisedAddress, conflict, listener, addressFile);
        } catch (IOException e) {
            throw new StartupException("cannot listen for other nodes on %s: %s".formatted(address, e.getMessage()), e);
        }
    }

    /// The address for other nodes: with the port that this node listens on, unless `cluster.advertise` has
    /// another one.
    private static HostPort advertisedAddress(NodeConfig config, String defaultHost, int port) {
        var configured = config.advertisedClusterListener();
        var host = configured.host().isEmpty() ? defaultHost : configured.host();
        boolean hasPort = config.hasAdvertisedClusterAddress() && configured.port() != 0;
        return new HostPort(host, hasPort ? configured.port() : port);
    }

    /// The configured address, or the default. If the default port is in use, any free port, unless the settings
    /// tell other nodes which one to use.
    private static InetSocketAddress resolveAddress(NodeConfig config) throws StartupException {
        var address = config.clusterListener();
        try {
            return KafkaListeners.resolveFree(address);
        } catch (IOException e) {
            if (config.hasClusterListener() || config.hasAdvertisedClusterAddress())
                throw new StartupException(
                        "cannot listen for other nodes on %s (%s): is another program listening there? Choose another --cluster"
                                .formatted(address, e.getMessage()),
                        e);
            LOG.warn(
                    "port {} is in use by another program; using any free port for other nodes. Choose one with --cluster",
                    address.port());
        }
        try {
            return KafkaListeners.resolveFree(new HostPort(address.host(), 0));
        } catch (IOException e) {
            throw new StartupException(
                    "cannot listen for other nodes on %s: %s".formatted(address.host(), e.getMessage()), e);
        }
    }

    /// Joins the metadata quorum. Blocks until it has a metadata image and accepts commands.
    public Quorum joinQuorum(ConfigSchema configSchema, Loop loop, Clock clock, Duration timeout)
            throws StartupException {
        try {
            return Quorum.join(context, new Controller(configSchema), loop, clock, timeout);
        } catch (IOException e) {
            throw new StartupException("the metadata log cannot be opened: " + e.getMessage(), e);
        }
    }

    /// Lets this node take part in recoveries of the quorum. The result has to be started.
    public GenerationWatch serveRecoveries(RecoveryParticipant participant, EventLoopGroup loops) {
        registerHandler(PeerApi.DESCRIBE_SURVIVOR, participant::onDescribe);
        registerHandler(PeerApi.RECOVER_QUORUM, participant::onRecover);
        var watch = new GenerationWatch(
                participant, context.peerAddresses(), ClusterJoin.channels(loops, keys()), loops.control());
        conflict.setOtherClusterListener(watch::onRefusedNode);
        return watch;
    }

    /// Looks for moved nodes and other clusters. The result has to be run.
    public PeerWatch watchPeers(JoinOptions options, Quorum quorum, EventLoopGroup loops) {
        return new PeerWatch(
                context,
                options.seeds(),
                conflict,
                ClusterJoin.channels(loops, keys()),
                loops.control(),
                () -> quorum.peers().hadQuorumContactWithin(Quorum.MIN_SESSION_TIMEOUT, Long.MAX_VALUE));
    }

    /// The keys that this node proves and accepts.
    public KeyRing keys() {
        return context.peerServer().keys();
    }

    /// Detects that another cluster has the address of this new one.
    public ClusterConflict conflict() {
        return conflict;
    }

    public void registerHandler(PeerApi api, PeerHandler handler) {
        context.peerServer().registerHandler(api, handler);
    }

    /// The host to advertise for listeners on all addresses; empty when the settings name one for each.
    public String defaultHost() {
        return defaultHost;
    }

    /// The address that is advertised to other nodes.
    public HostPort advertisedAddress() {
        return advertisedAddress;
    }

    public Endpoint endpoint() {
        return new Endpoint(PeerAddresses.LISTENER, advertisedAddress.host(), advertisedAddress.port(), PROTOCOL);
    }

    /// Access to the other nodes for the partitions of this one.
    ///
    /// @param epoch of this node's registration
    public ClusterPeers clusterPeers(Quorum quorum, long epoch) {
        return new ClusterPeers(
                quorum,
                context.channelFactory(),
                context.peerAddresses(),
                new RemoteLeaderEndpoint.Follower(context.nodeId(), epoch));
    }

    @Override
    public void close() {
        listener.close();
        addressFile.close();
    }
}
