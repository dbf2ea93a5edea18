package io.millrace.coordinator.assign;

import java.util.Collection;
import java.util.Collections;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import org.apache.kafka.common.Uuid;

/// An immutable set of partitions, sorted by topic id and partition. Topics without partitions are left out.
public record PartitionSet(Map<Uuid, Set<Integer>> byTopic) {

    public static final PartitionSet EMPTY = new PartitionSet(Map.of());

    public PartitionSet {
        var copy = new TreeMap<Uuid, Set<Integer>>();
        byTopic.forEach((topic, partitions) -> {
            if (!partitions.isEmpty()) copy.put(topic, PartitionIndexes.copyOf(partitions));
        });
        byTopic = switch (copy.size()) {
            case 0 -> Collections.emptyMap();
            case 1 ->
                Collections.singletonMap(copy.firstKey(), copy.firstEntry().getValue());
            default -> Collections.unmodifiableMap(copy);
        };
    }

    public Set<Integer> partitions(Uuid topic) {
        return byTopic.getOrDefault(topic, Set.of());
    }

    public boolean contains(Uuid topic, int partition) {
        return partitions(topic).contains(partition);
    }

    public boolean isEmpty() {
        return byTopic.isEmpty();
    }

    public int count() {
        int count = 0;
        for (var partitions : byTopic.values()) count += partitions.size();
        return count;
    }

    /// These partitions except for `others`.
    public PartitionSet without(PartitionSet others) {
        var remaining = new TreeMap<Uuid, Set<Integer>>();
        byTopic.forEach((topic, partitions) -> {
            var kept = new TreeSet<>(partitions);
            kept.removeAll(others.partitions(topic));
            remaining.put(topic, kept);
        });
        return new PartitionSet(remaining);
    }

    /// The partitions of `topics` alone.
    public PartitionSet filterTopics(Collection<Uuid> topics) {
        if (topics.containsAll(byTopic.keySet())) return this;
        var filtered = new TreeMap<>(byTopic);
        filtered.keySet().retainAll(topics);
        return new PartitionSet(filtered);
    }
}
