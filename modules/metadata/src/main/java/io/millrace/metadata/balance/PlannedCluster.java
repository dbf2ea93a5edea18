package io.millrace.metadata.balance;

import io.millrace.metadata.balance.PlannedNode.Availability;
import io.millrace.metadata.image.Node;
import io.millrace.metadata.image.PartitionState;
import io.millrace.metadata.image.Topic;
import io.millrace.metadata.placement.NodeFitness;
import io.millrace.metadata.placement.NodeSettings;
import io.millrace.model.PartitionId;
import io.millrace.model.balance.Move;
import io.millrace.model.balance.MoveReason;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/// The nodes and partitions of a cluster while a plan is made. Each move changes them, so the next one builds on
/// it. Mutable.
final class PlannedCluster {

    private final BalanceInput input;
    private final Map<Integer, PlannedNode> nodes = new LinkedHashMap<>();
    private final List<PlannedPartition> partitions = new ArrayList<>();

    PlannedCluster(BalanceInput input) {
        this.input = input;
        var byId = input.image().brokers().stream()
                .sorted(Comparator.comparingInt(Node::id))
                .toList();
        for (var node : byId)
            nodes.put(
                    node.id(),
                    new PlannedNode(
                            node,
                            availability(node),
                            NodeSettings.of(input.image(), node.id()),
                            input.load(node.id())));
        input.image().topics().stream()
                .sorted(Comparator.comparing((Topic topic) -> !topic.isInternal())
                        .thenComparing(Topic::name))
                .forEach(this::addPartitions);
    }

    private Availability availability(Node node) {
        if (input.lostNodes().contains(node.id())) return Availability.LOST;
        if (node.isFenced()) return Availability.DOWN;
        boolean isAvailable = NodeFitness.of(input.image(), node) == NodeFitness.AVAILABLE
                && NodeSettings.of(input.image(), node.id()).takesReplicas();
        return isAvailable ? Availability.AVAILABLE : Availability.RESERVED;
    }

    private void addPartitions(Topic topic) {
        int remainingNodes = (int) nodes.values().stream()
                .filter(node -> !node.isLost() && node.takesReplicas())
                .count();
        boolean isGrowing = topic.splits().isGrowing();
        int factor = input.defaults().factorOf(input.image(), topic, remainingNodes);
        for (int i = 0; i < topic.partitions().size(); i++) {
            var state = topic.partitions().get(i);
            var id = new PartitionId(topic.id(), i);
            var replicas = new ArrayList<PlannedNode>(state.replicas().size());
            for (int node : state.target()) findNode(node).ifPresent(replicas::add);
            var load = loadOf(id, state);
            var partition = new PlannedPartition(id, topic.name(), factor, state, replicas, load);
            if (isGrowing) partition.pin();
            partitions.add(partition);
            for (var node : replicas) node.addReplica(load.sizeBytes(), storedBytes(id, node.id()));
            if (!replicas.isEmpty()) replicas.getFirst().addLeader(partition.traffic());
        }
    }

    /// The size as the leader reports it, else the largest. The highest traffic that any replica reports: a new
    /// leader has not measured it yet.
    private PartitionLoad loadOf(PartitionId id, PartitionState state) {
        long largestBytes = 0;
        var traffic = Traffic.UNKNOWN;
        for (int node : state.replicas()) {
            var load = input.load(node).partitions().getOrDefault(id, PartitionLoad.NONE);
            largestBytes = Math.max(largestBytes, load.sizeBytes());
            traffic = traffic.max(load.traffic());
        }
        var atLeader = input.load(state.leader()).partitions().get(id);
        return new PartitionLoad(atLeader == null ? largestBytes : atLeader.sizeBytes(), traffic, false);
    }

    private long storedBytes(PartitionId partition, int node) {
        return input.load(node)
                .partitions()
                .getOrDefault(partition, PartitionLoad.NONE)
                .sizeBytes();
    }

    Optional<PlannedNode> findNode(int id) {
        return Optional.ofNullable(nodes.get(id));
    }

    /// In the order of their ids.
    List<PlannedNode> nodes() {
        return List.copyOf(nodes.values());
    }

    /// The nodes that take replicas and lead, in the order of their ids.
    List<PlannedNode> availableNodes() {
        return nodes.values().stream().filter(PlannedNode::isAvailable).toList();
    }

    /// Internal topics first, then by name and number.
    List<PlannedPartition> partitions() {
        return partitions;
    }

    /// The partitions that [PlannedPartition#canBeBalanced], by each node with a replica, in the same order.
    static Map<PlannedNode, List<PlannedPartition>> balanceableByNode(List<PlannedPartition> partitions) {
        var byNode = new HashMap<PlannedNode, List<PlannedPartition>>();
        for (var partition : partitions) {
            if (!partition.canBeBalanced()) continue;
            for (var node : partition.replicas())
                byNode.computeIfAbsent(node, _ -> new ArrayList<>()).add(partition);
        }
        return byNode;
    }

    /// Changes the replicas of a partition, and returns the move that does so.
    Move move(PlannedPartition partition, List<PlannedNode> replicas, MoveReason reason, String explanation) {
        var before = partition.replicas();
        long sizeBytes = partition.sizeBytes();
        for (var node : before) if (!replicas.contains(node)) node.removeReplica(sizeBytes);
        for (var node : replicas) if (!before.contains(node)) node.addReplica(sizeBytes, 0);
        if (!before.isEmpty()) before.getFirst().removeLeader(partition.traffic());
        replicas.getFirst().addLeader(partition.traffic());
        partition.setReplicas(replicas);
        return new Move(partition.id(), partition.topic(), ids(before), ids(replicas), reason, explanation, sizeBytes);
    }

    private static List<Integer> ids(List<PlannedNode> nodes) {
        return nodes.stream().map(PlannedNode::id).toList();
    }
}
