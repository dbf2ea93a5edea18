package io.millrace.metadata.controller;

import io.millrace.metadata.image.ClusterImage;
import io.millrace.metadata.image.Node;
import io.millrace.metadata.image.TopicNameRules;
import io.millrace.model.PartitionMemory;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import org.apache.kafka.common.protocol.Errors;

/// Refuses new replicas that the heap of a node cannot hold ([PartitionMemory]). An instance serves one command, and
/// counts what it has admitted.
///
/// Nothing that keeps existing data available asks here: starts, moves, repairs and restores of a cluster. Internal
/// topics are always admitted, and a node that has not reported its heap has no limit.
final class HeapBudget {

    private static final int MIB = 1 << 20;

    private final ClusterImage image;
    private final Map<Integer, Integer> replicas;
    private long partitions;

    HeapBudget(ClusterImage image) {
        this.image = image;
        this.replicas = new HashMap<>(image.partitionCounts().replicas());
        this.partitions = image.partitionCounts().all();
    }

    /// Returns `placement`, unless its partitions do not fit.
    ReplicaPlacement.Result admit(String topic, ReplicaPlacement.Result placement) {
        if (!(placement instanceof ReplicaPlacement.Placed(var placed))) return placement;
        var replicas =
                placed.stream().flatMap(state -> state.replicas().stream()).toList();
        var refusal = admit(topic, placed.size(), replicas);
        return refusal.isPresent() ? new ReplicaPlacement.Refused(Errors.POLICY_VIOLATION, refusal.get()) : placement;
    }

    /// Why the replicas do not fit, and the remedy; empty if they are admitted.
    ///
    /// @param newReplicas the node of each
    Optional<String> admit(String topic, int newPartitions, List<Integer> newReplicas) {
        if (newReplicas.isEmpty() || TopicNameRules.isInternal(topic)) return Optional.empty();
        var grown = new HashMap<Integer, Integer>();
        for (int node : newReplicas) grown.put(node, grown.getOrDefault(node, replicas.getOrDefault(node, 0)) + 1);
        long total = partitions + newPartitions;
        // a node that gets no replica only has to hold the metadata, so cordoning a full node helps
        var full = image.nodes().stream()
                .filter(node -> node.heapBytes() > 0
                        && grown.getOrDefault(node.id(), 0) > PartitionMemory.maxReplicas(node.heapBytes(), total))
                .min(Comparator.comparingInt(Node::id));
        if (full.isPresent())
            return full.map(node ->
                    refusal(node, grown.getOrDefault(node.id(), replicas.getOrDefault(node.id(), 0)), total));
        replicas.putAll(grown);
        partitions = total;
        return Optional.empty();
    }

    private static String refusal(Node node, int replicas, long partitions) {
        return String.format(
                Locale.ROOT,
                "Node %d would have %,d replicas of the cluster's %,d partitions. That needs a heap of %,d MiB, and it"
                        + " has %,d MiB. Restart it with a larger heap (MILLRACE_JVM_OPTS=-Xmx...), add nodes, or delete topics.",
                node.id(),
                replicas,
                partitions,
                Math.ceilDiv(PartitionMemory.minHeapBytes(replicas, partitions), MIB),
                node.heapBytes() / MIB);
    }
}
