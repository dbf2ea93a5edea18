package io.millrace.node.cluster;

import io.millrace.config.ConfigValues;
import io.millrace.config.ServerSettings;
import io.millrace.metadata.command.ConfigCommand;
import io.millrace.metadata.command.ControllerCommand;
import io.millrace.metadata.command.NodeCommand.RegisterNode;
import io.millrace.metadata.controller.RoleRules;
import io.millrace.metadata.controller.VoterSelection;
import io.millrace.metadata.image.ClusterImage;
import io.millrace.metadata.image.ClusterLevel;
import io.millrace.metadata.image.ConfigResource;
import io.millrace.metadata.image.Node;
import io.millrace.model.NodeRoles;
import io.millrace.model.balance.PlanRequest.EmptyNode;
import java.util.List;
import java.util.Optional;

/// The roles that the settings of this process ask for. Older releases ignore `process.roles`, so a registered
/// node may have any value there: it applies only if the operator confirms it. So does `broker` on a new node of a
/// cluster without dedicated controllers: all its nodes may say that, and some of them have to vote.
///
/// @param names     the items of `process.roles`
/// @param mayChange `process.roles.change`
/// @param keepsVoters whether `process.roles.change` is set, and false
record ConfiguredRoles(List<String> names, boolean mayChange, boolean keepsVoters) {

    static ConfiguredRoles of(ConfigValues values) {
        boolean mayChange = values.get(ServerSettings.CHANGE_ROLES);
        return new ConfiguredRoles(
                values.get(ServerSettings.PROCESS_ROLES),
                mayChange,
                !mayChange && values.isSet(ServerSettings.CHANGE_ROLES.name()));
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

    /// The command that drains a new dedicated controller while brokers have all votes. It then gets no vote, so
    /// the cluster goes on if it is taken away again. A node is new until it has reported its heap.
    Optional<ControllerCommand> standBy(ClusterImage image, int node) {
        var voterRoles = image.properties().voters().stream()
                .flatMap(id -> image.node(id).stream())
                .map(Node::roles)
                .distinct()
                .toList();
        var drain = new ConfigCommand.ConfigEdit(
                ServerSettings.REPLICAS_MOVE_TO.name(), ConfigCommand.Op.SET, EmptyNode.ANY_NODE);
        return image.node(node)
                .filter(self -> self.roles() == NodeRoles.CONTROLLER && self.heapBytes() == 0)
                .filter(_ -> keepsVoters && voterRoles.equals(List.of(NodeRoles.COMBINED)))
                .map(_ -> new ConfigCommand.AlterConfigs(
                        List.of(new ConfigCommand.ConfigEdits(ConfigResource.broker(node), List.of(drain))), false));
    }

    private boolean isBrokerWithoutControllers(ClusterImage image) {
        return NodeRoles.of(names).equals(Optional.of(NodeRoles.BROKER))
                && image.nodes().stream()
                        .allMatch(node -> node.roles().isBroker() || !VoterSelection.isCandidate(image, node.id()));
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
