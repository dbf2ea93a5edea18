package io.millrace.log.segment;

import io.millrace.log.config.LogConfig;
import io.millrace.logdir.PartitionDir;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Deletes files that are no longer part of a log, after `file.delete.delay.ms`: they may still be read.
public final class DeferredFileDeletion {

    private static final Logger LOG = LoggerFactory.getLogger(DeferredFileDeletion.class);

    private DeferredFileDeletion() {}

    public static void deleteLater(List<Path> files, PartitionDir partitionDir, LogConfig config) {
        if (files.isEmpty()) return;
        partitionDir.fileIoExecutor().runLater(config.fileDeleteDelayMs(), () -> delete(files, partitionDir));
    }

    /// Syncs the directory first, so that the files' renaming survives a power failure; then runs `afterSync` and
    /// schedules the deletion.
    public static void deleteAfterDirectorySync(
            List<Path> files, PartitionDir partitionDir, LogConfig config, Runnable afterSync) {
        partitionDir.fileIoExecutor().runOnSyncThread(() -> {
            try {
                partitionDir.disk().syncDirectory(partitionDir.path());
                deleteLater(files, partitionDir, config);
                afterSync.run();
            } catch (IOException e) {
                LOG.warn("{} are deleted at the next start: syncing their directory failed", files, e);
            }
        });
    }

    private static void delete(List<Path> files, PartitionDir partitionDir) {
        for (var file : files) {
            try {
                partitionDir.logDir().deleteLargeFile(file);
            } catch (IOException e) {
                LOG.warn("{} could not be deleted; the next start tries again", file, e);
            }
        }
    }
}
