package io.millrace.cli.cluster;

import io.millrace.cli.command.Table;
import io.millrace.cli.query.LogDir;
import io.millrace.cli.query.NodeQueries;
import io.millrace.cli.query.TopicQueries;
import io.millrace.client.cluster.NodeState;
import io.millrace.json.Json;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import org.apache.kafka.common.TopicPartitionInfo;
import org.jspecify.annotations.Nullable;

/// Formats nodes as a table and as JSON: address, state, the numbers of partitions led and replicated, the
/// build, and problems with disks.
final class NodeTable {

    private record Row(NodeQueries.RegisteredNode node, long leads, long holds) {}

    private final List<Row> rows = new ArrayList<>();

    /// @param partitions of all topics
    NodeTable(List<NodeQueries.RegisteredNode> nodes, List<TopicPartitionInfo> partitions) {
        for (var node : nodes) {
            long leads = partitions.stream()
                    .filter(p -> NodeQueries.isLeader(node.id(), p))
                    .count();
            long holds = partitions.stream()
                    .filter(p -> TopicQueries.nodeIds(p.replicas()).contains(node.id()))
                    .count();
            rows.add(new Row(node, leads, holds));
        }
    }

    Table toTable() {
        boolean hasProblems =
                rows.stream().anyMatch(row -> !row.node().diskProblem().isEmpty());
        var columns = new ArrayList<>(
                List.of("NODE", "HOST", "PORT", "RACK", "STATE", "LEADS", "HOLDS", "VERSION", "COMMIT"));
        if (hasProblems) columns.add("PROBLEM");
        var table = new Table(columns.toArray(String[]::new));
        for (var row : rows) {
            var broker = row.node().node();
            var state = row.node().describeState();
            var cells = new ArrayList<@Nullable Object>();
            Collections.addAll(
                    cells, broker.id(), broker.host(), broker.port(), broker.rack(), state, row.leads(), row.holds());
            Collections.addAll(cells, row.node().version(), row.node().commit());
            if (hasProblems) cells.add(problem(row));
            table.addRow(cells.toArray());
        }
        return table;
    }

    List<Map<String, @Nullable Object>> toJson() {
        return rows.stream().map(NodeTable::toJson).toList();
    }

    private static Map<String, @Nullable Object> toJson(Row row) {
        var broker = row.node().node();
        return Json.object(
                "id", broker.id(),
                "host", broker.host(),
                "port", broker.port(),
                "rack", broker.rack(),
                "state", row.node().state().format(),
                "fenced", row.node().state() == NodeState.FENCED,
                "leads", row.leads(),
                "holds", row.holds(),
                "version", row.node().version(),
                "commit", row.node().commit(),
                "cordoned", row.node().isCordoned(),
                "movesTo", row.node().movesTo().isEmpty() ? null : row.node().movesTo(),
                "problem", problem(row),
                "logDirs", row.node().logDirs().stream().map(NodeTable::toJson).toList());
    }

    private static Map<String, @Nullable Object> toJson(LogDir logDir) {
        var problem = logDir.status().reason();
        return Json.object(
                "path", logDir.path(),
                "totalBytes", logDir.totalBytes() < 0 ? null : logDir.totalBytes(),
                "usableBytes", logDir.usableBytes() < 0 ? null : logDir.usableBytes(),
                "problem", problem.isEmpty() ? null : problem);
    }

    private static @Nullable String problem(Row row) {
        var problem = row.node().diskProblem();
        return problem.isEmpty() ? null : problem;
    }
}
