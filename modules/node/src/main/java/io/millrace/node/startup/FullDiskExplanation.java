package io.millrace.node.startup;

import io.millrace.disk.DiskFullException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.List;

/// Explains a start that failed because a disk is full. The original message has only what could not be written,
/// which differs from start to start.
public final class FullDiskExplanation {

    /// What a node needs to start: a segment and a snapshot of the metadata log, and checkpoints.
    public static final long START_BYTES = 16 << 20;

    private static final long MIB = 1 << 20;

    private FullDiskExplanation() {}

    /// Returns a failure that names the full disk and how much space to free, or `failure` if it has another
    /// reason.
    ///
    /// @param dirs        the log directories; they need not exist
    /// @param neededBytes the free space that a disk needs for the start
    public static StartupException explain(List<Path> dirs, StartupException failure, long neededBytes) {
        if (!DiskFullException.isCauseOf(failure)) return failure;
        for (var dir : dirs) {
            try {
                long missingBytes = neededBytes - freeBytes(dir);
                if (missingBytes > 0)
                    return new StartupException(
                            "the disk of %s is full: free at least %d MiB on it, and start again; do not delete files in this directory"
                                    .formatted(dir, Math.ceilDiv(missingBytes, MIB)),
                            failure);
            } catch (IOException e) {
                failure.addSuppressed(e);
            }
        }
        return failure;
    }

    private static long freeBytes(Path dir) throws IOException {
        for (var path = dir.toAbsolutePath(); path != null; path = path.getParent()) {
            if (Files.exists(path)) return Files.getFileStore(path).getUsableSpace();
        }
        throw new NoSuchFileException(dir.toString());
    }
}
