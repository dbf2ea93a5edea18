package io.millrace.log.segment;

import io.millrace.disk.Disk;
import io.millrace.disk.DiskFile;
import io.millrace.disk.PinnedFile;
import io.millrace.logdir.LogFileNames;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// The files of one segment: knows their current names, opens, renames and deletes them. The file with the
/// records may be kept open.
public final class SegmentFileSet {

    private static final List<String> SEGMENT_SUFFIXES =
            List.of(LogFileNames.LOG_SUFFIX, LogFileNames.OFFSET_INDEX_SUFFIX, LogFileNames.TIME_INDEX_SUFFIX);

    /// Files that belong to the base offset: they remain valid when the segment is replaced by another with the
    /// same base offset.
    private static final List<String> OFFSET_SUFFIXES =
            List.of(LogFileNames.PRODUCER_SNAPSHOT_SUFFIX, LogFileNames.TRANSACTION_INDEX_SUFFIX);

    private final Disk disk;
    private final Path dir;
    private final long baseOffset;
    private String nameSuffix = "";
    private boolean isActive;
    private @Nullable PinnedFile openFile;

    SegmentFileSet(Disk disk, Path dir, long baseOffset) {
        this.disk = disk;
        this.dir = dir;
        this.baseOffset = baseOffset;
    }

    private Path path(String suffix) {
        return LogFileNames.of(dir, baseOffset, OFFSET_SUFFIXES.contains(suffix) ? suffix : suffix + nameSuffix);
    }

    public Path recordFile() {
        return path(LogFileNames.LOG_SUFFIX);
    }

    Path offsetIndexFile() {
        return path(LogFileNames.OFFSET_INDEX_SUFFIX);
    }

    Path timeIndexFile() {
        return path(LogFileNames.TIME_INDEX_SUFFIX);
    }

    /// Its name never changes, so any thread may ask.
    Path transactionIndexFile() {
        return path(LogFileNames.TRANSACTION_INDEX_SUFFIX);
    }

    /// The size of the file with the records.
    int recordBytes() throws IOException {
        return (int) Math.min(Integer.MAX_VALUE, disk.sizeBytes(recordFile()));
    }

    /// All files, including the producer snapshot at the base offset. Some may be missing.
    List<Path> allPaths() {
        return Stream.concat(SEGMENT_SUFFIXES.stream(), OFFSET_SUFFIXES.stream())
                .map(this::path)
                .toList();
    }

    /// Whether both index files exist.
    boolean hasIndexes() {
        return disk.exists(offsetIndexFile()) && disk.exists(timeIndexFile());
    }

    /// Opens the segment for appends: its file will be opened for writing.
    void openForAppends() {
        close();
        isActive = true;
    }

    /// Closes the segment for appends.
    void closeForAppends() {
        isActive = false;
    }

    boolean isActive() {
        return isActive;
    }

    /// The file with the records, which is opened if necessary.
    public PinnedFile openFile() throws IOException {
        var file = openFile;
        if (file == null) {
            file = new PinnedFile(isActive ? disk.openToAppend(recordFile()) : disk.openToRead(recordFile()));
            openFile = file;
        }
        return file;
    }

    /// The file with the records if it is open, else null.
    public @Nullable PinnedFile fileIfOpen() {
        return openFile;
    }

    /// Releases the open file; slices that are still being sent keep it open.
    public void close() {
        if (openFile != null) openFile.unpin();
        openFile = null;
    }

    /// Truncates the records to `bytes`, and syncs that: after a crash the removed batches must not reappear
    /// behind new ones, in this file or the next. Returns the number of bytes removed.
    public long truncateTo(int bytes) throws IOException {
        close();
        long removedBytes = disk.sizeBytes(recordFile()) - bytes;
        if (removedBytes <= 0) return 0;
        try (var file = disk.openToAppend(recordFile())) {
            file.truncate(bytes);
            file.sync();
        }
        return removedBytes;
    }

    /// Writes the bytes between two positions again, over themselves.
    void rewrite(long fromBytes, long toBytes) throws IOException {
        var chunk = ByteBuffer.allocate(DiskFile.PAGE_CACHE_READ_BYTES);
        try (var file = disk.openToAppend(recordFile())) {
            for (long at = fromBytes; at < toBytes; ) {
                file.readFully(chunk.clear().limit((int) Math.min(chunk.capacity(), toBytes - at)), at);
                int length = chunk.position();
                file.write(chunk.flip(), at);
                at += length;
            }
        }
    }

    /// Renames all files for deletion; returns the new names.
    public List<Path> renameForDeletion() throws IOException {
        var renamed = renameReplacedForDeletion();
        renamed.addAll(renameForDeletion(OFFSET_SUFFIXES));
        return renamed;
    }

    /// The same, except for the files that belong to the base offset, because another segment begins there.
    public List<Path> renameReplacedForDeletion() throws IOException {
        close();
        return renameForDeletion(SEGMENT_SUFFIXES);
    }

    private List<Path> renameForDeletion(List<String> suffixes) throws IOException {
        var renamed = new ArrayList<Path>();
        for (var suffix : suffixes) {
            var from = path(suffix);
            if (!disk.exists(from)) continue;
            var to = LogFileNames.of(dir, baseOffset, suffix + LogFileNames.DELETED_SUFFIX);
            disk.rename(from, to);
            renamed.add(to);
        }
        return renamed;
    }

    /// Changes the suffix of the names, without renaming the files.
    void setSuffix(String newSuffix) {
        nameSuffix = newSuffix;
    }

    /// Renames the files of a closed segment to another suffix: the indexes first, which can be rebuilt, then
    /// the records.
    public void rename(String newSuffix) throws IOException {
        close();
        var oldPaths = SEGMENT_SUFFIXES.stream().map(this::path).toList();
        setSuffix(newSuffix);
        for (int i = oldPaths.size() - 1; i >= 0; i--) {
            if (disk.exists(oldPaths.get(i))) disk.rename(oldPaths.get(i), path(SEGMENT_SUFFIXES.get(i)));
        }
    }

    /// Deletes the files of a segment that is not part of the log.
    public void delete() throws IOException {
        close();
        for (var suffix : SEGMENT_SUFFIXES) disk.delete(path(suffix));
    }

    /// Syncs the records and their indexes.
    public void sync() throws IOException {
        for (var suffix : SEGMENT_SUFFIXES) {
            try (var file = disk.openToRead(path(suffix))) {
                file.sync();
            }
        }
    }
}
