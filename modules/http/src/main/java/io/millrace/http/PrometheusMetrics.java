package io.millrace.http;

import io.millrace.http.rest.metrics.SampledMetrics;
import io.millrace.metadata.image.ClusterImage;
import io.millrace.model.metrics.ClientSample;
import io.millrace.model.metrics.GroupPosition;
import io.millrace.model.metrics.MemoryAccount;
import io.millrace.model.metrics.Metrics;
import io.prometheus.metrics.core.metrics.GaugeWithCallback;
import io.prometheus.metrics.core.metrics.Info;
import io.prometheus.metrics.instrumentation.jvm.JvmBufferPoolMetrics;
import io.prometheus.metrics.instrumentation.jvm.JvmClassLoadingMetrics;
import io.prometheus.metrics.instrumentation.jvm.JvmGarbageCollectorMetrics;
import io.prometheus.metrics.instrumentation.jvm.JvmMemoryMetrics;
import io.prometheus.metrics.instrumentation.jvm.JvmMemoryPoolAllocationMetrics;
import io.prometheus.metrics.instrumentation.jvm.JvmRuntimeInfoMetric;
import io.prometheus.metrics.instrumentation.jvm.JvmThreadsMetrics;
import io.prometheus.metrics.instrumentation.jvm.ProcessMetrics;
import io.prometheus.metrics.model.registry.Collector;
import io.prometheus.metrics.model.registry.PrometheusRegistry;
import io.prometheus.metrics.model.snapshots.HistogramSnapshot;
import io.prometheus.metrics.model.snapshots.MetricSnapshots;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The metrics of a node in Prometheus' registry, including those of the JVM.
///
/// All metrics with one name have the same kind and the same label names. Requesting another kind or other labels
/// under that name is a programming error and throws [IllegalArgumentException]. A removed metric can still be
/// updated, but is not exported. Registering a gauge again replaces it. A gauge that throws is left out of the
/// scrape, and logged once.
public final class PrometheusMetrics implements Metrics {

    private static final Logger LOG = LoggerFactory.getLogger(PrometheusMetrics.class);

    private final PrometheusRegistry registry = new PrometheusRegistry();
    private final ConcurrentMap<String, MetricFamily<Counter>> counters = new ConcurrentHashMap<>();
    private final ConcurrentMap<String, MetricFamily<DurationHistogram>> timings = new ConcurrentHashMap<>();
    private final ConcurrentMap<String, MetricFamily<LongSupplier>> gauges = new ConcurrentHashMap<>();
    private final ConcurrentMap<String, String> kinds = new ConcurrentHashMap<>();
    private final Set<String> brokenGauges = ConcurrentHashMap.newKeySet();
    private final List<Supplier<List<GroupPosition>>> groupPositions = new CopyOnWriteArrayList<>();
    private final MetricsHistory history = new MetricsHistory(this);
    private final MemoryAccount memory = new MemoryAccount(Runtime.getRuntime().maxMemory());
    private boolean jvmRegistered;

    /// Set by the thread that starts the node, and read by those that collect metrics.
    private volatile Supplier<List<ClientSample>> clientSamples = List::of;

    @Override
    public Counter counter(String name, String help, String... labels) {
        var pairs = Labels.of(labels);
        checkKind(name, "counter");
        return counters.computeIfAbsent(name, _ -> newCounters(name, help, pairs))
                .getOrCreate(pairs);
    }

    @Override
    public Timing timing(String name, String help, String... labels) {
        var pairs = Labels.of(labels);
        checkKind(name, "timing");
        return timings.computeIfAbsent(name, _ -> newTimings(name, help, pairs)).getOrCreate(pairs);
    }

    @Override
    public void gauge(String name, String help, LongSupplier read, String... labels) {
        var pairs = Labels.of(labels);
        checkKind(name, "gauge");
        gauges.computeIfAbsent(name, _ -> newGauges(name, help, pairs)).put(pairs, read);
    }

    /// Each name can be registered once only.
    @Override
    public void info(String name, String help, String... labels) {
        var pairs = Labels.of(labels);
        checkKind(name, "info");
        Info.builder()
                .name(name)
                .help(help)
                .labelNames(pairs.names().toArray(String[]::new))
                .register(registry)
                .addLabelValues(pairs.values().toArray(String[]::new));
    }

    @Override
    public void remove(String name, String... labels) {
        var pairs = Labels.of(labels);
        Stream.of(counters, timings, gauges).map(families -> families.get(name)).forEach(family -> {
            if (family != null) family.remove(pairs);
        });
    }

    @Override
    public void clientSamples(Supplier<List<ClientSample>> read) {
        clientSamples = read;
    }

    @Override
    public void groupPositions(Supplier<List<GroupPosition>> read) {
        groupPositions.add(read);
    }

    /// Begins the history of topics and groups, which needs the ids of topics and the states of the brokers.
    public void recordFlows(Supplier<ClusterImage> image) {
        history.setImage(image);
        memory.track(history.flows()::usedBytes);
    }

    /// The positions of all groups that this node coordinates.
    List<GroupPosition> readGroupPositions() {
        return groupPositions.stream().flatMap(read -> read.get().stream()).toList();
    }

    @Override
    public int maxSeries() {
        return MetricFamily.MAX_METRICS;
    }

    @Override
    public MemoryAccount memory() {
        return memory;
    }

    /// Reads all metrics, on the calling thread.
    MetricSnapshots scrape() {
        registerJvmMetrics();
        var all = new ArrayList<>(ClientSnapshots.of(clientSamples.get()));
        registry.scrape().forEach(all::add);
        return new MetricSnapshots(all);
    }

    /// Reads the metrics with these names, without the ending `_total`.
    MetricSnapshots scrape(Set<String> names) {
        return registry.scrape(names::contains);
    }

    /// What the metrics were in the last hours, while a [MonitoringServer] is open.
    public SampledMetrics samples() {
        return history;
    }

    MetricsHistory history() {
        return history;
    }

    private void checkKind(String name, String kind) {
        var existingKind = kinds.get(name);
        if (existingKind == null) {
            if (!name.matches("[a-z][a-z0-9_]*")) throw new IllegalArgumentException("invalid metric name: " + name);
            existingKind = kinds.putIfAbsent(name, kind);
        }
        if (existingKind != null && !existingKind.equals(kind))
            throw new IllegalArgumentException("metric %s is a %s, not a %s".formatted(name, existingKind, kind));
    }

    private MetricFamily<Counter> newCounters(String name, String help, Labels labels) {
        var metric = io.prometheus.metrics.core.metrics.Counter.builder()
                .name(name)
                .help(help)
                .labelNames(labels.names().toArray(String[]::new))
                .withoutExemplars()
                .register(registry);
        return new MetricFamily<>(
                name, labels.names(), values -> metric.labelValues(values)::inc, metric::remove, _ -> {});
    }

    private MetricFamily<DurationHistogram> newTimings(String name, String help, Labels labels) {
        var family = new MetricFamily<>(
                name, labels.names(), _ -> new DurationHistogram(), _ -> {}, new DurationHistogram());
        registry.register((Collector) () -> {
            var all = HistogramSnapshot.builder().name(name).help(help);
            family.forEach((values, timing) -> all.dataPoint(
                    timing.snapshot(io.prometheus.metrics.model.snapshots.Labels.of(labels.names(), values))));
            return all.build();
        });
        return family;
    }

    private MetricFamily<LongSupplier> newGauges(String name, String help, Labels labels) {
        var family = new MetricFamily<LongSupplier>(name, labels.names(), _ -> () -> 0, _ -> {}, () -> 0);
        GaugeWithCallback.builder()
                .name(name)
                .help(help)
                .labelNames(labels.names().toArray(String[]::new))
                .callback(out -> family.forEach((values, read) -> {
                    try {
                        out.call((double) read.getAsLong(), values.toArray(String[]::new));
                    } catch (RuntimeException e) {
                        if (brokenGauges.add(name)) LOG.warn("gauge {} {} cannot be read", name, values, e);
                    }
                }))
                .register(registry);
        return family;
    }

    /// How close the metric with the most series is to the limit.
    public long fullestFamilyPercent() {
        return Stream.of(counters, timings, gauges)
                .flatMap(families -> families.values().stream())
                .mapToLong(MetricFamily::usedPercent)
                .max()
                .orElse(0);
    }

    /// Registers the JVM's metrics at the first scrape, so that nodes start faster.
    private synchronized void registerJvmMetrics() {
        if (jvmRegistered) return;
        jvmRegistered = true;
        JvmBufferPoolMetrics.builder().register(registry);
        JvmClassLoadingMetrics.builder().register(registry);
        JvmGarbageCollectorMetrics.builder().register(registry);
        JvmMemoryMetrics.builder().register(registry);
        JvmMemoryPoolAllocationMetrics.builder().register(registry);
        JvmRuntimeInfoMetric.builder().register(registry);
        JvmThreadsMetrics.builder().register(registry);
        ProcessMetrics.builder().register(registry);
    }
}
