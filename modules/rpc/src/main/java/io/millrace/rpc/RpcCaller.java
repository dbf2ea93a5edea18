package io.millrace.rpc;

import io.millrace.net.Connection;

/// The sender of a request, for a [PeerHandler].
///
/// @param nodeId     the id with which it authenticated itself, -1 when it has not joined the cluster yet
/// @param connection a [PeerConnection], if the request came through a [PeerServer]
public record RpcCaller(int nodeId, Connection connection) {

    /// The highest feature level of a cluster that the sender supports.
    ///
    /// @throws IllegalStateException when the request did not come through a [PeerServer]
    public int maxLevel() {
        return peer().identity().maxLevel();
    }

    /// Runs `listener` once, on the event loop of the connection, when the connection closes; at once when it is
    /// closed already. Call it on that loop only.
    ///
    /// @throws IllegalStateException when the request did not come through a [PeerServer]
    public void addCloseListener(Runnable listener) {
        peer().addCloseListener(listener);
    }

    private PeerConnection peer() {
        if (connection instanceof PeerConnection peer) return peer;
        throw new IllegalStateException("the request did not come through a PeerServer");
    }
}
