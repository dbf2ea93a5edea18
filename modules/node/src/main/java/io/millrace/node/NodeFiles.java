package io.millrace.node;

import io.millrace.disk.local.LocalDisk;
import io.millrace.http.PrometheusMetrics;
import io.millrace.log.directory.LogDirDependencies;
import io.millrace.log.directory.LogDirLimits;
import io.millrace.log.directory.LogDirectories;
import io.millrace.log.directory.NodeIdentity;
import io.millrace.model.Clock;
import io.millrace.node.recovery.Generation;
import io.millrace.node.recovery.RecoveryFiles;
import io.millrace.node.startup.DataDirSetup;
import io.millrace.node.startup.NodeConfig;
import io.millrace.node.startup.PageCacheMarker;
import io.millrace.node.startup.StartupException;
import java.io.IOException;

/// The files that [NodeStartup] reads and writes, on the main thread. Failures are explained for the operator.
record NodeFiles(NodeConfig config, NodeIdentity identity, LocalDisk disk) {

    LogDirectories openLogDirectories(Clock clock, PrometheusMetrics metrics) throws StartupException {
        try {
            var limits = LogDirLimits.DEFAULT
                    .withReserveBytes(config.reserveBytes())
                    .withMaxOpenFiles(config.maxOpenLogFiles())
                    .withMaxUnwrittenBytes(config.maxUnwrittenBytes());
            var producers = config.producerBudget(metrics, clock.monotonicNs());
            return LogDirectories.open(
                    config.logDirs(),
                    identity,
                    _ -> LogDirDependencies.forProduction(disk, clock, metrics, limits, config.fileThreads())
                            .withProducerBudget(producers));
        } catch (IOException e) {
            throw DataDirSetup.startupException(config.logDirs(), e);
        }
    }

    RecoveryFiles openRecoveryFiles() throws StartupException, InterruptedException {
        try {
            return RecoveryFiles.open(disk, config.dataDir(), identity);
        } catch (IOException e) {
            throw DataDirSetup.startupException(config.dataDir(), e);
        }
    }

    /// Whether this process or its predecessor was started with `log.durability=page-cache`.
    boolean isPageCacheDefault() throws StartupException {
        try {
            return config.isPageCacheDefault() || new PageCacheMarker(disk, config.dataDir()).exists();
        } catch (IOException e) {
            throw DataDirSetup.startupException(config.dataDir(), e);
        }
    }

    /// Records that this process is registered: from here on the cluster relies on the data that it writes.
    void markRegistered(LogDirectories logDirectories) throws StartupException {
        try {
            logDirectories.onRegistered();
            new PageCacheMarker(disk, config.dataDir()).update(config.isPageCacheDefault());
        } catch (IOException e) {
            throw DataDirSetup.startupException(config.dataDir(), e);
        }
    }

    int generation() throws StartupException {
        try {
            return Generation.read(new LocalDisk(), config.dataDir()).number();
        } catch (IOException e) {
            throw StartupException.of(
                    "cannot read the data directory %s: %s".formatted(config.dataDir(), e.getMessage()));
        }
    }
}
