package io.millrace.log.recovery;

import io.millrace.disk.Disk;
import io.millrace.log.index.RunningChecksum;
import io.millrace.logdir.DormantEntry;
import io.millrace.logdir.LogFileNames;
import java.io.IOException;
import java.nio.file.Path;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// A hash of the names in a partition directory, and of the sizes and modification times of its segments. It shows
/// whether the summary of a dormant log still describes the files. The methods block.
public final class PartitionFingerprint {

    private static final Logger LOG = LoggerFactory.getLogger(PartitionFingerprint.class);

    private PartitionFingerprint() {}

    /// Opens the segments, so a replica that may not read its records does not count as in sync.
    public static long of(Disk disk, Path dir) throws IOException {
        long hash = 0;
        for (var name : disk.list(dir)) {
            if (name.endsWith(LogFileNames.DELETED_SUFFIX) || name.startsWith(LogFileNames.APPEND_TIME_CHECKPOINT))
                continue;
            hash = RunningChecksum.add(hash, name.hashCode(), name.length());
            if (!name.endsWith(LogFileNames.LOG_SUFFIX)) continue;
            try (var segment = disk.openToRead(dir.resolve(name))) {
                hash = RunningChecksum.add(hash, segment.sizeBytes(), disk.modifiedMs(dir.resolve(name)));
            }
        }
        return hash;
    }

    /// Whether the files are certainly as they were when the log went dormant.
    public static boolean matches(DormantEntry entry, Disk disk, Path dir) {
        try {
            return of(disk, dir) == entry.fingerprint();
        } catch (IOException e) {
            LOG.debug("{} cannot be compared with its summary; opening it reports the reason", dir, e);
            return false;
        }
    }
}
