package io.millrace.log.directory;

import io.millrace.disk.FileIoExecutor;
import io.millrace.log.Log;
import io.millrace.model.Clock;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Closes all logs of a log directory cleanly: writes and syncs them, many in parallel, so that they share the
/// cost of syncs. Logs its progress if this takes long, and logs failures once, with the number of logs
/// concerned.
final class LogDirShutdown {

    private static final long PROGRESS_INTERVAL_NS = TimeUnit.SECONDS.toNanos(3);
    private static final Logger LOG = LoggerFactory.getLogger(LogDirShutdown.class);

    private final Path dir;
    private final Clock clock;
    private final List<Log> logs;
    private final long startNs;
    private final AtomicInteger closedCount = new AtomicInteger();
    private final AtomicInteger failedCount = new AtomicInteger();
    private final AtomicReference<@Nullable Throwable> firstFailure = new AtomicReference<>();
    private final AtomicLong lastProgressNs;

    /// @param dir  the log directory
    /// @param logs the logs to close; nothing else uses them any more
    LogDirShutdown(Path dir, Clock clock, List<Log> logs) {
        this.dir = dir;
        this.clock = clock;
        this.logs = logs;
        this.startNs = clock.monotonicNs();
        this.lastProgressNs = new AtomicLong(startNs);
    }

    /// Closes all logs. Blocks.
    ///
    /// @return whether all of them were closed cleanly
    boolean closeAll(FileIoExecutor fileIoExecutor) {
        fileIoExecutor.runAll(
                logs.stream().<Runnable>map(log -> () -> close(log)).toList());
        long tookMs = TimeUnit.NANOSECONDS.toMillis(clock.monotonicNs() - startNs);
        if (tookMs > TimeUnit.NANOSECONDS.toMillis(PROGRESS_INTERVAL_NS)) {
            LOG.info("log directory {}: {} logs closed in {} ms", dir, logs.size(), tookMs);
        }
        if (failedCount.get() > 0) {
            LOG.error(
                    "log directory {}: {} of {} logs could not be closed cleanly; the first failure: {}",
                    dir,
                    failedCount.get(),
                    logs.size(),
                    String.valueOf(firstFailure.get()));
        }
        return failedCount.get() == 0;
    }

    private void close(Log log) {
        try {
            log.lifecycle().closeWithLogDir();
        } catch (IOException | RuntimeException | Error e) {
            firstFailure.compareAndSet(null, e);
            failedCount.incrementAndGet();
            LOG.debug("{} could not be closed cleanly", log, e);
        }
        logProgress(closedCount.incrementAndGet());
    }

    private void logProgress(int closedLogs) {
        long nowNs = clock.monotonicNs();
        long last = lastProgressNs.get();
        if (nowNs - last < PROGRESS_INTERVAL_NS || !lastProgressNs.compareAndSet(last, nowNs)) return;
        LOG.info("closing log directory {}: {} of {} logs closed", dir, closedLogs, logs.size());
    }
}
