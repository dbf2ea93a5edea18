package io.millrace.metadata.controller;

import io.millrace.metadata.image.ClusterImage;
import io.millrace.metadata.image.PartitionState;
import io.millrace.metadata.placement.NodeFitness;
import java.util.Collection;
import java.util.HashMap;
import java.util.Map;

/// Ranks the nodes of a cluster as candidates for partition leaders.
final class LeaderEligibility {

    private final Map<Integer, NodeFitness> fitnessByNode = new HashMap<>();

    LeaderEligibility(ClusterImage image) {
        for (var node : image.nodes()) fitnessByNode.put(node.id(), NodeFitness.of(image, node));
    }

    NodeFitness fitness(int id) {
        return fitnessByNode.getOrDefault(id, NodeFitness.UNAVAILABLE);
    }

    boolean isLive(int id) {
        return fitness(id) != NodeFitness.UNAVAILABLE;
    }

    /// The most suitable of `ids`: `current` if no other is better, else the first; [PartitionState#NO_LEADER]
    /// when none is live.
    int bestLeader(Collection<Integer> ids, int current) {
        int best = PartitionState.NO_LEADER;
        for (int id : ids) {
            int order = fitness(id).compareTo(fitness(best));
            if (order < 0 || (order == 0 && id == current && isLive(id))) best = id;
        }
        return best;
    }
}
