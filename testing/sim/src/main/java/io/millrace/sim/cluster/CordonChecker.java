package io.millrace.sim.cluster;

import io.millrace.metadata.image.ClusterImage;
import io.millrace.metadata.image.ConfigResource;
import io.millrace.sim.InvariantViolation;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/// Checks that cordoned nodes get no new replicas (M8), in the successive images of each node.
final class CordonChecker {

    private static final List<String> SETTINGS = List.of("cordoned.log.dirs", "replicas.move.to");

    /// The latest image of each node.
    private final Map<Integer, ClusterImage> images = new HashMap<>();

    /// The node may have a new image.
    void onImage(int node, ClusterImage image) {
        var before = images.put(node, image);
        if (before != null && image.index() > before.index()) check(before, image);
    }

    private static void check(ClusterImage before, ClusterImage after) {
        for (var change : after.deltaSince(before).changed()) {
            for (int partition : change.partitions()) {
                if (partition >= change.before().partitions().size()) continue;
                var former = change.before().partitions().get(partition);
                var now = change.now().partitions().get(partition);
                var added = now.replicas().stream()
                        .filter(id -> !former.replicas().contains(id))
                        .filter(id -> wasAlwaysCordoned(id, before, after))
                        .findFirst();
                if (added.isPresent())
                    throw new InvariantViolation(
                            "M8",
                            "the cordoned node %d gets a replica of %s-%d: %s"
                                    .formatted(added.get(), change.now().name(), partition, now));
            }
        }
    }

    /// Whether the node was cordoned in both images, and in all between them: a change of its settings replaces the
    /// map that has them. A node that has loaded a whole image has new maps, too, and is not checked then.
    @SuppressWarnings("ReferenceEquality")
    private static boolean wasAlwaysCordoned(int node, ClusterImage before, ClusterImage after) {
        var settings = before.config(ConfigResource.broker(node));
        return SETTINGS.stream().anyMatch(settings::containsKey)
                && settings == after.config(ConfigResource.broker(node));
    }
}
