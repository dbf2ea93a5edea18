package io.millrace.log;

import io.millrace.log.compaction.CleaningPlan;
import io.millrace.log.compaction.CompactionBacklog;
import io.millrace.log.compaction.DeleteHorizons;
import io.millrace.log.config.LogConfig;
import io.millrace.log.producer.ProducerStateTable;
import io.millrace.log.segment.ClosedSegment;
import io.millrace.log.segment.Segment;
import io.millrace.logdir.BrokenInvariantException;
import io.millrace.logdir.LogFileNames;
import io.millrace.logdir.PartitionDir;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/// Replaces closed segments of a log by compacted or repaired ones while the log is in use. Only one compaction
/// or repair runs at a time. Belongs to the log's loop, except for [#publish].
///
/// The new files are installed in steps, and recovery can continue after each:
/// 1. They are written with the suffix `.cleaned`, and deleted after a crash.
/// 2. They are synced and renamed to `.swap` ([#publish]). From here on recovery uses them instead of the old
///    files.
/// 3. The old files are renamed to `.deleted`, and the log uses the new segment ([#swapIn]).
/// 4. After a directory sync the new files get their final names ([#completeSwap]). Earlier, a crash could leave a
///    new file beside an old one that it replaces, and recovery would take them for two segments.
///
/// Every other change to closed segments has to call [#cancel] first. That cancels the compaction or repair,
/// and deletes files that recovery would use.
final class SegmentReplacement {

    private final PartitionDir partitionDir;
    private final Segments segments;
    private final ProducerStateTable producerStates;
    private final EpochHistory epochs;

    /// Synchronizes the loop with the file thread that publishes; guards the three fields below.
    private final Object lock = new Object();

    private boolean isInProgress;

    /// The segment that is being repaired; null during a compaction.
    private @Nullable ClosedSegment segmentInRepair;

    private @Nullable Segment publishedSegment;
    private @Nullable Segment swappedInSegment;

    SegmentReplacement(LogComponents components) {
        this.partitionDir = components.partitionDir();
        this.segments = components.segments();
        this.producerStates = components.producers();
        this.epochs = components.epochs();
    }

    /// How much has to be compacted, if only segments before `safeEnd` may be.
    CompactionBacklog backlog(LogConfig config, long startOffset, long safeEnd) {
        if (!config.compaction().isEnabled()) return CompactionBacklog.NONE;
        long nowNs = partitionDir.clock().monotonicNs();
        return CompactionBacklog.of(segments.all(), config, firstDirtyOffset(startOffset), safeEnd, nowNs);
    }

    /// The first offset that is not compacted. A checkpoint from before a truncation is ignored.
    private long firstDirtyOffset(long startOffset) {
        long known = partitionDir.checkpoints().firstDirtyOffset(partitionDir.name());
        long first = Math.max(startOffset, segments.oldest().baseOffset());
        return known > segments.active().baseOffset() ? first : Math.max(first, known);
    }

    /// Starts a compaction; empty when there is nothing to compact, or another one is in progress.
    Optional<CleaningPlan> startCompaction(LogConfig config, long startOffset, long safeEnd, DeleteHorizons horizons) {
        var backlog = backlog(config, startOffset, safeEnd);
        var old = new ArrayList<ClosedSegment>();
        var following = new ArrayList<ClosedSegment>();
        for (var segment : segments.closed()) {
            if (segment.endOffset() > safeEnd) break;
            if (segment.endOffset() <= startOffset) continue;
            if (segment.sizeBytes() == 0) old.clear();
            if (segment.sizeBytes() == 0) continue;
            (segment.endOffset() <= backlog.end() ? old : following).add(segment.toClosedSegment());
        }
        if (old.isEmpty()) return Optional.empty();
        long end = old.getLast().endOffset();
        long minEnd = backlog.firstDirtyOffset() + (horizons.isPurgeDue() ? 0 : 1);
        if (end < minEnd || !tryStart()) return Optional.empty();
        return Optional.of(new CleaningPlan(
                old,
                following,
                backlog.firstDirtyOffset(),
                config,
                producerStates.retriableBatches(),
                epochs.startOffsets(),
                horizons.takeCopied(end)));
    }

    /// Starts a compaction, or an erasure, which counts as a compaction here. False if any is in progress.
    boolean tryStart() {
        synchronized (lock) {
            if (isInProgress) return false;
            isInProgress = true;
            return true;
        }
    }

    /// Whether a compaction is in progress and was not cancelled. Any thread.
    boolean isCompacting() {
        synchronized (lock) {
            return isInProgress && segmentInRepair == null;
        }
    }

    /// Starts the repair of a segment. False while a compaction is in progress, or when the segment is not part
    /// of the log any more.
    boolean startRepair(ClosedSegment corruptSegment) {
        synchronized (lock) {
            if (isInProgress || !segments.areUnchanged(List.of(corruptSegment))) return false;
            isInProgress = true;
            segmentInRepair = corruptSegment;
            return true;
        }
    }

    /// Whether the repair of `corruptSegment` is in progress and was not cancelled. Any thread.
    boolean isRepairing(ClosedSegment corruptSegment) {
        synchronized (lock) {
            return isInProgress && corruptSegment.equals(segmentInRepair);
        }
    }

    /// Gives a compacted segment, which has to be synced, the name by which recovery accepts it. On a file
    /// thread.
    ///
    /// @return false if the compaction was cancelled
    boolean publish(Segment cleaned) throws IOException {
        synchronized (lock) {
            if (!isCompacting()) return false;
            renameToSwap(cleaned);
            return true;
        }
    }

    /// The same for the repaired version of `corruptSegment`. Runs `beforeRename` before; does neither if the
    /// repair was cancelled.
    boolean publish(Segment repaired, ClosedSegment corruptSegment, IoTask beforeRename) throws IOException {
        synchronized (lock) {
            if (!isRepairing(corruptSegment)) return false;
            beforeRename.run();
            renameToSwap(repaired);
            return true;
        }
    }

    /// The transaction index is replaced first. Compaction removes only transactions without records from it,
    /// so the new index is right for the old segments as well. Entries for markers in later segments are
    /// ignored.
    private void renameToSwap(Segment cleaned) throws IOException {
        if (cleaned.transactionIndex().publishReplacement()) partitionDir.disk().syncDirectory(partitionDir.path());
        cleaned.files().rename(LogFileNames.SWAP_SUFFIX);
        publishedSegment = cleaned;
        partitionDir.disk().syncDirectory(partitionDir.path());
    }

    /// Replaces segments by the published one that was made of them.
    ///
    /// @return files that can be deleted; empty if the compaction or repair was cancelled
    Optional<List<Path>> swapIn(List<ClosedSegment> old, Segment cleaned) throws IOException {
        synchronized (lock) {
            if (!isInProgress || publishedSegment != cleaned) return Optional.empty();
            if (!segments.areUnchanged(old))
                throw new BrokenInvariantException("segments %s changed without a call of cancel()".formatted(old));
            publishedSegment = null;
        }
        var removed = new ArrayList<Path>();
        for (var replaced : old) {
            boolean hasSameBase = replaced.baseOffset() == cleaned.baseOffset();
            removed.addAll(
                    hasSameBase
                            ? replaced.segment().files().renameReplacedForDeletion()
                            : replaced.segment().files().renameForDeletion());
        }
        segments.replace(old, cleaned);
        swappedInSegment = cleaned;
        return Optional.of(removed);
    }

    /// Gives the files of the new segment their final names. The directory must have been synced since
    /// [#swapIn].
    void completeSwap() throws IOException {
        if (swappedInSegment != null) swappedInSegment.files().rename("");
        swappedInSegment = null;
    }

    /// Cancels the compaction or repair in progress. Waits for the disk if the new segment is being installed.
    void cancel() throws IOException {
        Segment unusedSegment;
        synchronized (lock) {
            isInProgress = false;
            segmentInRepair = null;
            unusedSegment = publishedSegment;
            publishedSegment = null;
        }
        if (unusedSegment != null) unusedSegment.files().delete();
        if (unusedSegment != null || swappedInSegment != null)
            partitionDir.disk().syncDirectory(partitionDir.path());
        completeSwap();
    }

    /// The log was truncated: what follows `end` will be new, and so not compacted.
    void onTruncated(long end) {
        if (partitionDir.checkpoints().firstDirtyOffset(partitionDir.name()) > end)
            partitionDir.checkpoints().setFirstDirtyOffset(partitionDir.name(), end);
    }
}
