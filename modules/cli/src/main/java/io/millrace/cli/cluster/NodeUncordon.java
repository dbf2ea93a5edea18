package io.millrace.cli.cluster;

import io.millrace.cli.command.AdminCommand;
import io.millrace.cli.command.DryRun;
import io.millrace.cli.command.ExitCode;
import io.millrace.client.cluster.NodeChanges;
import io.millrace.client.cluster.NodeStatus;
import io.millrace.json.Json;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

/// `millrace node uncordon ID`: gives a node new replicas again, also if it was being emptied.
@Command(
        name = "uncordon",
        description = "Give a node new replicas again. Also ends a removal that is not complete.",
        footer = {
            "",
            "Ends cordon, drain --replicas, and a remove or replace that is still moving replicas. Replicas that have",
            "left come back when the cluster balances itself.",
            "JSON: {\"node\",\"cordoned\"}"
        })
final class NodeUncordon extends AdminCommand {

    @Parameters(paramLabel = "ID", description = "The node id.")
    private int id;

    @Mixin
    private final DryRun dryRun = new DryRun();

    @Override
    public int execute() throws Exception {
        var node = NodeStatus.find(NodeStatus.all(kafka()), id);
        if (!dryRun.run(this, NodeChanges.uncordon(node))) return ExitCode.OK;
        if (json) print(Json.object("node", id, "cordoned", false));
        else out().println("node " + id + " gets new replicas again");
        return ExitCode.OK;
    }
}
