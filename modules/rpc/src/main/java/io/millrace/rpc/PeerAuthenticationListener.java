package io.millrace.rpc;

import io.millrace.config.HostPort;

/// Notified when another node has authenticated itself to this one. Called on the event loop of the connection.
@FunctionalInterface
public interface PeerAuthenticationListener {

    /// @param nodeId  the id of the node, or -1 when it has not joined the cluster yet
    /// @param address the address at which it says that other nodes reach it
    void onAuthenticated(int nodeId, HostPort address);

    /// A node of another cluster was refused. It expected a node of its own cluster at this address.
    ///
    /// @param node as it describes itself, which is not authenticated
    default void onOtherCluster(PeerIdentity node) {}
}
