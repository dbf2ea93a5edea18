package io.millrace.log.recovery;

import io.millrace.disk.RedundantFile;
import io.millrace.log.config.LogConfig;
import io.millrace.log.quarantine.Quarantine;
import io.millrace.logdir.LogFileNames;
import io.millrace.logdir.PartitionDir;
import java.io.IOException;
import java.util.List;
import java.util.Set;

/// The first step of a recovery: leaves only the files of one state of a log. A crash can leave two versions of a
/// segment, and a copy over an earlier copy of the directory brings back any file that the log has deleted.
final class StaleFiles {

    private StaleFiles() {}

    /// Can be interrupted and repeated. Takes and returns the names in the directory.
    static List<String> remove(PartitionDir dir, LogConfig config, List<String> listed) throws IOException {
        var disk = dir.disk();
        var files = listed;
        var ownId = LogFileNames.TOPIC_ID_PREFIX + dir.topicId();
        var otherIds = files.stream()
                .filter(name -> name.startsWith(LogFileNames.TOPIC_ID_PREFIX) && !name.equals(ownId))
                .toList();
        // without its own id, somebody has given the directory to this topic on purpose
        boolean hasEarlierTopic = !otherIds.isEmpty() && files.contains(ownId);
        if (SwapRecovery.isNeeded(files)) {
            new SwapRecovery(dir, hasEarlierTopic).run();
            files = disk.list(dir.path());
        }
        if (LogFileNames.offsetsOf(files, LogFileNames.LOG_SUFFIX).size() > 1
                && new StaleSegments(dir, config, files, hasEarlierTopic).remove()) files = disk.list(dir.path());
        if (otherIds.isEmpty()) return files;
        if (hasEarlierTopic) deleteDerivedFiles(dir, files);
        for (var name : otherIds) disk.delete(dir.file(name));
        return disk.list(dir.path());
    }

    /// A file that this log has not written yet may be that of the earlier topic. Recovery then asks the batches.
    private static void deleteDerivedFiles(PartitionDir dir, List<String> files) throws IOException {
        boolean isFirstSegment =
                LogFileNames.offsetsOf(files, LogFileNames.LOG_SUFFIX).equals(Set.of(0L));
        var checkpoints = List.of(
                LogFileNames.SEGMENT_CHECKPOINT,
                LogFileNames.LEADER_EPOCH_CHECKPOINT,
                LogFileNames.APPEND_TIME_CHECKPOINT);
        for (var name : files) {
            boolean isDerived = checkpoints.stream().anyMatch(name::startsWith)
                    || name.endsWith(LogFileNames.PRODUCER_SNAPSHOT_SUFFIX);
            if (isFirstSegment && isDerived) dir.disk().delete(dir.file(name));
        }
        // ranges that only the backup has are checked against the log
        if (files.contains(Quarantine.FILE + RedundantFile.BACKUP_SUFFIX))
            dir.disk().delete(dir.file(Quarantine.FILE));
        dir.disk().syncDirectory(dir.path());
    }
}
