package io.millrace.metadata.command;

import io.millrace.metadata.image.ClusterImage;
import io.millrace.metadata.image.Endpoint;
import io.millrace.metadata.image.Node;
import io.millrace.model.NodeRoles;
import java.util.List;
import org.apache.kafka.common.Uuid;
import org.jspecify.annotations.Nullable;

/// A request to the controller that concerns a node: its registration, and whether it serves.
public sealed interface NodeCommand extends ControllerCommand {

    /// Allocates an id for a new node, before it registers. Response: [ControllerResponse.AssignedNodeId].
    ///
    /// @param directoryId the id of its data directory; a node that is registered with it keeps its node id
    record AllocateNodeId(Uuid directoryId) implements NodeCommand {}

    /// Registers a node at its start, or updates its registration. A new incarnation is fenced until
    /// [ActivateNode]. Response: [ControllerResponse.Done].
    ///
    /// @param directoryId         the id of the data directory; if it changes, the node has lost its disk
    /// @param hasLostNothing      whether everything that the node's previous process wrote is still there,
    ///                            fsynced or not
    /// @param isPageCacheDefault  whether this process or its predecessor was started with
    ///                            `log.durability=page-cache`, which the metadata does not contain
    /// @param previousIncarnation the previous incarnation that this one knows of; `Uuid.ZERO_UUID` for none. The
    ///                            command is rejected if another one is registered, because requests of a dead
    ///                            process may arrive after those of its successor
    /// @param roles               the roles to take unless `RoleRules` finds an obstacle; null to keep the roles
    record RegisterNode(
            int id,
            Uuid incarnation,
            Uuid directoryId,
            String rack,
            List<Endpoint> endpoints,
            boolean hasLostNothing,
            boolean isPageCacheDefault,
            Uuid previousIncarnation,
            @Nullable NodeRoles roles)
            implements NodeCommand {

        public RegisterNode {
            endpoints = List.copyOf(endpoints);
        }

        /// From a process that was started without `log.durability` and knows of no previous incarnation; see
        /// [#replacingNodeIn].
        public RegisterNode(
                int id,
                Uuid incarnation,
                Uuid directoryId,
                String rack,
                List<Endpoint> endpoints,
                boolean hasLostNothing) {
            this(id, incarnation, directoryId, rack, endpoints, hasLostNothing, false, Uuid.ZERO_UUID, null);
        }

        /// A copy from a process that was started with this default for the durability of topics.
        public RegisterNode withPageCacheDefault(boolean isPageCache) {
            return new RegisterNode(
                    id,
                    incarnation,
                    directoryId,
                    rack,
                    endpoints,
                    hasLostNothing,
                    isPageCache,
                    previousIncarnation,
                    roles);
        }

        /// A copy with the rack that the node has in `image`, for a process that was started without one.
        public RegisterNode keepingRackIn(ClusterImage image) {
            var rackBefore = image.node(id).map(Node::rack).orElse(rack);
            return new RegisterNode(
                    id,
                    incarnation,
                    directoryId,
                    rackBefore,
                    endpoints,
                    hasLostNothing,
                    isPageCacheDefault,
                    previousIncarnation,
                    roles);
        }

        /// A copy that replaces the incarnation registered in `image`.
        public RegisterNode replacingNodeIn(ClusterImage image) {
            var previous = image.node(id).map(Node::incarnation).orElse(Uuid.ZERO_UUID);
            return new RegisterNode(
                    id, incarnation, directoryId, rack, endpoints, hasLostNothing, isPageCacheDefault, previous, roles);
        }

        /// A copy that asks for these roles. Only for a cluster whose feature level has roles.
        public RegisterNode withRoles(NodeRoles wanted) {
            return new RegisterNode(
                    id,
                    incarnation,
                    directoryId,
                    rack,
                    endpoints,
                    hasLostNothing,
                    isPageCacheDefault,
                    previousIncarnation,
                    wanted);
        }
    }

    /// Reports the heap of a node, which limits its replicas. Response: [ControllerResponse.Done].
    record ReportHeap(int id, Uuid incarnation, long heapBytes) implements NodeCommand {}

    /// Activates a node that is ready to serve, and can write to its disk. Response: [ControllerResponse.Done].
    record ActivateNode(int id, Uuid incarnation) implements NodeCommand {}

    /// Fences a node: its session timed out, its process ended, its shutdown is complete, or its disk has
    /// failed. Response: [ControllerResponse.Done].
    ///
    /// @param reason the reason for the log: "node 3 is fenced: `reason`"
    record FenceNode(int id, Uuid incarnation, String reason) implements NodeCommand {}

    /// Moves the node's leaderships to other replicas where possible. [ActivateNode] ends that. Response:
    /// [ControllerResponse.ShutdownProgress].
    ///
    /// @param isStopping whether the node is about to stop; otherwise it cannot write to its disk for now, and
    ///                   nothing changes while no other node is active
    record ResignNode(int id, Uuid incarnation, boolean isStopping) implements NodeCommand {}

    /// Demotes a sick node, unless that would demote more than a minority. Response: [ControllerResponse.Done].
    ///
    /// @param evidence see [io.millrace.metadata.image.Demotion]
    record DemoteNode(int id, Uuid incarnation, String evidence) implements NodeCommand {}

    /// Ends a demotion, so that [ActivateNode] can follow. Response: [ControllerResponse.Done].
    record ReinstateNode(int id, Uuid incarnation) implements NodeCommand {}

    /// Permanently removes a fenced node from the cluster; other nodes get its replicas. Response:
    /// [ControllerResponse.Done].
    ///
    /// @param contacts only the controller knows them, and adds them
    record UnregisterNode(int id, VoterContacts contacts) implements NodeCommand {

        public UnregisterNode(int id) {
            this(id, VoterContacts.UNKNOWN);
        }
    }
}
