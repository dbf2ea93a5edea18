package io.millrace.disk;

import io.millrace.model.metrics.Metrics;
import java.nio.file.Path;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;

/// Limits the number of open files of a log directory, so that the process does not run out of file
/// descriptors. Thread-safe.
///
/// Half of the limit is for files that stay open for later use. Each event loop has an equal share of it, and
/// closes the least recently used files of its own logs ([OpenFileCache]), because no other thread may touch
/// them. Files in use stay open until they are released: those of slices being sent, and of bytes to be
/// committed. When open files reach the limit ([#isLimitReached]), reads wait until some are closed, and commits
/// open the segments by name instead of keeping them open.
public final class OpenFileLimit {

    /// Every event loop may keep this many files open, however small the limit is.
    private static final int MIN_FILES_PER_LOOP = 4;

    private final FileCountingDisk disk;
    private final int maxOpenFiles;
    private final Map<Executor, OpenFileCache> cachesByLoop = new ConcurrentHashMap<>();

    /// @param disk         counts the open files of the log directory
    /// @param maxOpenFiles how many of them may be open
    public OpenFileLimit(FileCountingDisk disk, int maxOpenFiles) {
        this.disk = disk;
        this.maxOpenFiles = maxOpenFiles;
    }

    public void registerMetrics(Metrics metrics, Path dir) {
        String[] labels = {"dir", dir.toString()};
        metrics.gauge("millrace_log_open_files", "Open files of a log directory", this::openFiles, labels);
        metrics.gauge(
                "millrace_log_open_files_limit",
                "How many files of a log directory may be open",
                () -> maxOpenFiles,
                labels);
    }

    /// The cache of the logs that belong to `loop`; use it on that event loop only.
    public OpenFileCache cacheOf(Executor loop) {
        return cachesByLoop.computeIfAbsent(loop, _ -> new OpenFileCache(this));
    }

    /// A cache for a log that does not belong to an event loop.
    public OpenFileCache newUnsharedCache() {
        return new OpenFileCache(this);
    }

    /// How many files an event loop may keep open for later use: its share of half of the limit. The other
    /// half is for files in use.
    int maxCachedFilesPerLoop() {
        return Math.max(MIN_FILES_PER_LOOP, maxOpenFiles / 2 / Math.max(1, cachesByLoop.size()));
    }

    /// Whether the limit is reached, so that only indispensable files may be opened.
    public boolean isLimitReached() {
        return disk.openFiles() >= maxOpenFiles;
    }

    private long openFiles() {
        return disk.openFiles();
    }
}
