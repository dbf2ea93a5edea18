package io.millrace.tiering.restore;

import io.millrace.log.producer.LastDelivery;
import io.millrace.log.producer.TransactionPosition;
import io.millrace.metadata.image.ClusterImage;
import io.millrace.metadata.image.TopicNameRules;
import io.millrace.model.PartitionId;
import io.millrace.model.Task;
import io.millrace.tiering.backup.Backup;
import io.millrace.tiering.backup.RecentHistory;
import io.millrace.tiering.cut.CommitSet;
import io.millrace.tiering.cut.OffsetTimeline;
import io.millrace.tiering.cut.Rollback;
import io.millrace.tiering.delay.RestoredTarget;
import io.millrace.tiering.format.Manifest;
import io.millrace.tiering.format.RemoteObject;
import io.millrace.tiering.read.StoredObjects;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.function.Function;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Gives one restored log its end: takes it back to its cut, ends its transactions, and finds out up to which time it
/// is complete. Downloads only the records about which the backup leaves a doubt.
final class LogEnding {

    /// If the backup does not say where transactions begin, the records of this time are searched: the default of
    /// `transaction.max.timeout.ms`.
    private static final long SEARCH_MS = 900_000;

    /// But no more than this, with a warning.
    private static final long MAX_SEARCH_BYTES = 1L << 30;

    private final Backup backup;
    private final RecentHistory recent;
    private final RestoredLog log;
    private final PartitionId id;
    private final OffsetTimeline timeline;
    private final long storedEnd;
    private final CommitSet.@Nullable Change undone;
    private final TailScan scan;

    /// @param undone the first change that is given up; null for none
    LogEnding(Backup backup, RestoredLog log, CommitSet.@Nullable Change undone) {
        this.backup = backup;
        this.recent = Objects.requireNonNullElse(backup.recent(), RecentHistory.EMPTY);
        this.log = log;
        this.id = log.stored().partition();
        this.timeline = recent.timeline(id);
        this.storedEnd = log.remote().endOffset();
        this.undone = undone;
        this.scan = new TailScan(log, undone == null ? null : undone.before());
    }

    /// @param positions of the partition at the cuts of the history, the oldest first
    Task<?> run(List<TransactionPosition> positions) {
        if (!positions.isEmpty() && positions.getFirst().committedEnd() > storedEnd && isTiered())
            log.warn(
                    "transactions may be incomplete, because the store lacks records from before the oldest cut of the backup");
        return withContents(contents -> {
            var objects = contents.objects();
            long first = Math.min(firstUnmarked(positions, objects), firstUnknownDelivery(objects));
            return scan.run(objects, first).then(_ -> {
                warnIfCompacted();
                if (backup.recent() != null && !isInCuts() && scan.hasTransactions())
                    log.warn("transactions may be incomplete, because no cut of the backup has these records");
                return new TailRewrite(log, scan).run(contents, backup.wallMs());
            });
        });
    }

    /// Leaves the log as it is.
    Task<?> runReadOnly() {
        return withContents(_ -> Task.done());
    }

    private Task<?> withContents(Function<StoredObjects.Contents, Task<?>> change) {
        return log.contents().then(found -> {
            var contents = found.filter(_ -> log.remote().hasRecords());
            return contents.map(change)
                    .orElseGet(Task::done)
                    .onSuccess(_ -> timeline.reachedBy(scan.intactEnd())
                            .map(point ->
                                    new RestoredLog.Completeness(Math.min(point.wallMs(), backup.wallMs()), false))
                            .or(() -> contents.map(this::estimate))
                            .ifPresent(log::setCompleteness));
        });
    }

    private boolean isInCuts() {
        return !timeline.points().isEmpty();
    }

    private boolean isTiered() {
        return !recent.cuts().untiered().contains(id);
    }

    /// A transaction whose marker comes after a cut was open at that cut, or began later.
    private long firstUnmarked(List<TransactionPosition> positions, List<RemoteObject> objects) {
        if (backup.recent() == null) return mayHaveTransactions(backup.image()) ? searchStart(objects) : storedEnd;
        if (positions.isEmpty()) return isInCuts() ? keptEnd() : searchStart(objects);
        return positions.reversed().stream()
                .filter(position -> position.markerEnd() <= keptEnd())
                .findFirst()
                .map(position -> Math.min(
                        position.stableEnd(),
                        undone == null ? storedEnd : undone.before().stableEnd()))
                .orElseGet(() ->
                        Math.min(searchStart(objects), positions.getFirst().stableEnd()));
    }

    /// The log ends here, or later.
    private long keptEnd() {
        return undone == null ? storedEnd : Math.min(storedEnd, undone.before().end());
    }

    private static boolean mayHaveTransactions(ClusterImage image) {
        return image.topic(TopicNameRules.TRANSACTION_STATE).isPresent()
                || !image.links().all().isEmpty();
    }

    private long firstUnknownDelivery(List<RemoteObject> objects) {
        var last = timeline.lastDelivery();
        if (last == null || !isTiered()) return storedEnd;
        return timeline.reachedBy(keptEnd()).map(OffsetTimeline.Point::end).orElseGet(() -> searchStart(objects));
    }

    private long searchStart(List<RemoteObject> objects) {
        long sinceMs = objects.getLast().times().firstAppendMs() - SEARCH_MS;
        long bytes = 0;
        for (var object : objects.reversed()) {
            if (object.times().lastAppendMs() < sinceMs) return object.offsets().end();
            if (bytes >= MAX_SEARCH_BYTES) {
                log.warn("transactions before offset %d were not checked for their markers"
                        .formatted(object.offsets().end()));
                return object.offsets().end();
            }
            bytes += object.sizeBytes();
        }
        return 0;
    }

    private void warnIfCompacted() {
        var named = backup.image().remoteLogs().of(id).objects();
        if (named != null
                && scan.intactEnd() < Math.min(storedEnd, named.compaction().end()))
            log.warn("keys may lack their values, because it was compacted beyond offset " + scan.intactEnd());
    }

    /// The times of objects, and the clock in the image, are each off by up to an interval.
    private RestoredLog.Completeness estimate(StoredObjects.Contents contents) {
        var changed = Manifest.objectsFrom(contents.objects(), scan.intactEnd());
        long appendMs = changed.isEmpty()
                ? contents.objects().getLast().times().lastAppendMs()
                : changed.getFirst().times().firstAppendMs();
        long ageMs = backup.image().remoteLogs().clock().nowMs() - appendMs + 2 * backup.intervalMs();
        return new RestoredLog.Completeness(backup.wallMs() - Math.max(0, ageMs), true);
    }

    /// What the log has of its delayed records, after [#run]. A partition that is not tiered loses what was
    /// delivered like its other records.
    RestoredTarget target() {
        var point = timeline.reachedBy(isTiered() ? scan.end() : Rollback.UNLIMITED);
        var delivery = Stream.concat(
                        point.map(OffsetTimeline.Point::delivery).stream(), Stream.ofNullable(scan.delivery()))
                .max(Comparator.comparingLong(LastDelivery::endOffset));
        long completeMs = point.map(OffsetTimeline.Point::wallMs)
                .or(() -> log.completeness().map(RestoredLog.Completeness::wallMs))
                .orElse(0L);
        return new RestoredTarget(delivery.orElse(null), completeMs, undone == null ? null : undone.delayLogEnds());
    }

    /// Whether records that the store has are given up, after [#run].
    boolean isRolledBack() {
        return scan.intactEnd() < storedEnd;
    }
}
