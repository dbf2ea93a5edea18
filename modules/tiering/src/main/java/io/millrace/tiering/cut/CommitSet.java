package io.millrace.tiering.cut;

import io.millrace.log.producer.TransactionPosition;
import io.millrace.model.OffsetRange;
import io.millrace.model.PartitionId;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.IntStream;

/// The transactions that have ended between two cuts, and are connected by producers, partitions or groups. A
/// restore keeps all of them, or none.
///
/// @param groups   the offsets that each group had before
/// @param inputs   what the groups have consumed meanwhile, without the records that were deleted before
/// @param isSealed false if a commit may have been under way at the second cut. Then no restore keeps the set, and
///                 it is extended to the next cut
public record CommitSet(
        Set<Long> producers,
        Map<PartitionId, Change> partitions,
        Map<String, List<Offset>> groups,
        Map<PartitionId, OffsetRange> inputs,
        boolean isSealed) {

    /// A partition at both cuts.
    ///
    /// @param delayLogEnds where the partitions of `__delayed_records` ended at the first cut; empty without delays
    public record Change(
            TransactionPosition before, TransactionPosition after, SortedMap<Integer, Long> delayLogEnds) {}

    /// A committed offset of a group.
    public record Offset(PartitionId partition, long offset, String metadata) {}

    static CommitSet ofPartition(Collection<Long> producers, PartitionId partition, Change change) {
        return new CommitSet(new TreeSet<>(producers), Map.of(partition, change), Map.of(), Map.of(), false);
    }

    static CommitSet ofGroup(
            Collection<Long> producers, String group, List<Offset> before, Map<PartitionId, OffsetRange> inputs) {
        return new CommitSet(new TreeSet<>(producers), Map.of(), Map.of(group, before), inputs, false);
    }

    /// Divides `sets` into those that are connected, directly or through others. Keeps their order.
    static List<List<CommitSet>> connect(List<CommitSet> sets) {
        int[] parents = IntStream.range(0, sets.size()).toArray();
        var firstWith = new HashMap<Object, Integer>();
        for (int i = 0; i < sets.size(); i++) {
            for (var member : sets.get(i).members()) {
                var other = firstWith.putIfAbsent(member, i);
                if (other != null) parents[root(parents, i)] = root(parents, other);
            }
        }
        var byRoot = new LinkedHashMap<Integer, List<CommitSet>>();
        for (int i = 0; i < sets.size(); i++)
            byRoot.computeIfAbsent(root(parents, i), _ -> new ArrayList<>()).add(sets.get(i));
        return List.copyOf(byRoot.values());
    }

    /// Its producer ids, partitions and names of groups.
    List<Object> members() {
        var members = new ArrayList<Object>(producers);
        members.addAll(partitions.keySet());
        members.addAll(groups.keySet());
        return members;
    }

    private static int root(int[] parents, int index) {
        int current = index;
        while (parents[current] != current) {
            parents[current] = parents[parents[current]];
            current = parents[current];
        }
        return current;
    }

    /// @param sets the oldest first
    static CommitSet union(List<CommitSet> sets, boolean isSealed) {
        var all =
                new CommitSet(new TreeSet<>(), new LinkedHashMap<>(), new TreeMap<>(), new LinkedHashMap<>(), isSealed);
        for (var set : sets) {
            all.producers.addAll(set.producers);
            set.partitions.forEach((id, change) -> all.partitions.merge(
                    id, change, (older, newer) -> new Change(older.before(), newer.after(), older.delayLogEnds())));
            set.groups.forEach(all.groups::putIfAbsent);
            set.inputs.forEach((id, offsets) -> all.inputs.merge(id, offsets, CommitSet::span));
        }
        return all;
    }

    static OffsetRange span(OffsetRange left, OffsetRange right) {
        return new OffsetRange(Math.min(left.first(), right.first()), Math.max(left.end(), right.end()));
    }
}
