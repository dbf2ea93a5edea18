package io.millrace.log.index;

import io.millrace.disk.AtomicTextFile;
import io.millrace.disk.Disk;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.List;

/// State derived from the records of the active segment up to some offset: the producer snapshot and the new
/// index entries. The loop captures it; the sync thread writes it. It is void once the segment is closed, since
/// closing writes this state, and once the log is truncated.
///
/// Writing is idempotent and may overlap with writes of the loop: both write the same entries to the same
/// positions of an index, and a snapshot is renamed to its final name once it is complete.
///
/// @param snapshotFile     the producer snapshot file; written only if it does not exist
/// @param producerSnapshot the content of the snapshot
/// @param indexTails       the entries that the index files do not hold yet
public record DerivedState(Path snapshotFile, ByteBuffer producerSnapshot, List<IndexTail> indexTails) {

    /// The newest entries of an index, and their position in its file.
    public record IndexTail(Path file, long positionBytes, ByteBuffer entries) {}

    /// Writes everything. Returns false if the snapshot already existed.
    public boolean write(Disk disk) throws IOException {
        for (var tail : indexTails) {
            try (var file = disk.openToAppend(tail.file())) {
                file.write(tail.entries().duplicate(), tail.positionBytes());
            }
        }
        if (disk.exists(snapshotFile)) return false;
        var unfinished = snapshotFile.resolveSibling(snapshotFile.getFileName() + AtomicTextFile.TEMPORARY_SUFFIX);
        AtomicTextFile.overwrite(disk, unfinished, producerSnapshot.duplicate());
        disk.rename(unfinished, snapshotFile);
        return true;
    }
}
