package io.millrace.cli.cluster;

import io.millrace.cli.command.Table;
import io.millrace.client.cluster.NodeState;
import io.millrace.client.cluster.NodeStatus;
import io.millrace.json.Json;
import io.millrace.model.NodeRoles;
import io.millrace.wire.LogDirStatusField;
import io.millrace.wire.ReplicaCounts;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import org.apache.kafka.common.message.DescribeLogDirsResponseData.DescribeLogDirsResult;
import org.jspecify.annotations.Nullable;

/// Formats nodes as a table and as JSON: address, state, the numbers of partitions led and replicated, the
/// build, and problems.
record NodeTable(List<NodeStatus> nodes, ReplicaCounts counts) {

    Table toTable() {
        boolean hasProblems = nodes.stream().anyMatch(node -> node.problem() != null);
        var columns = new ArrayList<>(
                List.of("NODE", "HOST", "PORT", "RACK", "STATE", "LEADS", "HOLDS", "VERSION", "COMMIT"));
        boolean hasRoles = nodes.stream().anyMatch(node -> node.roles() != NodeRoles.COMBINED);
        if (hasRoles) columns.add("ROLES");
        if (hasProblems) columns.add("PROBLEM");
        var table = new Table(columns.toArray(String[]::new));
        for (var node : nodes) {
            var broker = node.node();
            var state = node.describeState();
            var cells = new ArrayList<@Nullable Object>();
            Collections.addAll(
                    cells,
                    node.id(),
                    broker.host(),
                    broker.port(),
                    broker.rack(),
                    state,
                    counts.leads(node.id()),
                    counts.holds(node.id()));
            Collections.addAll(cells, node.version(), node.commit());
            if (hasRoles) cells.add(node.roles().toString());
            if (hasProblems) cells.add(node.problem());
            table.addRow(cells.toArray());
        }
        return table;
    }

    List<Map<String, @Nullable Object>> toJson() {
        return nodes.stream().map(this::toJson).toList();
    }

    private Map<String, @Nullable Object> toJson(NodeStatus node) {
        var broker = node.node();
        return Json.object(
                "id", node.id(),
                "host", broker.host(),
                "port", broker.port(),
                "rack", broker.rack(),
                "state", node.state().format(),
                "fenced", node.state() == NodeState.FENCED,
                "leads", counts.leads(node.id()),
                "holds", counts.holds(node.id()),
                "version", node.version(),
                "commit", node.commit(),
                "cordoned", node.isCordoned().orElse(false),
                "movesTo", node.movesTo().isEmpty() ? null : node.movesTo(),
                "problem", node.problem(),
                "logDirs", Json.array(node.disks(), this::toJson),
                "roles", node.roles().names());
    }

    private Map<String, @Nullable Object> toJson(DescribeLogDirsResult logDir) {
        var problem = LogDirStatusField.read(logDir).reason();
        return Json.object(
                "path", logDir.logDir(),
                "totalBytes", logDir.totalBytes() < 0 ? null : logDir.totalBytes(),
                "usableBytes", logDir.usableBytes() < 0 ? null : logDir.usableBytes(),
                "problem", problem.isEmpty() ? null : problem);
    }
}
