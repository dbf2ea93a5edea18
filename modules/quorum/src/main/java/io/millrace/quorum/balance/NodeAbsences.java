package io.millrace.quorum.balance;

import io.millrace.metadata.image.ClusterImage;
import io.millrace.model.Clock;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;

/// Measures for how long nodes have been down. Every node does that, whether it is the controller or not, so a new
/// controller knows what its predecessor knew. Time for which this process was paused does not count. Runs on the
/// quorum loop.
public final class NodeAbsences {

    /// Without a call of [#onRunning] for this long, this process was paused.
    private static final Duration PAUSE_THRESHOLD = Duration.ofSeconds(3);

    private final Clock clock;
    private final Map<Integer, Long> downSinceNs = new HashMap<>();
    private long lastRunningNs;

    public NodeAbsences(Clock clock) {
        this.clock = clock;
        this.lastRunningNs = clock.monotonicNs();
    }

    /// Called about twice a second.
    public void onRunning() {
        long elapsedNs = clock.monotonicNs() - lastRunningNs;
        lastRunningNs += elapsedNs;
        if (elapsedNs > PAUSE_THRESHOLD.toNanos()) downSinceNs.replaceAll((_, sinceNs) -> sinceNs + elapsedNs);
    }

    /// A node counts as down from the first image that has it as fenced.
    public void onImage(ClusterImage image) {
        onRunning();
        for (var node : image.nodes()) {
            if (node.isFenced()) downSinceNs.putIfAbsent(node.id(), clock.monotonicNs());
            else downSinceNs.remove(node.id());
        }
        downSinceNs.keySet().removeIf(id -> image.node(id).isEmpty());
    }

    /// The nodes that have been down for longer than `grace`.
    public Set<Integer> longerThan(Duration grace) {
        onRunning();
        var lost = new TreeSet<Integer>();
        downSinceNs.forEach((node, sinceNs) -> {
            if (clock.monotonicNs() - sinceNs > grace.toNanos()) lost.add(node);
        });
        return lost;
    }
}
