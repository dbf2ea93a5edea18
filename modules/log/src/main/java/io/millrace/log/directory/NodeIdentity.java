package io.millrace.log.directory;

/// The cluster and node that a log directory belongs to.
///
/// @param clusterId Kafka's `cluster.id`
/// @param nodeId    Kafka's `node.id`, never negative
public record NodeIdentity(String clusterId, int nodeId) {

    public NodeIdentity {
        if (clusterId.isBlank()) throw new IllegalArgumentException("the cluster id is empty");
        if (nodeId < 0) throw new IllegalArgumentException("node id is negative: " + nodeId);
    }
}
