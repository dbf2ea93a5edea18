package io.millrace.node.cluster;

import io.millrace.config.HostPort;
import io.millrace.rpc.ClusterKey;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/// How a node finds its cluster: the options `--join`, `--token` and `--new-cluster`, and the listed nodes.
///
/// @param memberAddress the address of a cluster member for other nodes; empty for a node that starts a new
///                      cluster
/// @param key           the cluster's key; always present with `memberAddress`. A new cluster without one
///                      generates it
/// @param isNewCluster  whether the operator has said that a node without data begins a new cluster
/// @param peers         the nodes that the settings name
/// @param isConfirmed   whether a new cluster needs no [Probation]
public record JoinOptions(
        Optional<HostPort> memberAddress,
        Optional<ClusterKey> key,
        boolean isNewCluster,
        PeerList peers,
        boolean isConfirmed) {

    public static final JoinOptions NONE = new JoinOptions(Optional.empty(), Optional.empty(), false);

    /// The options of the command line.
    public JoinOptions(Optional<HostPort> memberAddress, Optional<ClusterKey> key, boolean isNewCluster) {
        this(memberAddress, key, isNewCluster, PeerList.NONE, false);
    }

    /// A copy with the nodes that the settings name.
    public JoinOptions withPeers(PeerList listed) {
        return new JoinOptions(memberAddress, key, isNewCluster, listed, isConfirmed);
    }

    JoinOptions joining(HostPort member) {
        return new JoinOptions(Optional.of(member), key, false, peers, false);
    }

    JoinOptions founding(boolean confirmed) {
        return new JoinOptions(Optional.empty(), key, isNewCluster || peers.self() != null, peers, confirmed);
    }

    /// The addresses at which the operator expects other nodes of the cluster.
    List<HostPort> seeds() {
        return Stream.concat(memberAddress.stream(), peers.others().stream())
                .distinct()
                .toList();
    }
}
