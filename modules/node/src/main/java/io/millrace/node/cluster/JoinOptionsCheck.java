package io.millrace.node.cluster;

import io.millrace.config.HostPort;
import io.millrace.log.directory.NodeIdentity;
import io.millrace.model.Clock;
import io.millrace.model.metrics.Metrics;
import io.millrace.net.EventLoopGroup;
import io.millrace.net.NetLimits;
import io.millrace.node.recovery.Generation;
import io.millrace.node.startup.StartupException;
import io.millrace.rpc.ClusterKey;
import io.millrace.rpc.KeyRing;
import io.millrace.rpc.PeerApi;
import io.millrace.rpc.PeerIdentity;
import io.millrace.rpc.RpcResult;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.time.Duration;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Detects that a node has a cluster of its own although it is meant to join another one.
///
/// A node that is started with the token of a cluster, but without `--join`, begins a new cluster. Its data
/// belongs to that one, so `--join` has no effect at later starts.
final class JoinOptionsCheck {

    private static final Logger LOG = LoggerFactory.getLogger(JoinOptionsCheck.class);

    /// For how long the start waits for the address in `--join`. The handshake of a process that has just started
    /// takes seconds on a busy machine. If the address belongs to a machine that is off, connecting fails earlier.
    static final Duration WAIT = Duration.ofSeconds(10);

    private JoinOptionsCheck() {}

    /// Warns that a new cluster begins, if the options look as if the node should join one.
    static void onNewCluster(Path dataDir, JoinOptions options) {
        var warning = newClusterWarning(dataDir, options);
        if (!warning.isEmpty()) LOG.warn("{}", warning);
    }

    /// Empty if there is no token: nobody who wants to join a cluster omits both options.
    static String newClusterWarning(Path dataDir, JoinOptions options) {
        if (options.key().isEmpty() || options.isNewCluster()) return "";
        return "this node begins a new cluster with the given token, because there is no --join; to join an existing cluster instead, stop this node, delete %s, and start it with --join HOST:PORT"
                .formatted(dataDir);
    }

    /// Refuses to start the only node of a cluster if `--join` names another cluster. If the address does not
    /// respond, the node starts.
    ///
    /// Nodes with peers are not checked. They keep `--join` in their command, and the node at that address may
    /// have lost its data and begun a new cluster. Then they must start: [ClusterConflict] stops the new cluster
    /// when they connect to it.
    ///
    /// @param identity this node, according to its data
    /// @param address  the address in `--join`
    /// @param wait     for how long the address may take to respond
    static void refuseOtherCluster(
            Path dataDir, NodeIdentity identity, HostPort address, ClusterKey key, Duration wait, Clock clock)
            throws StartupException {
        switch (connect(address, key, wait, clock)) {
            case RpcResult.Response(var member, var _) -> {
                if (!Generation.clusterIdOf(member).equals(identity.clusterId()))
                    throw otherCluster(dataDir, identity, member);
            }
            case RpcResult.Failed(var _, var reason) ->
                LOG.warn(
                        "--join {} has no effect: {} has the data of cluster {}, and this is its only node. To join another cluster, start with an empty data directory ({})",
                        address,
                        dataDir,
                        identity.clusterId(),
                        reason);
        }
    }

    /// Connects as a node without a cluster. With the id of its cluster, the other node would take this one for a
    /// member of a cluster that has lost a node, and might stop ([ClusterConflict]).
    private static RpcResult connect(HostPort address, ClusterKey key, Duration wait, Clock clock) {
        try (var loops = EventLoopGroup.start(1, clock, NetLimits.defaults(), Metrics.NONE);
                var channel =
                        ClusterJoin.channels(loops, KeyRing.of(key)).openToAnyNode(address, "joining", loops.get(0))) {
            return channel.sendFromAnyThread(PeerApi.DESCRIBE_QUORUM, ByteBuffer.allocate(0), wait)
                    .join();
        }
    }

    private static StartupException otherCluster(Path dataDir, NodeIdentity identity, PeerIdentity member) {
        return StartupException.of("""
                %s has the data of cluster %s, which this node has begun itself, but --join names a node of cluster %s
                  to join cluster %3$s: start with an empty data directory: move %1$s away, or choose another --data
                  to keep cluster %2$s: start without --join""".formatted(dataDir, identity.clusterId(), member.clusterId()));
    }
}
