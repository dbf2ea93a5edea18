package io.millrace.cli.cluster;

import io.millrace.cli.command.AdminCommand;
import io.millrace.cli.command.ExitCode;
import io.millrace.cli.query.NodeQueries;
import io.millrace.cli.query.NodeSettingChange;
import io.millrace.config.ServerSettings;
import io.millrace.json.Json;
import org.apache.kafka.clients.admin.Admin;
import picocli.CommandLine.Command;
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

    @Override
    public int execute(Admin admin) throws Exception {
        var node = NodeQueries.find(NodeQueries.describeAll(admin), id);
        NodeSettingChange.set(admin, node, ServerSettings.CORDONED_LOG_DIRS, "");
        NodeSettingChange.set(admin, node, ServerSettings.REPLICAS_MOVE_TO, "");
        // drain --replicas sets both
        if (!node.movesTo().isEmpty()) NodeSettingChange.set(admin, node, ServerSettings.LEADERSHIP_ALLOWED, "");
        if (json) print(Json.object("node", id, "cordoned", false));
        else out().println("node " + id + " gets new replicas again");
        return ExitCode.OK;
    }
}
