package io.millrace.log;

import io.millrace.logdir.LogSummary;
import io.millrace.logdir.commit.BatchedSyncs;
import io.millrace.model.OffsetRange;
import java.util.concurrent.TimeUnit;
import java.util.stream.LongStream;

/// What a log does while nothing is appended: flushes itself, and gets ready to go dormant. Belongs to the log's
/// loop.
public final class IdleLog {

    /// Later times count as never.
    private static final long MAX_WAIT_MS = TimeUnit.DAYS.toMillis(3650);

    /// A rule that has begun to apply so recently may not have been noticed yet.
    private static final long ROUNDING_MS = 1_000;

    private final Log log;
    private final LogComponents components;
    private final LogTail tail;
    private final FlushScheduler flushScheduler;
    private final BackgroundSync backgroundSync;
    private final BatchedSyncs batchedSyncs;

    IdleLog(
            Log log,
            LogComponents components,
            LogTail tail,
            FlushScheduler flushScheduler,
            BackgroundSync backgroundSync,
            BatchedSyncs batchedSyncs) {
        this.log = log;
        this.components = components;
        this.tail = tail;
        this.flushScheduler = flushScheduler;
        this.backgroundSync = backgroundSync;
        this.batchedSyncs = batchedSyncs;
    }

    /// One step for a log that is idle: requests a flush of what the next start would otherwise have to recover,
    /// and closes files. Any log forgets its inactive producers, and the positions of older batches.
    ///
    /// @param mayOmitDerived whether a small log needs no derived files: releases before 0.4 rely on them
    /// @return whether it has requested syncs of its own
    public boolean flushIfIdle(boolean mayOmitDerived) {
        log.reader().releaseUncached();
        if (!log.isUsable() || tail.unwrittenBytes() > 0) return false;
        var active = components.segments().active();
        active.trimRecentBatches(components.partitionDir().clock().monotonicNs());
        active.transactionIndex().shrinkCache();
        log.producers().evict(log.config().producerExpiryMs());
        if (!flushScheduler.isIdle(log.config())) return false;
        tail.closeActiveFile();
        return flush(mayOmitDerived);
    }

    /// The same for a log without unwritten batches, however short a time it has been idle.
    public boolean flush(boolean mayOmitDerived) {
        long end = tail.writtenEnd();
        var segments = components.segments();
        // a summary can stand in for the epoch file only if there is one epoch
        boolean hasOneEpoch = log.startOffset() >= end
                || log.epochs().epochOf(log.startOffset()) == log.epochs().epochOf(end - 1);
        if (!mayOmitDerived || !hasOneEpoch || !components.segmentCheckpoint().isUnneeded(segments.all()))
            return flushScheduler.flushIdleLog(end);
        if (backgroundSync.recoveryPoint() < end && !backgroundSync.isBusy())
            backgroundSync.requestBatchedSync(
                    batchedSyncs, end, segments.active().files().recordFile());
        return false;
    }

    /// Whether the log can be closed without waiting for the disk.
    public boolean isFlushed() {
        return backgroundSync.recoveryPoint() == log.endOffset()
                && !backgroundSync.isBusy()
                && log.checkpointedStartOffset() == log.startOffset();
    }

    /// Whether files of closed segments before the start offset have yet to be deleted.
    public boolean hasDeletedSegments() {
        var segments = components.segments();
        return segments.hasRemovedSegments()
                || (!segments.closed().isEmpty() && segments.oldest().endOffset() <= log.startOffset());
    }

    /// Describes the log as it is now.
    ///
    /// @param isTiered whether it is compacted in the object store instead of here
    public LogSummary summarize(boolean isTiered) {
        var segments = components.segments();
        var oldest = segments.oldest();
        long start = log.startOffset();
        long end = log.endOffset();
        return new LogSummary(
                new OffsetRange(start, end),
                start < end ? log.epochs().epochOf(start) : -1,
                start < end ? log.epochs().epochOf(end - 1) : -1,
                log.sizeBytes(),
                uptimeMsAt(log.lastAppendNs()),
                new LogSummary.Oldest(
                        oldest.endOffset(),
                        oldest.sizeBytes(),
                        uptimeMsAt(oldest.firstAppendNs()),
                        uptimeMsAt(oldest.lastAppendNs()),
                        oldest != segments.active()),
                new LogSummary.Compaction(
                        Math.min(compactionDueMs(isTiered), erasureDueMs()),
                        log.config().compactionHash(isTiered)),
                !log.producers().hasMarkers() && log.producers().lastDelivery() == null);
    }

    private long erasureDueMs() {
        return after(
                components.partitionDir().uptimeClock().nowMs(), log.erasure().dueInMs());
    }

    /// The next time at which a rule of compaction begins to apply.
    private long compactionDueMs(boolean isTiered) {
        var rules = log.config().compaction();
        if (!rules.isEnabled()) return LogSummary.NEVER;
        var cleanable = log.cleanableLog();
        var backlog = cleanable.backlogBefore(log.endOffset());
        long nowMs = components.partitionDir().uptimeClock().nowMs();
        if (!isTiered && (backlog.isDue() || cleanable.horizons().hasCopied())) return nowMs;
        var times = LongStream.builder();
        times.add(after(nowMs, cleanable.horizons().purgeDueInMs()));
        times.add(after(uptimeMsAt(log.lastAppendNs()), Math.max(log.config().segmentMs(), rules.deleteRetentionMs())));
        for (var segment : components.segments().all()) {
            if (segment.sizeBytes() == 0 || segment.endOffset() <= backlog.firstDirtyOffset()) continue;
            times.add(after(uptimeMsAt(segment.lastAppendNs()), rules.minLagMs()));
            times.add(after(uptimeMsAt(segment.firstAppendNs()), rules.maxLagMs()));
        }
        return times.build()
                .filter(timeMs -> timeMs >= nowMs - ROUNDING_MS)
                .min()
                .orElse(LogSummary.NEVER);
    }

    private static long after(long timeMs, long waitMs) {
        return waitMs > MAX_WAIT_MS ? LogSummary.NEVER : timeMs + waitMs;
    }

    private long uptimeMsAt(long monotonicNs) {
        return components.partitionDir().uptimeClock().uptimeMsAt(monotonicNs);
    }
}
