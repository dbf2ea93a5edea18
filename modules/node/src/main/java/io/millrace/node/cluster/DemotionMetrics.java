package io.millrace.node.cluster;

import io.millrace.metadata.image.ClusterImage;
import io.millrace.metadata.image.Node;
import io.millrace.model.metrics.Metrics;
import io.millrace.net.Loop;
import io.millrace.quorum.Quorum;
import java.util.List;

/// Exports one series for each demoted node, with the evidence as a label. Belongs to one loop.
public final class DemotionMetrics {

    private static final String NAME = "millrace_node_demoted";

    private final Quorum quorum;
    private final Loop loop;
    private final Metrics metrics;
    private List<Series> exported = List.of();

    private record Series(int node, String evidence) {
        String[] labels() {
            return new String[] {"node_id", Integer.toString(node), "evidence", evidence};
        }
    }

    private DemotionMetrics(Quorum quorum, Loop loop, Metrics metrics) {
        this.quorum = quorum;
        this.loop = loop;
        this.metrics = metrics;
    }

    /// Follows the metadata until the quorum closes.
    public static void start(Quorum quorum, Loop loop, Metrics metrics) {
        var demotions = new DemotionMetrics(quorum, loop, metrics);
        loop.execute(() -> demotions.follow(quorum.image()));
    }

    private void follow(ClusterImage image) {
        var current = image.nodes().stream()
                .filter(Node::isDemoted)
                .map(node -> new Series(node.id(), node.demotion().evidence()))
                .toList();
        for (var series : exported) if (!current.contains(series)) metrics.remove(NAME, series.labels());
        for (var series : current)
            if (!exported.contains(series))
                metrics.gauge(
                        NAME,
                        "1 for each demoted node of the cluster, with the evidence against it",
                        () -> 1,
                        series.labels());
        exported = current;
        quorum.imageAfter(image.index(), loop).thenAccept(next -> loop.execute(() -> follow(next)));
    }
}
