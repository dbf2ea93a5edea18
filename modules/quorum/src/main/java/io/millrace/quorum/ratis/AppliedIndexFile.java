package io.millrace.quorum.ratis;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The file `applied-index` of a Raft group: the index of an entry that this voter has applied, and its
/// complement as a check. Nothing else shows that the end of the log was deleted, or replaced by an earlier
/// version.
///
/// It is written after the entry is on the disk, and not synced. So the index can be too low, but never too
/// high.
record AppliedIndexFile(Path path) {

    private static final int BYTES = 2 * Long.BYTES;
    private static final Logger LOG = LoggerFactory.getLogger(AppliedIndexFile.class);

    static AppliedIndexFile in(Path groupDir) {
        return new AppliedIndexFile(groupDir.resolve("applied-index"));
    }

    static AppliedIndexFile beside(Path metadataDir) {
        return new AppliedIndexFile(metadataDir.resolveSibling("applied-metadata-index"));
    }

    /// The index; -1 if the file is missing or corrupt.
    long read() throws IOException {
        if (!Files.exists(path)) return -1;
        var bytes = ByteBuffer.wrap(Files.readAllBytes(path));
        return bytes.limit() == BYTES && bytes.getLong(0) == ~bytes.getLong(Long.BYTES) ? bytes.getLong(0) : -1;
    }

    void write(long index) {
        try {
            var bytes = ByteBuffer.allocate(BYTES).putLong(index).putLong(~index);
            Files.write(path, bytes.array(), StandardOpenOption.CREATE, StandardOpenOption.WRITE);
        } catch (IOException e) {
            LOG.debug("{} keeps a lower index", path, e);
        }
    }
}
