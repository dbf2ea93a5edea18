package io.millrace.quorum;

import io.millrace.metadata.image.ClusterImage;
import io.millrace.model.Clock;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;

/// Measures for how long nodes have been down. Every node does that, whether it is the controller or not, so a new
/// controller knows what its predecessor knew. Runs on the quorum loop.
final class NodeAbsences {

    private final Clock clock;
    private final Map<Integer, Long> downSinceNs = new HashMap<>();

    NodeAbsences(Clock clock) {
        this.clock = clock;
    }

    /// A node counts as down from the first image that has it as fenced.
    void onImage(ClusterImage image) {
        for (var node : image.nodes()) {
            if (node.isFenced()) downSinceNs.putIfAbsent(node.id(), clock.monotonicNs());
            else downSinceNs.remove(node.id());
        }
        downSinceNs.keySet().removeIf(id -> image.node(id).isEmpty());
    }

    /// The nodes that have been down for longer than `grace`.
    Set<Integer> longerThan(Duration grace) {
        var lost = new TreeSet<Integer>();
        downSinceNs.forEach((node, sinceNs) -> {
            if (clock.monotonicNs() - sinceNs > grace.toNanos()) lost.add(node);
        });
        return lost;
    }
}
