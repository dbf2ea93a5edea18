package io.millrace.log.quarantine;

import io.millrace.disk.CheckpointFile;
import io.millrace.disk.ChecksummedCheckpointFile;
import io.millrace.disk.Disk;
import io.millrace.disk.RedundantFile;
import io.millrace.log.segment.BatchCursor;
import io.millrace.logdir.LogFileNames;
import io.millrace.logdir.PartitionDir;
import io.millrace.model.OffsetRange;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.Optional;

/// The format of the [Quarantine] on the disk; only the backup has checksums. If the copies differ, the segments
/// decide: either may be out of date, and releases before 0.4 change only the file.
///
/// Invariant: a range that only one of the files has never hides an intact batch.
record QuarantineCodec(PartitionDir partitionDir) implements RedundantFile.Codec<List<OffsetRange>> {

    static RedundantFile<List<OffsetRange>> fileOf(PartitionDir dir) {
        return new RedundantFile<>(dir.disk(), dir.file(Quarantine.FILE), new QuarantineCodec(dir));
    }

    @Override
    public List<OffsetRange> read(Disk disk, Path copy, boolean isBackup) throws IOException {
        var ranges = new ArrayList<OffsetRange>();
        var entries = isBackup ? ChecksummedCheckpointFile.read(disk, copy, 2) : CheckpointFile.read(disk, copy, 2);
        for (var fields : entries) {
            long first = CheckpointFile.parseNumber(copy, fields[0]);
            long end = CheckpointFile.parseNumber(copy, fields[1]);
            if (end < first) throw new IOException("%s: a range from %d to %d".formatted(copy, first, end));
            ranges.add(new OffsetRange(first, end));
        }
        return ranges;
    }

    @Override
    public void write(Disk disk, Path copy, boolean isBackup, List<OffsetRange> ranges) throws IOException {
        var lines =
                ranges.stream().map(range -> range.first() + " " + range.end()).toList();
        if (isBackup) ChecksummedCheckpointFile.replace(disk, copy, lines);
        else CheckpointFile.write(disk, copy, lines);
    }

    @Override
    public boolean isBackupFirst() {
        return true;
    }

    /// Of two versions of a range, that of the backup counts, because it has a checksum.
    @Override
    public List<OffsetRange> choose(Optional<List<OffsetRange>> file, List<OffsetRange> backedUp) throws IOException {
        var stored = file.orElse(List.of());
        var restored = new ArrayList<OffsetRange>();
        for (var range : backedUp) if (!stored.contains(range) && isLost(range)) restored.add(range);
        var resolved = new ArrayList<>(restored);
        for (var range : stored) {
            boolean isRestored =
                    restored.stream().anyMatch(other -> other.first() < range.end() && range.first() < other.end());
            if (backedUp.contains(range) || (!isRestored && isLost(range))) resolved.add(range);
        }
        resolved.sort(Comparator.comparingLong(OffsetRange::first));
        return resolved;
    }

    /// Whether the range begins before the end of the log, and has no intact batch.
    private boolean isLost(OffsetRange range) throws IOException {
        var baseOffsets =
                LogFileNames.offsetsOf(partitionDir.disk().list(partitionDir.path()), LogFileNames.LOG_SUFFIX);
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
