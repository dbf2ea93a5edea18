package io.millrace.log.quarantine;

import io.millrace.disk.AtomicTextFile;
import io.millrace.disk.CheckpointFile;
import io.millrace.disk.ChecksummedCheckpointFile;
import io.millrace.disk.TransientDiskException;
import io.millrace.logdir.LogFileNames;
import io.millrace.logdir.PartitionDir;
import io.millrace.model.OffsetRange;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The offset ranges of a log whose records were acknowledged, but are corrupt or missing on the disk. They are
/// not served, and the offsets are not reused. The corrupt bytes are kept in files that end with
/// `.quarantined`. A replica that has the records can restore them.
///
/// Stored in `quarantined-offset-checkpoint`, a line per range. Any thread may read it. The log's loop and the
/// file thread that repairs the log change it, synchronized on this object.
public final class Quarantine {

    public static final String FILE = "quarantined-offset-checkpoint";

    private static final Logger LOG = LoggerFactory.getLogger(Quarantine.class);

    private final PartitionDir partitionDir;
    private volatile List<OffsetRange> ranges;

    private Quarantine(PartitionDir partitionDir, List<OffsetRange> ranges) {
        this.partitionDir = partitionDir;
        this.ranges = ranges;
    }

    /// Reads the file, if it is among `files`, and its backup. If they differ, [DisputedRanges] decides.
    public static Quarantine read(PartitionDir partitionDir, List<String> files) throws IOException {
        var path = partitionDir.file(FILE);
        var backup = ChecksummedCheckpointFile.readIfIntact(partitionDir.disk(), AtomicTextFile.backupOf(path), 2);
        var backedUp = parse(path, backup.orElse(List.of()));
        List<OffsetRange> stored = List.of();
        try {
            List<String[]> entries =
                    files.contains(FILE) ? CheckpointFile.read(partitionDir.disk(), path, 2) : List.of();
            stored = parse(path, entries);
            if (backup.isEmpty() || stored.equals(backedUp)) {
                if (files.contains(FILE)) ChecksummedCheckpointFile.repairBackup(partitionDir.disk(), path, 2, entries);
                return new Quarantine(partitionDir, stored);
            }
        } catch (IOException e) {
            if (backup.isEmpty() || e instanceof TransientDiskException) throw e;
        }
        LOG.warn("{} is missing, corrupt or differs from its backup: the ranges are checked against the log", path);
        var repaired = new Quarantine(partitionDir, List.of());
        repaired.write(new DisputedRanges(partitionDir, files).resolve(stored, backedUp));
        return repaired;
    }

    private static List<OffsetRange> parse(Path path, List<String[]> entries) throws IOException {
        var ranges = new ArrayList<OffsetRange>();
        for (var fields : entries) {
            long first = CheckpointFile.parseNumber(path, fields[0]);
            long end = CheckpointFile.parseNumber(path, fields[1]);
            if (end < first) throw new IOException("%s: a range from %d to %d".formatted(path, first, end));
            ranges.add(new OffsetRange(first, end));
        }
        return List.copyOf(ranges);
    }

    /// The ranges, or parts of them, from `start` on, in ascending order.
    public List<OffsetRange> rangesFrom(long start) {
        return ranges.stream()
                .filter(range -> range.end() > start)
                .map(range -> new OffsetRange(Math.max(start, range.first()), range.end()))
                .toList();
    }

    /// Whether any offset from `start` on is in quarantine.
    public boolean hasAnyFrom(long start) {
        for (var range : ranges) {
            if (range.end() > start) return true;
        }
        return false;
    }

    public boolean contains(long offset) {
        for (var range : ranges) {
            if (range.contains(offset)) return true;
        }
        return false;
    }

    /// The end of the range that contains `offset`; `offset` itself when none does.
    public long endOfRangeAt(long offset) {
        for (var range : ranges) {
            if (range.contains(offset)) return range.end();
        }
        return offset;
    }

    /// The start of the first range after `offset`; `Long.MAX_VALUE` when there is none.
    public long nextRangeAfter(long offset) {
        for (var range : ranges) {
            if (range.first() > offset) return range.first();
        }
        return Long.MAX_VALUE;
    }

    /// `lost` without the offsets at its start that are in quarantine already; all of `lost` if all of it is.
    OffsetRange newPartOf(OffsetRange lost) {
        long first = lost.first();
        for (long next = endOfRangeAt(first); next > first && next < lost.end(); next = endOfRangeAt(first))
            first = next;
        return new OffsetRange(first, lost.end());
    }

    /// Adds a range, and syncs that to the disk.
    public void add(OffsetRange range) throws IOException {
        addAll(List.of(range));
    }

    /// The same for several ranges.
    public synchronized void addAll(List<OffsetRange> lost) throws IOException {
        var fresh = lost.stream()
                .filter(range -> range.count() > 0 && !ranges.contains(range))
                .toList();
        if (fresh.isEmpty()) return;
        var more = new ArrayList<>(ranges);
        more.addAll(fresh);
        write(more);
        for (var range : fresh) partitionDir.metrics().quarantinedOffsets().add(range.count());
    }

    /// The log was truncated to `end`. Returns the quarantine files of ranges that are completely after that,
    /// as [#truncateFromStart] does.
    public synchronized List<Path> truncateFromEnd(long end) throws IOException {
        var kept = new ArrayList<OffsetRange>();
        for (var range : ranges) {
            long last = Math.min(end, range.end());
            if (range.first() < last) kept.add(new OffsetRange(range.first(), last));
        }
        if (kept.equals(ranges)) return List.of();
        var removed = ranges.stream().filter(range -> range.first() >= end).toList();
        write(kept);
        return renameForDeletion(removed);
    }

    /// The log starts at `start`. Returns the quarantine files of ranges that are completely before that,
    /// renamed for deletion.
    public synchronized List<Path> truncateFromStart(long start) throws IOException {
        var removed = ranges.stream().filter(range -> range.end() <= start).toList();
        if (removed.isEmpty()) return List.of();
        write(new ArrayList<>(
                ranges.stream().filter(range -> range.end() > start).toList()));
        return renameForDeletion(removed);
    }

    /// Renames the quarantine files of these ranges for deletion.
    private List<Path> renameForDeletion(List<OffsetRange> removed) throws IOException {
        var files = new ArrayList<Path>();
        for (var range : removed) {
            var file = QuarantineFiles.pathOf(partitionDir, range);
            if (!partitionDir.disk().exists(file)) continue;
            var deleted = file.resolveSibling(file.getFileName() + LogFileNames.DELETED_SUFFIX);
            partitionDir.disk().rename(file, deleted);
            files.add(deleted);
        }
        return files;
    }

    private void write(List<OffsetRange> kept) throws IOException {
        kept.sort(Comparator.comparingLong(OffsetRange::first));
        var lines =
                kept.stream().map(range -> range.first() + " " + range.end()).toList();
        ChecksummedCheckpointFile.replace(partitionDir.disk(), AtomicTextFile.backupOf(partitionDir.file(FILE)), lines);
        CheckpointFile.write(partitionDir.disk(), partitionDir.file(FILE), lines);
        ranges = List.copyOf(kept);
    }
}
