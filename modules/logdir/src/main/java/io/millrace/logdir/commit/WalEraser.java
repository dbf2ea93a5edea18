package io.millrace.logdir.commit;

import io.millrace.disk.DiskPace;
import io.millrace.disk.TransientDiskException;
import io.millrace.logdir.LogDirContext;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Removes the copies of records from the write-ahead log when they reach [GroupCommitConfig#maxAgeMs], so that a
/// record that is deleted from its segment is in no file.
///
/// Under load, later frames have overwritten them by then. Otherwise the [WalReclaimer] releases their frames, and
/// zeros overwrite them. That goes in steps on the sync thread, at the [DiskPace].
final class WalEraser implements DiskPace.Work {

    /// After a further wait of this part of the maximum age, steps follow each other without pauses.
    private static final double PATIENCE = 0.5;

    /// While it waits for the reclaimer or the disk, it tries again so many times per maximum age.
    private static final int ATTEMPTS_PER_AGE = 30;

    private static final Logger LOG = LoggerFactory.getLogger(WalEraser.class);

    private final LogDirContext logDir;
    private final WriteAheadLog wal;
    private final WalLock lock;
    private final WalReclaimer reclaimer;
    private final long maxAgeMs;

    /// Whether a timer or a step is pending. Guarded by the [WalLock].
    private boolean isScheduled;

    /// Belongs to the sync thread.
    private double urgency;

    WalEraser(LogDirContext logDir, WriteAheadLog wal, WalLock lock, WalReclaimer reclaimer, long maxAgeMs) {
        this.logDir = logDir;
        this.wal = wal;
        this.lock = lock;
        this.reclaimer = reclaimer;
        this.maxAgeMs = maxAgeMs;
    }

    /// Call this with the [WalLock] when the write-ahead log may have got records.
    void scheduleIfNeeded() {
        if (isScheduled || !wal.hasRecords()) return;
        isScheduled = true;
        startAfter(Math.max(1, -overdueMs()));
    }

    private long overdueMs() {
        return TimeUnit.NANOSECONDS.toMillis(logDir.clock().monotonicNs() - wal.oldestRecordsNs()) - maxAgeMs;
    }

    private void startAfter(long delayMs) {
        logDir.fileIoExecutor()
                .runOnSyncThreadLater(delayMs, () -> logDir.pace().start("erase", this));
    }

    private void retryLater() {
        startAfter(Math.ceilDiv(maxAgeMs, ATTEMPTS_PER_AGE));
    }

    @Override
    public double urgency() {
        return urgency;
    }

    @Override
    public boolean step() {
        try {
            return eraseNext();
        } catch (TransientDiskException e) {
            LOG.debug("{}: old records in the write-ahead log are erased later", logDir.path(), e);
            retryLater();
        } catch (IOException e) {
            logDir.health().fail(e);
        } catch (RuntimeException e) {
            logDir.health().fail(new IOException("erasing in the write-ahead log failed unexpectedly", e));
        }
        return false;
    }

    /// Returns whether the next step can follow.
    private boolean eraseNext() throws IOException {
        Path erased;
        try (WalLock.Held _ = lock.acquire()) {
            if (logDir.health().failure() != null) return false;
            if (!wal.hasRecords() || overdueMs() < 0) {
                urgency = 0;
                isScheduled = false;
                scheduleIfNeeded();
                return false;
            }
            urgency = overdueMs() / (PATIENCE * maxAgeMs);
            if (!wal.tryRetireOldestRecords()) {
                reclaimer.scheduleForErasure(urgency);
                retryLater();
                return false;
            }
            erased = wal.eraseOldestRecords();
        }
        // With a handle of its own: the system reports a failed write once to each handle, and commits must see it.
        if (erased != null) logDir.disk().syncFiles(List.of(erased));
        return true;
    }
}
