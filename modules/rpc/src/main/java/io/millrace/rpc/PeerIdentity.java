package io.millrace.rpc;

import io.millrace.config.HostPort;

/// The identity that a node presents when it connects to another one.
///
/// @param nodeId         -1 before it has joined the cluster
/// @param clusterId      empty before it has joined the cluster
/// @param clusterAddress where other nodes reach it
/// @param maxLevel       the highest feature level of a cluster that its release supports
public record PeerIdentity(int nodeId, String clusterId, HostPort clusterAddress, int maxLevel) {

    /// The level of nodes whose release does not report one.
    static final int INITIAL_LEVEL = 1;

    /// An upper limit for what peers send; Kafka's cluster ids have 22 characters.
    static final int MAX_CLUSTER_ID_CHARS = 256;

    public PeerIdentity {
        if (nodeId < -1) throw new IllegalArgumentException("invalid node id " + nodeId);
        if (clusterId.length() > MAX_CLUSTER_ID_CHARS)
            throw new IllegalArgumentException("the cluster id has more than " + MAX_CLUSTER_ID_CHARS + " characters");
    }

    /// A node that supports only the initial feature level.
    public PeerIdentity(int nodeId, String clusterId, HostPort clusterAddress) {
        this(nodeId, clusterId, clusterAddress, INITIAL_LEVEL);
    }
}
