package io.millrace.disk;

import io.millrace.model.metrics.Metrics;
import java.io.IOException;
import java.nio.file.Path;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Tracks the free space of a log directory's disk, and decides whether producers may still write. A reserve
/// is kept for everything else: committed offsets, metadata, indexes, checkpoints, recovery.
///
/// A file thread checks the free space every second. Bytes that logs write between two checks are subtracted
/// from the last result, so producers stop at the reserve however fast they write. When they have used half of
/// the space that was left for them, the next check runs at once. Reading [#isFull] costs one volatile read.
///
/// [#isFull] becomes true when less than the reserve is free, or when a write failed with a full disk
/// ([#onDiskFull]). It becomes false again when slightly more than the reserve is free; the margin prevents it
/// from flapping.
///
/// Thread-safe.
public final class DiskSpace {

    private static final long CHECK_INTERVAL_MS = 1_000;
    private static final long MIB = 1L << 20;
    private static final long MAX_MARGIN_BYTES = 16 * MIB;
    private static final long MAX_WANTED_SPARE_BYTES = 16L << 30;
    private static final Logger LOG = LoggerFactory.getLogger(DiskSpace.class);

    private final Path dir;
    private final Disk disk;
    private final FileIoExecutor fileIoExecutor;
    private final long configuredReserveBytes;
    private final AtomicLong writtenBytes = new AtomicLong();
    /// Whether the last check failed. Only the first of several failures in a row is logged.
    private final AtomicBoolean hasCheckFailed = new AtomicBoolean();

    private final AtomicBoolean isCheckRequested = new AtomicBoolean();
    private volatile long freeBytes;
    private volatile long totalBytes;
    private volatile long reserveBytes;

    /// When `writtenBytes` exceeds this value, the free space is checked again.
    private volatile long nextCheckAtBytes;

    /// When `writtenBytes` exceeds this value, the disk counts as full until the next check.
    private volatile long fullAtBytes;
    private volatile boolean isFull;

    /// Whether a write has failed for lack of space within the last [#CHECK_INTERVAL_MS].
    private volatile boolean isExhausted;

    /// Whether the disk counted as full after the last check. Guarded by this object's lock.
    private boolean wasFull;

    /// @param reserveBytes see [#effectiveReserveBytes]
    public DiskSpace(Path dir, Disk disk, FileIoExecutor fileIoExecutor, long reserveBytes) throws IOException {
        this.dir = dir;
        this.disk = disk;
        this.fileIoExecutor = fileIoExecutor;
        this.configuredReserveBytes = reserveBytes;
        check();
    }

    /// The size of the reserve in bytes.
    ///
    /// @param configuredBytes -1 for the default: 512 MiB plus 2% of the disk, but at most a tenth of it
    static long effectiveReserveBytes(long configuredBytes, long totalBytes) {
        return configuredBytes >= 0 ? configuredBytes : Math.min(512 * MIB + totalBytes / 50, totalBytes / 10);
    }

    /// Registers the metrics and starts checking every second.
    public void start(Metrics metrics) {
        String[] labels = {"dir", dir.toString()};
        metrics.gauge("millrace_disk_free_bytes", "Free space on the disk of a log directory", this::freeBytes, labels);
        metrics.gauge("millrace_disk_size_bytes", "Size of the disk of a log directory", () -> totalBytes, labels);
        metrics.gauge(
                "millrace_disk_reserve_bytes",
                "Space on the disk of a log directory that producers may not use",
                () -> reserveBytes,
                labels);
        metrics.gauge(
                "millrace_disk_full",
                "Whether produce requests are rejected because the disk is full: 0 or 1",
                () -> isFull ? 1 : 0,
                labels);
        scheduleCheck();
    }

    /// What producers may still write, as of the last check: the free space without the reserve.
    public long spareBytes() {
        return Math.max(0, freeBytes - reserveBytes);
    }

    /// How much has to be freed so that producers are far from being refused: a tenth of the disk should be free
    /// beyond the reserve, but at most [#MAX_WANTED_SPARE_BYTES]. The disk is short of space if this is above 0.
    public long missingBytes() {
        return Math.min(MAX_WANTED_SPARE_BYTES, totalBytes / 10) - (isFull ? 0 : spareBytes());
    }

    private void scheduleCheck() {
        fileIoExecutor.runOnSyncThreadLater(CHECK_INTERVAL_MS, () -> {
            scheduleCheck();
            isExhausted = false;
            requestCheck();
        });
    }

    private void requestCheck() {
        if (!isCheckRequested.compareAndSet(false, true)) return;
        try {
            fileIoExecutor.run(() -> {
                isCheckRequested.set(false);
                checkAndLogFailure();
            });
        } catch (RejectedExecutionException e) {
            isCheckRequested.set(false);
            LOG.debug("the free space of {} is not checked: the file threads are busy or closed", dir, e);
        }
    }

    private void checkAndLogFailure() {
        try {
            check();
            hasCheckFailed.set(false);
        } catch (IOException e) {
            if (hasCheckFailed.compareAndSet(false, true)) {
                LOG.warn("cannot determine the free space on the disk of {}", dir, e);
            }
        }
    }

    private synchronized void check() throws IOException {
        long writtenBefore = writtenBytes.get();
        long free = disk.freeBytes(dir);
        // a volume can be enlarged or shrunk while it is in use; a size of 0 means that the system does not tell
        long total = disk.totalBytes(dir);
        if (total > 0) totalBytes = total;
        reserveBytes = effectiveReserveBytes(configuredReserveBytes, totalBytes);
        freeBytes = free;
        long usable = Math.max(0, free - reserveBytes);
        nextCheckAtBytes = writtenBefore + usable / 2;
        fullAtBytes = writtenBefore + usable;
        boolean tooLittle = free < reserveBytes + (wasFull ? marginBytes() : 0);
        if (tooLittle != wasFull) setFull(tooLittle);
        isFull = wasFull;
    }

    private void setFull(boolean tooLittle) {
        wasFull = tooLittle;
        if (tooLittle) {
            LOG.warn(
                    "{}: produce requests are rejected with a retriable error until there is space. Delete topics,"
                            + " lower their retention, or enlarge the disk. Everything else continues",
                    fullMessage());
        } else {
            LOG.info(
                    "the disk of {} has space again: {} MiB are free, produce requests are accepted",
                    dir,
                    freeBytes / MIB);
        }
    }

    private long marginBytes() {
        return Math.max(reserveBytes / 10, Math.min(MAX_MARGIN_BYTES, totalBytes / 100));
    }

    /// Call this after `bytes` were written.
    public void onWritten(long bytes) {
        long totalWrittenBytes = writtenBytes.addAndGet(bytes);
        if (totalWrittenBytes > fullAtBytes && reserveBytes > 0) isFull = true;
        if (totalWrittenBytes > nextCheckAtBytes) requestCheck();
    }

    /// Call this when an operation failed for a reason that passes: the disk may be full, even if the last check
    /// found free space.
    public void onTransientFailure(TransientDiskException cause) {
        if (cause instanceof DiskFullException full) onDiskFull(full);
    }

    /// Call this when a write failed because the disk is full, even if the last check found free space.
    public void onDiskFull(DiskFullException cause) {
        synchronized (this) {
            if (!wasFull) {
                LOG.info("a write to {} failed because the disk is full: {}", dir, cause.getMessage());
                setFull(true);
            }
            isFull = true;
            isExhausted = true;
        }
        requestCheck();
    }

    /// What logs have written since the start.
    public long writtenBytes() {
        return writtenBytes.get();
    }

    /// Whether produce requests must be rejected.
    public boolean isFull() {
        return isFull;
    }

    /// Whether even the reserve was used up a moment ago. Without this pause, a follower would open its log again
    /// after each failed write, and fail again at once.
    public boolean isExhausted() {
        return isExhausted;
    }

    /// The error message for rejected produce requests.
    public String fullMessage() {
        return "the disk of log directory %s is full: %d MiB are free, %d MiB are kept in reserve"
                .formatted(dir, freeBytes / MIB, reserveBytes / MIB);
    }

    private long freeBytes() {
        return freeBytes;
    }

    /// The size of the disk, as of the last check.
    public long totalBytes() {
        return totalBytes;
    }
}
