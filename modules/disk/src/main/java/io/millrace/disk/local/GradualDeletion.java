package io.millrace.disk.local;

import io.millrace.disk.DiskFile;
import io.millrace.disk.DiskPace;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.Executor;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.Semaphore;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;
import java.util.function.LongConsumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Deletes the large files of one file system without delaying its syncs for long (docs/decisions/0019). The name
/// of a file is removed at once. Then a background thread frees its space in steps, with pauses between them.
///
/// A file that is still in use ([UnlinkedFile]) is only deleted: the system frees its space when its last user is
/// done. Thread-safe.
final class GradualDeletion {

    /// Files are truncated at multiples of this size. Linux caches them in aligned pieces, and zeroes the rest of
    /// a piece that is cut, even if a socket still has to send it. With pages of 4 KiB no piece is larger.
    static final long MIN_STEP_BYTES = 2 << 20;

    /// Whether this is Linux with such pages.
    static final boolean IS_SUPPORTED = CLibrary.INSTANCE != null && CLibrary.INSTANCE.pageBytes() == 4096;

    /// Steps are so large that this many free all files that wait. So deleting keeps up with any writer.
    static final int MAX_BACKLOG_STEPS = 2_000;

    /// Each file that waits needs a file descriptor. Further files are freed at once.
    static final int MAX_FILES = 64;

    /// The same for files that were open anyway. The cache of downloads has at most so many by default.
    static final int MAX_CLOSINGS = 512;

    /// The space may be needed soon.
    private static final double URGENCY = 0.5;

    private static final long MIN_PAUSE_NS = 1_000_000;
    private static final long MAX_PAUSE_NS = 100_000_000;
    private static final long THREAD_IDLE_TIMEOUT_SECONDS = 30;

    private static final Logger LOG = LoggerFactory.getLogger(GradualDeletion.class);

    private final Executor thread;
    private final LongConsumer pause;
    private final Semaphore places = new Semaphore(MAX_FILES);
    private final Semaphore closings = new Semaphore(MAX_CLOSINGS);
    private final AtomicLong backlogBytes = new AtomicLong();

    /// Grows with the backlog, and stays until there is none. Only for the background thread.
    private long stepBytes = MIN_STEP_BYTES;

    GradualDeletion() {
        this(newThread(), LockSupport::parkNanos);
    }

    /// @param thread runs tasks one after the other
    /// @param pause  waits for so many nanoseconds
    GradualDeletion(Executor thread, LongConsumer pause) {
        this.thread = thread;
        this.pause = pause;
    }

    /// A daemon: when the process ends, the system frees the rest.
    private static Executor newThread() {
        var factory = Thread.ofPlatform().name("log-delete").daemon().factory();
        return new ThreadPoolExecutor(
                0, 1, THREAD_IDLE_TIMEOUT_SECONDS, TimeUnit.SECONDS, new LinkedBlockingQueue<>(), factory);
    }

    /// Whether a file of this size can be freed in several steps.
    static boolean isUsefulFor(long sizeBytes) {
        return IS_SUPPORTED && sizeBytes >= 2 * MIN_STEP_BYTES;
    }

    /// Deletes a regular file.
    void delete(Path path, DiskPace pace) throws IOException {
        if (!places.tryAcquire()) {
            Files.delete(path);
            return;
        }
        boolean isQueued = false;
        try {
            var file = UnlinkedFile.delete(path);
            if (file == null) return;
            backlogBytes.addAndGet(file.sizeBytes());
            thread.execute(() -> free(file, pace));
            isQueued = true;
        } finally {
            if (!isQueued) places.release();
        }
    }

    /// Closes a deleted file on the background thread, which frees its space in one step.
    void close(DiskFile file) throws IOException {
        if (!closings.tryAcquire()) {
            file.close();
            return;
        }
        thread.execute(() -> {
            long startNs = System.nanoTime();
            try {
                file.close();
            } catch (IOException e) {
                LOG.warn("a deleted file cannot be closed", e);
            } finally {
                closings.release();
            }
            pauseAfterStep(startNs);
        });
    }

    private void free(UnlinkedFile file, DiskPace pace) {
        try (file) {
            boolean canTruncate = true;
            while (canTruncate && file.sizeBytes() > 0) canTruncate = freeStep(file, pace);
        } finally {
            if (backlogBytes.addAndGet(-file.sizeBytes()) == 0) stepBytes = MIN_STEP_BYTES;
            places.release();
        }
    }

    private boolean freeStep(UnlinkedFile file, DiskPace pace) {
        stepBytes = Math.max(stepBytes, backlogBytes.get() / MAX_BACKLOG_STEPS);
        long oldBytes = file.sizeBytes();
        long newBytes = Math.max(0, oldBytes - stepBytes) / MIN_STEP_BYTES * MIN_STEP_BYTES;
        try (DiskPace.Step _ = pace.begin("deletion", URGENCY)) {
            if (!file.truncate(newBytes)) return false;
        }
        backlogBytes.addAndGet(newBytes - oldBytes);
        pause.accept(Math.max(MIN_PAUSE_NS, pace.pauseNs(URGENCY)));
        return true;
    }

    /// The pause is as long as the step, which leaves half of the disk's time to others.
    private void pauseAfterStep(long startNs) {
        pause.accept(Math.clamp(System.nanoTime() - startNs, MIN_PAUSE_NS, MAX_PAUSE_NS));
    }
}
