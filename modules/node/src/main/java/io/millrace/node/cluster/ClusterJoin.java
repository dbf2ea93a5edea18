package io.millrace.node.cluster;

import io.millrace.config.HostPort;
import io.millrace.log.directory.NodeIdentity;
import io.millrace.metadata.image.ClusterLevel;
import io.millrace.model.Clock;
import io.millrace.model.RetryDelay;
import io.millrace.model.metrics.Metrics;
import io.millrace.net.EventLoopGroup;
import io.millrace.net.NetLimits;
import io.millrace.node.recovery.Generation;
import io.millrace.node.startup.StartupException;
import io.millrace.quorum.JoinResult;
import io.millrace.rpc.ClusterKey;
import io.millrace.rpc.KeyRing;
import io.millrace.rpc.PeerIdentity;
import io.millrace.rpc.RpcChannelFactory;
import java.net.InetAddress;
import java.time.Duration;
import org.apache.kafka.common.Uuid;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Joins a new node to a cluster: authenticates to a member with the cluster's key, and requests a node id.
final class ClusterJoin {

    private static final Logger LOG = LoggerFactory.getLogger(ClusterJoin.class);

    private static final Duration JOIN_TIMEOUT = Duration.ofMinutes(2);
    private static final Duration REQUEST_TIMEOUT = Duration.ofSeconds(15);
    private static final Duration LOG_INTERVAL = Duration.ofSeconds(5);
    private static final RetryDelay RETRY_DELAY = new RetryDelay(100, 1_000);

    private static final String ADDRESS_HINT =
            "--join needs a node's address for other nodes, which it prints at startup (default port: 9093)";

    /// @param identity the cluster's id, and the id that it assigned to this node
    /// @param member   the member that responded
    record Joined(NodeIdentity identity, PeerIdentity member) {}

    private ClusterJoin() {}

    /// Repeats the request until it is accepted, since the member may still be starting. The retry delay grows,
    /// because a member logs every request that arrives at its client port by mistake.
    ///
    /// @throws StartupException when the cluster refuses this node for good, or does not accept it within two
    /// minutes
    static Joined join(HostPort memberAddress, ClusterKey key, Clock clock)
            throws StartupException, InterruptedException {
        try (var loops = EventLoopGroup.start(1, clock, NetLimits.defaults(), Metrics.NONE)) {
            var channels = channels(loops, KeyRing.of(key));
            var directory = Uuid.randomUuid();
            long startNs = clock.monotonicNs();
            long loggedNs = startNs - LOG_INTERVAL.toNanos();
            int failures = 0;
            try (var channel = channels.openToAnyNode(memberAddress, "joining", loops.get(0))) {
                while (true) {
                    switch (JoinResult.requestNodeId(channel, directory, REQUEST_TIMEOUT)) {
                        case JoinResult.Admitted(int id, var member) -> {
                            checkAdvertisedAddress(memberAddress, member.clusterAddress());
                            LOG.info("joined cluster {} as node {}", member.clusterId(), id);
                            return new Joined(new NodeIdentity(Generation.clusterIdOf(member), id), member);
                        }
                        case JoinResult.Refused(boolean isFinal, var reason) -> {
                            if (isFinal || clock.monotonicNs() - startNs > JOIN_TIMEOUT.toNanos())
                                throw joinFailure(memberAddress, reason);
                            if (clock.monotonicNs() - loggedNs >= LOG_INTERVAL.toNanos()) {
                                loggedNs = clock.monotonicNs();
                                LOG.info("waiting for the cluster at {}: {}. {}", memberAddress, reason, ADDRESS_HINT);
                            }
                            Thread.sleep(RETRY_DELAY.afterMs(++failures));
                        }
                    }
                }
            }
        }
    }

    /// Channels of a node that does not belong to a cluster yet.
    static RpcChannelFactory channels(EventLoopGroup loops, KeyRing keys) {
        return RpcChannelFactory.withoutCluster(loops, keys, ClusterLevel.NEWEST.number());
    }

    /// Refuses to join a remote member that advertises a loopback address: this node could not connect to it
    /// again.
    private static void checkAdvertisedAddress(HostPort memberAddress, HostPort advertisedAddress)
            throws StartupException {
        if (memberAddress.isLoopback() || !advertisedAddress.isLoopback()) return;
        if (PeerList.resolve(memberAddress)
                .filter(InetAddress::isLoopbackAddress)
                .isPresent()) return;
        throw StartupException.of(
                "the node at %s advertises %s, which is reachable from its own machine only: restart it with --listen %s:9092 (it keeps its data), then start this node again"
                        .formatted(memberAddress, advertisedAddress, memberAddress.host()));
    }

    private static StartupException joinFailure(HostPort memberAddress, String reason) {
        return StartupException.of(
                "cannot join the cluster at %s: %s. %s".formatted(memberAddress, reason, ADDRESS_HINT));
    }
}
