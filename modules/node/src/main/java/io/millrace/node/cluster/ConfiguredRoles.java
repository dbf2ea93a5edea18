package io.millrace.node.cluster;

import io.millrace.config.ConfigValues;
import io.millrace.config.ServerSettings;
import io.millrace.metadata.controller.NodeCommand.RegisterNode;
import io.millrace.metadata.controller.RoleRules;
import io.millrace.metadata.image.ClusterImage;
import io.millrace.metadata.image.ClusterLevel;
import io.millrace.model.NodeRoles;
import java.util.List;
import java.util.Optional;

/// The roles that the settings of this process ask for. Older releases ignore `process.roles`, so a registered node
/// may have any value there: it applies only if the operator confirms it. So does `broker` on a new node of a
/// cluster without dedicated controllers: all its nodes may say that, and some of them have to vote.
///
/// @param names     the items of `process.roles`
/// @param mayChange `process.roles.change`
record ConfiguredRoles(List<String> names, boolean mayChange) {

    static ConfiguredRoles of(ConfigValues values) {
        return new ConfiguredRoles(values.get(ServerSettings.PROCESS_ROLES), values.get(ServerSettings.CHANGE_ROLES));
    }

    /// Whether [#addTo] can tell the feature level from `image`, or does not need it.
    boolean canDecideWith(ClusterImage image) {
        return names.isEmpty() || !image.clusterId().isEmpty();
    }

    /// The registration with the roles, if they apply. If `image` is too old to have the node, the controller
    /// refuses the registration as stale.
    RegisterNode addTo(RegisterNode command, ClusterImage image) {
        boolean applies = image.level().includes(ClusterLevel.LARGE_CLUSTERS)
                && (mayChange || (image.node(command.id()).isEmpty() && !isBrokerWithoutControllers(image)));
        return applies ? NodeRoles.of(names).map(command::withRoles).orElse(command) : command;
    }

    private boolean isBrokerWithoutControllers(ClusterImage image) {
        return NodeRoles.of(names).equals(Optional.of(NodeRoles.BROKER))
                && image.nodes().stream().allMatch(node -> node.roles().isBroker());
    }

    /// Why the registered node has other roles than these, and how to change them; empty if it has these roles.
    Optional<String> explainDifference(ClusterImage image, int node) {
        var wanted = NodeRoles.of(names);
        return image.node(node)
                .filter(registered -> !names.isEmpty() && !wanted.equals(Optional.of(registered.roles())))
                .map(registered -> "process.roles=%s is not applied, and node %d runs as %s; %s"
                        .formatted(
                                String.join(",", names),
                                node,
                                registered.roles(),
                                wanted.map(roles -> remedy(image, node, roles))
                                        .orElse("the roles are broker and controller")));
    }

    private String remedy(ClusterImage image, int node, NodeRoles wanted) {
        var before = RoleRules.findObstacle(image, node, wanted)
                .map(obstacle -> obstacle + ", then")
                .orElse("to change its roles,");
        var reason = isBrokerWithoutControllers(image) ? "the cluster has no dedicated controller; " : "";
        return reason + before + " start it with --set process.roles.change=true";
    }
}
