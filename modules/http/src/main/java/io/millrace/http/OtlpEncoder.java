package io.millrace.http;

import io.prometheus.metrics.model.snapshots.CounterSnapshot;
import io.prometheus.metrics.model.snapshots.DataPointSnapshot;
import io.prometheus.metrics.model.snapshots.GaugeSnapshot;
import io.prometheus.metrics.model.snapshots.HistogramSnapshot;
import io.prometheus.metrics.model.snapshots.InfoSnapshot;
import io.prometheus.metrics.model.snapshots.MetricSnapshot;
import io.prometheus.metrics.model.snapshots.MetricSnapshots;
import io.prometheus.metrics.model.snapshots.SummarySnapshot;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.apache.kafka.shaded.io.opentelemetry.proto.collector.metrics.v1.ExportMetricsServiceRequest;
import org.apache.kafka.shaded.io.opentelemetry.proto.common.v1.AnyValue;
import org.apache.kafka.shaded.io.opentelemetry.proto.common.v1.InstrumentationScope;
import org.apache.kafka.shaded.io.opentelemetry.proto.common.v1.KeyValue;
import org.apache.kafka.shaded.io.opentelemetry.proto.metrics.v1.AggregationTemporality;
import org.apache.kafka.shaded.io.opentelemetry.proto.metrics.v1.HistogramDataPoint;
import org.apache.kafka.shaded.io.opentelemetry.proto.metrics.v1.Metric;
import org.apache.kafka.shaded.io.opentelemetry.proto.metrics.v1.NumberDataPoint;
import org.apache.kafka.shaded.io.opentelemetry.proto.metrics.v1.ResourceMetrics;
import org.apache.kafka.shaded.io.opentelemetry.proto.metrics.v1.ScopeMetrics;
import org.apache.kafka.shaded.io.opentelemetry.proto.metrics.v1.SummaryDataPoint;
import org.apache.kafka.shaded.io.opentelemetry.proto.resource.v1.Resource;

/// Encodes one scrape as the body of an OTLP request. Metrics keep the names that they have in Prometheus.
///
/// @param startNs when the counters began, in nanoseconds since 1970
/// @param nowNs   the time of the scrape
record OtlpEncoder(long startNs, long nowNs) {

    /// @param resource the attributes that say which node this is
    byte[] encode(MetricSnapshots snapshots, Map<String, String> resource) {
        var scope = ScopeMetrics.newBuilder()
                .setScope(InstrumentationScope.newBuilder().setName("millrace"));
        for (var snapshot : snapshots) if (!snapshot.getDataPoints().isEmpty()) scope.addMetrics(metric(snapshot));
        var node = Resource.newBuilder();
        resource.forEach((name, value) -> node.addAttributes(attribute(name, value)));
        return ExportMetricsServiceRequest.newBuilder()
                .addResourceMetrics(
                        ResourceMetrics.newBuilder().setResource(node).addScopeMetrics(scope))
                .build()
                .toByteArray();
    }

    private Metric.Builder metric(MetricSnapshot snapshot) {
        var name = snapshot.getMetadata().getPrometheusName();
        var help = Objects.requireNonNullElse(snapshot.getMetadata().getHelp(), "");
        var metric = Metric.newBuilder().setName(name).setDescription(help);
        var cumulative = AggregationTemporality.AGGREGATION_TEMPORALITY_CUMULATIVE;
        switch (snapshot) {
            case CounterSnapshot counter -> {
                var sum = metric.setName(name + "_total")
                        .getSumBuilder()
                        .setIsMonotonic(true)
                        .setAggregationTemporality(cumulative);
                for (var point : counter.getDataPoints())
                    sum.addDataPoints(number(point, point.getValue()).setStartTimeUnixNano(startNs));
            }
            case GaugeSnapshot gauge -> {
                for (var point : gauge.getDataPoints())
                    metric.getGaugeBuilder().addDataPoints(number(point, point.getValue()));
            }
            case InfoSnapshot info -> {
                var gauge = metric.setName(name + "_info").getGaugeBuilder();
                for (var point : info.getDataPoints()) gauge.addDataPoints(number(point, 1));
            }
            case HistogramSnapshot histogram -> {
                var points = metric.getHistogramBuilder().setAggregationTemporality(cumulative);
                for (var point : histogram.getDataPoints()) points.addDataPoints(buckets(point));
            }
            case SummarySnapshot summary -> {
                for (var point : summary.getDataPoints())
                    metric.getSummaryBuilder().addDataPoints(totals(point));
            }
            default -> throw new IllegalArgumentException("metric %s is of an unknown kind".formatted(name));
        }
        return metric;
    }

    private NumberDataPoint.Builder number(DataPointSnapshot point, double value) {
        return NumberDataPoint.newBuilder()
                .addAllAttributes(attributes(point))
                .setTimeUnixNano(nowNs)
                .setAsDouble(value);
    }

    private HistogramDataPoint.Builder buckets(HistogramSnapshot.HistogramDataPointSnapshot point) {
        var encoded = HistogramDataPoint.newBuilder()
                .addAllAttributes(attributes(point))
                .setStartTimeUnixNano(startNs)
                .setTimeUnixNano(nowNs)
                .setCount(point.getCount())
                .setSum(point.getSum());
        for (var bucket : point.getClassicBuckets()) {
            encoded.addBucketCounts(bucket.getCount());
            if (Double.isFinite(bucket.getUpperBound())) encoded.addExplicitBounds(bucket.getUpperBound());
        }
        return encoded;
    }

    private SummaryDataPoint.Builder totals(SummarySnapshot.SummaryDataPointSnapshot point) {
        return SummaryDataPoint.newBuilder()
                .addAllAttributes(attributes(point))
                .setStartTimeUnixNano(startNs)
                .setTimeUnixNano(nowNs)
                .setCount(point.getCount())
                .setSum(point.getSum());
    }

    private static List<KeyValue> attributes(DataPointSnapshot point) {
        return point.getLabels().stream()
                .map(label -> attribute(label.getName(), label.getValue()))
                .toList();
    }

    private static KeyValue attribute(String name, String value) {
        return KeyValue.newBuilder()
                .setKey(name)
                .setValue(AnyValue.newBuilder().setStringValue(value))
                .build();
    }
}
