package io.millrace.log.directory;

import io.millrace.disk.Disk;
import io.millrace.disk.FileIoExecutor;
import io.millrace.disk.FileIoThreads;
import io.millrace.model.Clock;
import io.millrace.model.metrics.Metrics;
import java.util.function.Supplier;
import org.apache.kafka.common.Uuid;

/// What a [LogDirectory] needs from outside; tests replace parts of it.
///
/// @param fileIoExecutor the log directory's file threads; it closes them
/// @param idSupplier     generates unique ids
/// @param limits         limits on disk space, open files and the write-ahead log
public record LogDirDependencies(
        Disk disk,
        Clock clock,
        Metrics metrics,
        FileIoExecutor fileIoExecutor,
        Supplier<Uuid> idSupplier,
        LogDirLimits limits) {

    /// The dependencies for production: real threads and random ids.
    ///
    /// @param fileThreads the number of threads for file I/O that no commit waits for
    public static LogDirDependencies forProduction(
            Disk disk, Clock clock, Metrics metrics, LogDirLimits limits, int fileThreads) {
        return new LogDirDependencies(disk, clock, metrics, new FileIoThreads(fileThreads), Uuid::randomUuid, limits);
    }
}
