package io.millrace.logdir;

import io.millrace.model.metrics.Metrics;
import java.nio.file.Path;

/// The metrics of one log directory.
///
/// @param commitDuration     duration of group commits
/// @param loopCommits        group commits that an event loop has handed to the kernel
/// @param syncDuration       duration of background syncs
/// @param rolledSegments     segments created because the previous one was full or too old
/// @param deletedBytes       bytes of segments deleted by retention or `DeleteRecords`
/// @param quarantinedOffsets offsets that were quarantined because their records are corrupt or missing
/// @param truncatedBytes     bytes that recovery truncated because they were not a complete batch
public record LogDirMetrics(
        Metrics.Timing commitDuration,
        Metrics.Counter loopCommits,
        Metrics.Timing syncDuration,
        Metrics.Counter rolledSegments,
        Metrics.Counter deletedBytes,
        Metrics.Counter quarantinedOffsets,
        Metrics.Counter truncatedBytes) {

    public static LogDirMetrics of(Metrics metrics, Path dir) {
        String[] labels = {"dir", dir.toString()};
        return new LogDirMetrics(
                metrics.timing(
                        "millrace_log_commit_seconds",
                        "Duration of a group commit. Appends that arrive meanwhile join the next one",
                        labels),
                metrics.counter(
                        "millrace_log_loop_commits_total",
                        "Group commits that an event loop has started, without the commit thread",
                        labels),
                metrics.timing(
                        "millrace_log_sync_seconds", "Duration of a background sync of a partition's files", labels),
                metrics.counter("millrace_log_segments_rolled_total", "Segments rolled", labels),
                metrics.counter("millrace_log_dropped_bytes_total", "Bytes of deleted segments", labels),
                metrics.counter(
                        "millrace_log_quarantined_offsets_total",
                        "Offsets of acknowledged records that are corrupt or missing on the disk",
                        labels),
                metrics.counter("millrace_log_cut_bytes_total", "Bytes truncated by recovery", labels));
    }
}
