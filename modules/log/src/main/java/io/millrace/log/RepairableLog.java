package io.millrace.log;

import io.millrace.log.quarantine.IntegrityScan;
import io.millrace.log.quarantine.Quarantine;
import io.millrace.log.quarantine.QuarantineFiles;
import io.millrace.log.segment.ClosedSegment;
import io.millrace.log.segment.Segment;
import io.millrace.logdir.PartitionDir;
import io.millrace.model.OffsetRange;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;

/// What the `LogScrubber` may do with a log: read its closed segments, and replace a corrupt one by a repaired
/// one. Belongs to the log's loop, except where noted.
public final class RepairableLog {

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
    public Optional<ClosedSegment> nextClosedSegment(long offset) {
        long from = Math.max(offset, log.startOffset());
        long safeEnd = Math.min(log.writtenEnd(), partitionDir.checkpoints().writtenRecoveryPoint(partitionDir.name()));
        for (var segment : segments.closed()) {
            if (segment.endOffset() > safeEnd) break;
            if (segment.endOffset() > from && segment.sizeBytes() > 0) return Optional.of(segment.toClosedSegment());
        }
        return Optional.empty();
    }

    /// Closes the active segment, so that its records can be verified, too.
    public void closeActiveSegment() throws IOException {
        if (segments.active().endOffset() > segments.active().baseOffset()) log.roll();
    }

    /// Whether all closed segments are on the disk, so that they can be verified.
    public boolean areClosedSegmentsSynced() {
        return partitionDir.checkpoints().writtenRecoveryPoint(partitionDir.name())
                >= segments.active().baseOffset();
    }

    /// Whether a closed segment is part of the log, and unchanged.
    public boolean contains(ClosedSegment segment) {
        return log.isUsable() && segments.areUnchanged(List.of(segment));
    }

    /// Starts the repair of a closed segment; false while the log is being compacted. Has to be followed by
    /// [#endRepair].
    public boolean startRepair(ClosedSegment corruptSegment) {
        return log.isUsable() && segmentReplacement.startRepair(corruptSegment);
    }

    /// Whether the repair is in progress and was not cancelled. Any thread.
    public boolean isRepairing(ClosedSegment corruptSegment) {
        return log.isUsable() && segmentReplacement.isRepairing(corruptSegment);
    }

    /// Copies a corrupt range to a quarantine file. On a file thread.
    ///
    /// @return the lost offsets
    public OffsetRange copyToQuarantine(Path segment, IntegrityScan.ScannedRange range) throws IOException {
        return QuarantineFiles.copyToQuarantine(partitionDir, quarantine, segment, range);
    }

    /// Puts `lost` into quarantine, then gives the repaired segment, which has to be synced, the name by which
    /// recovery accepts it. On a file thread.
    ///
    /// @return false if the repair was cancelled
    public boolean publish(Segment repaired, ClosedSegment corruptSegment, List<OffsetRange> lost) throws IOException {
        return segmentReplacement.publish(repaired, corruptSegment, () -> quarantine.addAll(lost));
    }

    /// Replaces the corrupt segment by the repaired one, unless that was cancelled.
    public void swapIn(ClosedSegment corruptSegment, Segment repaired) throws IOException {
        log.cleanableLog().swapIn(List.of(corruptSegment), repaired, false);
    }

    /// Completes [#swapIn], after the directory was synced.
    public void completeSwap() throws IOException {
        log.cleanableLog().completeSwap();
    }

    /// Ends the repair, whether it succeeded or not.
    public void endRepair(ClosedSegment corruptSegment) throws IOException {
        if (isRepairing(corruptSegment)) log.cleanableLog().endCompaction();
    }

    public PartitionDir partitionDir() {
        return partitionDir;
    }

    public int indexIntervalBytes() {
        return log.config().indexIntervalBytes();
    }
}
