package io.millrace.queue.retention;

import io.millrace.model.metrics.Metrics;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicLong;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Exports how many records of a topic are kept because of which group. Belongs to one event loop.
final class HeldRecordGauges {

    /// The groups that keep fewer records have no gauge; the node logs one warning about that.
    static final int MAX_GAUGES = 1_000;

    static final String NAME = "millrace_topic_held_records";

    private static final Logger LOG = LoggerFactory.getLogger(HeldRecordGauges.class);

    record Key(String topic, String group) implements Comparable<Key> {

        @Override
        public int compareTo(Key other) {
            return topic.equals(other.topic) ? group.compareTo(other.group) : topic.compareTo(other.topic);
        }

        private String[] labels() {
            return new String[] {"topic", topic, "group", group};
        }
    }

    private final Metrics metrics;
    private final Map<Key, AtomicLong> gauges = new TreeMap<>();
    private boolean hasWarned;

    HeldRecordGauges(Metrics metrics) {
        this.metrics = metrics;
    }

    /// Replaces all values. The gauges of other topics and groups are removed.
    void update(Map<Key, Long> all) {
        if (all.size() > MAX_GAUGES) warnOnce();
        var held = new TreeMap<Key, Long>();
        all.entrySet().stream()
                .sorted(Map.Entry.<Key, Long>comparingByValue().reversed().thenComparing(Map.Entry.comparingByKey()))
                .limit(MAX_GAUGES)
                .forEach(entry -> held.put(entry.getKey(), entry.getValue()));
        for (var key : List.copyOf(gauges.keySet())) {
            if (held.containsKey(key)) continue;
            gauges.remove(key);
            metrics.remove(NAME, key.labels());
        }
        held.forEach(
                (key, records) -> gauges.computeIfAbsent(key, this::register).set(records));
    }

    private AtomicLong register(Key key) {
        var gauge = new AtomicLong();
        metrics.gauge(
                NAME,
                ("Records that retention.consumers keeps because this group, the slowest, has not consumed them."
                                + " Exported for at most %,d groups per node.")
                        .formatted(MAX_GAUGES),
                gauge::get,
                key.labels());
        return gauge;
    }

    private void warnOnce() {
        if (hasWarned) return;
        hasWarned = true;
        LOG.warn(
                "more than {} groups keep records in topics with retention.consumers: some have no metrics",
                MAX_GAUGES);
    }
}
