package io.millrace.request.activity;

import java.util.HashMap;
import java.util.Map;
import org.apache.kafka.common.Uuid;

/// The lowest offset that a client has fetched in each partition.
final class FirstOffsets {

    /// Further partitions are not recorded.
    private static final int MAX_PARTITIONS = 256;

    private final Map<Uuid, Map<Integer, Long>> byTopic = new HashMap<>();
    private int partitions;

    void onFetch(Uuid topic, int partition, long offset) {
        var first = of(topic).get(partition);
        if (first == null ? partitions == MAX_PARTITIONS : first <= offset) return;
        if (first == null) partitions++;
        byTopic.computeIfAbsent(topic, _ -> new HashMap<>()).put(partition, offset);
    }

    Map<Integer, Long> of(Uuid topic) {
        return byTopic.getOrDefault(topic, Map.of());
    }

    void clear() {
        byTopic.clear();
        partitions = 0;
    }
}
