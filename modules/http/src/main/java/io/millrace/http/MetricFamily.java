package io.millrace.http;

import io.millrace.model.metrics.ClientState;
import java.util.List;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentMap;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.Function;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// All metrics with one name. They have the same label names, and there is one metric for each list of label
/// values.
///
/// @param <M> the type of the metrics, for example a counter
final class MetricFamily<M> {

    private static final Logger LOG = LoggerFactory.getLogger(MetricFamily.class);

    /// The heap of a metric with its labels, during a scrape.
    static final int METRIC_BYTES = 1_000;

    /// The maximum number of metrics with one name. More of them indicate a mistake in the choice of labels;
    /// further ones are not recorded.
    static final int MAX_METRICS = Math.clamp(
            ClientState.METRIC_SERIES.budgetBytes(Runtime.getRuntime().maxMemory()) / METRIC_BYTES, 1, 100_000);

    private final String name;
    private final List<String> labelNames;
    private final Function<String[], M> factory;
    private final Consumer<String[]> onRemove;
    private final M noop;
    private final ConcurrentMap<List<String>, M> metrics = new ConcurrentHashMap<>();
    private volatile boolean limitLogged;

    /// @param factory  creates the metric for the given label values
    /// @param onRemove called with the label values of a removed metric
    /// @param noop     a metric that records nothing
    MetricFamily(
            String name, List<String> labelNames, Function<String[], M> factory, Consumer<String[]> onRemove, M noop) {
        this.name = name;
        this.labelNames = labelNames;
        this.factory = factory;
        this.onRemove = onRemove;
        this.noop = noop;
    }

    /// The metric with these labels; created if it does not exist.
    ///
    /// @throws IllegalArgumentException when the label names are not those of the family
    M getOrCreate(Labels labels) {
        checkLabelNames(labels);
        var metric = metrics.get(labels.values());
        if (metric != null) return metric;
        if (isFull()) return noop;
        return metrics.computeIfAbsent(labels.values(), values -> factory.apply(values.toArray(String[]::new)));
    }

    /// Adds a metric, in place of the one with the same labels.
    void put(Labels labels, M metric) {
        checkLabelNames(labels);
        if (metrics.containsKey(labels.values()) || !isFull()) metrics.put(labels.values(), metric);
    }

    void remove(Labels labels) {
        if (!labels.names().equals(labelNames)) return;
        metrics.computeIfPresent(labels.values(), (values, _) -> {
            onRemove.accept(values.toArray(String[]::new));
            return null;
        });
    }

    void forEach(BiConsumer<List<String>, M> visitor) {
        metrics.forEach(visitor);
    }

    long usedPercent() {
        return 100L * metrics.size() / MAX_METRICS;
    }

    private void checkLabelNames(Labels labels) {
        if (!labels.names().equals(labelNames))
            throw new IllegalArgumentException(
                    "%s has the labels %s, not %s".formatted(name, labelNames, labels.names()));
    }

    private boolean isFull() {
        if (metrics.size() < MAX_METRICS) return false;
        if (!limitLogged)
            LOG.warn("{} has {} combinations of label values; further ones are not recorded", name, MAX_METRICS);
        limitLogged = true;
        return true;
    }
}
