package io.millrace.log.quarantine;

import io.millrace.disk.DiskFile;
import io.millrace.logdir.LogFileNames;
import io.millrace.logdir.PartitionDir;
import io.millrace.model.OffsetRange;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Copies corrupt bytes of segments to separate files, named after the first lost offset, so that they can be
/// inspected.
public final class QuarantineFiles {

    public static final String SUFFIX = ".quarantined";

    private static final Logger LOG = LoggerFactory.getLogger(QuarantineFiles.class);

    private QuarantineFiles() {}

    /// Copies a corrupt range of `segment` to a file of its own, and syncs that. The caller has to sync the
    /// directory.
    ///
    /// @return the lost offsets, for [Quarantine#add]
    public static OffsetRange copyToQuarantine(
            PartitionDir partitionDir, Quarantine quarantine, Path segment, IntegrityScan.ScannedRange range)
            throws IOException {
        var lost = quarantine.newPartOf(range.offsets());
        LOG.error(
                "{}: {} bytes from position {} are corrupt. The records from offset {} to {} are quarantined and"
                        + " not served",
                segment,
                range.sizeBytes(),
                range.fromBytes(),
                lost.first(),
                lost.end() - 1);
        try (var from = range.source().open();
                var copy = partitionDir.disk().openToAppend(pathOf(partitionDir, lost))) {
            copy.truncate(0);
            copy(from, range, copy);
            copy.sync();
        }
        return lost;
    }

    /// The file for the corrupt bytes of a lost range; it may not exist.
    static Path pathOf(PartitionDir partitionDir, OffsetRange lost) {
        return LogFileNames.of(partitionDir.path(), lost.first(), SUFFIX);
    }

    /// Appends the bytes of a range to another file.
    static void copy(DiskFile from, IntegrityScan.ScannedRange range, DiskFile to) throws IOException {
        copy(from, range.fromBytes(), range.endBytes(), to);
    }

    /// The same for the bytes between two positions.
    public static void copy(DiskFile from, long fromBytes, long endBytes, DiskFile to) throws IOException {
        var chunk = ByteBuffer.allocate(DiskFile.PAGE_CACHE_READ_BYTES);
        for (long position = fromBytes; position < endBytes; position += chunk.limit()) {
            chunk.clear().limit((int) Math.min(chunk.capacity(), endBytes - position));
            from.readFully(chunk, position);
            if (chunk.position() == 0) break;
            to.append(new ByteBuffer[] {chunk.flip()}, 1);
        }
    }
}
