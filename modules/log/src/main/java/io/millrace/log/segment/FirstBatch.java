package io.millrace.log.segment;

import io.millrace.disk.AtomicTextFile;
import io.millrace.disk.BadSectorException;
import io.millrace.disk.TransientDiskException;
import io.millrace.logdir.LogFileNames;
import io.millrace.logdir.PartitionDir;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Ties the segment at offset 0 to its log. That segment has the same name in every log, and usually the same
/// leader epoch, so replication cannot tell if a copy has put the segment of another topic in its place.
///
/// The file `topic-id.*` keeps the leader epoch and the checksum of the batch at offset 0. The methods block.
public record FirstBatch(int epoch, int crc) {

    /// The two numbers, and then their complements, which show damage.
    private static final int FILE_BYTES = 4 * Integer.BYTES;

    private static final String SEGMENT = LogFileNames.name(0, LogFileNames.LOG_SUFFIX);
    private static final Logger LOG = LoggerFactory.getLogger(FirstBatch.class);

    /// Renames the first segment if it begins with another batch. Recovery then finds its records missing.
    /// Takes and returns the names in the directory.
    public static List<String> setAsideIfForeign(PartitionDir dir, List<String> files) throws IOException {
        if (!files.contains(SEGMENT) || dir.checkpoints().recoveryPoint(dir.name()) <= 0) return files;
        var saved = readSaved(dir);
        if (saved == null) return files;
        var found = readFromSegment(dir, saved);
        // an earlier release may have truncated the log, and continued it in another epoch
        if (found == null || found.epoch != saved.epoch || found.crc == saved.crc) return files;
        var kept = LogFileNames.of(dir.path(), 0, ".%08x%s".formatted(found.crc, LogFileNames.TRUNCATED_SUFFIX));
        LOG.error("""
                {} does not begin with the batch that this node has written, and is set aside as {}. \
                See "Damaged files" in docs/reference/storage.md""", dir.file(SEGMENT), kept);
        dir.disk().rename(dir.file(SEGMENT), kept);
        dir.disk().syncDirectory(dir.path());
        return dir.disk().list(dir.path());
    }

    /// Called after a recovery. The file is empty if an earlier release has written the log, or may be damaged.
    public static void saveIfMissing(PartitionDir dir) throws IOException {
        if (readSaved(dir) == null) save(dir);
    }

    /// Called before the recovery point leaves 0, which it does again after a truncation of the first batch.
    public static void save(PartitionDir dir) throws IOException {
        // the new content may be lost, but the old content must not stay or come back
        if (savedBytes(dir) > 0) {
            try (var file = dir.disk().openToAppend(path(dir))) {
                file.truncate(0);
                file.sync();
            }
        }
        try {
            var batch = readFromSegment(dir, null);
            if (batch != null) AtomicTextFile.overwrite(dir.disk(), path(dir), batch.encode());
        } catch (TransientDiskException e) {
            // retention frees space only in a log that can be flushed
            LOG.debug("the first batch of {} is not saved", dir.path(), e);
        }
    }

    /// Null if the batch is missing or corrupt, or if compaction has changed it.
    ///
    /// @param expected a batch whose records need not be read
    private static @Nullable FirstBatch readFromSegment(PartitionDir dir, @Nullable FirstBatch expected)
            throws IOException {
        try (var file = dir.disk().openToRead(dir.file(SEGMENT))) {
            var cursor = BatchCursor.headers(file, 0, file.sizeBytes(), 0);
            if (!cursor.next()) return null;
            var header = cursor.header();
            var found = new FirstBatch(header.partitionLeaderEpoch(), header.crc());
            boolean isOriginal = header.recordCount() == header.endOffset() && !header.hasDeleteHorizon();
            return isOriginal && (found.equals(expected) || cursor.crcMatches()) ? found : null;
        } catch (NoSuchFileException | BadSectorException _) {
            return null;
        }
    }

    /// Null if nothing is saved, or the file is damaged.
    private static @Nullable FirstBatch readSaved(PartitionDir dir) throws IOException {
        if (savedBytes(dir) != FILE_BYTES) return null;
        try {
            var bytes = AtomicTextFile.readBytes(dir.disk(), path(dir));
            var saved = new FirstBatch(bytes.getInt(0), bytes.getInt(Integer.BYTES));
            return saved.encode().equals(bytes) ? saved : null;
        } catch (BadSectorException _) {
            return null;
        }
    }

    private ByteBuffer encode() {
        return ByteBuffer.allocate(FILE_BYTES)
                .putInt(epoch)
                .putInt(crc)
                .putInt(~epoch)
                .putInt(~crc)
                .flip();
    }

    private static long savedBytes(PartitionDir dir) throws IOException {
        return dir.disk().exists(path(dir)) ? dir.disk().sizeBytes(path(dir)) : 0;
    }

    private static Path path(PartitionDir dir) {
        return dir.file(LogFileNames.TOPIC_ID_PREFIX + dir.topicId());
    }
}
