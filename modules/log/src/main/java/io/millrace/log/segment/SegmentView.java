package io.millrace.log.segment;

import io.millrace.disk.Disk;
import io.millrace.disk.DiskFile;
import io.millrace.log.index.OffsetIndex;
import io.millrace.log.index.TimeIndex;
import io.millrace.logdir.LogFileNames;
import io.millrace.model.record.RecordBatch;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// A snapshot of a segment for a lookup on another thread, which opens the file itself.
///
/// @param path        the segment's file; it may have been deleted by the time it is opened
/// @param baseOffset  its first offset
/// @param endOffset   one past its last offset
/// @param limitBytes  how many bytes of the file were written
/// @param isClosed    whether the segment is closed, so that the time index has its last entry
/// @param offsetIndex a private copy of its offset index
/// @param timeIndex   a private copy of its time index
public record SegmentView(
        Disk disk,
        Path path,
        long baseOffset,
        long endOffset,
        int limitBytes,
        boolean isClosed,
        OffsetIndex offsetIndex,
        TimeIndex timeIndex) {

    private static final Logger LOG = LoggerFactory.getLogger(SegmentView.class);

    /// Opens the file. If the segment was deleted or replaced since, the file is still there under another name
    /// for a while.
    ///
    /// @throws NoSuchFileException when it was deleted
    public DiskFile open() throws IOException {
        if (!isClosed) return disk.openToRead(path);
        for (var candidate : possiblePaths()) {
            var file = openIfPresent(candidate);
            if (file != null) return file;
        }
        throw new NoSuchFileException(path.toString());
    }

    /// Null when the file does not have this name, or has lost it.
    private @Nullable DiskFile openIfPresent(Path candidate) throws IOException {
        if (!disk.exists(candidate)) return null;
        try {
            var file = disk.openToRead(candidate);
            if (file.sizeBytes() == limitBytes) return file;
            file.close();
        } catch (NoSuchFileException e) {
            LOG.debug("{} was just renamed", candidate, e);
        }
        return null;
    }

    /// The names that the file gets, in order: if a rename happens during the search, the new name is tried
    /// next.
    private List<Path> possiblePaths() {
        var name = String.valueOf(path.getFileName());
        var finalPath = name.endsWith(LogFileNames.SWAP_SUFFIX)
                ? path.resolveSibling(name.substring(0, name.length() - LogFileNames.SWAP_SUFFIX.length()))
                : path;
        return List.of(
                path, finalPath, finalPath.resolveSibling(finalPath.getFileName() + LogFileNames.DELETED_SUFFIX));
    }

    /// A cursor positioned at or before the batch that contains `offset`; at the start of the segment when the
    /// index cannot be used.
    public BatchCursor cursorAtOrBefore(DiskFile file, long offset) throws IOException {
        int from = 0;
        if (disk.exists(offsetIndex.path())) {
            int entry = offsetIndex.floorEntry(offset);
            if (entry >= 0) from = offsetIndex.positionBytes(entry);
            if (from != 0 && !hasBatchAt(file, from, offsetIndex.offset(entry))) from = 0;
        }
        return BatchCursor.headers(file, from, limitBytes, baseOffset);
    }

    /// Whether a batch that ends with `lastOffset` begins at `position`. Not if the index belongs to another
    /// file.
    boolean hasBatchAt(DiskFile file, int position, long lastOffset) throws IOException {
        if (position <= 0 || position >= limitBytes) return false;
        var cursor = BatchCursor.headers(file, position, limitBytes, baseOffset);
        return cursor.next() && cursor.header().lastOffset() == lastOffset;
    }

    /// Whether an entry of the time index names a batch, and the largest timestamp in it. The index has no checksums.
    public boolean isTimeEntryRight(DiskFile file, int entry) throws IOException {
        long offset = timeIndex.offset(entry);
        var cursor = cursorAtOrBefore(file, offset);
        while (cursor.next()) {
            var batch = cursor.header();
            if (batch.lastOffset() >= offset)
                return batch.lastOffset() == offset && batch.maxTimestampMs() == timeIndex.timestampMs(entry);
        }
        return false;
    }

    /// Reads the whole current batch of a cursor, and verifies it.
    public static RecordBatch readBatch(DiskFile file, BatchCursor cursor) throws IOException {
        var bytes = ByteBuffer.allocate(cursor.header().sizeBytes());
        file.readFully(bytes, cursor.positionBytes());
        var batch = new RecordBatch(bytes.flip(), 0);
        if (bytes.limit() < batch.sizeBytes() || batch.computeCrc() != batch.crc()) {
            throw new IOException("corrupt batch at offset " + cursor.header().baseOffset());
        }
        return batch;
    }

    /// Whether the last entry of the time index is the segment's largest timestamp. A power failure can cost the
    /// index its last entries, so the last batches are compared with it.
    public boolean hasMaxTimestamp(DiskFile file) throws IOException {
        if (!isClosed || timeIndex.count() == 0 || !disk.exists(timeIndex.path())) return false;
        if (timeIndex.lastTimestampMs() == 0) return false; // a power failure leaves zeros for an unsynced entry
        long offset = timeIndex.readLastOffset();
        if (offset < baseOffset || offset >= endOffset) return false;
        if (offset == endOffset - 1) return true;
        var cursor = cursorAtOrBefore(file, endOffset - 1);
        while (cursor.next()) {
            if (cursor.header().maxTimestampMs() > timeIndex.lastTimestampMs()) return false;
        }
        return true;
    }
}
