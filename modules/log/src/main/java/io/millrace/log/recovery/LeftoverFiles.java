package io.millrace.log.recovery;

import io.millrace.disk.AtomicTextFile;
import io.millrace.log.quarantine.Quarantine;
import io.millrace.log.quarantine.QuarantineFiles;
import io.millrace.logdir.LogFileNames;
import io.millrace.logdir.PartitionDir;
import java.io.IOException;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Files that an earlier process did not get to delete from a partition directory.
final class LeftoverFiles {

    private static final Logger LOG = LoggerFactory.getLogger(LeftoverFiles.class);
    private static final List<String> INDEX_SUFFIXES =
            List.of(LogFileNames.OFFSET_INDEX_SUFFIX, LogFileNames.TIME_INDEX_SUFFIX);
    private static final List<String> KNOWN_SUFFIXES = List.of(
            LogFileNames.LOG_SUFFIX,
            LogFileNames.OFFSET_INDEX_SUFFIX,
            LogFileNames.TIME_INDEX_SUFFIX,
            LogFileNames.PRODUCER_SNAPSHOT_SUFFIX,
            LogFileNames.TRANSACTION_INDEX_SUFFIX,
            QuarantineFiles.SUFFIX);

    private LeftoverFiles() {}

    /// Deletes what interrupted deletions have left, and warns about unknown files.
    ///
    /// @param files the names of all files in the directory
    static void deleteFrom(PartitionDir partitionDir, List<String> files) throws IOException {
        // a process that crashed after renaming segments may not have synced that: they must not reappear
        if (files.stream().anyMatch(name -> name.endsWith(LogFileNames.DELETED_SUFFIX))) {
            partitionDir.disk().syncDirectory(partitionDir.path());
        }
        var all = new HashSet<>(files);
        for (var name : files) {
            if (name.endsWith(LogFileNames.DELETED_SUFFIX)
                    || name.endsWith(AtomicTextFile.TEMPORARY_SUFFIX)
                    || isOrphanedIndex(name, all)) {
                partitionDir.disk().delete(partitionDir.file(name));
            } else if (!name.equals(LogFileNames.LEADER_EPOCH_CHECKPOINT)
                    && !name.startsWith(LogFileNames.APPEND_TIME_CHECKPOINT)
                    && !name.equals(LogFileNames.CONFLICT)
                    && !name.equals(LogFileNames.DELETE_HORIZON_CHECKPOINT)
                    && !name.equals(LogFileNames.PARTITION_METADATA)
                    && !name.startsWith(LogFileNames.SEGMENT_CHECKPOINT)
                    && !name.equals(LogFileNames.MOVE_FINISHED)
                    && !name.startsWith(LogFileNames.TOPIC_ID_PREFIX)
                    && !name.startsWith(Quarantine.FILE)
                    && !name.endsWith(LogFileNames.TRUNCATED_SUFFIX)
                    && KNOWN_SUFFIXES.stream()
                            .noneMatch(suffix ->
                                    LogFileNames.parseOffset(name, suffix).isPresent())) {
                LOG.warn("{} is ignored: unknown file", partitionDir.file(name));
            }
        }
    }

    /// Whether it is an index without its segment: a crash interrupted their deletion.
    private static boolean isOrphanedIndex(String name, Set<String> all) {
        for (var suffix : INDEX_SUFFIXES) {
            if (LogFileNames.parseOffset(name, suffix).isEmpty()) continue;
            return !all.contains(name.substring(0, name.length() - suffix.length()) + LogFileNames.LOG_SUFFIX);
        }
        return false;
    }
}
