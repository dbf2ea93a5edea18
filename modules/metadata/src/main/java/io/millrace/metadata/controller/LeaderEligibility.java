package io.millrace.metadata.controller;

import io.millrace.metadata.image.ClusterImage;
import io.millrace.metadata.image.PartitionState;
import io.millrace.metadata.placement.NodeFitness;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;

/// Ranks the nodes of a cluster as candidates for partition leaders.
final class LeaderEligibility {

    private final Map<Integer, NodeFitness> fitnessByNode = new HashMap<>();
    private final Set<Integer> demotedNodes = new HashSet<>();

    LeaderEligibility(ClusterImage image) {
        for (var node : image.nodes()) {
            fitnessByNode.put(node.id(), NodeFitness.of(image, node));
            if (node.isDemoted()) demotedNodes.add(node.id());
        }
    }

    NodeFitness fitness(int id) {
        return fitnessByNode.getOrDefault(id, NodeFitness.UNAVAILABLE);
    }

    boolean isDemoted(int id) {
        return demotedNodes.contains(id);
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
            // a demoted node still takes writes, unlike a node that stops or whose disk is full
            if (order == 0 && isLive(id)) order = Boolean.compare(isDemoted(best), isDemoted(id));
            if (order < 0 || (order == 0 && id == current && isLive(id))) best = id;
        }
        return best;
    }
}
