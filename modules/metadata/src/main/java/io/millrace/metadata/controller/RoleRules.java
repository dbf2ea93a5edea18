package io.millrace.metadata.controller;

import io.millrace.metadata.command.NodeCommand.RegisterNode;
import io.millrace.metadata.image.ClusterImage;
import io.millrace.metadata.image.ClusterLevel;
import io.millrace.metadata.image.Node;
import io.millrace.model.NodeRoles;
import java.util.Optional;

/// Decides the roles of a node that registers. A node that cannot have the roles it asks for keeps its roles: a
/// refused registration would take its replicas and its vote offline.
///
/// Invariant: a dedicated controller has no replica, and no change of roles leaves replicated metadata on one
/// disk.
public final class RoleRules {

    private RoleRules() {}

    static NodeRoles decide(ClusterImage image, RegisterNode command) {
        var wanted = command.roles();
        if (wanted != null && findObstacle(image, command.id(), wanted).isEmpty()) return wanted;
        return image.node(command.id()).map(Node::roles).orElse(NodeRoles.COMBINED);
    }

    /// Why a node cannot take these roles now, and the remedy; empty if it can.
    public static Optional<String> findObstacle(ClusterImage image, int node, NodeRoles wanted) {
        if (wanted == NodeRoles.COMBINED) return Optional.empty();
        if (!image.level().includes(ClusterLevel.LARGE_CLUSTERS))
            return Optional.of("the upgrade of the cluster is not complete: type `millrace cluster upgrade`");
        if (!wanted.isBroker() && (image.remoteLogs().isRestoring() || hasReplicas(image, node)))
            return Optional.of("it has replicas: move them with `millrace node drain %d --replicas`".formatted(node));
        if (!wanted.isController() && isNeededAsVoter(image, node))
            return Optional.of("the metadata quorum needs its vote: start more nodes with the role controller");
        return Optional.empty();
    }

    private static boolean hasReplicas(ClusterImage image, int node) {
        return image.topics().stream()
                .flatMap(topic -> topic.partitions().stream())
                .anyMatch(partition -> partition.replicas().contains(node));
    }

    private static boolean isNeededAsVoter(ClusterImage image, int node) {
        var voters = image.properties().voters();
        var others = image.nodes().stream().filter(other -> other.id() != node).toList();
        // the first node votes before the metadata says so
        if (!voters.contains(node))
            return voters.isEmpty()
                    && others.stream().noneMatch(other -> other.roles().isController());
        long successors = others.stream()
                .filter(other -> other.isActive() && VoterSelection.isCandidate(image, other.id()))
                .count();
        return successors < Math.min(voters.size(), VoterSelection.MIN_REDUNDANT_VOTERS);
    }
}
