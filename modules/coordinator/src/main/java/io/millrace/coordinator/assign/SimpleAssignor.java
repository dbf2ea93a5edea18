package io.millrace.coordinator.assign;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import org.apache.kafka.common.Uuid;

/// Implements [Assignor#SIMPLE]. While there are enough partitions for all members, each partition has one member, as
/// with [UniformAssignor]. Otherwise several members share a partition, so that no member is idle.
///
/// Partitions are represented by their indexes in `partitions`.
final class SimpleAssignor {

    private final List<Partition> partitions = new ArrayList<>();
    /// The partitions of each topic, by topic id.
    private final Map<Uuid, List<Integer>> byTopic = new TreeMap<>();

    private final List<Reader> readers = new ArrayList<>();
    /// The number of members of each partition.
    private final int[] readerCounts;

    private record Partition(Uuid topic, int number) {}

    /// A member and the partitions assigned to it so far.
    private record Reader(String id, GroupSpec.Member member, Set<Integer> assigned) {}

    private SimpleAssignor(GroupSpec spec) {
        new TreeMap<>(spec.topics()).forEach((id, topic) -> {
            var indexes = new ArrayList<Integer>();
            for (int number = 0; number < topic.partitionCount(); number++) {
                indexes.add(partitions.size());
                partitions.add(new Partition(id, number));
            }
            byTopic.put(id, indexes);
        });
        spec.members().forEach((id, member) -> readers.add(new Reader(id, member, new TreeSet<>())));
        readerCounts = new int[partitions.size()];
    }

    static Map<String, PartitionSet> assign(GroupSpec spec) {
        var assignor = new SimpleAssignor(spec);
        boolean isHomogeneous = spec.members().values().stream()
                .allMatch(member -> member.topics().equals(spec.topics().keySet()));
        if (isHomogeneous && spec.members().size() > assignor.partitions.size()) assignor.shareEvenly();
        else assignor.shareWithIdleMembers(new UniformAssignor(spec).assign());
        return assignor.toAssignment();
    }

    /// With equal subscriptions, all partitions have the same number of members, so that none of them is read more
    /// slowly. A member then has one partition or two.
    private void shareEvenly() {
        if (partitions.isEmpty()) return;
        int sharing = Math.ceilDiv(readers.size(), partitions.size());
        int remainingExtras = sharing * partitions.size() - readers.size();
        for (var reader : readers) {
            for (int partition : previous(reader)) {
                if (readerCounts[partition] == sharing) continue;
                if (!reader.assigned().isEmpty() && (reader.assigned().size() > 1 || remainingExtras-- <= 0)) break;
                assign(reader, partition);
            }
        }
        var all = new ArrayList<Integer>();
        for (int partition = 0; partition < partitions.size(); partition++) all.add(partition);
        for (var reader : readers) if (reader.assigned().isEmpty()) assign(reader, leastRead(all, reader));
        for (int partition : all) while (readerCounts[partition] < sharing) assign(leastLoaded(partition), partition);
    }

    /// With different subscriptions, there may be members for whose topics no partition is left.
    private void shareWithIdleMembers(Map<String, PartitionSet> assignment) {
        for (var reader : readers) {
            assignment
                    .getOrDefault(reader.id(), PartitionSet.EMPTY)
                    .byTopic()
                    .forEach((topic, numbers) -> numbers.forEach(number -> assign(reader, index(topic, number))));
        }
        for (var reader : readers) {
            if (!reader.assigned().isEmpty()) continue;
            var subscribed = new ArrayList<Integer>();
            for (var topic : reader.member().topics()) subscribed.addAll(byTopic.getOrDefault(topic, List.of()));
            if (!subscribed.isEmpty()) assign(reader, leastRead(subscribed, reader));
        }
    }

    private void assign(Reader reader, int partition) {
        reader.assigned().add(partition);
        readerCounts[partition]++;
    }

    /// The partition with the fewest members; of several, one that the member has had before.
    private int leastRead(List<Integer> candidates, Reader reader) {
        var before = previous(reader);
        int least = candidates.getFirst();
        for (int partition : candidates) {
            int difference = readerCounts[partition] - readerCounts[least];
            if (difference < 0 || (difference == 0 && !before.contains(least) && before.contains(partition)))
                least = partition;
        }
        return least;
    }

    /// The member with the fewest partitions that does not have this one yet.
    private Reader leastLoaded(int partition) {
        Reader least = null;
        for (var reader : readers) {
            if (reader.assigned().contains(partition)) continue;
            if (least == null || reader.assigned().size() < least.assigned().size()) least = reader;
        }
        if (least == null) throw new IllegalStateException("all members have partition " + partitions.get(partition));
        return least;
    }

    /// The partitions that a member had before, as far as it still subscribes to them.
    private Set<Integer> previous(Reader reader) {
        var before = new TreeSet<Integer>();
        reader.member().previousTarget().byTopic().forEach((topic, numbers) -> {
            if (!reader.member().topics().contains(topic)) return;
            for (int number : numbers) {
                var indexes = byTopic.getOrDefault(topic, List.of());
                if (number < indexes.size()) before.add(indexes.get(number));
            }
        });
        return before;
    }

    private int index(Uuid topic, int number) {
        return byTopic.getOrDefault(topic, List.of()).get(number);
    }

    private Map<String, PartitionSet> toAssignment() {
        var assignment = new LinkedHashMap<String, PartitionSet>();
        for (var reader : readers) {
            var assigned = new TreeMap<Uuid, Set<Integer>>();
            for (int index : reader.assigned()) {
                var partition = partitions.get(index);
                assigned.computeIfAbsent(partition.topic(), _ -> new TreeSet<>())
                        .add(partition.number());
            }
            assignment.put(reader.id(), new PartitionSet(assigned));
        }
        return assignment;
    }
}
