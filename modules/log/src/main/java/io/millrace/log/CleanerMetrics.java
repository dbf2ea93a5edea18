package io.millrace.log;

import io.millrace.model.metrics.Metrics;
import java.nio.file.Path;
import java.util.function.LongSupplier;

/// Metrics of compaction in one log directory.
///
/// @param runTime    duration of a compaction, pauses included
/// @param readBytes  bytes read
/// @param freedBytes by how many bytes compacted segments are smaller than those they replaced
record CleanerMetrics(Metrics.Timing runTime, Metrics.Counter readBytes, Metrics.Counter freedBytes) {

    /// @param uncleanable         number of logs that are excluded from compaction because they are corrupt
    /// @param dirtyPercent        the largest share of a log that is not compacted, at the last check
    /// @param secondsSinceLastRun time since the last compaction ended
    static CleanerMetrics of(
            Metrics metrics,
            Path dir,
            LongSupplier uncleanable,
            LongSupplier dirtyPercent,
            LongSupplier secondsSinceLastRun) {
        String[] labels = {"dir", dir.toString()};
        metrics.gauge(
                "millrace_log_cleaner_uncleanable_partitions",
                "Damaged partitions that are not compacted any more",
                uncleanable,
                labels);
        metrics.gauge(
                "millrace_log_cleaner_max_dirty_percent",
                "Largest share of a log that waits for compaction",
                dirtyPercent,
                labels);
        metrics.gauge(
                "millrace_log_cleaner_time_since_last_run_seconds",
                "Time since the last compaction ended, or since the start",
                secondsSinceLastRun,
                labels);
        return new CleanerMetrics(
                metrics.timing("millrace_log_cleaner_run_seconds", "Time a compaction takes", labels),
                metrics.counter("millrace_log_cleaner_read_bytes_total", "Bytes compaction read", labels),
                metrics.counter("millrace_log_cleaner_freed_bytes_total", "Bytes compaction freed", labels));
    }
}
