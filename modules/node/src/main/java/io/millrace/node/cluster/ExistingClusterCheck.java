package io.millrace.node.cluster;

import io.millrace.config.HostPort;
import io.millrace.model.Clock;
import io.millrace.model.metrics.Metrics;
import io.millrace.net.EventLoopGroup;
import io.millrace.net.NetLimits;
import io.millrace.node.listener.KafkaListeners;
import io.millrace.node.startup.DeferredFrameHandler;
import io.millrace.node.startup.StartupException;
import io.millrace.quorum.PeerAddresses;
import io.millrace.rpc.ClusterKey;
import io.millrace.rpc.PeerAuthenticationListener;
import io.millrace.rpc.PeerIdentity;
import io.millrace.rpc.PeerServer;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Checks that a new cluster does not begin at the address of an existing one.
///
/// A node that has lost its data directory, and is started as usual without `--join`, looks like the first node of
/// a new cluster. Clients that know its address would write to that cluster, and the records would be missing in
/// the real one. The new node has no data that could tell it so. But the other nodes of the real cluster try to
/// connect to this address several times a second, and name their cluster in the handshake.
///
/// So a new cluster waits for such a connection for a short time, before it writes or serves anything.
/// [ClusterConflict] handles nodes that connect later, also during the rest of the start.
final class ExistingClusterCheck {

    private static final Logger LOG = LoggerFactory.getLogger(ExistingClusterCheck.class);

    /// Longer than the interval at which the controller retries, and short enough that nobody notices it at a
    /// first start.
    static final Duration WAIT = Duration.ofMillis(150);

    private ExistingClusterCheck() {}

    /// Listens for other nodes at `address` for a short time.
    ///
    /// @param dataDir the empty data directory
    /// @param self    the identity of this node, if the cluster begins
    /// @param address where it will listen for other nodes; nobody knows a random port, so port 0 is not checked
    /// @param wait    for how long
    /// @throws StartupException when a node of another cluster connects
    static void run(Path dataDir, PeerIdentity self, HostPort address, ClusterKey key, Duration wait, Clock clock)
            throws StartupException, InterruptedException {
        if (address.port() == 0) return;
        var other = new CompletableFuture<PeerIdentity>();
        var server = new PeerServer(key, () -> self, new DeferredFrameHandler(), new PeerAuthenticationListener() {
            @Override
            public void onAuthenticated(int nodeId, HostPort nodeAddress) {}

            @Override
            public void onOtherCluster(PeerIdentity node) {
                other.complete(node);
            }
        });
        try (var loops = EventLoopGroup.start(1, clock, NetLimits.defaults(), Metrics.NONE);
                var _ = loops.listen(KafkaListeners.resolveFree(address), PeerAddresses.LISTENER, server)) {
            var reason = explanation(other.get(wait.toMillis(), TimeUnit.MILLISECONDS), address, dataDir);
            ClusterConflict.store(dataDir, reason);
            throw StartupException.of(reason);
        } catch (TimeoutException e) {
            LOG.debug("no other cluster has a node at {}", address, e);
        } catch (IOException e) {
            LOG.debug("another program uses {}, so no cluster has a node there", address, e);
        } catch (ExecutionException e) {
            throw new IllegalStateException("waiting for a connection failed", e);
        }
    }

    private static String explanation(PeerIdentity other, HostPort address, Path dataDir) {
        return """
                %s has no data, but a cluster still has a node at %s: %s
                  if the data of that node is in another directory: start it with --data DIR
                  if the data is on a disk that is not mounted: mount it, and start again
                  to replace the lost node: add --join %s --token TOKEN to this command
                  (`millrace cluster invite` prints the token, on the machine of node %d)
                  in a container: start with an empty volume, while another node of the StatefulSet or of KAFKA_CONTROLLER_QUORUM_VOTERS runs
                  to start a new cluster all the same: choose another port with --listen, and delete %s""".formatted(
                        dataDir,
                        address,
                        ClusterConflict.describe(other),
                        other.clusterAddress(),
                        other.nodeId(),
                        ClusterConflict.file(dataDir));
    }
}
