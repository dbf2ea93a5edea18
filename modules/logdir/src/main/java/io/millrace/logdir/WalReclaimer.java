package io.millrace.logdir;

import io.millrace.disk.TransientDiskException;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Makes full files of the write-ahead log free for reuse: syncs the segments that they have copies for, and records
/// in the checkpoints how far each log is durable. Commits continue meanwhile.
///
/// All methods except [#reclaim] and [#hasEntriesOf] need the [WalLock]. [#reclaim] acquires it after its own
/// monitor, which it holds throughout.
final class WalReclaimer {

    /// Delay before reclaiming is retried after a failure that passes.
    private static final long RETRY_MS = 1_000;

    private static final Logger LOG = LoggerFactory.getLogger(WalReclaimer.class);

    private final LogDirContext logDir;
    private final WriteAheadLog wal;
    private final WalLock lock;
    private final GroupCommitConfig config;
    private final SegmentSync segmentSync;

    /// The logs that need entries of the write-ahead log.
    private final Set<LogCommitState> logsInWal = new LinkedHashSet<>();

    /// The partitions of which a start may find entries, needed or not. File threads read it without the lock.
    private final Set<WalPartition> partitionsInWal = ConcurrentHashMap.newKeySet();

    private boolean isScheduled;

    /// Whether reclaiming has failed for a reason that passes, and is tried again later.
    private boolean isPostponed;

    /// Segments that an earlier attempt could not sync. Guarded by this object.
    private List<SegmentsToSync> unsyncedSegments = List.of();

    WalReclaimer(LogDirContext logDir, WriteAheadLog wal, WalLock lock, GroupCommitConfig config) {
        this.logDir = logDir;
        this.wal = wal;
        this.lock = lock;
        this.config = config;
        this.segmentSync = new SegmentSync(logDir.disk());
    }

    /// The write-ahead log has an entry of this log.
    void add(LogCommitState log) {
        if (logsInWal.add(log)) partitionsInWal.add(log.partition());
    }

    /// The entries of this log are not needed any more.
    void remove(LogCommitState log) {
        logsInWal.remove(log);
    }

    /// The write-ahead log says that these partitions are deleted.
    void onDeleted(Set<WalPartition> partitions) {
        logsInWal.removeIf(log -> partitions.contains(log.partition()));
        partitions.forEach(this::forget);
    }

    /// The same for a partition whose log is removed already.
    void forget(WalPartition partition) {
        partitionsInWal.remove(partition);
    }

    /// Whether a start may find entries of this partition.
    boolean hasEntriesOf(WalPartition partition) {
        return partitionsInWal.contains(partition);
    }

    /// Whether files must be reclaimed before the next commit.
    boolean isUrgent() {
        return wal.isOverfull() && !isPostponed;
    }

    /// Reclaims files on the sync thread, if there are enough full ones.
    void scheduleIfUseful() {
        if (isScheduled || !config.shouldReclaim(wal.fullFileCount(), logsInWal.size())) return;
        isScheduled = true;
        logDir.fileIoExecutor().runOnSyncThread(this::reclaim);
    }

    /// The segments of a log that must be synced before frames of the write-ahead log are released.
    ///
    /// @param end              up to where the log is durable then
    /// @param createdFileCount how many files the log had created
    /// @param truncationCount  how often the log had been truncated
    private record SegmentsToSync(
            LogCommitState log,
            Set<Path> segments,
            boolean hasNewFiles,
            int createdFileCount,
            long end,
            int truncationCount) {}

    /// Reclaims all files that are full now.
    synchronized void reclaim() {
        var logsToSync = new ArrayList<>(unsyncedSegments);
        long lastFrame;
        try (WalLock.Held _ = lock.acquire()) {
            isScheduled = false;
            isPostponed = false;
            if (logDir.health().failure() != null) return;
            lastFrame = wal.lastFullFrame();
            logsToSync.addAll(takeSegmentsToSync(lastFrame));
        }
        unsyncedSegments = logsToSync;
        try {
            syncSegmentsAndCheckpoint(logsToSync);
        } catch (TransientDiskException e) {
            LOG.debug("{}: segments or checkpoints are not synced; the write-ahead log is kept", logDir.path(), e);
            logDir.diskSpace().onTransientFailure(e);
            try (WalLock.Held _ = lock.acquire()) {
                isScheduled = true;
                isPostponed = true;
            }
            logDir.fileIoExecutor().runOnSyncThreadLater(RETRY_MS, this::reclaim);
            return;
        } catch (IOException e) {
            logDir.health().fail(e);
            return;
        }
        unsyncedSegments = List.of();
        try (WalLock.Held _ = lock.acquire()) {
            wal.release(lastFrame);
        }
    }

    private List<SegmentsToSync> takeSegmentsToSync(long lastFrame) {
        var logsToSync = new ArrayList<SegmentsToSync>();
        for (var logs = logsInWal.iterator(); logs.hasNext(); ) {
            var log = logs.next();
            if (log.firstFrame() > lastFrame) continue;
            logsToSync.add(new SegmentsToSync(
                    log,
                    log.takeSegmentsInWal(lastFrame),
                    log.hasNewFiles(),
                    log.createdFileCount(),
                    log.committedEnd(),
                    log.truncationCount()));
            if (!log.needsWal()) logs.remove();
        }
        return logsToSync;
    }

    private void syncSegmentsAndCheckpoint(List<SegmentsToSync> logsToSync) throws IOException {
        for (var entry : logsToSync) {
            segmentSync.syncOneByOne(entry.segments());
            if (entry.hasNewFiles()) segmentSync.syncDirectory(entry.log().dir());
        }
        try (WalLock.Held _ = lock.acquire()) {
            for (var entry : logsToSync) {
                entry.log().onNamesSynced(entry.createdFileCount());
                if (entry.truncationCount() == entry.log().truncationCount()
                        && !entry.log().isClosed()) {
                    logDir.checkpoints().setDurablePoint(entry.log().name(), entry.end());
                }
            }
        }
        logDir.checkpoints().write();
    }
}
