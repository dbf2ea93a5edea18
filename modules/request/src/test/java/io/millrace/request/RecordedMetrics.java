package io.millrace.request;

import io.millrace.model.metrics.GroupPosition;
import io.millrace.model.metrics.MemoryAccount;
import io.millrace.model.metrics.Metrics;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongSupplier;
import java.util.function.Supplier;

/// Metrics whose values a test can read.
public final class RecordedMetrics implements Metrics {

    private MemoryAccount memory = MemoryAccount.UNLIMITED;

    private final Map<String, AtomicLong> counters = new HashMap<>();
    private final Map<String, LongSupplier> gauges = new HashMap<>();
    private final List<Supplier<List<GroupPosition>>> positions = new ArrayList<>();

    @Override
    public void groupPositions(Supplier<List<GroupPosition>> read) {
        positions.add(read);
    }

    /// The positions of all groups.
    public List<GroupPosition> groupPositions() {
        return positions.stream().flatMap(read -> read.get().stream()).toList();
    }

    /// The value of a counter or a gauge; -1 if it does not exist.
    public long value(String name, String... labels) {
        var gauge = gauges.get(key(name, labels));
        if (gauge != null) return gauge.getAsLong();
        var counter = counters.get(key(name, labels));
        return counter == null ? -1 : counter.get();
    }

    /// The number of gauges with this name.
    public long gauges(String name) {
        return gauges.keySet().stream()
                .filter(key -> key.startsWith(name + "["))
                .count();
    }

    @Override
    public Counter counter(String name, String help, String... labels) {
        return counters.computeIfAbsent(key(name, labels), _ -> new AtomicLong())::addAndGet;
    }

    @Override
    public Timing timing(String name, String help, String... labels) {
        return _ -> {};
    }

    @Override
    public void gauge(String name, String help, LongSupplier read, String... labels) {
        gauges.put(key(name, labels), read);
    }

    /// Gives the code under test a limit for all its state.
    public void setMemoryAccount(MemoryAccount heap) {
        memory = heap;
    }

    @Override
    public MemoryAccount memory() {
        return memory;
    }

    @Override
    public void remove(String name, String... labels) {
        gauges.remove(key(name, labels));
        counters.remove(key(name, labels));
    }

    private static String key(String name, String... labels) {
        return name + List.of(labels);
    }
}
