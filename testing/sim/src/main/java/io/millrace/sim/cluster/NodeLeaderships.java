package io.millrace.sim.cluster;

import io.millrace.model.PartitionId;
import io.millrace.replica.Partition;
import io.millrace.sim.workload.LeadershipView;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.Map;
import java.util.WeakHashMap;
import org.jspecify.annotations.Nullable;

/// Looks into the nodes of a cluster to find out which partitions they lead.
final class NodeLeaderships implements LeadershipView {

    private final List<ClusterNode> nodes;

    /// The number of each open replica. Weak, because replicas of former processes take much memory.
    private final Map<Partition, Integer> numbers = new WeakHashMap<>();

    private int lastNumber;

    NodeLeaderships(List<ClusterNode> nodes) {
        this.nodes = nodes;
    }

    @Override
    public @Nullable Leadership of(InetSocketAddress address, PartitionId id) {
        for (var node : nodes) if (node.host().address(ClusterNode.KAFKA_PORT).equals(address)) return of(node, id);
        return null;
    }

    private @Nullable Leadership of(ClusterNode node, PartitionId id) {
        var process = node.runningProcess();
        var broker = process == null ? null : process.brokerRuntime();
        if (broker == null) return null;
        var partition = broker.shards().owner(id.topicId(), id.index()).partitionIfOpen(id.topicId(), id.index());
        if (partition == null || !partition.isLeader()) return null;
        int number = numbers.computeIfAbsent(partition, _ -> ++lastNumber);
        return new Leadership(number, partition.leaderEpoch().orElse(-1));
    }
}
