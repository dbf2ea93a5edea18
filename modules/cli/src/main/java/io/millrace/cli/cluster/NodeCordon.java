package io.millrace.cli.cluster;

import io.millrace.cli.command.AdminCommand;
import io.millrace.cli.command.ExitCode;
import io.millrace.cli.query.TopicQueries;
import io.millrace.client.cluster.NodeChanges;
import io.millrace.client.cluster.NodeStatus;
import io.millrace.json.Json;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/// `millrace node cordon ID`: gives a node no new replicas.
@Command(
        name = "cordon",
        description = "Give a node no new replicas. It keeps those that it has.",
        footer = {
            "",
            "New topics and moved partitions go to other nodes. To undo this: millrace node uncordon ID",
            "JSON: {\"node\",\"cordoned\"}; with --dry-run {\"node\",\"otherNodes\":[]}"
        })
final class NodeCordon extends AdminCommand {

    @Parameters(paramLabel = "ID", description = "The node id.")
    private int id;

    @Option(names = "--dry-run", description = "Show which nodes would get new replicas instead. Changes nothing.")
    private boolean isDryRun;

    @Override
    public int execute() throws Exception {
        var nodes = NodeStatus.all(kafka());
        var node = NodeStatus.find(nodes, id);
        if (isDryRun) return printDryRun(nodes);
        NodeChanges.cordon(node).run(kafka());
        if (json) print(Json.object("node", id, "cordoned", true));
        else
            out().println("node %d gets no new replicas; to undo this: %s"
                    .formatted(id, context().replaceProgramName("millrace node uncordon " + id)));
        return ExitCode.OK;
    }

    private int printDryRun(List<NodeStatus> nodes) {
        var others = nodes.stream()
                .filter(node -> node.id() != id && node.takesReplicas())
                .map(NodeStatus::id)
                .toList();
        if (json) print(Json.object("node", id, "otherNodes", others));
        else if (others.isEmpty()) out().println("no node would get new replicas");
        else out().println("new replicas would go to these nodes only: " + TopicQueries.formatIds(others));
        return ExitCode.OK;
    }
}
