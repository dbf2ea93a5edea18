package io.millrace.logdir.commit;

import io.millrace.disk.DiskPace;
import io.millrace.disk.TransientDiskException;
import io.millrace.logdir.LogDirContext;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Makes full files of the write-ahead log free for reuse: syncs the segments that they have copies for, and
/// records in the checkpoints how far each log is durable. Commits continue meanwhile.
///
/// That goes in steps, at the [DiskPace]. All methods except [#reclaim], those of the steps and [#hasEntriesOf]
/// need the [WalLock]. A step acquires it after this object's monitor.
final class WalReclaimer implements DiskPace.Work {
    /// How many logs a step syncs at the same time when the write-ahead log is about to be full.
    private static final int URGENT_LOGS_PER_STEP = 32;

    /// After 30 seconds, Linux would write the segments itself, all at once.
    private static final long MAX_INTERVAL_NS = TimeUnit.SECONDS.toNanos(20);

    /// Delay before reclaiming is retried after a failure that passes.
    private static final long RETRY_MS = 1_000;

    private static final Logger LOG = LoggerFactory.getLogger(WalReclaimer.class);

    private final LogDirContext logDir;
    private final WriteAheadLog wal;
    private final WalLock lock;
    private final GroupCommitConfig config;

    /// The logs that need entries of the write-ahead log.
    private final Set<LogCommitState> logsInWal = new LinkedHashSet<>();

    /// The partitions of which a start may find entries, needed or not. File threads read it without the lock.
    private final Set<WalPartition> partitionsInWal = ConcurrentHashMap.newKeySet();

    private boolean isScheduled;
    private long lastRoundNs;

    /// Whether reclaiming has failed for a reason that passes, and is tried again later.
    private boolean isPostponed;

    /// How much of the space that is spare when reclaiming has to begin is in use: 1 if the log is full.
    private volatile double usedSpare;

    /// The urgency that the [WalEraser] gives to the round that it waits for.
    private volatile double erasureUrgency;

    /// Null between two rounds. Guarded by this object.
    private @Nullable Round round;

    WalReclaimer(LogDirContext logDir, WriteAheadLog wal, WalLock lock, GroupCommitConfig config) {
        this.logDir = logDir;
        this.wal = wal;
        this.lock = lock;
        this.config = config;
        this.lastRoundNs = logDir.clock().monotonicNs();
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
        usedSpare = config.usedSpare(wal.sizeBytes());
        if (isScheduled) return;
        long nowNs = logDir.clock().monotonicNs();
        boolean isOverdue = wal.fullFileCount() > 0 && nowNs - lastRoundNs > MAX_INTERVAL_NS;
        if (!isOverdue && !config.shouldReclaim(wal.fullFileCount(), logsInWal.size())) return;
        schedule();
    }

    /// Reclaims all full files, however few they are.
    void scheduleForErasure(double urgency) {
        erasureUrgency = urgency;
        if (!isScheduled) schedule();
    }

    private void schedule() {
        lastRoundNs = logDir.clock().monotonicNs();
        isScheduled = true;
        start();
    }

    private void start() {
        logDir.pace().start("reclaim", this);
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

    /// The reclaiming of all frames up to `lastFrame`.
    ///
    /// @param unsynced the rest of `logs`
    private record Round(long lastFrame, List<SegmentsToSync> logs, ArrayDeque<SegmentsToSync> unsynced) {}

    /// Completes the round in progress, or a new round, without pauses.
    synchronized void reclaim() {
        while (step()) {}
    }

    /// Exceeds 1 if the round would not end before three quarters of the spare space are used.
    @Override
    public synchronized double urgency() {
        double unsynced = round == null
                ? 1
                : (double) round.unsynced().size() / Math.max(1, round.logs().size());
        return Math.max(erasureUrgency, 4 * usedSpare - 2 * (1 - unsynced));
    }

    @Override
    public synchronized boolean step() {
        if (logDir.health().failure() != null) return false;
        var current = round == null ? beginRound() : round;
        round = current;
        try {
            syncNext(current.unsynced(), urgency() > 1 ? URGENT_LOGS_PER_STEP : 1);
            if (!current.unsynced().isEmpty()) return true;
            checkpoint(current.logs());
            endRound(current);
        } catch (TransientDiskException e) {
            postpone(e);
        } catch (IOException e) {
            logDir.health().fail(e);
        } catch (RuntimeException e) {
            logDir.health().fail(new IOException("reclaiming the write-ahead log failed unexpectedly", e));
        }
        return false;
    }

    private Round beginRound() {
        try (WalLock.Held _ = lock.acquire()) {
            var logs = takeSegmentsToSync(wal.lastFullFrame());
            return new Round(wal.lastFullFrame(), logs, new ArrayDeque<>(logs));
        }
    }

    private void endRound(Round ended) {
        round = null;
        try (WalLock.Held _ = lock.acquire()) {
            wal.release(ended.lastFrame());
            erasureUrgency = 0;
            isScheduled = false;
            isPostponed = false;
            scheduleIfUseful();
        }
    }

    private void postpone(TransientDiskException cause) {
        LOG.debug("{}: segments or checkpoints are not synced; the write-ahead log is kept", logDir.path(), cause);
        logDir.diskSpace().onTransientFailure(cause);
        try (WalLock.Held _ = lock.acquire()) {
            isScheduled = true;
            isPostponed = true;
        }
        logDir.fileIoExecutor().runOnSyncThreadLater(RETRY_MS, this::start);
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

    private void syncNext(ArrayDeque<SegmentsToSync> unsynced, int count) throws IOException {
        var next = unsynced.stream().limit(count).toList();
        logDir.disk()
                .syncFiles(next.stream()
                        .flatMap(entry -> entry.segments().stream())
                        .toList());
        logDir.disk()
                .syncDirectories(next.stream()
                        .filter(SegmentsToSync::hasNewFiles)
                        .map(entry -> entry.log().dir())
                        .toList());
        next.forEach(_ -> unsynced.remove());
    }

    private void checkpoint(List<SegmentsToSync> logsToSync) throws IOException {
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
