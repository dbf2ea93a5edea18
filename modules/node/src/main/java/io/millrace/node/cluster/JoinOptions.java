package io.millrace.node.cluster;

import io.millrace.config.HostPort;
import io.millrace.rpc.ClusterKey;
import java.util.Optional;

/// The options `--join`, `--token` and `--new-cluster`, which a node needs at its first start only.
///
/// @param memberAddress the address of a cluster member for other nodes; empty for a node that starts a new
///                      cluster
/// @param key           the cluster's key; always present with `memberAddress`. A new cluster without one
///                      generates it
/// @param isNewCluster  whether the operator has said that a node without data begins a new cluster
public record JoinOptions(Optional<HostPort> memberAddress, Optional<ClusterKey> key, boolean isNewCluster) {

    public static final JoinOptions NONE = new JoinOptions(Optional.empty(), Optional.empty(), false);
}
