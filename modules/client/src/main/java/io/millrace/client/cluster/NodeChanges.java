package io.millrace.client.cluster;

import io.millrace.client.ClientException;
import io.millrace.client.Failure;
import io.millrace.client.config.ChangeSettings;
import io.millrace.client.plan.Plan;
import io.millrace.config.ServerSettings;
import java.util.List;
import java.util.Map;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.message.MetadataResponseData.MetadataResponseTopic;

/// Plans what a node leads, and which replicas it gets. All methods are pure.
public final class NodeChanges {

    private static final String MAY_LEAD = ServerSettings.LEADERSHIP_ALLOWED.name();
    private static final String CORDONED = ServerSettings.CORDONED_LOG_DIRS.name();
    private static final String MOVES_TO = ServerSettings.REPLICAS_MOVE_TO.name();

    private NodeChanges() {}

    /// Moves the leadership of all partitions to the other `nodes`, and keeps it there.
    public static Plan drain(NodeStatus node, List<NodeStatus> nodes) throws ClientException {
        requireUp(node);
        if (nodes.stream()
                .noneMatch(
                        other -> other.id() != node.id() && other.roles().isBroker() && other.state() == NodeState.UP))
            throw conflict("no other node is up to take over from node " + node.id());
        return set(node, MAY_LEAD, "false");
    }

    /// Ends [#drain] and [#empty], and elects the node where it is the preferred leader.
    public static Plan undrain(NodeStatus node, List<MetadataResponseTopic> topics) throws ClientException {
        requireUp(node);
        var reset = node.movesTo().isEmpty() ? reset(node, MAY_LEAD) : reset(node, MAY_LEAD, MOVES_TO);
        return reset.then(
                ElectPreferredLeaders.of(topics, id -> id == node.id()).toPlan());
    }

    /// Gives the node no new replicas.
    public static Plan cordon(NodeStatus node) {
        return set(node, CORDONED, "*");
    }

    /// Ends [#cordon] and [#empty], and the drain of a node that is being emptied.
    public static Plan uncordon(NodeStatus node) {
        return node.movesTo().isEmpty() ? reset(node, CORDONED, MOVES_TO) : reset(node, CORDONED, MOVES_TO, MAY_LEAD);
    }

    /// Starts to move all replicas away; `movesTo` is as in [NodeStatus#movesTo].
    public static Plan empty(NodeStatus node, String movesTo) {
        return set(node, MOVES_TO, movesTo);
    }

    private static Plan set(NodeStatus node, String setting, String value) {
        return Plan.of(
                new ChangeSettings(ConfigResource.Type.BROKER, Integer.toString(node.id()), Map.of(setting, value)));
    }

    private static Plan reset(NodeStatus node, String... settings) {
        return Plan.of(
                ChangeSettings.reset(ConfigResource.Type.BROKER, Integer.toString(node.id()), List.of(settings)));
    }

    private static void requireUp(NodeStatus node) throws ClientException {
        if (node.state() == NodeState.FENCED) throw conflict("node " + node.id() + " is not up, so it leads nothing");
    }

    private static ClientException conflict(String detail) {
        return new ClientException(new Failure.Conflict(detail, "see: millrace node list"));
    }
}
