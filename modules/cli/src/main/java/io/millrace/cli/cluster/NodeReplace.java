package io.millrace.cli.cluster;

import io.millrace.cli.command.AdminCommand;
import io.millrace.cli.command.CommandException;
import io.millrace.cli.command.ExitCode;
import io.millrace.client.cluster.NodeState;
import io.millrace.client.cluster.NodeStatus;
import io.millrace.json.Json;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

/// `millrace node replace OLD NEW`: moves everything from one node to another, and removes the first one.
@Command(
        name = "replace",
        description = "Move all replicas of a node to a new one, then remove the old node permanently.",
        footer = {
            "",
            "OLD may be up or down: the replicas are copied from the nodes that have them. Let NEW join first, with",
            "start --join. Where NEW has a copy of a partition already, another node gets the one of OLD.",
            "The cluster goes on if the command is interrupted; the same command shows how far it is and completes it.",
            "Asks for confirmation; scripts use --yes.",
            "JSON: {\"removed\",\"replacedBy\"}; with --dry-run as node remove"
        })
final class NodeReplace extends AdminCommand {

    @Parameters(index = "0", paramLabel = "OLD", description = "The id of the node that leaves.")
    private int old;

    @Parameters(index = "1", paramLabel = "NEW", description = "The id of the node that gets its replicas.")
    private int successor;

    @Mixin
    private final RemovalOptions options = new RemovalOptions();

    @Override
    public void validate() throws CommandException {
        if (old == successor) throw CommandException.usage("a node cannot replace itself");
    }

    @Override
    public int execute() throws Exception {
        var nodes = NodeStatus.all(kafka());
        var node = NodeStatus.find(nodes, old);
        var target = NodeStatus.find(nodes, successor);
        if (node.roles().isBroker()
                ? !target.roles().isBroker()
                : !target.roles().isController())
            throw CommandException.failed(
                    "node %d cannot replace node %d: it is only a %s".formatted(successor, old, target.roles()),
                    "see: millrace node list");
        if (target.state() != NodeState.UP || (node.roles().isBroker() && !target.takesReplicas()))
            throw CommandException.failed(
                    "node %d cannot take replicas: it is %s".formatted(successor, target.describeState()),
                    "see: millrace node list");
        var emptying = new NodeEmptying(this, node, Integer.toString(successor));
        var plan = emptying.plan();
        if (options.isDryRun) return emptying.printDryRun(plan);
        boolean isAnyMoveUrgent =
                node.state() == NodeState.FENCED && !plan.moves().isEmpty();
        if (!isAnyMoveUrgent) emptying.requirePossible(plan);
        options.confirmation.require(
                context(),
                "Replace node %d by node %d? Node %1$d cannot rejoin with its current data.".formatted(old, successor));
        if (isAnyMoveUrgent) {
            emptying.startPossibleMoves(plan);
            emptying.requirePossible(plan);
        }
        emptying.run();
        NodeUnregistration.remove(this, node);
        if (json) print(Json.object("removed", old, "replacedBy", successor));
        else out().println("replaced node %d by node %d".formatted(old, successor));
        return ExitCode.OK;
    }
}
