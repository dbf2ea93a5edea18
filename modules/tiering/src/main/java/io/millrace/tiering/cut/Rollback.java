package io.millrace.tiering.cut;

import io.millrace.metadata.image.ClusterImage;
import io.millrace.model.PartitionId;
import java.util.Collections;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.ToLongFunction;

/// The commits that a restore gives up: those whose records or input the store lacks, and all later commits of the
/// same producers, partitions and groups.
public final class Rollback {

    /// The end of a partition that nothing waits for.
    public static final long UNLIMITED = Long.MAX_VALUE;

    private final CutHistory history;
    private final ToLongFunction<PartitionId> storedEnds;
    private final Map<PartitionId, CommitSet.Change> partitions = new LinkedHashMap<>();
    private final Map<String, List<CommitSet.Offset>> groups = new TreeMap<>();
    private final Map<PartitionId, Long> inputStarts = new HashMap<>();

    /// The index of the interval from which on the commits of a producer, partition or group are given up.
    private final Map<Object, Integer> firstUndone = new HashMap<>();

    /// @param storedEnds up to where the store has each partition
    public Rollback(CutHistory history, ToLongFunction<PartitionId> storedEnds) {
        this.history = history;
        this.storedEnds = storedEnds;
        // what one pipeline gives up may be the input of another
        boolean isChanged = true;
        while (isChanged) {
            isChanged = false;
            for (int i = 0; i < history.intervals().size(); i++)
                for (var set : history.intervals().get(i).sets()) if (!isKept(set, i)) isChanged |= undo(set, i);
        }
    }

    /// For a store that has all that `image` names.
    public static Rollback of(CutHistory history, ClusterImage image) {
        return new Rollback(history, id -> storedEnd(image, id));
    }

    /// A topic that is newer than `image` has nothing in the store.
    public static long storedEnd(ClusterImage image, PartitionId id) {
        return image.wasDeleted(id.topicId())
                ? UNLIMITED
                : image.remoteLogs().of(id).endOffset();
    }

    private boolean isKept(CommitSet set, int interval) {
        return set.isSealed()
                && set.members().stream().noneMatch(member -> isUndone(member, interval))
                && set.partitions().entrySet().stream()
                        .allMatch(output -> isStored(
                                output.getKey(), output.getValue().after().committedEnd()))
                && set.inputs().entrySet().stream()
                        .allMatch(input -> input.getValue().end() <= stableEnd(input.getKey()));
    }

    private boolean isUndone(Object member, int interval) {
        return firstUndone.getOrDefault(member, Integer.MAX_VALUE) <= interval;
    }

    /// Whether that has changed anything.
    private boolean undo(CommitSet set, int interval) {
        boolean hasMovedPartitions = moveBack(partitions, set.partitions(), interval);
        boolean hasMovedGroups = moveBack(groups, set.groups(), interval);
        set.producers().forEach(producer -> firstUndone.merge(producer, interval, Math::min));
        set.inputs().forEach((id, offsets) -> inputStarts.merge(id, offsets.first(), Math::min));
        return hasMovedPartitions || hasMovedGroups;
    }

    private <K, V> boolean moveBack(Map<K, V> states, Map<K, V> earlier, int interval) {
        boolean isChanged = false;
        for (var entry : earlier.entrySet()) {
            if (isUndone(entry.getKey(), interval)) continue;
            firstUndone.put(entry.getKey(), interval);
            states.put(entry.getKey(), entry.getValue());
            isChanged = true;
        }
        return isChanged;
    }

    /// What an unclean election has removed from a log is not waited for.
    private boolean isStored(PartitionId id, long offset) {
        var newest = history.positions().get(id);
        return end(id) >= (newest == null ? offset : Math.min(offset, newest.end()));
    }

    private long end(PartitionId id) {
        return history.untiered().contains(id) ? UNLIMITED : storedEnds.applyAsLong(id);
    }

    /// The restore changes nothing in a partition before this offset.
    public long stableEnd(PartitionId id) {
        var undone = partitions.get(id);
        long end = end(id);
        return undone == null || end == UNLIMITED
                ? end
                : Math.min(end, undone.before().stableEnd());
    }

    /// From where on the groups that go back read a partition again; [#UNLIMITED] if they do not.
    public long inputStart(PartitionId id) {
        return inputStarts.getOrDefault(id, UNLIMITED);
    }

    /// Whether a set of the interval with this index is given up.
    boolean undoes(CommitSet set, int interval) {
        return !isKept(set, interval);
    }

    /// Whether the store has all markers of a set.
    public boolean hasMarkers(CommitSet set) {
        return set.partitions().entrySet().stream()
                .allMatch(output ->
                        isStored(output.getKey(), output.getValue().after().markerEnd()));
    }

    /// The first change that is given up, for each partition that has any.
    public Map<PartitionId, CommitSet.Change> partitions() {
        return Collections.unmodifiableMap(partitions);
    }

    /// The offsets to which groups go back.
    public Map<String, List<CommitSet.Offset>> groups() {
        return Collections.unmodifiableMap(groups);
    }

    /// Whether the restore goes back to the cut before the interval with this index anywhere.
    boolean needsCutBefore(int interval) {
        return firstUndone.containsValue(interval);
    }
}
