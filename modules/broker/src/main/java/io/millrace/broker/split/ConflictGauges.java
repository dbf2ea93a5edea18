package io.millrace.broker.split;

import io.millrace.model.activity.KeyReport;
import io.millrace.replica.Shard;
import io.millrace.replica.context.ShardContext;
import io.millrace.wire.Partitioner;
import java.time.Duration;
import java.util.Collections;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Exports the clients that place keys differently than their topic declares, or than another client does. Belongs
/// to the first event loop.
final class ConflictGauges {

    private static final String NAME = "millrace_partitioner_conflict";
    private static final long INTERVAL_NS = Duration.ofSeconds(10).toNanos();

    /// Further clients are left out.
    private static final int MAX_SERIES = 200;

    private final Shard shard;
    private final ShardContext node;
    private final KeySamples samples;
    private Set<List<String>> exported = Set.of();

    ConflictGauges(Shard shard, ShardContext node, KeySamples samples) {
        this.shard = shard;
        this.node = node;
        this.samples = samples;
    }

    /// Updates the gauges, now and periodically.
    void update() {
        long nowNs = node.clock().monotonicNs();
        var current = new LinkedHashSet<List<String>>();
        samples.expire(nowNs).stream()
                .flatMap(id -> shard.image().topic(id).stream())
                .flatMap(
                        topic -> conflicts(KeyLayout.of(shard.image(), topic).declared(), samples.report(topic, nowNs)))
                .map(ConflictGauges::labels)
                .distinct()
                .limit(MAX_SERIES)
                .forEach(current::add);
        for (var labels : exported)
            if (!current.contains(labels)) node.metrics().remove(NAME, labels.toArray(String[]::new));
        for (var labels : current)
            if (!exported.contains(labels))
                node.metrics()
                        .gauge(
                                NAME,
                                "1 for a client that hashes keys differently than its topic, or another client.",
                                () -> 1,
                                labels.toArray(String[]::new));
        exported = current;
        shard.loop().schedule(INTERVAL_NS, this::update);
    }

    /// Without a declaration, unknown partitioners may be the same, and a few keys may fit a known one by chance.
    private static Stream<KeyReport> conflicts(@Nullable Partitioner declared, List<KeyReport> reports) {
        if (declared != null)
            return reports.stream().filter(report -> !report.partitioners().contains(declared.label()));
        var kinds = reports.stream()
                .map(KeyReport::partitioners)
                .filter(kind -> !kind.isEmpty())
                .distinct()
                .toList();
        return reports.stream()
                .filter(report -> !report.partitioners().isEmpty()
                        && kinds.stream().anyMatch(kind -> Collections.disjoint(kind, report.partitioners())));
    }

    private static List<String> labels(KeyReport report) {
        var client = report.identity();
        return List.of(
                "topic",
                report.topic(),
                "client_id",
                client.clientId(),
                "software",
                client.software(),
                "partitioner",
                report.partitioners().stream().findFirst().orElse("unknown"));
    }
}
