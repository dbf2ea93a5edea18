package io.millrace.coordinator.assign;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import org.apache.kafka.common.Uuid;

/// Implements [Assignor#SIMPLE]: every member gets all partitions of its topics. So no member is idle while
/// records wait in the partition of a member that is busy or hangs.
///
/// Each pair of a member and a partition takes memory in the partition's leader. In a group with more than
/// [#MAX_PAIRS], the members take turns, and each partition has as many members as that allows, but at least two.
final class SimpleAssignor {
    static final int MAX_PAIRS = 10_000;

    private static final int MIN_MEMBERS = 2;

    private SimpleAssignor() {}

    static Map<String, PartitionSet> assign(GroupSpec spec) {
        var assigned = new TreeMap<String, Map<Uuid, Set<Integer>>>();
        for (var member : spec.members().keySet()) assigned.put(member, new TreeMap<>());
        int partitions = spec.topics().values().stream()
                .mapToInt(GroupSpec.Topic::partitionCount)
                .sum();
        int affordable = Math.max(MIN_MEMBERS, MAX_PAIRS / Math.max(1, partitions));
        long turn = 0;
        for (var topic : new TreeMap<>(spec.topics()).entrySet()) {
            var subscribers = subscribers(spec, topic.getKey()).stream()
                    .map(assigned::get)
                    .toList();
            int count = topic.getValue().partitionCount();
            // every subscriber gets a partition
            int sharing = Math.min(
                    subscribers.size(), Math.max(affordable, Math.ceilDiv(subscribers.size(), Math.max(1, count))));
            for (int partition = 0; partition < count; partition++)
                for (int i = 0; i < sharing; i++)
                    subscribers
                            .get((int) (turn++ % subscribers.size()))
                            .computeIfAbsent(topic.getKey(), _ -> new TreeSet<>())
                            .add(partition);
        }
        var assignment = new LinkedHashMap<String, PartitionSet>();
        assigned.forEach((member, topics) -> assignment.put(member, new PartitionSet(topics)));
        return assignment;
    }

    /// The ids of the members that subscribe to a topic, sorted.
    private static List<String> subscribers(GroupSpec spec, Uuid topic) {
        return spec.members().entrySet().stream()
                .filter(member -> member.getValue().topics().contains(topic))
                .map(Map.Entry::getKey)
                .sorted()
                .toList();
    }
}
