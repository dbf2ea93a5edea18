package io.millrace.request;

import io.millrace.metadata.image.Endpoint;
import io.millrace.metadata.image.Node;
import io.millrace.metadata.image.PartitionState;
import io.millrace.replica.Shard;
import java.util.Collection;
import java.util.List;
import java.util.TreeMap;
import org.apache.kafka.common.protocol.Errors;

/// The nodes to which a client can connect: those that are not fenced and have the listener that the client uses.
/// Nobody fences a node that ends together with the metadata quorum; then it is missing here, too.
public final class ReachableNodes {

    private static final int NO_NODE = -1;

    /// A node, and its address on the client's listener.
    public record ReachableNode(Node node, Endpoint endpoint) {}

    private final TreeMap<Integer, ReachableNode> nodesById = new TreeMap<>();

    private final Shard shard;

    private ReachableNodes(Shard shard) {
        this.shard = shard;
    }

    /// The brokers.
    public static ReachableNodes of(RequestContext context) {
        return among(context.image().brokers(), context);
    }

    /// The dedicated controllers too, for administration.
    public static ReachableNodes withControllers(RequestContext context) {
        return among(context.image().nodes(), context);
    }

    private static ReachableNodes among(Collection<Node> nodes, RequestContext context) {
        var reachable = new ReachableNodes(context.shard());
        for (var node : nodes) {
            if (node.isFenced() || context.shard().isLost(node.id())) continue;
            ClientEndpoint.of(context, node)
                    .ifPresent(endpoint -> reachable.nodesById.put(node.id(), new ReachableNode(node, endpoint)));
        }
        return reachable;
    }

    public Collection<ReachableNode> nodes() {
        return nodesById.values();
    }

    /// The node that clients are given as the controller, or -1. Any live node will do, since all of them forward
    /// requests to the real controller. It is the active node with the lowest id, so that it rarely changes.
    public int controller() {
        return nodesById.values().stream()
                .map(ReachableNode::node)
                .filter(Node::isActive)
                .map(Node::id)
                .findFirst()
                .orElse(nodesById.isEmpty() ? NO_NODE : nodesById.firstKey());
    }

    /// The leader's node id, or -1 if the client cannot connect to it; [#leaderError] gives the reason.
    public int leader(PartitionState partition) {
        int leader = shard.leaderForClients(partition);
        return nodesById.containsKey(leader) ? leader : NO_NODE;
    }

    public Errors leaderError(PartitionState partition) {
        int leader = shard.leaderForClients(partition);
        if (leader == PartitionState.NO_LEADER || shard.isLost(leader)) return Errors.LEADER_NOT_AVAILABLE;
        return nodesById.containsKey(leader) ? Errors.NONE : Errors.LISTENER_NOT_FOUND;
    }

    /// The replicas to which the client cannot connect.
    public List<Integer> offlineReplicas(PartitionState partition) {
        if (nodesById.keySet().containsAll(partition.replicas())) return List.of();
        return partition.replicas().stream()
                .filter(node -> !nodesById.containsKey(node))
                .toList();
    }
}
