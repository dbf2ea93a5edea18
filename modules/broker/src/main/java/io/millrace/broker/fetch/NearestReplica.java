package io.millrace.broker.fetch;

import io.millrace.metadata.image.ClusterImage;
import io.millrace.replica.Replica;
import io.millrace.request.ClientEndpoint;
import io.millrace.request.RequestContext;

/// Chooses the preferred read replica of a consumer: an in-sync replica in the consumer's rack (KIP-392).
final class NearestReplica {

    /// There is none; the consumer reads from the leader.
    static final int NONE = -1;

    private final RequestContext context;
    private final String rack;

    /// @param rack the rack id from the request; empty if the consumer sent none
    NearestReplica(RequestContext context, String rack) {
        this.context = context;
        this.rack = rack;
    }

    /// An in-sync replica in the consumer's rack, if the leader is in another rack. The replica must have the
    /// requested offset, or it would send the consumer back to the leader.
    ///
    /// @param offset the offset from which the consumer reads
    int find(Replica partition, long offset) {
        var state = partition.state();
        var image = context.image();
        if (rack.isEmpty() || !state.hasLeader() || rack.equals(rackOf(image, state.leader()))) return NONE;
        for (int replica : state.inSync()) {
            boolean isReachable = image.node(replica)
                    .filter(node ->
                            node.isActive() && ClientEndpoint.of(context, node).isPresent())
                    .isPresent();
            if (isReachable && rack.equals(rackOf(image, replica)) && partition.replicaHasOffset(replica, offset))
                return replica;
        }
        return NONE;
    }

    private static String rackOf(ClusterImage image, int nodeId) {
        return image.node(nodeId).map(node -> node.rack()).orElse("");
    }
}
