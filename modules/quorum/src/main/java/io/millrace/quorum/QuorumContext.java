package io.millrace.quorum;

import io.millrace.quorum.log.VoterStorage;
import io.millrace.quorum.peer.PeerAddresses;
import io.millrace.rpc.PeerServer;
import io.millrace.rpc.RpcChannelFactory;
import java.time.Duration;

/// Everything that the quorum of a node needs from the node.
///
/// @param nodeId         this node
/// @param clusterId      the id of the cluster
/// @param isFirst        whether the cluster was created with this node
/// @param storage        holds the Raft log while this node is a voter
/// @param channelFactory opens channels to other nodes
/// @param peerServer     receives the requests of other nodes
/// @param peerAddresses  the addresses of the other nodes
/// @param sessionTimeout as the controller, this node fences a node that has sent no heartbeat for so long; at
///                       least [Quorum#MIN_SESSION_TIMEOUT]
public record QuorumContext(
        int nodeId,
        String clusterId,
        boolean isFirst,
        VoterStorage storage,
        RpcChannelFactory channelFactory,
        PeerServer peerServer,
        PeerAddresses peerAddresses,
        Duration sessionTimeout) {

    public QuorumContext {
        if (sessionTimeout.compareTo(Quorum.MIN_SESSION_TIMEOUT) < 0)
            throw new IllegalArgumentException("the session timeout is too short: " + sessionTimeout);
    }
}
