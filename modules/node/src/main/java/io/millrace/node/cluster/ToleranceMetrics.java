package io.millrace.node.cluster;

import io.millrace.metadata.image.ClusterImage;
import io.millrace.model.metrics.Metrics;
import io.millrace.model.tolerance.ToleranceReport;
import io.millrace.request.ToleranceCache;
import java.util.List;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import java.util.function.Supplier;

/// Exports how many nodes and racks the cluster cannot lose. All work is done by the thread that collects metrics.
final class ToleranceMetrics {

    private static final int UNKNOWN = -1;

    private final ToleranceCache cache = new ToleranceCache();
    private final Supplier<ClusterImage> images;
    private final BooleanSupplier hasQuorumContact;

    ToleranceMetrics(Supplier<ClusterImage> images, BooleanSupplier hasQuorumContact) {
        this.images = images;
        this.hasQuorumContact = hasQuorumContact;
    }

    void register(Metrics metrics) {
        register(metrics, "node", ToleranceReport::nodes, ToleranceReport::criticalNodes);
        register(metrics, "rack", ToleranceReport::racks, ToleranceReport::criticalRacks);
    }

    private <T> void register(
            Metrics metrics,
            String kind,
            Function<ToleranceReport, List<T>> all,
            Function<ToleranceReport, List<T>> critical) {
        metrics.gauge(
                "millrace_failure_domains",
                "Nodes or racks of the cluster",
                () -> all.apply(report()).size(),
                "kind",
                kind);
        metrics.gauge(
                "millrace_failure_domains_critical",
                "Nodes or racks whose loss would stop writes or lose records; -1 without contact to the quorum",
                () -> hasQuorumContact.getAsBoolean() ? critical.apply(report()).size() : UNKNOWN,
                "kind",
                kind);
    }

    private ToleranceReport report() {
        var image = images.get();
        return cache.get(image, image.properties().voters(), List.of());
    }
}
