package io.millrace.cli.cluster;

import io.millrace.cli.command.AdminCommand;
import io.millrace.cli.command.ExitCode;
import io.millrace.cli.query.BalanceQuery;
import io.millrace.client.ClientException;
import io.millrace.client.cluster.NodeState;
import io.millrace.client.cluster.NodeStatus;
import io.millrace.client.topic.TopicMetadata;
import io.millrace.json.Json;
import io.millrace.model.balance.BalancePlan;
import io.millrace.model.balance.PlanRequest.EmptyNode;
import java.util.List;
import java.util.Optional;
import org.apache.kafka.common.protocol.Errors;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/// `millrace node remove ID`: moves the replicas of a node to other nodes, and removes it.
@Command(
        name = "remove",
        aliases = "decommission",
        description = "Remove a node from the cluster permanently. Other nodes get its replicas first.",
        footer = {
            "",
            "While the node is up, each replica stays until its new copy is in sync. This can take long: the cluster goes",
            "on if the command is interrupted, and the same command shows how far it is and completes it. A node that",
            "has stopped is removed at once, and others copy its replicas afterwards.",
            "Refused if there are too few other nodes or too little space, or if too few of them have all records of some",
            "partition. Its id is never reused. The machine can join as a new node, with an empty data directory.",
            "Asks for confirmation; scripts use --yes.",
            "JSON: {\"removed\"}; with --dry-run {\"node\",\"bytes\",\"seconds\",\"moves\":[],\"obstacles\":[]}"
        })
final class NodeRemove extends AdminCommand {

    @Parameters(paramLabel = "ID", description = "The node id.")
    private int id;

    @Option(
            names = "--fewer-copies",
            description = "Where all other nodes have a copy already, keep one copy less of the partition.")
    private boolean mayReduceCopies;

    @Mixin
    private final RemovalOptions options = new RemovalOptions();

    @Override
    public int execute() throws Exception {
        var nodes = NodeStatus.all(kafka());
        var node = NodeStatus.find(nodes, id);
        boolean isStopped = node.state() == NodeState.FENCED;
        var movesTo = mayReduceCopies ? EmptyNode.ANY_NODE_OR_NONE : EmptyNode.ANY_NODE;
        var emptying = new NodeEmptying(this, node, movesTo);
        if (options.isDryRun) {
            var plan = emptying.plan();
            if (isStopped && plan.obstacles().isEmpty()) describeRemovalOfStopped(plan, fewerCopies(nodes));
            int exitCode = emptying.printDryRun(plan);
            if (!json) alternative(plan, nodes).ifPresent(way -> noteWithCommand("add a node, or " + way));
            return exitCode;
        }
        if (!isStopped) {
            var plan = emptying.plan();
            emptying.requirePossible(plan, alternative(plan, nodes));
        }
        options.confirmation.require(
                context(), "Remove node %d? It cannot rejoin with its current data.".formatted(id));
        if (!isStopped) emptying.run();
        try {
            NodeUnregistration.remove(this, node);
        } catch (ClientException refusal) {
            if (refusal.is(Errors.INVALID_REQUEST) && isStopped && emptying.canMoveReplicas()) {
                var plan = emptying.plan();
                if (!plan.obstacles().isEmpty()) emptying.startPossibleMoves(plan);
            }
            throw refusal;
        }
        if (json) print(Json.object("removed", id));
        else out().println("removed node " + id);
        return ExitCode.OK;
    }

    private void describeRemovalOfStopped(BalancePlan plan, FewerCopies fewer) {
        var copies = plan.moves().isEmpty() ? "" : ", and others copy its replicas then";
        note("node %d has stopped: it is removed at once%s".formatted(id, copies));
        if (!fewer.partitions().isEmpty()) note(fewer.toString());
    }

    private FewerCopies fewerCopies(List<NodeStatus> nodes) throws Exception {
        return FewerCopies.afterRemoval(id, nodes, TopicMetadata.all(kafka()));
    }

    /// What the user can do about the obstacles of `plan`, besides adding a node. Empty for a stopped node:
    /// its obstacles include the remedy.
    private Optional<String> alternative(BalancePlan plan, List<NodeStatus> nodes) throws Exception {
        var stopped = nodes.stream()
                .filter(node -> node.state() == NodeState.FENCED)
                .map(NodeStatus::id)
                .toList();
        if (plan.obstacles().isEmpty() || stopped.contains(id)) return Optional.empty();
        if (!stopped.isEmpty()) return Optional.of("start node %d again".formatted(stopped.getFirst()));
        var fewer = fewerCopies(nodes);
        var reduced = BalanceQuery.plan(kafka(), new EmptyNode(id, EmptyNode.ANY_NODE_OR_NONE));
        return reduced.obstacles().isEmpty() && !fewer.partitions().isEmpty()
                ? Optional.of("accept that %s: millrace node remove %d --fewer-copies".formatted(fewer, id))
                : Optional.empty();
    }
}
