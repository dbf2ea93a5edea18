package io.millrace.cli.query;

import io.millrace.cli.command.AdminCommand;
import io.millrace.cli.command.CountFormat;
import io.millrace.cli.command.Table;
import io.millrace.client.cluster.ReplicaMove;
import io.millrace.client.topic.PartitionOffsets;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.PartitionReassignment;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.ApiException;
import org.apache.kafka.common.errors.UnsupportedVersionException;

/// Partitions whose replicas are being reassigned, and how far that is.
public final class ReplicaMoves {

    private ReplicaMoves() {}

    /// The reassignments in progress among these partitions, in order.
    public static List<ReplicaMove> inProgress(Admin admin, Set<TopicPartition> partitions) throws Exception {
        var ongoing = reassignments(admin, partitions);
        if (ongoing.isEmpty()) return List.of();
        var nodes = new HashSet<Integer>();
        ongoing.values().forEach(reassignment -> nodes.addAll(reassignment.replicas()));
        var sizes = sizes(admin, nodes);
        return ongoing.entrySet().stream()
                .sorted(Map.Entry.comparingByKey(PartitionOffsets.ORDER))
                .map(entry -> new ReplicaMove(
                        entry.getKey(),
                        entry.getValue().addingReplicas(),
                        entry.getValue().removingReplicas(),
                        ReplicaMove.copiedPercent(
                                entry.getValue().addingReplicas(), sizes.getOrDefault(entry.getKey(), Map.of()))))
                .toList();
    }

    private static Map<TopicPartition, PartitionReassignment> reassignments(Admin admin, Set<TopicPartition> partitions)
            throws Exception {
        try {
            return AdminCommand.await(
                    admin.listPartitionReassignments(partitions).reassignments());
        } catch (UnsupportedVersionException _) {
            // While a node runs a release without reassignments, there are none.
            return Map.of();
        }
    }

    /// The bytes on disk of each replica, by partition and node. Nodes that do not respond are missing.
    static Map<TopicPartition, Map<Integer, Long>> sizes(Admin admin, Collection<Integer> nodes) throws Exception {
        var sizes = new HashMap<TopicPartition, Map<Integer, Long>>();
        for (var node : admin.describeLogDirs(nodes).descriptions().entrySet()) {
            try {
                for (var logDir : AdminCommand.await(node.getValue()).values())
                    logDir.replicaInfos()
                            .forEach((partition, replica) -> sizes.computeIfAbsent(partition, _ -> new HashMap<>())
                                    .put(node.getKey(), replica.size()));
            } catch (ApiException _) {
                // Not authorized, or no response: the progress is unknown.
            }
        }
        return sizes;
    }

    /// What is left to copy, for example `3 partitions, the slowest copied to 35%`.
    public static String summary(List<ReplicaMove> moves) {
        var partitions = CountFormat.format(moves.size(), "partition");
        return moves.stream()
                .map(ReplicaMove::copiedPercent)
                .filter(Objects::nonNull)
                .min(Comparator.naturalOrder())
                .map(percent -> partitions + ", the slowest copied to " + percent + "%")
                .orElse(partitions);
    }

    /// The table of these reassignments.
    public static Table table(List<ReplicaMove> moves) {
        var table = new Table("PARTITION", "ADDING", "REMOVING", "COPIED");
        for (var move : moves) {
            table.addRow(
                    move.partition().partition(),
                    TopicQueries.formatIds(move.adding()),
                    TopicQueries.formatIds(move.removing()),
                    move.copiedPercent() == null ? null : move.copiedPercent() + "%");
        }
        return table;
    }
}
