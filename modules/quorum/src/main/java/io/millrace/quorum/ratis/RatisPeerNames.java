package io.millrace.quorum.ratis;

import org.apache.ratis.protocol.RaftPeer;
import org.apache.ratis.protocol.RaftPeerId;

/// Converts between node ids and the peer ids of Ratis, such as `node-3`.
final class RatisPeerNames {

    private static final String PREFIX = "node-";

    private RatisPeerNames() {}

    static RaftPeerId peerId(int node) {
        return RaftPeerId.valueOf(PREFIX + node);
    }

    /// @throws IllegalArgumentException when the peer id is not that of a node
    static int nodeId(RaftPeerId id) {
        var name = id.toString();
        if (!name.startsWith(PREFIX)) throw new IllegalArgumentException("not the peer id of a node: " + name);
        return Integer.parseInt(name.substring(PREFIX.length()));
    }

    /// The address only appears in log lines of Ratis. The real one is looked up for each connection.
    static RaftPeer peer(int node) {
        return RaftPeer.newBuilder()
                .setId(peerId(node))
                .setAddress("127.0.0.1:0")
                .build();
    }
}
