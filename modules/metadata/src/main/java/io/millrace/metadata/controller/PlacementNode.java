package io.millrace.metadata.controller;

import io.millrace.metadata.image.ClusterImage;
import io.millrace.metadata.image.Node;
import io.millrace.metadata.placement.NodeFitness;
import io.millrace.metadata.placement.NodeSettings;
import io.millrace.metadata.placement.ReplicaCandidate;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;

/// A node while a command places replicas; counts those that it gets. The controller does not know the sizes of
/// partitions and disks, so replicas that are too large are moved later, when the cluster is balanced. Mutable.
final class PlacementNode implements ReplicaCandidate {

    private final Node node;
    private final NodeFitness fitness;
    private final boolean takesReplicas;
    private int replicas;

    private PlacementNode(ClusterImage image, Node node) {
        this.node = node;
        this.fitness = NodeFitness.of(image, node);
        this.takesReplicas = NodeSettings.of(image, node.id()).takesReplicas();
    }

    /// All brokers in the order of their ids, without replicas.
    static List<PlacementNode> allOf(ClusterImage image) {
        return image.brokers().stream()
                .sorted(Comparator.comparingInt(Node::id))
                .map(node -> new PlacementNode(image, node))
                .toList();
    }

    /// The same with the replicas that they have.
    static List<PlacementNode> withReplicas(ClusterImage image) {
        var nodes = allOf(image);
        var counts = new HashMap<>(image.partitionCounts().replicas());
        if (image.partitionCounts().reassigning() > 0)
            for (var topic : image.topics())
                for (var partition : topic.partitions())
                    for (int id : partition.removing()) counts.merge(id, -1, Integer::sum);
        for (var node : nodes) node.replicas = counts.getOrDefault(node.id(), 0);
        return nodes;
    }

    void addReplica() {
        replicas++;
    }

    boolean isActive() {
        return node.isActive();
    }

    @Override
    public int id() {
        return node.id();
    }

    @Override
    public String rack() {
        return node.rack();
    }

    @Override
    public NodeFitness fitness() {
        return fitness;
    }

    @Override
    public boolean takesReplicas() {
        return takesReplicas;
    }

    @Override
    public int replicas() {
        return replicas;
    }

    @Override
    public long storedBytes() {
        return 0;
    }

    @Override
    public boolean hasSpaceFor(long sizeBytes) {
        return true;
    }
}
