package io.millrace.node.cluster;

import io.millrace.net.Loop;
import io.millrace.rpc.RpcChannel;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/// One channel to each other node, opened with the first request. Any thread may use it.
public final class PeerChannels {

    private final ClusterPeers peers;
    private final Loop loop;
    private final String purpose;
    private final Map<Integer, RpcChannel> channels = new ConcurrentHashMap<>();

    /// @param purpose for logs and metrics; a constant
    public PeerChannels(ClusterPeers peers, Loop loop, String purpose) {
        this.peers = peers;
        this.loop = loop;
        this.purpose = purpose;
    }

    public RpcChannel to(int node) {
        return channels.computeIfAbsent(node, id -> peers.channel(id, loop, purpose));
    }
}
