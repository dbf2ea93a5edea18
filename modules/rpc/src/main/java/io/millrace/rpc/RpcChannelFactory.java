package io.millrace.rpc;

import io.millrace.config.HostPort;
import io.millrace.net.Dialer;
import io.millrace.net.Loop;
import java.security.SecureRandom;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Opens channels to other nodes. Thread-safe.
public final class RpcChannelFactory {

    private static final Logger LOG = LoggerFactory.getLogger(RpcChannelFactory.class);

    private final Dialer dialer;
    private final KeyRing keys;
    private final Supplier<PeerIdentity> localIdentity;
    private final SecureRandom random = new SecureRandom();
    private final HostResolver hostResolver = new HostResolver();
    private final RefusalLogLimiter refusalLog = new RefusalLogLimiter(LOG::warn);
    private volatile int clusterLevel = PeerIdentity.INITIAL_LEVEL;

    /// @param dialer        opens the connections
    /// @param keys          the cluster keys, of which both sides must know one
    /// @param localIdentity the identity of this node, read for each connection
    public RpcChannelFactory(Dialer dialer, KeyRing keys, Supplier<PeerIdentity> localIdentity) {
        this.dialer = dialer;
        this.keys = keys;
        this.localIdentity = localIdentity;
    }

    /// For a process that is no member of a cluster, but has its key. Nobody connects to it, so it has no address.
    ///
    /// @param maxLevel the highest feature level of a cluster that its release supports
    public static RpcChannelFactory withoutCluster(Dialer dialer, KeyRing keys, int maxLevel) {
        var self = new PeerIdentity(-1, "", new HostPort("", 0), maxLevel);
        return new RpcChannelFactory(dialer, keys, () -> self);
    }

    /// From now on, requests are only sent to nodes that support this feature level of the cluster.
    public void requireLevel(int level) {
        clusterLevel = level;
    }

    /// A channel to one node of the cluster. It belongs to `loop`, and connects with its first request.
    ///
    /// Another node may have taken over the address, for example after the first one lost its disk. It is not sent
    /// any requests.
    ///
    /// @param nodeId  the id of the node
    /// @param address the address of the node, empty while it is unknown; read for each connection, on `loop`
    /// @param purpose for logs and metrics; one of a few constants
    public RpcChannel open(int nodeId, Supplier<Optional<HostPort>> address, String purpose, Loop loop) {
        return new RpcChannel(this, new RpcChannel.Target(nodeId, address), purpose, loop);
    }

    /// The same as [#open], to whichever node of the cluster has the address.
    public RpcChannel openToAnyNode(HostPort address, String purpose, Loop loop) {
        return new RpcChannel(
                this, new RpcChannel.Target(RpcChannel.Target.ANY_NODE, () -> Optional.of(address)), purpose, loop);
    }

    Dialer dialer() {
        return dialer;
    }

    List<ClusterKey> keys() {
        return keys.all();
    }

    PeerIdentity localIdentity() {
        return localIdentity.get();
    }

    /// Why `server` gets no requests: it does not support the feature level of the cluster. Empty when it does.
    String outdatedRelease(PeerIdentity server) {
        return Handshake.outdatedRelease(server, localIdentity(), clusterLevel);
    }

    /// A handshake with the identity of this node and a new nonce.
    Handshake newHandshake() {
        return Handshake.of(localIdentity.get(), random);
    }

    HostResolver hostResolver() {
        return hostResolver;
    }

    RefusalLogLimiter refusalLog() {
        return refusalLog;
    }
}
