package io.millrace.http;

import static java.util.stream.Collectors.toSet;

import io.millrace.http.flow.FlowHistory;
import io.millrace.http.flow.FlowHistory.Reading;
import io.millrace.http.flow.FlowHistory.TopicTotals;
import io.millrace.http.flow.FlowKey;
import io.millrace.http.rest.metrics.SampledMetrics;
import io.millrace.metadata.image.ClusterImage;
import io.millrace.metadata.image.Node;
import io.millrace.metadata.image.Topic;
import io.millrace.model.metrics.GroupPosition;
import io.prometheus.metrics.model.snapshots.CounterSnapshot;
import io.prometheus.metrics.model.snapshots.GaugeSnapshot;
import io.prometheus.metrics.model.snapshots.HistogramSnapshot;
import io.prometheus.metrics.model.snapshots.Labels;
import io.prometheus.metrics.model.snapshots.MetricSnapshots;
import java.nio.FloatBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;
import org.apache.kafka.common.Uuid;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Samples of some metrics of this node over the last day, for the charts of the web console, and the present
/// traffic of its topics. They take less than 150 KB, and are lost when the node stops. It also feeds the
/// [FlowHistory], which has a budget of its own.
///
/// One thread runs it; others read.
final class MetricsHistory implements Runnable, SampledMetrics {

    private static final Logger LOG = LoggerFactory.getLogger(MetricsHistory.class);

    private static final Duration INTERVAL = FlowHistory.INTERVAL;

    /// So that the charts of a new node are not empty for long.
    private static final Duration FIRST_INTERVAL = Duration.ofSeconds(1);

    private static final int SAMPLES_OF_AN_HOUR = 360;

    /// How many samples become one of the older ones.
    private static final int SAMPLES_PER_OLDER_ONE = 12;

    private static final int OLDER_SAMPLES = 720;

    /// The topics with the most traffic; others have no rates.
    private static final int MAX_TOPICS = 1_000;

    private static final String RECORDS_IN = "millrace_topic_messages_in";
    private static final String BYTES_IN = "millrace_topic_bytes_in";
    private static final String BYTES_OUT = "millrace_topic_bytes_out";
    private static final String REQUESTS = "millrace_requests";
    private static final String REQUEST_SECONDS = "millrace_request_seconds";
    private static final String CONNECTIONS = "millrace_connections_open";
    private static final String DISK_FREE = "millrace_disk_free_bytes";
    private static final Set<String> METRICS =
            Set.of(RECORDS_IN, BYTES_IN, BYTES_OUT, REQUESTS, REQUEST_SECONDS, CONNECTIONS, DISK_FREE);

    /// The names of the series, in the order of the values of a sample.
    private static final List<String> SERIES = List.of(
            "bytes_in",
            "bytes_out",
            "requests",
            "produce_seconds",
            "cpu_cores",
            "disk_free_bytes",
            "heap_used_bytes",
            "connections",
            "messages_in",
            "messages_out",
            "produce_p99_seconds");

    /// Counters at the time of a sample.
    private record Totals(
            Reading flows,
            Map<String, Double> records,
            Map<String, Double> bytesIn,
            Map<String, Double> bytesOut,
            double requests,
            Durations produce,
            double cpuSeconds) {

        double secondsSince(Totals before) {
            return (flows.timeNs() - before.flows.timeNs()) / 1e9;
        }
    }

    private final PrometheusMetrics metrics;
    private final FlowHistory flows = new FlowHistory(Runtime.getRuntime().maxMemory());

    /// Set by the thread that starts the node, and read by the thread that takes samples.
    private volatile Supplier<ClusterImage> image = () -> ClusterImage.EMPTY;

    // Guarded by `this`.
    private final SampleRing lastHour = new SampleRing(SAMPLES_OF_AN_HOUR);
    private final SampleRing older = new SampleRing(OLDER_SAMPLES);
    private long count;
    private List<TopicTraffic> traffic = List.of();

    MetricsHistory(PrometheusMetrics metrics) {
        this.metrics = metrics;
    }

    void setImage(Supplier<ClusterImage> image) {
        this.image = image;
    }

    /// Takes samples until the thread is interrupted.
    @Override
    public void run() {
        try {
            var before = totals(metrics.scrape(METRICS));
            while (true) {
                Thread.sleep(count == 0 ? FIRST_INTERVAL : INTERVAL);
                var snapshots = metrics.scrape(METRICS);
                var now = totals(snapshots);
                add(System.currentTimeMillis(), values(before, now, snapshots), traffic(before, now));
                flows.add(before.flows(), now.flows());
                before = now;
            }
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt(); // the node is stopping
        } catch (RuntimeException e) {
            LOG.error("the charts of the web console end here: the metrics cannot be read", e);
        }
    }

    private synchronized void add(long timeMs, float[] values, List<TopicTraffic> newTraffic) {
        lastHour.add(new Sample(timeMs, FloatBuffer.wrap(values)));
        count++;
        if (count % SAMPLES_PER_OLDER_ONE == 0) older.add(lastHour.mean(SAMPLES_PER_OLDER_ONE));
        traffic = newTraffic;
    }

    private Totals totals(MetricSnapshots snapshots) {
        double requests = 0;
        var produce = Durations.NONE;
        var records = new HashMap<String, Double>();
        var bytesIn = new HashMap<String, Double>();
        var bytesOut = new HashMap<String, Double>();
        var byName = Map.of(RECORDS_IN, records, BYTES_IN, bytesIn, BYTES_OUT, bytesOut);
        for (var snapshot : snapshots) {
            switch (snapshot) {
                case CounterSnapshot counters -> {
                    var byTopic = byName.get(counters.getMetadata().getPrometheusName());
                    for (var counter : counters.getDataPoints()) {
                        if (byTopic == null) requests += counter.getValue();
                        else byTopic.put(topic(counter.getLabels()), counter.getValue());
                    }
                }
                case HistogramSnapshot timings -> {
                    for (var timing : timings.getDataPoints())
                        if ("produce".equalsIgnoreCase(timing.getLabels().get("api"))) produce = Durations.of(timing);
                }
                default -> {} // gauges are read when a sample is taken
            }
        }
        double cpuSeconds = ProcessHandle.current()
                .info()
                .totalCpuDuration()
                .map(time -> time.toNanos() / 1e9)
                .orElse(Double.NaN);
        var cluster = image.get();
        var topics = new HashMap<Uuid, TopicTotals>();
        records.forEach((name, count) -> cluster.topic(name)
                .ifPresent(topic -> topics.put(
                        topic.id(),
                        new TopicTotals(count, bytesIn.getOrDefault(name, 0.0), bytesOut.getOrDefault(name, 0.0)))));
        records.keySet()
                .removeIf(name -> cluster.topic(name).filter(Topic::isInternal).isPresent());
        var brokers = cluster.brokers().stream()
                .filter(node -> !node.isFenced())
                .map(Node::id)
                .collect(toSet());
        var reading = new Reading(System.nanoTime(), topics, groupPositions(cluster), brokers);
        return new Totals(reading, records, bytesIn, bytesOut, requests, produce, cpuSeconds);
    }

    private Map<FlowKey, GroupPosition> groupPositions(ClusterImage cluster) {
        var positions = new HashMap<FlowKey, GroupPosition>();
        for (var position : metrics.readGroupPositions()) {
            var topic = position.topic().isEmpty()
                    ? Optional.of(FlowKey.OTHER_TOPICS)
                    : cluster.readableTopic(position.topic()).map(Topic::id);
            topic.ifPresent(id -> positions.put(new FlowKey(position.group(), id), position));
        }
        return positions;
    }

    private static String topic(Labels labels) {
        var topic = labels.get("topic");
        return topic == null ? "" : topic;
    }

    /// In the order of [#SERIES].
    private static float[] values(Totals before, Totals now, MetricSnapshots snapshots) {
        double seconds = now.secondsSince(before);
        var heap = Runtime.getRuntime();
        return new float[] {
            (float) (growth(before.bytesIn(), now.bytesIn()) / seconds),
            (float) (growth(before.bytesOut(), now.bytesOut()) / seconds),
            (float) ((now.requests() - before.requests()) / seconds),
            (float) now.produce().meanSince(before.produce()),
            (float) ((now.cpuSeconds() - before.cpuSeconds()) / seconds),
            gauge(snapshots, DISK_FREE),
            heap.totalMemory() - heap.freeMemory(),
            gauge(snapshots, CONNECTIONS),
            (float) (growth(before.records(), now.records()) / seconds),
            (float) FlowHistory.finishedPerSecond(before.flows(), now.flows()),
            (float) now.produce().quantileSince(before.produce(), 0.99)
        };
    }

    /// The growth of the counters that are there. Those of deleted topics have gone.
    private static double growth(Map<String, Double> before, Map<String, Double> now) {
        double sum = 0;
        for (var each : now.entrySet()) sum += growth(before, each.getKey(), each.getValue());
        return sum;
    }

    /// A topic that was deleted and created again begins at 0.
    private static double growth(Map<String, Double> before, String topic, double now) {
        return FlowHistory.growth(before.getOrDefault(topic, 0.0), now);
    }

    private static float gauge(MetricSnapshots snapshots, String name) {
        for (var snapshot : snapshots)
            if (snapshot instanceof GaugeSnapshot gauges
                    && gauges.getMetadata().getPrometheusName().equals(name))
                return (float) gauges.getDataPoints().stream()
                        .mapToDouble(GaugeSnapshot.GaugeDataPointSnapshot::getValue)
                        .sum();
        return Float.NaN;
    }

    private static List<TopicTraffic> traffic(Totals before, Totals now) {
        double seconds = now.secondsSince(before);
        var topics = new ArrayList<TopicTraffic>();
        now.bytesIn().forEach((topic, bytesIn) -> {
            double in = growth(before.bytesIn(), topic, bytesIn);
            double out = growth(before.bytesOut(), topic, now.bytesOut().getOrDefault(topic, 0.0));
            if (in + out > 0) topics.add(new TopicTraffic(topic, Math.round(in / seconds), Math.round(out / seconds)));
        });
        topics.sort(Comparator.comparingLong((TopicTraffic topic) -> topic.bytesIn() + topic.bytesOut())
                .reversed());
        return List.copyOf(topics.subList(0, Math.min(MAX_TOPICS, topics.size())));
    }

    @Override
    public FlowHistory flows() {
        return flows;
    }

    @Override
    public List<String> series() {
        return SERIES;
    }

    @Override
    public synchronized List<Sample> samples(Duration length) {
        long sinceMs = System.currentTimeMillis() - length.toMillis();
        boolean isShort = length.compareTo(INTERVAL.multipliedBy(SAMPLES_OF_AN_HOUR)) <= 0;
        var samples = new ArrayList<Sample>();
        (isShort ? lastHour : older).forEachSince(sinceMs, samples::add);
        return samples;
    }

    @Override
    public synchronized List<TopicTraffic> traffic() {
        return traffic;
    }
}
