package io.millrace.log;

import io.millrace.log.compaction.CompactionBacklog;
import io.millrace.log.compaction.DeleteHorizons;
import io.millrace.log.segment.ClosedSegment;
import io.millrace.log.segment.Segment;
import io.millrace.logdir.PartitionDir;
import java.io.IOException;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;

/// The part of a log that compaction uses: how much there is to compact, and replacing segments with compacted
/// ones. Belongs to the loop of the log, except for the methods marked "Any thread".
final class CleanableLog {

    private final Log log;
    private final PartitionDir partitionDir;
    private final SegmentReplacement segmentReplacement;
    private final DeleteHorizons horizons;

    CleanableLog(Log log, PartitionDir partitionDir, SegmentReplacement segmentReplacement, DeleteHorizons horizons) {
        this.log = log;
        this.partitionDir = partitionDir;
        this.segmentReplacement = segmentReplacement;
        this.horizons = horizons;
    }

    /// How much of the log is not compacted yet, counting only what lies before `stableOffset`.
    CompactionBacklog backlog(long stableOffset) {
        return backlogBefore(cleanableEnd(stableOffset));
    }

    /// The same once the recovery point has reached `end`.
    CompactionBacklog backlogBefore(long end) {
        var backlog = segmentReplacement.backlog(log.config(), log.startOffset(), end);
        boolean hasLastRecords = isIdle()
                && backlog.ratio() > log.config().compaction().whenIdle().minDirtyRatio();
        boolean hasExpired = backlog.cleanBytes() > 0 && horizons.isPurgeDue();
        return hasLastRecords || hasExpired ? backlog.asDue() : backlog;
    }

    /// Whether nothing was appended for both `segment.ms` and `delete.retention.ms`.
    boolean isIdle() {
        long idleMs = TimeUnit.NANOSECONDS.toMillis(partitionDir.clock().monotonicNs() - log.lastAppendNs());
        return idleMs
                > Math.max(log.config().segmentMs(), log.config().compaction().deleteRetentionMs());
    }

    /// Any thread.
    DeleteHorizons horizons() {
        return horizons;
    }

    /// Creates a compaction; empty when there is nothing to compact or another one is running. [#endCompaction]
    /// ends it.
    Optional<CleanerJob> startCompaction(long stableOffset, Cleaner.Resources resources, long nowMs) {
        // without a purge point of its own in the checkpoint, all that is compacted would count as purged
        log.purges().raiseTo(0);
        return segmentReplacement
                .startCompaction(log.config(), log.startOffset(), cleanableEnd(stableOffset), horizons)
                .map(plan -> new Cleaner(this, partitionDir, plan, resources, nowMs));
    }

    /// Compaction stops at the checkpointed recovery point. Otherwise it could remove a record because of a
    /// newer one that is then lost in a crash.
    long cleanableEnd(long stableOffset) {
        long recoveryPoint = partitionDir.checkpoints().writtenRecoveryPoint(partitionDir.name());
        return Math.min(Math.min(stableOffset, log.writtenEnd()), recoveryPoint);
    }

    /// Whether the running compaction is still valid: the log is usable, and no change to closed segments has
    /// cancelled it. Any thread.
    boolean isCompacting() {
        return log.isUsable() && segmentReplacement.isCompacting();
    }

    /// The next segment lacks tombstones or markers up to `end`. The checkpoints must be written before it is
    /// published.
    void beforePurge(long end) {
        if (isCompacting()) log.purges().raiseTo(end);
    }

    /// Makes a compacted segment, complete and synced, the version that recovery uses. Any thread.
    ///
    /// @return false when the compaction was cancelled
    boolean publish(Segment cleaned) throws IOException {
        return segmentReplacement.publish(cleaned);
    }

    /// Replaces the old segments with the compacted one, unless the compaction was cancelled.
    ///
    /// @param isPurged whether it lacks tombstones or markers whose horizon has passed
    void swapIn(List<ClosedSegment> old, Segment cleaned, boolean isPurged) throws IOException {
        if (!log.isUsable()) return;
        if (isPurged) log.purges().nextVersion();
        log.lifecycle().runOrFail(() -> {
            segmentReplacement.swapIn(old, cleaned).ifPresent(log::deleteLater);
            log.reader().releaseRemoved();
        });
    }

    /// Completes [#swapIn] once the directory was synced: gives the new files their final names.
    void completeSwap() throws IOException {
        if (!log.isUsable()) return;
        log.lifecycle().runOrFail(segmentReplacement::completeSwap);
    }

    /// Records that the log is compacted up to `offset`, and when the tombstones there expire.
    void onCleanedTo(long offset, long purgeDueMs) {
        if (!isCompacting()) return;
        horizons.onCompacted(purgeDueMs);
        partitionDir.checkpoints().setFirstDirtyOffset(partitionDir.name(), offset);
    }

    /// Ends the running compaction, whatever its outcome.
    void endCompaction() throws IOException {
        if (!log.isUsable()) return;
        log.lifecycle().runOrFail(segmentReplacement::cancel);
    }
}
