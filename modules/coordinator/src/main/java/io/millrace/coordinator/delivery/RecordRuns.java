package io.millrace.coordinator.delivery;

import io.millrace.coordinator.delivery.DeliveryStatus.Acquired;
import io.millrace.coordinator.delivery.DeliveryStatus.Dead;
import io.millrace.coordinator.delivery.DeliveryStatus.Paused;
import io.millrace.coordinator.delivery.DeliveryStatus.Ready;
import io.millrace.coordinator.sharestate.OffsetSet;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/// The states of the records from [#start] on, in two layers. Finished records are in an [OffsetSet], so it does
/// not matter how scattered they are. The others are in [RecordRun]s, unless they are [new][Ready#NEW].
///
/// What holds after every method: the record at [#start] is not finished. Runs do not overlap, and have at least
/// one record each. Neighbours with only finished records between them have different states, unless a member has
/// them.
final class RecordRuns {
    /// By their first offset.
    private final TreeMap<Long, RecordRun> runs = new TreeMap<>();

    /// The first offsets of the runs that are [Ready].
    private final TreeSet<Long> readyFirsts = new TreeSet<>();

    /// The runs that are [Paused], by the end of their pause.
    private final TreeSet<PauseEnd> pauseEnds =
            new TreeSet<>(Comparator.comparingLong(PauseEnd::untilMs).thenComparingLong(PauseEnd::first));

    private OffsetSet finished = OffsetSet.EMPTY;
    private long start;

    /// No record before it is new.
    private long firstNew;

    private long readyCount;
    private long acquiredCount;
    private long pausedCount;
    private long deadCount;

    private record PauseEnd(long untilMs, long first) {}

    /// @param finished may have offsets before `start`
    RecordRuns(long start, OffsetSet finished) {
        this.finished = finished;
        advanceStart(start);
    }

    /// Every record before it is finished or deleted.
    long start() {
        return start;
    }

    /// From [#start] on.
    OffsetSet finished() {
        return finished;
    }

    /// The number of runs.
    int size() {
        return runs.size();
    }

    /// The records that were delivered before, and can be delivered again now.
    long readyCount() {
        return readyCount;
    }

    long acquiredCount() {
        return acquiredCount;
    }

    long pausedCount() {
        return pausedCount;
    }

    long deadCount() {
        return deadCount;
    }

    /// All runs, in order. Not valid after a change.
    Collection<RecordRun> all() {
        return runs.values();
    }

    /// The runs that overlap these offsets, in order. Not valid after a change.
    Collection<RecordRun> overlapping(long first, long end) {
        if (first >= end) return List.of();
        var run = runAt(first);
        return runs.subMap(run == null ? first : run.first(), end).values();
    }

    /// The first record that was never delivered. It need not exist yet.
    long firstNew() {
        firstNew = nextUnfinished(firstNew);
        for (var run = runAt(firstNew); run != null; run = runAt(firstNew)) firstNew = nextUnfinished(run.end());
        return firstNew;
    }

    /// The first offset from `offset` on that is not finished.
    long nextUnfinished(long offset) {
        return finished.nextAbsent(Math.max(start, offset));
    }

    /// The first consecutive records from `first` to `end` that are in the same state, if `isWanted` accepts that;
    /// null if there are none.
    @Nullable
    RecordRun find(long first, long end, Predicate<DeliveryStatus> isWanted) {
        for (long offset = nextUnfinished(first); offset < end; ) {
            var run = runAt(offset);
            var status = run == null ? Ready.NEW : run.status();
            long statusEnd = run == null ? Objects.requireNonNullElse(runs.higherKey(offset), end) : run.end();
            if (isWanted.test(status)) {
                long foundEnd = Math.min(Math.min(end, statusEnd), finished.nextPresent(offset));
                return new RecordRun(offset, foundEnd, foundEnd - offset, status, false);
            }
            offset = nextUnfinished(statusEnd);
        }
        return null;
    }

    /// The first consecutive records from `first` on that can be delivered again; null if there are none.
    @Nullable
    RecordRun findRetry(long first) {
        var run = runAt(first);
        Long from = run != null && run.status() instanceof Ready ? Long.valueOf(first) : readyFirsts.higher(first);
        return from == null
                ? null
                : find(
                        from,
                        runs.lastEntry().getValue().end(),
                        status -> status instanceof Ready ready && !ready.isNew());
    }

    /// When the next pause ends; `Long.MAX_VALUE` if there is none.
    long nextPauseEndMs() {
        return pauseEnds.isEmpty() ? Long.MAX_VALUE : pauseEnds.first().untilMs();
    }

    /// The run whose pause ends next. There must be a paused run.
    RecordRun nextPaused() {
        return Objects.requireNonNull(runs.get(pauseEnds.first().first()));
    }

    private @Nullable RecordRun runAt(long offset) {
        var entry = runs.floorEntry(offset);
        return entry == null || entry.getValue().end() <= offset ? null : entry.getValue();
    }

    /// Gives the unfinished records from `first` to `end` another state.
    ///
    /// @param first     not before [#start]
    /// @param isChanged whether that has to be stored; what had to be stored before still has to
    void set(long first, long end, DeliveryStatus status, boolean isChanged) {
        boolean wasChanged = remove(first, end);
        put(new RecordRun(first, end, countUnfinished(first, end), status, isChanged || wasChanged));
        joinAround(first);
        joinAround(end);
    }

    /// The records from `first` to `end` are finished or deleted.
    void finish(long first, long end) {
        if (end <= start) return;
        remove(first, end);
        if (first <= start) {
            advanceStart(end);
        } else {
            finished = finished.with(first, end);
            joinAround(end);
        }
    }

    private void advanceStart(long offset) {
        start = finished.nextAbsent(offset);
        remove(0, start);
        finished = finished.from(start);
    }

    /// Says whether the runs that overlap these offsets have to be stored.
    void setChanged(long first, long end, boolean isChanged) {
        for (var run : List.copyOf(overlapping(first, end)))
            if (run.isChanged() != isChanged) runs.put(run.first(), run.withChanged(isChanged));
    }

    /// Takes these offsets out of their runs. Returns whether one of the runs was changed.
    private boolean remove(long first, long end) {
        boolean wasChanged = false;
        for (var run = firstOverlapping(first, end); run != null; run = firstOverlapping(first, end)) {
            drop(run);
            wasChanged |= run.isChanged();
            long before = countUnfinished(run.first(), first);
            if (run.first() < first) put(run.part(run.first(), first, before));
            if (end < run.end()) put(run.part(end, run.end(), run.count() - countUnfinished(run.first(), end)));
        }
        return wasChanged;
    }

    private @Nullable RecordRun firstOverlapping(long first, long end) {
        var run = runAt(first);
        if (run != null) return first < end ? run : null;
        var next = runs.higherEntry(first);
        return next != null && next.getKey() < end ? next.getValue() : null;
    }

    private long countUnfinished(long first, long end) {
        return first >= end ? 0 : end - first - finished.count(first, end);
    }

    /// Joins the last run that begins before `offset` with the next run, if possible.
    private void joinAround(long offset) {
        var lower = runs.lowerEntry(offset);
        var higher = lower == null ? null : runs.ceilingEntry(offset);
        if (lower == null || higher == null) return;
        var before = lower.getValue();
        var after = higher.getValue();
        if (!before.status().equals(after.status())) return;
        // an acknowledgement must be able to tell whether a member has a record
        long reach = before.status() instanceof Acquired ? before.end() : finished.nextAbsent(before.end());
        if (reach < after.first()) return;
        drop(before);
        drop(after);
        boolean isChanged = before.isChanged() || after.isChanged();
        put(new RecordRun(before.first(), after.end(), before.count() + after.count(), before.status(), isChanged));
    }

    private void put(RecordRun run) {
        if (run.count() == 0) return;
        runs.put(run.first(), run);
        count(run.status(), run.count());
        if (run.status() instanceof Ready) readyFirsts.add(run.first());
        if (run.status() instanceof Paused paused) pauseEnds.add(new PauseEnd(paused.untilMs(), run.first()));
    }

    private void drop(RecordRun run) {
        runs.remove(run.first());
        count(run.status(), -run.count());
        if (run.status() instanceof Ready) readyFirsts.remove(run.first());
        if (run.status() instanceof Paused paused) pauseEnds.remove(new PauseEnd(paused.untilMs(), run.first()));
    }

    private void count(DeliveryStatus status, long change) {
        switch (status) {
            case Ready _ -> readyCount += change;
            case Acquired _ -> acquiredCount += change;
            case Paused _ -> pausedCount += change;
            case Dead _ -> deadCount += change;
        }
    }
}
