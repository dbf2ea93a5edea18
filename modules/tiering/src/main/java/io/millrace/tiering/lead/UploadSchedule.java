package io.millrace.tiering.lead;

import io.millrace.log.SegmentSpan;
import io.millrace.replica.Partition;
import io.millrace.replica.Replica;
import io.millrace.tiering.access.TieringConfig;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/// Decides when a partition's records are uploaded: a closed segment as soon as `remote.copy.lag.*` allows, and
/// other records when they have waited so long that `object.store.max.loss.ms` is at stake.
final class UploadSchedule {

    private final TieringConfig config;

    /// Records that were committed by then have been uploaded; null if no such time is known.
    private @Nullable Long coveredNs;

    /// Records before this offset do not wait.
    private long flushOffset;

    /// Whether the segments from before tiering was switched on are still on their way to the store.
    private boolean isInitialUpload;

    /// @param hasObjects whether an earlier leader has uploaded records
    UploadSchedule(TieringConfig config, boolean hasObjects) {
        this.config = config;
        this.isInitialUpload = !hasObjects;
    }

    /// The first offset that is not in the store.
    static long nextOffset(Replica partition) {
        return Math.max(
                partition.tiers().remote().endOffset(), partition.tiers().localStartOffset());
    }

    /// @param needsSpace whether the disk is filling up
    boolean isDue(Partition partition, long nowNs, boolean needsSpace) {
        if (!partition.tiers().isCopying()) return false;
        long offset = nextOffset(partition);
        if (offset >= partition.logEndOffset()) coveredNs = nowNs;
        isInitialUpload = isInitialUpload
                && offset < partition.lastStableOffset()
                && partition.tiers().local().segmentAt(offset).isClosed();
        if (offset >= partition.lastStableOffset()) return false;
        if (offset < Math.max(flushOffset, partition.deletions().input().awaitedEnd())) return true;
        var segment = partition.tiers().local().segmentAt(offset);
        boolean isComplete = segment.isClosed() && segment.offsets().end() <= partition.lastStableOffset();
        if (isComplete && (needsSpace || hasLagged(partition, segment, nowNs))) return true;
        return overdueMs(partition, segment, nowNs) >= 0 || hasExpiredLocally(partition, segment, nowNs);
    }

    /// Whether a closed segment has waited for as long, or for as many bytes, as the topic wants.
    static boolean hasLagged(Partition partition, SegmentSpan segment, long nowNs) {
        var settings = partition.tiers().settings();
        if (settings.copyLagMs() < 0 && settings.copyLagBytes() < 0) return true;
        return (settings.copyLagMs() >= 0 && ageMs(segment.lastAppendNs(), nowNs) >= settings.copyLagMs())
                || (settings.copyLagBytes() >= 0
                        && partition.tiers().local().bytesFrom(segment.offsets().end()) >= settings.copyLagBytes());
    }

    /// A segment that nobody appends to would otherwise stay on the disk until its records are overdue.
    private boolean hasExpiredLocally(Partition partition, SegmentSpan segment, long nowNs) {
        long retentionMs = partition.tiers().settings().localRetentionMs();
        return retentionMs >= 0
                && ageMs(segment.lastAppendNs(), nowNs)
                        > Math.max(retentionMs, config.tick().toMillis());
    }

    /// A lag that the topic asks for comes before the limit on losses.
    private long overdueMs(Partition partition, SegmentSpan segment, long nowNs) {
        long copyLagMs = partition.tiers().settings().copyLagMs();
        return waitedMs(segment, nowNs) - Math.max(config.uploadWait().toMillis(), copyLagMs);
    }

    private long waitedMs(SegmentSpan segment, long nowNs) {
        long ageMs = ageMs(segment.firstAppendNs(), nowNs);
        return coveredNs == null ? ageMs : Math.min(ageMs, ageMs(coveredNs, nowNs));
    }

    /// For how long the oldest record that is not in the store has waited, beyond `remote.copy.lag.ms`.
    long lagMs(Partition partition, long nowNs) {
        long offset = nextOffset(partition);
        if (!partition.tiers().isCopying() || offset >= partition.highWatermark()) return 0;
        long waitedMs = waitedMs(partition.tiers().local().segmentAt(offset), nowNs);
        return Math.max(0, waitedMs - Math.max(0, partition.tiers().settings().copyLagMs()));
    }

    /// Whether a flush waits for records, or a quarter of the time is gone that `object.store.max.loss.ms` leaves for
    /// their upload. That limit is not at stake during the initial upload.
    boolean isUrgent(Partition partition, long nowNs) {
        long waitMs = config.uploadWait().toMillis();
        return nextOffset(partition) < flushOffset
                || (!isInitialUpload
                        && lagMs(partition, nowNs) > waitMs + (config.maxLoss().toMillis() - waitMs) / 4);
    }

    void flush(long endOffset) {
        flushOffset = Math.max(flushOffset, endOffset);
    }

    /// An upload that began at `startedNs` has got as far as the last stable offset was then.
    void onCaughtUp(long startedNs) {
        coveredNs = startedNs;
    }

    private static long ageMs(long thenNs, long nowNs) {
        return TimeUnit.NANOSECONDS.toMillis(nowNs - thenNs);
    }
}
