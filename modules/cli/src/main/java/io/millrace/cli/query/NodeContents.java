package io.millrace.cli.query;

import io.millrace.cli.command.AdminCommand;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.PartitionReassignment;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.TopicPartition;
import org.jspecify.annotations.Nullable;

/// The replicas that are still on a node while it is being emptied.
///
/// @param partitions the number of partitions with a replica there
/// @param bytes      how much other nodes have to copy before these replicas can be removed
/// @param offline    those of the partitions that have no leader, so that nobody can copy them
public record NodeContents(int partitions, long bytes, List<TopicPartition> offline) {

    public NodeContents(int partitions, long bytes) {
        this(partitions, bytes, List.of());
    }

    public static NodeContents of(Admin admin, int node) throws Exception {
        var moving = AdminCommand.await(admin.listPartitionReassignments().reassignments());
        var live = AdminCommand.await(admin.describeCluster().nodes()).stream()
                .map(Node::id)
                .toList();
        var sizes = ReplicaMoves.sizes(admin, live);
        int partitions = 0;
        long bytes = 0;
        var offline = new ArrayList<TopicPartition>();
        for (var topic : TopicQueries.describeAll(admin)) {
            for (var partition : topic.partitions()) {
                if (!TopicQueries.nodeIds(partition.replicas()).contains(node)) continue;
                var name = new TopicPartition(topic.name(), partition.partition());
                partitions++;
                if (!TopicQueries.hasLeader(partition)) offline.add(name);
                var adding = adding(moving.get(name));
                boolean isOnAllNodes = adding.isEmpty()
                        && TopicQueries.nodeIds(partition.replicas()).containsAll(live);
                if (!isOnAllNodes) bytes += bytesLeft(sizes.getOrDefault(name, Map.of()), adding);
            }
        }
        return new NodeContents(partitions, bytes, offline);
    }

    private static List<Integer> adding(@Nullable PartitionReassignment reassignment) {
        return reassignment == null ? List.of() : reassignment.addingReplicas();
    }

    /// @param sizes  the bytes on disk by node
    /// @param adding the nodes that are copying the partition
    static long bytesLeft(Map<Integer, Long> sizes, List<Integer> adding) {
        long whole = sizes.values().stream().mapToLong(Long::longValue).max().orElse(0);
        long copied = adding.stream()
                .mapToLong(id -> sizes.getOrDefault(id, 0L))
                .min()
                .orElse(0);
        return whole - copied;
    }
}
