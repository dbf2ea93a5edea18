package io.millrace.coordinator.group.state;

import io.millrace.coordinator.assign.PartitionSet;
import java.util.Collection;
import java.util.Collections;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import org.apache.kafka.common.Uuid;

/// Partitions held by a consumer group member, each with the epoch in which it was assigned. A commit with an
/// earlier epoch is refused for that partition (KIP-1251).
public record OwnedPartitions(Map<Uuid, Map<Integer, Integer>> epochs) {

    public static final OwnedPartitions EMPTY = new OwnedPartitions(Map.of());

    /// The epoch of partitions that are not held; real ones are never negative.
    public static final int NOT_HELD = -1;

    public OwnedPartitions {
        var copy = new TreeMap<Uuid, Map<Integer, Integer>>();
        epochs.forEach((topic, partitions) -> {
            if (!partitions.isEmpty()) copy.put(topic, Collections.unmodifiableMap(new TreeMap<>(partitions)));
        });
        epochs = Collections.unmodifiableMap(copy);
    }

    /// All of `partitions`, assigned in `epoch`.
    public static OwnedPartitions of(PartitionSet partitions, int epoch) {
        return EMPTY.with(partitions, epoch);
    }

    /// The epoch in which the partition was assigned, or [#NOT_HELD].
    public int epochOf(Uuid topic, int partition) {
        return epochs.getOrDefault(topic, Map.of()).getOrDefault(partition, NOT_HELD);
    }

    public boolean holds(Uuid topic, int partition) {
        return epochOf(topic, partition) != NOT_HELD;
    }

    public boolean isEmpty() {
        return epochs.isEmpty();
    }

    /// Whether at least one of `partitions` is held.
    public boolean holdsAny(PartitionSet partitions) {
        for (var topic : partitions.byTopic().entrySet()) {
            for (int partition : topic.getValue()) if (holds(topic.getKey(), partition)) return true;
        }
        return false;
    }

    boolean holdsAll(PartitionSet partitions) {
        for (var topic : partitions.byTopic().entrySet()) {
            for (int partition : topic.getValue()) if (!holds(topic.getKey(), partition)) return false;
        }
        return true;
    }

    /// The held partitions that are in `partitions`, or those that are not.
    public OwnedPartitions filter(PartitionSet partitions, boolean inside) {
        var filtered = new TreeMap<Uuid, Map<Integer, Integer>>();
        epochs.forEach((topic, held) -> {
            var selected = new TreeMap<>(held);
            selected.keySet().removeIf(partition -> partitions.contains(topic, partition) != inside);
            filtered.put(topic, selected);
        });
        return new OwnedPartitions(filtered);
    }

    /// The held partitions whose topic is in `topics`, or those of other topics.
    public OwnedPartitions filterTopics(Collection<Uuid> topics, boolean inside) {
        var filtered = new TreeMap<>(epochs);
        filtered.keySet().removeIf(topic -> topics.contains(topic) != inside);
        return new OwnedPartitions(filtered);
    }

    public OwnedPartitions with(PartitionSet added, int epoch) {
        if (added.isEmpty()) return this;
        var all = new TreeMap<Uuid, Map<Integer, Integer>>(epochs);
        added.byTopic().forEach((topic, numbers) -> {
            var held = new TreeMap<>(all.getOrDefault(topic, Map.of()));
            for (int partition : numbers) held.put(partition, epoch);
            all.put(topic, held);
        });
        return new OwnedPartitions(all);
    }

    public OwnedPartitions with(OwnedPartitions added) {
        if (added.isEmpty()) return this;
        var all = new TreeMap<Uuid, Map<Integer, Integer>>(epochs);
        added.epochs.forEach((topic, partitions) -> {
            var held = new TreeMap<>(all.getOrDefault(topic, Map.of()));
            held.putAll(partitions);
            all.put(topic, held);
        });
        return new OwnedPartitions(all);
    }

    /// Without the epochs.
    public PartitionSet partitions() {
        var partitions = new TreeMap<Uuid, Set<Integer>>();
        epochs.forEach((topic, held) -> partitions.put(topic, held.keySet()));
        return new PartitionSet(partitions);
    }
}
