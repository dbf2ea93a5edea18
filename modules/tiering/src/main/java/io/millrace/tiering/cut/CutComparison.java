package io.millrace.tiering.cut;

import io.millrace.log.producer.TransactionPosition;
import io.millrace.metadata.image.ClusterImage;
import io.millrace.metadata.image.RemoteLogs;
import io.millrace.model.OffsetRange;
import io.millrace.model.PartitionId;
import io.millrace.tiering.access.TieringConfig;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Function;

/// Adds a cut to a history: finds the partitions and groups that transactions have changed since the previous cut.
///
/// An incomplete cut seals nothing at first. But one partition without a leader must not keep all transactions out of
/// the backups. So after a while, only those sets stay unsealed that are known to involve what is missing.
public final class CutComparison {

    private static final int PATIENCE_TICKS = 2;

    /// Long enough for an election, however short the ticks are.
    private static final long MIN_PATIENCE_MS = 15_000;

    /// What the previous backup has.
    ///
    /// @param groups the offsets of each group; empty for an unknown group
    public record Previous(
            CutHistory history, long wallMs, RemoteLogs logs, Function<String, List<CommitSet.Offset>> groups) {}

    private final Previous previous;
    private final CutHistory history;
    private final Cut cut;
    private final ClusterImage image;
    private final Map<PartitionId, TransactionPosition> positions;
    private final Set<PartitionId> untiered;
    private final List<CommitSet> changes = new ArrayList<>();

    /// The producer ids, partitions and groups whose sets cannot be sealed.
    private final Set<Object> blocked;

    private CutComparison(Previous previous, Cut cut, ClusterImage image) {
        this.previous = previous;
        this.history = previous.history();
        this.cut = cut;
        this.image = image;
        this.positions = new LinkedHashMap<>(history.positions());
        this.untiered = new LinkedHashSet<>(history.untiered());
        this.blocked = new HashSet<>(cut.unfinished());
        positions.keySet().removeIf(id -> image.wasDeleted(id.topicId()));
        untiered.removeIf(id -> image.wasDeleted(id.topicId()));
    }

    /// @param image    taken before the cut, so that it names no record of a later commit
    /// @param isUrgent do not wait for a complete cut, since there may be no further backup
    public static CutHistory extend(
            Previous previous, Cut cut, ClusterImage image, TieringConfig config, boolean isUrgent) {
        return new CutComparison(previous, cut, image).run(config, isUrgent).thinned(image, cut.wallMs(), config);
    }

    private CutHistory run(TieringConfig config, boolean isUrgent) {
        var intervals = new ArrayList<CutHistory.Interval>();
        for (var interval : history.intervals()) {
            interval.sets().stream().filter(set -> !set.isSealed()).forEach(changes::add);
            var sealedSets =
                    interval.sets().stream().filter(CommitSet::isSealed).toList();
            intervals.add(new CutHistory.Interval(interval.fromMs(), interval.toMs(), sealedSets));
        }
        cut.sample().partitions().forEach(this::comparePartition);
        cut.groups().forEach(this::compareGroup);
        if (!cut.isComplete()) blockMissing();

        long nowMs = cut.wallMs();
        long sinceMs = history.gaps().sinceMs() == 0 ? nowMs : history.gaps().sinceMs();
        long patienceMs =
                Math.max(MIN_PATIENCE_MS, PATIENCE_TICKS * config.tick().toMillis());
        boolean maySeal = cut.isComplete() || isUrgent || Math.abs(nowMs - sinceMs) >= patienceMs;
        var sets = CommitSet.connect(changes).stream()
                .map(connected ->
                        CommitSet.union(connected, maySeal && connected.stream().noneMatch(this::isBlocked)))
                .toList();
        intervals.add(new CutHistory.Interval(previous.wallMs(), nowMs, sets));

        long forcedMs = !cut.isComplete() && sets.stream().anyMatch(CommitSet::isSealed)
                ? nowMs
                : history.gaps().forcedMs();
        var gaps = new CutHistory.Gaps(
                cut.isComplete() ? 0 : sinceMs,
                Math.abs(nowMs - forcedMs) > config.lookback().toMillis() ? 0 : forcedMs);
        var delayLogEnds = new TreeMap<>(history.delayLogEnds());
        cut.sample().delayLogs().forEach((index, offsets) -> delayLogEnds.put(index, offsets.end()));
        return new CutHistory(positions, untiered, delayLogEnds, intervals, gaps);
    }

    private boolean isBlocked(CommitSet set) {
        return set.members().stream().anyMatch(blocked::contains);
    }

    private void comparePartition(PartitionId id, CutSample.OfPartition sample) {
        if (sample.isCopying()) untiered.remove(id);
        else untiered.add(id);
        if (!sample.position().hasTransactions() && !positions.containsKey(id)) return;
        var before = positionBefore(id, sample.plainEnd());
        var after = positions.containsKey(id) ? sample.position().following(before) : sample.position();
        positions.put(id, after);
        if (after.hasMarkersSince(before))
            changes.add(CommitSet.ofPartition(sample.producers(), id, change(id, before, after)));
        if (cut.isComplete()) return;
        // a coordinator that is missing may have written the other markers of a transaction that stays open
        after.open().forEach((producer, first) -> {
            if (first.equals(before.open().get(producer))) blocked.add(producer);
        });
    }

    /// A partition without a position had no transactions, in particular not in what it had uploaded.
    private TransactionPosition positionBefore(PartitionId id, long plainEnd) {
        long endOffset = Math.max(plainEnd, previous.logs().of(id).endOffset());
        return history.positions().getOrDefault(id, TransactionPosition.plain(endOffset));
    }

    private CommitSet.Change change(PartitionId id, TransactionPosition before, TransactionPosition after) {
        boolean hasDelays = image.topic(id.topicId())
                .filter(topic -> image.ownPolicy(topic.name()).hadDelays())
                .isPresent();
        return new CommitSet.Change(before, after, hasDelays ? history.delayLogEnds() : Collections.emptySortedMap());
    }

    private void compareGroup(String group, List<CommitSet.Offset> offsets) {
        var before = previous.groups().apply(group);
        var moved = new LinkedHashSet<>(offsets);
        before.forEach(moved::remove);
        if (moved.isEmpty()) return;
        var firstOffsets = new HashMap<PartitionId, Long>();
        before.forEach(offset -> firstOffsets.put(offset.partition(), offset.offset()));
        var inputs = new LinkedHashMap<PartitionId, OffsetRange>();
        for (var offset : moved) {
            var id = new PartitionId(
                    image.sourceId(offset.partition().topicId()),
                    offset.partition().index());
            var input = cut.sample().partitions().get(id);
            if (input == null) continue;
            // a group may commit any number, but uploads only get as far as the last stable offset
            long end = Math.clamp(offset.offset(), 0, input.position().stableEnd());
            long first = Math.max(
                    firstOffsets.getOrDefault(offset.partition(), 0L),
                    previous.logs().of(id).startOffset());
            if (first < end) inputs.merge(id, new OffsetRange(first, end), CommitSet::span);
        }
        changes.add(CommitSet.ofGroup(cut.sample().committers().getOrDefault(group, List.of()), group, before, inputs));
    }

    /// What has not answered may have commits of the producers that have used it lately.
    private void blockMissing() {
        var producers = new HashMap<PartitionId, Set<Long>>();
        for (var set : history.sets()) {
            for (var id : set.partitions().keySet()) producers.put(id, set.producers());
            for (var group : set.groups().keySet()) {
                var before = previous.groups().apply(group);
                if (cut.groups().containsKey(group) || before.isEmpty()) continue;
                blocked.add(group);
                changes.add(CommitSet.ofGroup(set.producers(), group, before, Map.of()));
            }
        }
        positions.forEach((id, position) -> {
            if (cut.sample().partitions().containsKey(id)) return;
            blocked.add(id);
            changes.add(
                    CommitSet.ofPartition(producers.getOrDefault(id, Set.of()), id, change(id, position, position)));
        });
    }
}
