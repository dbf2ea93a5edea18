/// Membership of a node in its cluster, and its connections to the other nodes.
///
/// - Finding the cluster: [PeerList]; without data [ClusterSearch] and [Formation], later [PeerWatch]
/// - Founding and joining, on the main thread: [NodeCredentials], [ClusterJoin], [NodeRegistration] and their checks
/// - Other nodes, on the event loops: [PeerNetwork], [ClusterPeers], [PeerChannels], [PeerChannelPool]
///
/// Read [NodeCredentials] first, then [PeerNetwork].
@NullMarked
package io.millrace.node.cluster;

import org.jspecify.annotations.NullMarked;
