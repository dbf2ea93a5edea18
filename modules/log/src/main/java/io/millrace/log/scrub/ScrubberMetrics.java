package io.millrace.log.scrub;

import io.millrace.model.metrics.Metrics;
import java.nio.file.Path;
import java.util.function.LongSupplier;

/// The metrics of the [LogScrubber] of one log directory.
///
/// @param readBytes       verified bytes
/// @param corruptRanges   corrupt ranges of bytes that were removed from segments
/// @param misreadSegments segments that were read wrongly once and correctly the next time
record ScrubberMetrics(Metrics.Counter readBytes, Metrics.Counter corruptRanges, Metrics.Counter misreadSegments) {

    /// @param failing       the number of logs that could not be verified or repaired at the last attempt
    /// @param oldestSeconds the time since the last verification of the log that has waited longest
    static ScrubberMetrics of(Metrics metrics, Path dir, LongSupplier failing, LongSupplier oldestSeconds) {
        String[] labels = {"dir", dir.toString()};
        metrics.gauge(
                "millrace_log_scrub_failing_partitions",
                "Partitions that could not be verified or repaired; they are retried",
                failing,
                labels);
        metrics.gauge(
                "millrace_log_scrub_oldest_seconds",
                "Time since the start of the last pass that verified every closed segment; 0 while scrubbing is off",
                oldestSeconds,
                labels);
        return new ScrubberMetrics(
                metrics.counter(
                        "millrace_log_scrub_read_bytes_total",
                        "Bytes of closed segments that were read from the disk and verified",
                        labels),
                metrics.counter(
                        "millrace_log_scrub_damaged_total",
                        "Runs of corrupt bytes that were found in closed segments and removed",
                        labels),
                metrics.counter(
                        "millrace_log_scrub_misread_total",
                        "Segments that the disk returned with wrong bytes once, and correctly the next time",
                        labels));
    }
}
