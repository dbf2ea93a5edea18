package io.millrace.log.segment;

import io.millrace.disk.ChecksummedCheckpointFile;
import io.millrace.disk.TransientDiskException;
import io.millrace.logdir.LogFileNames;
import io.millrace.logdir.PartitionDir;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Stores a [SegmentTable] in a partition directory: its base in a checkpoint file, and its recent rows in a second
/// file, whose name ends with `.recent`. One thread at a time.
///
/// The first line of the second file has a checksum of the first file, and the range of its rows that still count.
/// If the second file is missing or belongs to another base, the base counts alone. That is an earlier table, so the
/// reader has to cope with a checkpoint that is out of date. Releases before 0.6 read only the base.
public final class SegmentTableFile<R extends SegmentTable.Row> {

    private static final int HEADER_FIELDS = 3;

    private final PartitionDir partitionDir;
    private final String name;
    private final int fields;
    private final boolean isSynced;

    /// A table whose base is in the first file; null if that is not known.
    private @Nullable SegmentTable<R> withWrittenBase;

    private String baseChecksum = "";

    /// The log's loop reads it while another thread may write the files.
    private volatile boolean mayHaveRecentFile;

    /// @param fields   of a row, at least three
    /// @param isSynced whether a write waits until it is on the disk
    /// @param files    the names of the files in the partition directory
    public SegmentTableFile(PartitionDir partitionDir, String name, int fields, boolean isSynced, List<String> files) {
        this.partitionDir = partitionDir;
        this.name = name;
        this.fields = fields;
        this.isSynced = isSynced;
        this.mayHaveRecentFile = files.contains(recentName());
    }

    /// The fields of each row; none if the checkpoint is missing or corrupt.
    public List<String[]> read() throws TransientDiskException {
        var base = readRows(name);
        var recent = mayHaveRecentFile ? readRows(recentName()) : List.<String[]>of();
        if (recent.isEmpty()) return base;
        var header = recent.getFirst();
        if (!header[0].equals(
                checksum(base.stream().map(row -> String.join(" ", row)).toList()))) return base;
        var rows = new ArrayList<>(base.subList(Integer.parseInt(header[1]), Integer.parseInt(header[2])));
        rows.addAll(recent.subList(1, recent.size()));
        return rows;
    }

    private List<String[]> readRows(String fileName) throws TransientDiskException {
        return ChecksummedCheckpointFile.readIfIntact(partitionDir.disk(), partitionDir.file(fileName), fields)
                .orElse(List.of());
    }

    /// Writes the recent rows, and the base if it has changed.
    public void write(SegmentTable<R> table) throws IOException {
        if (withWrittenBase == null || !table.sharesBaseWith(withWrittenBase)) {
            withWrittenBase = null;
            var lines = table.base().stream().map(SegmentTable.Row::format).toList();
            replace(name, lines);
            baseChecksum = checksum(lines);
            withWrittenBase = table;
        }
        if (table.isSplit()) writeRecent(table);
        else if (deleteRecent() && isSynced) partitionDir.disk().syncDirectory(partitionDir.path());
    }

    private void writeRecent(SegmentTable<R> table) throws IOException {
        var lines = new ArrayList<String>();
        var padding = " -".repeat(fields - HEADER_FIELDS);
        lines.add(baseChecksum + " " + table.firstBaseRow() + " " + table.endBaseRow() + padding);
        for (var row : table.recent()) lines.add(row.format());
        mayHaveRecentFile = true;
        replace(recentName(), lines);
    }

    /// Whether a part of the table may be in the second file.
    public boolean isSplit() {
        return mayHaveRecentFile;
    }

    public void delete() throws IOException {
        withWrittenBase = null;
        partitionDir.disk().delete(partitionDir.file(name));
        deleteRecent();
    }

    private boolean deleteRecent() throws IOException {
        if (!mayHaveRecentFile) return false;
        partitionDir.disk().delete(partitionDir.file(recentName()));
        mayHaveRecentFile = false;
        return true;
    }

    private void replace(String fileName, List<String> lines) throws IOException {
        var path = partitionDir.file(fileName);
        if (isSynced) ChecksummedCheckpointFile.replace(partitionDir.disk(), path, lines);
        else ChecksummedCheckpointFile.replaceWithoutSync(partitionDir.disk(), path, lines);
    }

    private String recentName() {
        return name + LogFileNames.RECENT_SUFFIX;
    }

    private static String checksum(List<String> lines) {
        return ChecksummedCheckpointFile.checksum(String.join("\n", lines));
    }

    @Override
    public String toString() {
        return partitionDir.file(name).toString();
    }
}
