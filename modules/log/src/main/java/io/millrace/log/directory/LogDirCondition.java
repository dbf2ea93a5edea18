package io.millrace.log.directory;

import io.millrace.logdir.LogDirContext;
import io.millrace.model.LogDirStatus;
import io.millrace.model.metrics.Metrics;

/// Derives the [LogDirStatus] of a log directory from its disk. Any thread.
final class LogDirCondition {

    private LogDirCondition() {}

    /// Whether a log directory can be written to. Does not block.
    static LogDirStatus of(LogDirContext context) {
        var dir = context.path();
        var space = context.diskSpace();
        context.stallDetector().check();
        var failure = context.health().failure();
        if (failure != null)
            return new LogDirStatus(
                    LogDirStatus.State.FAILED, "the disk of %s has failed: %s".formatted(dir, failure.getMessage()));
        if (context.stallDetector().isOnProbation())
            return new LogDirStatus(
                    LogDirStatus.State.STALLED, context.stallDetector().reason(dir));
        return space.isFull() ? new LogDirStatus(LogDirStatus.State.FULL, space.fullMessage()) : LogDirStatus.WRITABLE;
    }

    static void registerMetrics(LogDirContext context, Metrics metrics) {
        metrics.gauge(
                "millrace_disk_unwritten_bytes",
                "Bytes of segments that wait in the page cache to be written to the disk",
                context.writeBack()::backlogBytes,
                "dir",
                context.path().toString());
        metrics.gauge(
                "millrace_disk_failed",
                "Whether a write or sync has failed, so that nothing is written until the next start: 0 or 1",
                () -> of(context).state() == LogDirStatus.State.FAILED ? 1 : 0,
                "dir",
                context.path().toString());
        metrics.gauge(
                "millrace_disk_stalled",
                "Whether the disk does not respond, or did not within the last 10 seconds: 0 or 1",
                () -> of(context).state() == LogDirStatus.State.STALLED ? 1 : 0,
                "dir",
                context.path().toString());
    }
}
