package io.millrace.log;

import io.millrace.logdir.PartitionDir;
import io.millrace.model.OffsetRange;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;

/// What the [LogScrubber] may do with a log: read its closed segments, and replace a corrupt one by a repaired
/// one. Belongs to the log's loop, except where noted.
final class RepairableLog {

    private final Log log;
    private final PartitionDir partitionDir;
    private final SegmentReplacement segmentReplacement;
    private final Segments segments;
    private final Quarantine quarantine;

    RepairableLog(Log log, LogComponents components, SegmentReplacement segmentReplacement) {
        this.log = log;
        this.partitionDir = components.partitionDir();
        this.segmentReplacement = segmentReplacement;
        this.segments = components.segments();
        this.quarantine = components.quarantine();
    }

    /// The first closed segment with records from `offset` on, if all of it is on the disk.
    Optional<ClosedSegment> nextClosedSegment(long offset) {
        long from = Math.max(offset, log.startOffset());
        long safeEnd = Math.min(log.writtenEnd(), partitionDir.checkpoints().writtenRecoveryPoint(partitionDir.name()));
        for (var segment : segments.closed()) {
            if (segment.endOffset() > safeEnd) break;
            if (segment.endOffset() > from && segment.sizeBytes() > 0) return Optional.of(segment.toClosedSegment());
        }
        return Optional.empty();
    }

    /// Closes the active segment, so that its records can be verified, too.
    void closeActiveSegment() throws IOException {
        if (segments.active().endOffset() > segments.active().baseOffset()) log.roll();
    }

    /// Whether all closed segments are on the disk, so that they can be verified.
    boolean areClosedSegmentsSynced() {
        return partitionDir.checkpoints().writtenRecoveryPoint(partitionDir.name())
                >= segments.active().baseOffset();
    }

    /// Whether a closed segment is part of the log, and unchanged.
    boolean contains(ClosedSegment segment) {
        return log.isUsable() && segments.areUnchanged(List.of(segment));
    }

    /// Starts the repair of a closed segment; false while the log is being compacted. Has to be followed by
    /// [#endRepair].
    boolean startRepair(ClosedSegment corruptSegment) {
        return log.isUsable() && segmentReplacement.startRepair(corruptSegment);
    }

    /// Whether the repair is in progress and was not cancelled. Any thread.
    boolean isRepairing(ClosedSegment corruptSegment) {
        return log.isUsable() && segmentReplacement.isRepairing(corruptSegment);
    }

    /// Copies a corrupt range to a quarantine file. On a file thread.
    ///
    /// @return the lost offsets
    OffsetRange copyToQuarantine(Path segment, IntegrityScan.ScannedRange range) throws IOException {
        return QuarantineFiles.copyToQuarantine(partitionDir, quarantine, segment, range);
    }

    /// Puts `lost` into quarantine, then gives the repaired segment, which has to be synced, the name by which
    /// recovery accepts it. On a file thread.
    ///
    /// @return false if the repair was cancelled
    boolean publish(Segment repaired, ClosedSegment corruptSegment, List<OffsetRange> lost) throws IOException {
        return segmentReplacement.publish(repaired, corruptSegment, () -> quarantine.addAll(lost));
    }

    /// Replaces the corrupt segment by the repaired one, unless that was cancelled.
    void swapIn(ClosedSegment corruptSegment, Segment repaired) throws IOException {
        log.cleanableLog().swapIn(List.of(corruptSegment), repaired);
    }

    /// Completes [#swapIn], after the directory was synced.
    void completeSwap() throws IOException {
        log.cleanableLog().completeSwap();
    }

    /// Ends the repair, whether it succeeded or not.
    void endRepair(ClosedSegment corruptSegment) throws IOException {
        if (isRepairing(corruptSegment)) log.cleanableLog().endCompaction();
    }

    PartitionDir partitionDir() {
        return partitionDir;
    }

    int indexIntervalBytes() {
        return log.config().indexIntervalBytes();
    }
}
