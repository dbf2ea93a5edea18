package io.millrace.logdir;

import io.millrace.disk.Disk;
import io.millrace.disk.DiskSpace;
import io.millrace.disk.FileIoExecutor;
import io.millrace.disk.LogDirHealth;
import io.millrace.disk.UptimeClock;
import io.millrace.model.Clock;
import java.nio.file.Path;
import org.apache.kafka.common.Uuid;

/// The directory of one partition, with the shared services of its log directory.
///
/// @param path   the path of the partition directory
/// @param logDir the log directory that contains it
public record PartitionDir(PartitionName name, Uuid topicId, Path path, LogDirContext logDir) {

    public Path file(String name) {
        return path.resolve(name);
    }

    public Disk disk() {
        return logDir.disk();
    }

    public Clock clock() {
        return logDir.clock();
    }

    public FileIoExecutor fileIoExecutor() {
        return logDir.fileIoExecutor();
    }

    public OffsetCheckpoints checkpoints() {
        return logDir.checkpoints();
    }

    public UptimeClock uptimeClock() {
        return logDir.uptimeClock();
    }

    public DiskSpace diskSpace() {
        return logDir.diskSpace();
    }

    public LogDirHealth health() {
        return logDir.health();
    }

    public LogDirMetrics metrics() {
        return logDir.metrics();
    }
}
