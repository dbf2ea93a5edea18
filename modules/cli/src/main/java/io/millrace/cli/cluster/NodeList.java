package io.millrace.cli.cluster;

import io.millrace.cli.command.AdminCommand;
import io.millrace.cli.command.ExitCode;
import io.millrace.client.cluster.NodeStatus;
import io.millrace.client.topic.TopicMetadata;
import io.millrace.json.Json;
import picocli.CommandLine.Command;

/// `millrace node list`: lists the nodes with their state and their numbers of partitions.
@Command(
        name = "list",
        description = "List the nodes of the cluster with their state.",
        footer = {
            "",
            "LEADS, HOLDS: partitions led and replicated. STATE: up; drained (up, but leads nothing); full, stalled"
                    + " (up,",
            "  but its disk is full or does not respond: it leads only what no other node can); silent (up for the",
            "  cluster, but not reachable from here); fenced (stopped, not reachable for the cluster, or its disk has",
            "  failed). A second word says: cordoned (it gets no new replicas), or emptying (all its replicas move"
                    + " away).",
            "  A demoted node is slow, unreachable or has a wrong clock. The others work around it meanwhile.",
            "VERSION, COMMIT: the build that the node runs; a dash if it does not respond, or you may not ask.",
            "ROLES: broker, controller, or both; only if some node has a single role.",
            "PROBLEM: which disk or address, or why it is demoted; only if there is a problem.",
            "JSON:"
                    + " {\"nodes\":[{\"id\",\"host\",\"port\",\"rack\",\"state\",\"fenced\",\"leads\",\"holds\",\"problem\",",
            "  \"cordoned\",\"movesTo\",\"version\",\"commit\",\"logDirs\":[{\"path\",\"totalBytes\",\"usableBytes\",\"problem\"}],",
            "  \"roles\":[]}]}"
        })
final class NodeList extends AdminCommand {

    @Override
    public int execute() throws Exception {
        var nodes = new NodeTable(NodeStatus.all(kafka()), TopicMetadata.countReplicas(kafka()));
        if (json) print(Json.object("nodes", nodes.toJson()));
        else print(nodes.toTable());
        return ExitCode.OK;
    }
}
