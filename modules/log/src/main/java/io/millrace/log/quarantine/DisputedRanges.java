package io.millrace.log.quarantine;

import io.millrace.log.segment.BatchCursor;
import io.millrace.logdir.LogFileNames;
import io.millrace.logdir.PartitionDir;
import io.millrace.model.OffsetRange;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.NavigableSet;
import java.util.Objects;
import java.util.TreeSet;

/// Decides by the segments which ranges are in [Quarantine] if its file and its backup differ. Either may be out of
/// date, and releases before 0.4 change only the file. Used by the file thread that recovers the log.
///
/// Invariant: a range that only one of the files has never hides an intact batch.
final class DisputedRanges {

    private final PartitionDir partitionDir;
    private final NavigableSet<Long> baseOffsets = new TreeSet<>();

    /// @param files the names of all files in the partition directory
    DisputedRanges(PartitionDir partitionDir, List<String> files) {
        this.partitionDir = partitionDir;
        for (var name : files)
            LogFileNames.parseOffset(name, LogFileNames.LOG_SUFFIX).ifPresent(baseOffsets::add);
    }

    /// The ranges that count. Of two versions of a range, that of the backup counts, because it has a checksum.
    List<OffsetRange> resolve(List<OffsetRange> stored, List<OffsetRange> backedUp) throws IOException {
        var restored = new ArrayList<OffsetRange>();
        for (var range : backedUp) if (!stored.contains(range) && isLost(range)) restored.add(range);
        var resolved = new ArrayList<>(restored);
        for (var range : stored) {
            boolean isRestored =
                    restored.stream().anyMatch(other -> other.first() < range.end() && range.first() < other.end());
            if (backedUp.contains(range) || (!isRestored && isLost(range))) resolved.add(range);
        }
        return resolved;
    }

    /// Whether the range begins before the end of the log, and has no intact batch.
    private boolean isLost(OffsetRange range) throws IOException {
        for (long baseOffset : baseOffsets.tailSet(Objects.requireNonNullElse(baseOffsets.floor(range.first()), 0L))) {
            if (baseOffset >= range.end()) return true;
            try (var file = partitionDir
                    .disk()
                    .openToRead(LogFileNames.of(partitionDir.path(), baseOffset, LogFileNames.LOG_SUFFIX))) {
                var cursor = BatchCursor.contents(file, 0, file.sizeBytes(), baseOffset);
                while (cursor.next()) {
                    if (cursor.header().baseOffset() >= range.end()) return true;
                    if (cursor.nextOffset() > range.first() && cursor.crcMatches()) return false;
                }
            }
        }
        return range.first() < partitionDir.checkpoints().durablePoint(partitionDir.name());
    }
}
