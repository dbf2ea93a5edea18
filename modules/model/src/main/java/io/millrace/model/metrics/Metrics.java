package io.millrace.model.metrics;

import java.util.List;
import java.util.function.LongSupplier;
import java.util.function.Supplier;

/// Registers the metrics of a module. Register a metric once and keep it; registering the same name and labels
/// again returns the same metric.
///
/// Names follow Prometheus: the prefix `millrace_`, the unit at the end (`_bytes`, `_seconds`), `_total` for
/// counters. Labels are pairs: name, value, name, value.
public interface Metrics {

    /// A value that only grows.
    Counter counter(String name, String help, String... labels);

    /// A histogram of durations.
    Timing timing(String name, String help, String... labels);

    /// A value that is read when metrics are collected; `read` is called on the collecting thread.
    void gauge(String name, String help, LongSupplier read, String... labels);

    /// Facts that never change, as the labels of a value that is always 1. The name ends with `_info`.
    default void info(String name, String help, String... labels) {
        gauge(name, help, () -> 1, labels);
    }

    /// The metrics of clients, whose names are not known in advance; `read` is called on the collecting thread.
    /// Only implementations that export metrics need them.
    default void clientSamples(Supplier<List<ClientSample>> read) {}

    /// Adds a source of the positions of groups, for their history; `read` is called on the collecting thread.
    default void groupPositions(Supplier<List<GroupPosition>> read) {}

    /// How many metrics with one name are exported at most.
    default int maxSeries() {
        return Integer.MAX_VALUE;
    }

    /// Where the kinds of state whose usage these metrics export add up their heap.
    default MemoryAccount memory() {
        return MemoryAccount.UNLIMITED;
    }

    /// Removes all metrics of `name` with exactly these labels, such as those of a deleted topic.
    void remove(String name, String... labels);

    /// Discards everything: for tests and tools.
    Metrics NONE = new Metrics() {
        @Override
        public Counter counter(String name, String help, String... labels) {
            return _ -> {};
        }

        @Override
        public Timing timing(String name, String help, String... labels) {
            return _ -> {};
        }

        @Override
        public void gauge(String name, String help, LongSupplier read, String... labels) {}

        @Override
        public void remove(String name, String... labels) {}
    };

    /// See [Metrics#counter].
    @FunctionalInterface
    interface Counter {

        void add(long amount);
    }

    /// See [Metrics#timing].
    @FunctionalInterface
    interface Timing {

        void observeNs(long durationNs);
    }
}
