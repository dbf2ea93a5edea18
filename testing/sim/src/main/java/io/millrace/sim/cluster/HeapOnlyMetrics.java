package io.millrace.sim.cluster;

import io.millrace.model.metrics.MemoryAccount;
import io.millrace.model.metrics.Metrics;
import java.util.function.LongSupplier;

/// Gives a simulated node a limit for its heap, and discards its metrics.
record HeapOnlyMetrics(MemoryAccount memory) implements Metrics {

    @Override
    public Counter counter(String name, String help, String... labels) {
        return NONE.counter(name, help, labels);
    }

    @Override
    public Timing timing(String name, String help, String... labels) {
        return NONE.timing(name, help, labels);
    }

    @Override
    public void gauge(String name, String help, LongSupplier read, String... labels) {}

    @Override
    public void remove(String name, String... labels) {}
}
