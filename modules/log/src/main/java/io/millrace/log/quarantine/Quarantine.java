package io.millrace.log.quarantine;

import io.millrace.logdir.LogFileNames;
import io.millrace.logdir.PartitionDir;
import io.millrace.model.OffsetRange;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;

/// The offset ranges of a log whose records were acknowledged, but are corrupt or missing on the disk. They are
/// not served, and the offsets are not reused. The corrupt bytes are kept in files that end with
/// `.quarantined`. A replica that has the records can restore them.
///
/// Stored in `quarantined-offset-checkpoint`, a line per range. Any thread may read it. The log's loop and the
/// file thread that repairs the log change it, synchronized on this object.
public final class Quarantine {

    public static final String FILE = "quarantined-offset-checkpoint";

    private final PartitionDir partitionDir;
    private volatile List<OffsetRange> ranges;

    private Quarantine(PartitionDir partitionDir, List<OffsetRange> ranges) {
        this.partitionDir = partitionDir;
        this.ranges = ranges;
    }

    /// For a log that has neither the file nor its backup.
    public static Quarantine empty(PartitionDir partitionDir) {
        return new Quarantine(partitionDir, List.of());
    }

    /// Reads and repairs the file and its backup.
    public static Quarantine read(PartitionDir partitionDir) throws IOException {
        var stored = QuarantineCodec.fileOf(partitionDir).repair().latestOrThrow();
        return new Quarantine(partitionDir, stored.orElse(List.of()));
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
        QuarantineCodec.fileOf(partitionDir).write(kept);
        ranges = List.copyOf(kept);
    }
}
