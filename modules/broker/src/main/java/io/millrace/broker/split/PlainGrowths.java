package io.millrace.broker.split;

import java.time.Duration;
import java.util.ArrayDeque;
import java.util.List;
import org.apache.kafka.common.Uuid;

/// The recent growths without splits. Nothing tells producers of these, so they go on with the old number of
/// partitions for minutes, which must not look like another partitioner. Belongs to one event loop.
final class PlainGrowths {

    /// Above the longest default interval at which a client refreshes its metadata, Sarama's ten minutes.
    private static final long MEMORY_NS = Duration.ofMinutes(11).toNanos();

    /// At this limit the oldest growth is forgotten.
    private static final int MAX_GROWTHS = 1_024;

    private record Growth(Uuid topic, int from, long timeNs) {}

    private final ArrayDeque<Growth> growths = new ArrayDeque<>();

    void add(Uuid topic, int from, long nowNs) {
        if (growths.size() == MAX_GROWTHS) growths.removeFirst();
        growths.addLast(new Growth(topic, from, nowNs));
    }

    /// The earlier numbers of a topic's partitions that producers may still use.
    List<Integer> cachedCounts(Uuid topic, long nowNs) {
        while (!growths.isEmpty() && nowNs - growths.getFirst().timeNs() > MEMORY_NS) growths.removeFirst();
        if (growths.isEmpty()) return List.of();
        return growths.stream()
                .filter(growth -> growth.topic().equals(topic))
                .map(Growth::from)
                .toList();
    }
}
