package io.millrace.node.cluster;

import io.millrace.config.HostPort;
import io.millrace.log.directory.NodeIdentity;
import io.millrace.net.EventLoopGroup;
import io.millrace.node.recovery.Generation;
import io.millrace.node.startup.StartupException;
import io.millrace.rpc.KeyRing;
import io.millrace.rpc.PeerApi;
import io.millrace.rpc.RpcResult;
import java.nio.ByteBuffer;
import java.time.Duration;

/// Keeps a node from starting with a copy of the data directory of a node that is running. Two processes would
/// vote as one voter, and the copy would serve partitions without their latest records.
///
/// It runs before any other node hears of this process. The controller also refuses a copy whose original has
/// another address by now.
final class CloneCheck {

    /// Longer than the connection's own limits for connecting and for the handshake, so that a busy original is not
    /// taken for a stopped node. If the last machine is gone, the start waits only for the first limit.
    private static final Duration TIMEOUT = Duration.ofSeconds(15);

    private CloneCheck() {}

    /// @param lastAddress where the last process with this data directory listened for other nodes
    static void run(NodeIdentity self, HostPort lastAddress, KeyRing keys, EventLoopGroup loops)
            throws StartupException {
        try (var channel =
                ClusterJoin.channels(loops, keys).openToAnyNode(lastAddress, "clone check", loops.control())) {
            var result = channel.sendFromAnyThread(PeerApi.DESCRIBE_QUORUM, ByteBuffer.allocate(0), TIMEOUT)
                    .join();
            if (result instanceof RpcResult.Response(var other, var _)
                    && other.nodeId() == self.nodeId()
                    && Generation.clusterIdOf(other).equals(self.clusterId()))
                throw StartupException.of("""
                        node %d is already running at %s, and this data directory is a copy of its data. Stop that \
                        node first; to add a node, start it with an empty data directory and --join""".formatted(self.nodeId(), lastAddress));
        }
    }
}
