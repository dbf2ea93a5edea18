package io.millrace.quorum.peer;

import io.millrace.net.Loop;
import io.millrace.rpc.RpcChannel;
import io.millrace.rpc.RpcChannelFactory;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/// The RPC channels from the quorum of this node to other nodes, one for each node and purpose, so that a long
/// poll does not delay a heartbeat. Thread-safe: Raft has threads of its own. The channels belong to the quorum
/// loop.
public final class PeerChannels implements AutoCloseable {

    /// What a channel is used for.
    public enum Purpose {
        /// Commands and questions to the controller.
        REQUESTS("controller requests"),
        /// Fetching metadata, with long polls.
        METADATA("metadata"),
        /// Heartbeats to the controller.
        HEARTBEATS("heartbeats"),
        /// Requests of the controller to become a voter.
        VOTER_STARTS("voter changes"),
        /// Checks of the controller whether a node has a running process.
        PROBES("liveness checks"),

        /// The exchange of health reports.
        HEALTH("health reports"),
        /// Questions of the controller for the load of a node. They wait for the node's event loops.
        LOADS("load queries"),

        /// Questions of the controller for the logs of partitions without a leader.
        ELECTIONS("elections"),
        /// Raft messages to other voters.
        RAFT("Raft messages");

        /// The name in logs and metrics.
        private final String label;

        Purpose(String label) {
            this.label = label;
        }
    }

    private record ChannelKey(int node, Purpose purpose) {}

    private final RpcChannelFactory channelFactory;
    private final PeerAddresses peerAddresses;
    private final Loop quorumLoop;
    private final Map<ChannelKey, RpcChannel> channels = new LinkedHashMap<>();

    public PeerChannels(RpcChannelFactory channelFactory, PeerAddresses peerAddresses, Loop quorumLoop) {
        this.channelFactory = channelFactory;
        this.peerAddresses = peerAddresses;
        this.quorumLoop = quorumLoop;
    }

    /// The channel to `node` for `purpose`, opened at its first use.
    public synchronized RpcChannel channelTo(int node, Purpose purpose) {
        return channels.computeIfAbsent(
                new ChannelKey(node, purpose),
                _ -> channelFactory.open(node, () -> peerAddresses.addressOf(node), purpose.label, quorumLoop));
    }

    /// Fails the requests on a channel. The next request opens a new channel.
    public synchronized void reset(int node, Purpose purpose) {
        var channel = channels.remove(new ChannelKey(node, purpose));
        if (channel != null) channel.close();
    }

    /// Closes the channels to nodes that have left the cluster. That fails their requests, and the callers may ask
    /// for other channels at once.
    ///
    /// @param members the nodes that are still in it
    public synchronized void closeOthers(Collection<Integer> members) {
        for (var key : List.copyOf(channels.keySet())) {
            if (members.contains(key.node())) continue;
            var channel = channels.remove(key);
            if (channel != null) channel.close();
        }
    }

    @Override
    public synchronized void close() {
        List.copyOf(channels.values()).forEach(RpcChannel::close);
        channels.clear();
    }
}
