package io.millrace.metadata.image;

import io.millrace.model.InsertionOrdered;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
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
/// @param forks          the latest forks and the last lossy fork, the oldest first
/// @param tokenIds       how far the replacement of the cluster's token is
public record ClusterProperties(
        String clusterId,
        long nextProducerId,
        Map<String, Short> features,
        List<Integer> voters,
        long nextNodeId,
        List<Integer> removedNodes,
        List<Fork> forks,
        TokenIds tokenIds) {

    private static final int MAX_FORKS = 50;

    static final ClusterProperties NONE =
            new ClusterProperties("", 0, Map.of(), List.of(), 1, List.of(), List.of(), TokenIds.NONE);

    public ClusterProperties {
        features = InsertionOrdered.copyOf(features);
        voters = List.copyOf(voters);
        removedNodes = List.copyOf(removedNodes);
        forks = List.copyOf(forks);
    }

    /// The id of the last fork, or [Fork#NO_ID].
    public long forkId() {
        return forks.isEmpty() ? Fork.NO_ID : forks.getLast().id();
    }

    /// The last fork whose cause is lossy, however old it is.
    public Optional<Fork> lastLossyFork() {
        return forks.reversed().stream().filter(fork -> fork.cause().isLossy()).findFirst();
    }

    ClusterProperties withFork(Fork fork) {
        var kept = new ArrayList<>(forks);
        if (fork.id() == forkId()) kept.removeLast();
        if (kept.size() == MAX_FORKS) kept.remove(lastLossyFork().equals(Optional.of(kept.getFirst())) ? 1 : 0);
        kept.add(fork);
        return new ClusterProperties(
                clusterId, nextProducerId, features, voters, nextNodeId, removedNodes, kept, tokenIds);
    }

    /// See [ClusterImage#level()].
    ClusterLevel level() {
        var number = features.get(ClusterLevel.FEATURE);
        return number == null ? ClusterLevel.INITIAL : ClusterLevel.of(number);
    }

    ClusterProperties withClusterId(String clusterId) {
        return new ClusterProperties(
                clusterId, nextProducerId, features, voters, nextNodeId, removedNodes, forks, tokenIds);
    }

    ClusterProperties withNextProducerId(long nextProducerId) {
        return new ClusterProperties(
                clusterId, nextProducerId, features, voters, nextNodeId, removedNodes, forks, tokenIds);
    }

    ClusterProperties withFeatures(Map<String, Short> features) {
        return new ClusterProperties(
                clusterId, nextProducerId, features, voters, nextNodeId, removedNodes, forks, tokenIds);
    }

    ClusterProperties withVoters(List<Integer> voters) {
        return new ClusterProperties(
                clusterId, nextProducerId, features, voters, nextNodeId, removedNodes, forks, tokenIds);
    }

    ClusterProperties with(TokenIds tokenIds) {
        return new ClusterProperties(
                clusterId, nextProducerId, features, voters, nextNodeId, removedNodes, forks, tokenIds);
    }

    /// Marks `id` as used.
    ClusterProperties withUsedNodeId(int id) {
        return id < nextNodeId
                ? this
                : new ClusterProperties(
                        clusterId, nextProducerId, features, voters, id + 1L, removedNodes, forks, tokenIds);
    }

    /// Adds a permanently removed node.
    ClusterProperties withRemovedNode(int id) {
        var removed =
                Stream.concat(removedNodes.stream(), Stream.of(id)).sorted().toList();
        return new ClusterProperties(clusterId, nextProducerId, features, voters, nextNodeId, removed, forks, tokenIds);
    }
}
