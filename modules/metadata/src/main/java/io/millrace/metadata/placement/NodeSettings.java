package io.millrace.metadata.placement;

import io.millrace.config.ConfigValues;
import io.millrace.config.ServerSettings;
import io.millrace.metadata.image.ClusterImage;
import io.millrace.metadata.image.ConfigResource;
import io.millrace.model.balance.PlanRequest.EmptyNode;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/// What an operator has decided about a node. It is in the settings of the node, so every controller knows it, and
/// it is gone when the node is removed.
///
/// @param mayLead    false while the node is drained: it leads only what no other node can lead
/// @param isCordoned whether it gets no new replicas; it keeps those that it has
/// @param movesTo    where its replicas move, so that the node becomes empty: [EmptyNode#ANY_NODE],
///                   [EmptyNode#ANY_NODE_OR_NONE] or the id of a node; empty if they stay
public record NodeSettings(boolean mayLead, boolean isCordoned, String movesTo) {

    /// The value of `cordoned.log.dirs` that cordons the node.
    private static final List<String> ALL_DIRECTORIES = List.of("*");

    /// The values of `movesTo` that name no node.
    private static final Set<String> SEVERAL_NODES = Set.of(EmptyNode.ANY_NODE, EmptyNode.ANY_NODE_OR_NONE);

    public static NodeSettings of(ClusterImage image, int node) {
        var own = image.config(ConfigResource.broker(node));
        var values = ConfigValues.of(image.config(ConfigResource.ALL_BROKERS)).overriddenBy(own);
        return new NodeSettings(
                values.get(ServerSettings.LEADERSHIP_ALLOWED),
                values.get(ServerSettings.CORDONED_LOG_DIRS).equals(ALL_DIRECTORIES),
                ConfigValues.of(own).get(ServerSettings.REPLICAS_MOVE_TO));
    }

    /// The number of nodes that take new replicas, at least 1: no partition can have more copies.
    public static int countTakingReplicas(ClusterImage image) {
        long count = image.brokers().stream()
                .filter(node -> of(image, node.id()).takesReplicas())
                .count();
        return Math.max(1, (int) count);
    }

    /// Whether the node may get new replicas.
    public boolean takesReplicas() {
        return !isCordoned() && !isEmptied();
    }

    /// Whether all replicas of the node move to other nodes.
    public boolean isEmptied() {
        return !movesTo.isEmpty();
    }

    /// The node that gets all its replicas; empty if several do.
    public Optional<Integer> successor() {
        return isEmptied() && !SEVERAL_NODES.contains(movesTo)
                ? Optional.of(Integer.valueOf(movesTo))
                : Optional.empty();
    }

    /// Whether a partition that all other nodes have gives up the copy on this one.
    public boolean mayReduceCopies() {
        return movesTo.equals(EmptyNode.ANY_NODE_OR_NONE);
    }
}
