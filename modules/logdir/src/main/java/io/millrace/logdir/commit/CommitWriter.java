package io.millrace.logdir.commit;

import io.millrace.disk.DiskFile;
import io.millrace.disk.PendingSync;
import io.millrace.disk.TransientDiskException;
import io.millrace.logdir.BrokenInvariantException;
import io.millrace.logdir.LogDirContext;
import io.millrace.logdir.commit.LogCommitState.CommitBatch;
import io.millrace.model.system.CompletionLoop;
import java.io.IOException;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Set;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import jdk.jfr.FlightRecorder;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Runs the commits of [GroupCommit]: writes pending appends to the write-ahead log or syncs their segments, and
/// notifies the logs. Its state is guarded by the [WalLock].
final class CommitWriter implements CommitScheduler.Committer {

    /// Delay before a commit is repeated after a failure that passes.
    private static final long COMMIT_RETRY_MS = 100;

    private static final Logger LOG = LoggerFactory.getLogger(CommitWriter.class);

    private final LogDirContext logDir;
    private final WriteAheadLog wal;
    private final WalLock lock;
    private final GroupCommitConfig config;
    private final WalReclaimer reclaimer;
    private final WalEraser eraser;
    private final Set<WalPartition> incompleteDeletions;
    private final SegmentSync segmentSync;
    private final CommitScheduler scheduler;

    /// Whether the last commit is repeated because of a failure that passes. Only the first such failure is
    /// logged.
    private boolean isRetrying;

    /// Of the commit in progress.
    private @Nullable CommitEvent event;

    /// @param incompleteDeletions the next commit records and removes them
    CommitWriter(
            LogDirContext logDir,
            WriteAheadLog wal,
            WalLock lock,
            GroupCommitConfig config,
            WalReclaimer reclaimer,
            Set<WalPartition> incompleteDeletions) {
        this.logDir = logDir;
        this.wal = wal;
        this.lock = lock;
        this.config = config;
        this.reclaimer = reclaimer;
        this.incompleteDeletions = incompleteDeletions;
        this.segmentSync = new SegmentSync(logDir.disk());
        this.scheduler = new CommitScheduler(logDir, this);
        this.eraser = new WalEraser(logDir, wal, lock, reclaimer, config.maxAgeMs());
        try (WalLock.Held _ = lock.acquire()) {
            eraser.scheduleIfNeeded();
        }
    }

    CommitScheduler scheduler() {
        return scheduler;
    }

    @Override
    public void commitOnThread() {
        if (mustReclaim()) reclaimer.reclaim();
        try {
            notifyLogs(commitPending());
        } catch (TransientDiskException e) {
            // the commit stays scheduled
            logDir.fileIoExecutor().runOnSyncThreadLater(COMMIT_RETRY_MS, scheduler::startOnThread);
            return;
        }
        scheduler.onCommitEnd(null);
    }

    /// Whether files of the write-ahead log must be reclaimed before the next commit.
    private boolean mustReclaim() {
        try (WalLock.Held _ = lock.acquire()) {
            return reclaimer.isUrgent();
        }
    }

    /// Commits the pending appends, and returns them. Does nothing if the log directory has failed.
    ///
    /// @throws TransientDiskException when they are still pending, and have to be committed later
    private List<CommitBatch> commitPending() throws TransientDiskException {
        try (WalLock.Held _ = lock.acquire()) {
            var batches = scheduler.takePending();
            long startNs = begin();
            logDir.commitPriority().onCommitStart(startNs);
            try {
                if (logDir.health().failure() == null) commit(batches);
            } catch (TransientDiskException e) {
                if (!isRetrying) LOG.warn("{}: appends are not durable yet: {}", logDir.path(), e.getMessage());
                isRetrying = true;
                logDir.stallDetector().onRefused(String.valueOf(e.getMessage()));
                scheduler.putBack(batches);
                throw e;
            } catch (IOException | RuntimeException e) {
                fail(e);
            } finally {
                logDir.commitPriority().onCommitEnd();
                batches.forEach(CommitBatch::release);
            }
            return markCommitted(batches, startNs);
        }
    }

    /// Makes the batches durable. If the write-ahead log cannot be written now, for example for lack of space,
    /// all segments are synced instead. The write-ahead log does not have the durable ends then: after a crash,
    /// recovery finds the end of each log by the checksums of its batches.
    private void commit(List<CommitBatch> batches) throws IOException {
        try {
            // when the write-ahead log is full, segments are synced until its files have been reclaimed
            boolean isFull = wal.isFull();
            long totalBytes = batches.stream().mapToLong(CommitBatch::bytes).sum();
            var direct = new ArrayList<CommitBatch>();
            var copied = new ArrayList<CommitBatch>();
            for (var batch : batches) (isFull || isLarge(batch, totalBytes) ? direct : copied).add(batch);
            segmentSync.syncBatches(direct);
            for (var partition : incompleteDeletions) wal.addDeleted(partition.encode());
            for (var batch : direct) addSynced(batch);
            for (var batch : copied) addData(batch);
            wal.sync();
            incompleteDeletions.clear();
        } catch (TransientDiskException e) {
            logDir.diskSpace().onTransientFailure(e);
            segmentSync.syncBatches(batches);
        }
    }

    @Override
    public boolean tryStartOnLoop(CompletionLoop loop) {
        try (var held = lock.tryAcquire()) {
            if (held == null
                    || logDir.health().failure() != null
                    || !incompleteDeletions.isEmpty()
                    || reclaimer.isUrgent()) return false;
            var batches = scheduler.takePending();
            long startNs = begin();
            var file = fitsOneFrame(batches) ? writeFrame(batches) : null;
            if (file == null) {
                scheduler.putBack(batches);
                batches.forEach(CommitBatch::release);
                return false;
            }
            logDir.commitPriority().onCommitStart(startNs);
            lock.defer(new StartedCommit(loop, batches, file, startNs));
            return true;
        } catch (BrokenInvariantException e) {
            logDir.health().fail(e);
            return false;
        }
    }

    private boolean fitsOneFrame(List<CommitBatch> batches) {
        long totalBytes = 0;
        for (var batch : batches) {
            if (!batch.wholeSegments().isEmpty()) return false;
            for (var extent : batch.extents())
                totalBytes += WalFrame.entryBytes(batch.log().walKey(), extent.bytes());
        }
        return totalBytes > 0
                && totalBytes < Math.max(config.directBytes(), config.directCommitBytes())
                && wal.takesFrame(totalBytes);
    }

    /// Returns the file that has to be synced; null if the frame could not be written.
    private @Nullable DiskFile writeFrame(List<CommitBatch> batches) {
        try {
            for (var batch : batches) addData(batch);
            return wal.writeFrame();
        } catch (TransientDiskException e) {
            logDir.diskSpace().onTransientFailure(e);
        } catch (IOException | RuntimeException e) {
            fail(e);
        }
        return null;
    }

    @Override
    public void finishStarted() {
        lock.acquire().close(); // acquiring it ends the commit
    }

    /// A commit whose sync an event loop has started. The next holder of the lock runs the rest.
    private final class StartedCommit implements Runnable {

        private final CompletionLoop loop;
        private final List<CommitBatch> batches;
        private final long startNs;
        private final PendingSync sync;

        StartedCommit(CompletionLoop loop, List<CommitBatch> batches, DiskFile file, long startNs) {
            this.loop = loop;
            this.batches = batches;
            this.startNs = startNs;
            var started = logDir.fileIoExecutor().startSync(file, loop, this::onSyncEnded);
            this.sync = started == null ? file::sync : started;
            if (started == null) logDir.fileIoExecutor().runOnCommitThread(CommitWriter.this::finishStarted);
            else logDir.metrics().loopCommits().add(1);
        }

        private void onSyncEnded() {
            if (!lock.tryFinish(this)) logDir.fileIoExecutor().runOnCommitThread(CommitWriter.this::finishStarted);
        }

        @Override
        public void run() {
            try {
                sync.await();
                wal.onSynced();
                logDir.stallDetector().onSynced();
            } catch (IOException | RuntimeException e) {
                fail(e);
            } finally {
                logDir.commitPriority().onCommitEnd();
                batches.forEach(CommitBatch::release);
            }
            notifyLogs(markCommitted(batches, startNs));
            scheduler.onCommitEnd(loop);
        }
    }

    /// Returns the time at which a commit begins.
    private long begin() {
        if (FlightRecorder.isInitialized()) event = new CommitEvent();
        return logDir.clock().monotonicNs();
    }

    private void fail(Exception cause) {
        logDir.health()
                .fail(
                        cause instanceof IOException failure
                                ? failure
                                : new IOException("a commit failed unexpectedly", cause));
    }

    /// Returns the batches that are durable: none if the log directory has failed, even on another thread. The
    /// system tells only the first of concurrent syncs of a file that a write has failed.
    private List<CommitBatch> markCommitted(List<CommitBatch> batches, long startNs) {
        if (logDir.health().failure() != null) return List.of();
        for (var batch : batches) batch.log().setCommittedEnd(batch.end());
        isRetrying = false;
        long durationNs = logDir.clock().monotonicNs() - startNs;
        logDir.metrics().commitDuration().observeNs(durationNs);
        logDir.commitPriority().slowCommits().onCommit(durationNs);
        if (event != null) event.finish(logDir.path(), batches);
        reclaimer.scheduleIfUseful();
        eraser.scheduleIfNeeded();
        return batches;
    }

    /// Whether the segments of a batch are synced instead of copying its bytes.
    ///
    /// @param totalBytes of all batches in the commit
    private boolean isLarge(CommitBatch batch, long totalBytes) {
        boolean isCommitLarge = totalBytes >= config.directCommitBytes();
        return !batch.wholeSegments().isEmpty() || (isCommitLarge && batch.bytes() >= config.directBytes());
    }

    private void addSynced(CommitBatch batch) throws IOException {
        var log = batch.log();
        log.onWalEntry(wal.nextFrame());
        wal.addSynced(log.walKey(), batch.end());
        log.onWalEntry(wal.nextFrame());
        reclaimer.add(log);
    }

    private void addData(CommitBatch batch) throws IOException {
        var log = batch.log();
        for (var extent : batch.extents()) {
            log.onCopiedToWal(extent, wal.nextFrame());
            var source = extent.file().sourceOf(extent.fromBytes(), extent.bytes());
            wal.addData(log.walKey(), source, extent.baseOffset(), extent.fromBytes(), extent.bytes(), extent.end());
            log.onWalEntry(wal.nextFrame());
            logDir.writeBack().onAppended(log.dir(), extent.baseOffset(), extent.fromBytes(), extent.toBytes());
        }
        reclaimer.add(log);
    }

    /// Notifies the logs that their appends are durable, with one task for each event loop.
    private static void notifyLogs(List<CommitBatch> batches) {
        var byLoop = new LinkedHashMap<Executor, List<LogCommitState>>();
        for (var batch : batches) {
            byLoop.computeIfAbsent(batch.log().eventLoop(), _ -> new ArrayList<>())
                    .add(batch.log());
        }
        byLoop.forEach((loop, logs) -> {
            try {
                loop.execute(() -> logs.forEach(LogCommitState::notifyListener));
            } catch (RejectedExecutionException e) {
                LOG.debug("an event loop was closed before it could notify {} logs of a commit", logs.size(), e);
            }
        });
    }
}
