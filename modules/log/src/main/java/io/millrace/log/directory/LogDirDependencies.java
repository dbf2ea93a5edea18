package io.millrace.log.directory;

import io.millrace.disk.Disk;
import io.millrace.disk.FileIoExecutor;
import io.millrace.disk.local.FileIoThreads;
import io.millrace.logdir.ProducerBudget;
import io.millrace.model.Clock;
import io.millrace.model.metrics.Metrics;
import java.util.function.Supplier;
import org.apache.kafka.common.Uuid;

/// What a [LogDirectory] needs from outside; tests replace parts of it.
///
/// @param fileIoExecutor the log directory's file threads; it closes them
/// @param idSupplier     generates unique ids
/// @param limits         limits on disk space, open files and the write-ahead log
/// @param producerBudget shared by all log directories of the node
public record LogDirDependencies(
        Disk disk,
        Clock clock,
        Metrics metrics,
        FileIoExecutor fileIoExecutor,
        Supplier<Uuid> idSupplier,
        LogDirLimits limits,
        ProducerBudget producerBudget) {

    /// For a directory that shares no memory with others.
    public LogDirDependencies(
            Disk disk,
            Clock clock,
            Metrics metrics,
            FileIoExecutor fileIoExecutor,
            Supplier<Uuid> idSupplier,
            LogDirLimits limits) {
        this(disk, clock, metrics, fileIoExecutor, idSupplier, limits, ProducerBudget.standalone(clock.monotonicNs()));
    }

    /// The dependencies for production: real threads and random ids.
    ///
    /// @param fileThreads the number of threads for file I/O that no commit waits for
    public static LogDirDependencies forProduction(
            Disk disk, Clock clock, Metrics metrics, LogDirLimits limits, int fileThreads) {
        return new LogDirDependencies(disk, clock, metrics, new FileIoThreads(fileThreads), Uuid::randomUuid, limits);
    }

    /// The same with another budget for producers.
    public LogDirDependencies withProducerBudget(ProducerBudget budget) {
        return new LogDirDependencies(disk, clock, metrics, fileIoExecutor, idSupplier, limits, budget);
    }
}
