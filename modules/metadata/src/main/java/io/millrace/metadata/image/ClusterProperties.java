package io.millrace.metadata.image;

import io.millrace.model.InsertionOrdered;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/// Cluster-wide properties: cluster id, feature levels, voters, and the next ids to allocate.
///
/// @param clusterId      empty before the cluster is created
/// @param nextProducerId the first producer id that is not allocated
/// @param features       enabled feature levels by name
/// @param voters         the nodes that are to be voters of the metadata quorum; empty if never set. A node
///                       removed from the cluster stays in the list until it is replaced
/// @param nextNodeId     greater than every node id ever used; 1 or more
/// @param removedNodes   the ids of permanently removed nodes, in ascending order
public record ClusterProperties(
        String clusterId,
        long nextProducerId,
        Map<String, Short> features,
        List<Integer> voters,
        long nextNodeId,
        List<Integer> removedNodes) {

    static final ClusterProperties NONE = new ClusterProperties("", 0, Map.of(), List.of(), 1, List.of());

    public ClusterProperties {
        features = InsertionOrdered.copyOf(features);
        voters = List.copyOf(voters);
        removedNodes = List.copyOf(removedNodes);
    }

    /// See [ClusterImage#level()].
    ClusterLevel level() {
        var number = features.get(ClusterLevel.FEATURE);
        return number == null ? ClusterLevel.INITIAL : ClusterLevel.of(number);
    }

    ClusterProperties withClusterId(String clusterId) {
        return new ClusterProperties(clusterId, nextProducerId, features, voters, nextNodeId, removedNodes);
    }

    ClusterProperties withNextProducerId(long nextProducerId) {
        return new ClusterProperties(clusterId, nextProducerId, features, voters, nextNodeId, removedNodes);
    }

    ClusterProperties withFeatures(Map<String, Short> features) {
        return new ClusterProperties(clusterId, nextProducerId, features, voters, nextNodeId, removedNodes);
    }

    ClusterProperties withVoters(List<Integer> voters) {
        return new ClusterProperties(clusterId, nextProducerId, features, voters, nextNodeId, removedNodes);
    }

    /// Marks `id` as used.
    ClusterProperties withUsedNodeId(int id) {
        return id < nextNodeId
                ? this
                : new ClusterProperties(clusterId, nextProducerId, features, voters, id + 1L, removedNodes);
    }

    /// Adds a permanently removed node.
    ClusterProperties withRemovedNode(int id) {
        var removed =
                Stream.concat(removedNodes.stream(), Stream.of(id)).sorted().toList();
        return new ClusterProperties(clusterId, nextProducerId, features, voters, nextNodeId, removed);
    }
}
