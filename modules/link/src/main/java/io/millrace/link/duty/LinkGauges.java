package io.millrace.link.duty;

import io.millrace.link.cluster.LocalCluster;
import io.millrace.metadata.image.Link;
import io.millrace.model.Promise;
import io.millrace.model.link.Lag;
import io.millrace.model.link.LinkStatus;
import io.millrace.model.link.PartitionStatus;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/// The gauges of one link, on the node that is responsible for it.
final class LinkGauges {

    private static final Duration INTERVAL = Duration.ofSeconds(2);

    private record Values(
            @Nullable Lag lag,
            long stoppedPartitions,
            long uncopiedTopics,
            long troubles,
            long strayRecords,
            boolean isPaused) {

        long lagRecords() {
            return lag == null ? -1 : lag.records();
        }

        long lagSeconds() {
            return lag == null ? -1 : lag.ms() / 1_000;
        }
    }

    private final LocalCluster cluster;
    private final Link link;
    private final Duty duty;
    private final RepeatedTask updates;
    private final List<String> names = new ArrayList<>();

    /// Written by the event loop, and read by the threads that collect metrics.
    private volatile Values values = new Values(null, 0, 0, 0, 0, false);

    LinkGauges(LocalCluster cluster, Link link, Duty duty) {
        this.cluster = cluster;
        this.link = link;
        this.duty = duty;
        this.updates = new RepeatedTask(cluster.loop(), this::update);
        register(
                "millrace_link_lag_records",
                "Records that a link has yet to copy; -1 while unknown",
                () -> values.lagRecords());
        register(
                "millrace_link_lag_seconds",
                "For how long the oldest of these records has waited; -1 while unknown",
                () -> values.lagSeconds());
        register(
                "millrace_link_stopped_partitions",
                "Partitions of a link that need an operator",
                () -> values.stoppedPartitions());
        register(
                "millrace_link_uncopied_topics",
                "Topics that a link selects and cannot copy",
                () -> values.uncopiedTopics());
        register("millrace_link_troubles", "Troubles in the status of a link", () -> values.troubles());
        register("millrace_link_paused", "Whether a link is paused: 0 or 1", () -> values.isPaused() ? 1 : 0);
        register(
                "millrace_link_stray_records",
                "Records that only the source has after a promotion or failover",
                () -> values.strayRecords());
    }

    private void register(String name, String help, LongSupplier value) {
        names.add(name);
        cluster.metrics().gauge(name, help, value, "link", link.name());
    }

    private Promise<Duration> update() {
        return LinkStatuses.of(cluster, link).map(status -> {
            long stopped = status.mirrors().stream()
                    .flatMap(mirror -> mirror.partitions().stream())
                    .filter(partition -> partition.state() == PartitionStatus.State.STOPPED)
                    .count();
            boolean hasEnded =
                    status.state() == LinkStatus.State.PROMOTED || status.state() == LinkStatus.State.FAILED_OVER;
            // an ended link has nothing to copy, and must not look like a silent source
            var lag = hasEnded ? Lag.NONE : status.lag();
            boolean isPaused = status.state() == LinkStatus.State.PAUSED;
            values = new Values(
                    lag,
                    stopped,
                    status.uncopiedTopics().size(),
                    status.troubles().size(),
                    duty.strayRecords(),
                    isPaused);
            return INTERVAL;
        });
    }

    void remove() {
        updates.stop();
        for (var name : names) cluster.metrics().remove(name, "link", link.name());
    }
}
