package io.millrace.tiering.cut;

import io.millrace.log.producer.TransactionPosition;
import io.millrace.metadata.image.ClusterImage;
import io.millrace.model.PartitionId;
import io.millrace.tiering.access.TieringConfig;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.stream.Stream;

/// The newest cut, and what is needed to go back to earlier cuts. Partitions are uploaded at different times, so
/// the store seldom has all records of the newest cut.
///
/// Invariant: a [CommitSet] is forgotten only after its records and markers are uploaded.
///
/// @param positions    at the newest cut, of the partitions that have had transactions
/// @param untiered     the partitions whose records are not uploaded, so that nothing waits for them
/// @param delayLogEnds at the newest cut
/// @param intervals    the oldest first
public record CutHistory(
        Map<PartitionId, TransactionPosition> positions,
        Set<PartitionId> untiered,
        SortedMap<Integer, Long> delayLogEnds,
        List<Interval> intervals,
        Gaps gaps) {

    public static final CutHistory EMPTY =
            new CutHistory(Map.of(), Set.of(), Collections.emptySortedMap(), List.of(), new Gaps(0, 0));

    /// The time between two cuts, on the wall clock.
    public record Interval(long fromMs, long toMs, List<CommitSet> sets) {}

    /// When leaders or coordinators have been missing in cuts, on the wall clock.
    ///
    /// @param sinceMs  all cuts since then have lacked some; 0 if the newest cut is complete
    /// @param forcedMs when commits were last sealed all the same; 0 if that is too long ago to matter
    public record Gaps(long sinceMs, long forcedMs) {}

    /// A history that cannot go back before `sample`.
    public static CutHistory beginningAt(CutSample sample) {
        var positions = new LinkedHashMap<PartitionId, TransactionPosition>();
        sample.partitions().forEach((id, partition) -> {
            if (partition.position().hasTransactions()) positions.put(id, partition.position());
        });
        return new CutHistory(positions, Set.of(), EMPTY.delayLogEnds, List.of(), EMPTY.gaps);
    }

    /// The oldest first.
    public List<CommitSet> sets() {
        return intervals.stream().flatMap(interval -> interval.sets().stream()).toList();
    }

    /// The positions that are known of each partition, the oldest first.
    public Map<PartitionId, List<TransactionPosition>> positionsOverTime() {
        var all = new LinkedHashMap<PartitionId, List<TransactionPosition>>();
        for (var set : sets())
            set.partitions()
                    .forEach((id, change) ->
                            all.computeIfAbsent(id, _ -> new ArrayList<>()).add(change.before()));
        positions.forEach((id, position) ->
                all.computeIfAbsent(id, _ -> new ArrayList<>()).add(position));
        return all;
    }

    /// Forgets old commits that are uploaded, and drops cuts that are close to others. So there are a few dozen
    /// intervals, and a few more each time that the wait for an upload doubles.
    ///
    /// @param image of the backup
    public CutHistory thinned(ClusterImage image, long nowMs, TieringConfig config) {
        var rollback = Rollback.of(this, image);
        var kept = new ArrayList<Interval>();
        for (int i = 0; i < intervals.size(); i++) {
            int index = i;
            var interval = intervals.get(index);
            long ageMs = Math.abs(nowMs - interval.toMs());
            long overdueMs = ageMs - config.lookback().toMillis();
            var sets = interval.sets().stream()
                    .filter(set -> overdueMs < 0 || rollback.undoes(set, index) || !rollback.hasMarkers(set))
                    .toList();
            if (sets.isEmpty()) continue;
            var next = new Interval(interval.fromMs(), interval.toMs(), sets);
            long tickMs = config.tick().toMillis();
            boolean isClose = !kept.isEmpty()
                    && ageMs > tickMs
                    && next.toMs() - kept.getLast().fromMs() <= Math.max(tickMs, overdueMs / 2);
            kept.add(isClose && !rollback.needsCutBefore(index) ? merge(kept.removeLast(), next) : next);
        }
        return new CutHistory(positions, untiered, delayLogEnds, kept, gaps);
    }

    private static Interval merge(Interval older, Interval newer) {
        var all = Stream.concat(older.sets().stream(), newer.sets().stream()).toList();
        var connected = CommitSet.connect(all).stream()
                .map(sets -> CommitSet.union(sets, true))
                .toList();
        return new Interval(older.fromMs(), newer.toMs(), connected);
    }
}
