package io.millrace.sim.cluster;

import io.millrace.metadata.image.ClusterImage;
import io.millrace.metadata.image.Node;
import io.millrace.replica.Partition;
import io.millrace.sim.InvariantViolation;
import io.millrace.sim.host.Host;
import java.util.Collection;
import java.util.Set;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/// Checks in every cluster image that only a minority is demoted (A3), and only nodes that a fault touches (A4).
final class DemotionChecker implements InvariantChecker.Listener {

    private final Set<Integer> suspects = new TreeSet<>();
    private String condition = "no fault";

    /// From now on, only these nodes may be demoted.
    void setSuspects(String condition, Collection<Integer> nodes) {
        this.condition = condition;
        suspects.clear();
        suspects.addAll(nodes);
    }

    @Override
    public void onImage(ClusterImage image) {
        for (var node : image.nodes())
            if (node.isDemoted() && !suspects.contains(node.id()))
                throw new InvariantViolation(
                        "A4",
                        "with %s, the healthy node %d is demoted: %s"
                                .formatted(condition, node.id(), node.demotion().evidence()));
        checkMinority("brokers", image.brokers());
        checkMinority(
                "voters",
                image.nodes().stream()
                        .filter(node -> image.properties().voters().contains(node.id()))
                        .toList());
    }

    private static void checkMinority(String role, Collection<Node> nodes) {
        long demoted = nodes.stream().filter(Node::isDemoted).count();
        if (demoted > 0 && 2 * demoted >= nodes.size())
            throw new InvariantViolation("A3", "%d of %d %s are demoted".formatted(demoted, nodes.size(), role));
    }

    @Override
    public void onReplica(Host host, Partition replica, @Nullable BatchLineage lineage) {}
}
