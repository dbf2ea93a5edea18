package io.millrace.log.quarantine;

import io.millrace.logdir.LogFileNames;
import io.millrace.logdir.PartitionDir;
import io.millrace.model.OffsetRange;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;

/// Removes corrupt batches from a segment during log recovery, so that the rest can be used. The corrupt bytes
/// are kept in separate files ([QuarantineFiles]), their offsets are added to [Quarantine], and the segment is
/// rewritten without them. It can be interrupted at any step and repeated. For an open log, see
/// `OnlineSegmentRepair`.
public final class OfflineSegmentRepair {

    private static final String REPAIRED_SUFFIX = ".mended.tmp";

    /// The indexes of a segment have room for this many offsets.
    private static final long MAX_OFFSETS = Integer.MAX_VALUE + 1L;

    private final PartitionDir partitionDir;
    private final Quarantine quarantine;
    private final Path path;
    private final long baseOffset;
    private final long nextBaseOffset;
    private final long durablePoint;

    /// @param baseOffset     of the segment
    /// @param nextBaseOffset base offset of the next segment; `Long.MAX_VALUE` if there is none
    /// @param durablePoint   records before this offset were acknowledged
    public OfflineSegmentRepair(
            PartitionDir partitionDir, Quarantine quarantine, long baseOffset, long nextBaseOffset, long durablePoint) {
        this.partitionDir = partitionDir;
        this.quarantine = quarantine;
        this.path = LogFileNames.of(partitionDir.path(), baseOffset, LogFileNames.LOG_SUFFIX);
        this.baseOffset = baseOffset;
        this.nextBaseOffset = nextBaseOffset;
        this.durablePoint = durablePoint;
    }

    /// Reads the whole segment, and quarantines corrupt batches. Blocks.
    ///
    /// @return whether there were any
    public boolean run() throws IOException {
        IntegrityScan.Source source = () -> partitionDir.disk().openToRead(path);
        var offsets = new OffsetRange(baseOffset, Math.min(nextBaseOffset, baseOffset + MAX_OFFSETS));
        var ranges = new IntegrityScan(source, 0, partitionDir.disk().sizeBytes(path), offsets, durablePoint).scanAll();
        if (ranges.stream().allMatch(IntegrityScan.ScannedRange::isValid)) return false;
        for (var range : ranges) {
            if (!range.isValid())
                quarantine.add(QuarantineFiles.copyToQuarantine(partitionDir, quarantine, path, range));
        }
        writeValidRanges(source, ranges);
        for (var suffix : List.of(LogFileNames.OFFSET_INDEX_SUFFIX, LogFileNames.TIME_INDEX_SUFFIX)) {
            partitionDir.disk().delete(LogFileNames.of(partitionDir.path(), baseOffset, suffix));
        }
        partitionDir.disk().rename(partitionDir.file(path.getFileName() + REPAIRED_SUFFIX), path);
        partitionDir.disk().syncDirectory(partitionDir.path());
        return true;
    }

    private void writeValidRanges(IntegrityScan.Source source, List<IntegrityScan.ScannedRange> ranges)
            throws IOException {
        try (var file = source.open();
                var repaired =
                        partitionDir.disk().openToAppend(partitionDir.file(path.getFileName() + REPAIRED_SUFFIX))) {
            repaired.truncate(0);
            for (var range : ranges) {
                if (range.isValid()) QuarantineFiles.copy(file, range, repaired);
            }
            repaired.sync();
        }
    }
}
