package io.millrace.logdir;

import io.millrace.disk.PinnedFile;
import io.millrace.disk.StallDetector;
import io.millrace.disk.TransientDiskException;
import io.millrace.logdir.LogCommitState.CommitBatch;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Set;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Group commit: makes the appends to all partitions of a log directory durable with shared syncs. Appends
/// that arrive during a sync join the next one; a single writer never waits for others.
///
/// Small appends are copied into the write-ahead log, which needs one sync for all partitions. For large
/// appends the segment itself is synced (docs/decisions/0014). In both cases the write-ahead log records up to
/// which offset each log is durable before any append is acknowledged. So recovery can tell acknowledged
/// records, which must not be lost, from others.
///
/// Event loops submit appends; commits run on the commit thread. [WalReclaimer] keeps the write-ahead log small.
/// Any failure takes the log directory offline, except one that passes ([TransientDiskException]): then the
/// appends stay pending, and the commit is repeated.
///
/// There are three locks. Acquire them in this order:
/// 1. `reclaimer`, held while files of the write-ahead log are reclaimed
/// 2. `wal`, held during a commit
/// 3. `pendingLock`, held briefly to access the pending appends
public final class GroupCommit {

    /// Delay before a commit is repeated after a failure that passes.
    private static final long COMMIT_RETRY_MS = 100;

    private static final Logger LOG = LoggerFactory.getLogger(GroupCommit.class);

    private final LogDirContext logDir;
    private final WriteAheadLog wal;
    private final GroupCommitConfig config;
    private final SegmentSync segmentSync;
    private final WalReclaimer reclaimer;

    /// Partitions whose last truncation is not yet recorded as completed in the write-ahead log.
    private final Set<WalPartition> incompleteTruncations = new HashSet<>();

    /// Deleted partitions of which the write-ahead log may still have records, because it could not be written. The
    /// next commit records their deletion.
    private final Set<WalPartition> incompleteDeletions = new HashSet<>();

    private final Object pendingLock = new Object();
    private List<LogCommitState> pendingLogs = new ArrayList<>();
    /// The commit that is scheduled or running; null if there is none.
    private StallDetector.@Nullable Wait commitWait;

    private final CommitDelay delay = new CommitDelay();

    /// Whether the last commit is repeated because of a failure that passes. Only the first such failure is
    /// logged.
    private boolean isRetrying;

    public GroupCommit(LogDirContext logDir, WriteAheadLog wal, GroupCommitConfig config) {
        this.logDir = logDir;
        this.wal = wal;
        this.config = config;
        this.segmentSync = new SegmentSync(logDir.disk());
        this.reclaimer = new WalReclaimer(logDir, wal, config);
    }

    /// Submits bytes that `log` has written to a segment, to be made durable. Called on the event loop of the
    /// log; does not block.
    ///
    /// @param end one past the last record in these bytes
    public void submit(LogCommitState log, PinnedFile file, long baseOffset, int fromBytes, int toBytes, long end) {
        boolean mustStart;
        synchronized (pendingLock) {
            if (log.add(file, baseOffset, fromBytes, toBytes, end)) addPending(log);
            mustStart = tryScheduleCommit();
        }
        if (mustStart) startCommit();
    }

    /// Submits whole segments, when it is not known which parts of them are on the disk.
    public void submitSegments(LogCommitState log, List<Path> segments, long end) {
        boolean mustStart;
        synchronized (pendingLock) {
            if (log.addWholeSegments(segments, end)) addPending(log);
            mustStart = tryScheduleCommit();
        }
        if (mustStart) startCommit();
    }

    private void addPending(LogCommitState log) {
        pendingLogs.add(log);
        if (delay.tryEnd(pendingLogs.size())) logDir.fileIoExecutor().endCommitDelay();
    }

    /// Whether the caller must schedule a commit. Only one commit is scheduled or running at a time.
    private boolean tryScheduleCommit() {
        if (commitWait != null || pendingLogs.isEmpty()) return false;
        commitWait = logDir.stallDetector().begin();
        return true;
    }

    /// Schedules a commit, at once or after a [CommitDelay].
    private void startCommit() {
        synchronized (pendingLock) {
            if (delay.tryBegin(pendingLogs.size(), logDir.clock().monotonicNs())) {
                // with the lock: an append must not end the delay before it has begun
                logDir.fileIoExecutor().runOnCommitThreadSoon(this::runCommit);
                return;
            }
        }
        logDir.fileIoExecutor().runOnCommitThread(this::runCommit);
    }

    private void runCommit() {
        if (mustReclaim()) reclaimer.reclaim();
        try {
            notifyLogs(commitPending());
        } catch (TransientDiskException e) {
            // the commit stays scheduled
            logDir.fileIoExecutor().runOnSyncThreadLater(COMMIT_RETRY_MS, this::startCommit);
            return;
        }
        boolean mustStart;
        synchronized (pendingLock) {
            if (commitWait != null) commitWait.close();
            commitWait = null;
            delay.onCommitEnd(logDir.clock().monotonicNs());
            mustStart = tryScheduleCommit();
        }
        if (mustStart) startCommit();
    }

    /// Commits the pending appends, and returns them. Does nothing if the log directory has failed.
    ///
    /// @throws TransientDiskException when they are still pending, and have to be committed later
    private List<CommitBatch> commitPending() throws TransientDiskException {
        synchronized (wal) {
            var batches = takePending();
            long startNs = logDir.clock().monotonicNs();
            logDir.commitPriority().onCommitStart(startNs);
            try {
                if (logDir.health().failure() != null) return List.of();
                commit(batches);
                // the system tells only the first of concurrent syncs of a file that a write has failed
                if (logDir.health().failure() != null) return List.of();
                for (var batch : batches) batch.log().setCommittedEnd(batch.end());
                isRetrying = false;
            } catch (TransientDiskException e) {
                if (!isRetrying) LOG.warn("{}: appends are not durable yet: {}", logDir.path(), e.getMessage());
                isRetrying = true;
                logDir.stallDetector().onRefused(String.valueOf(e.getMessage()));
                putBack(batches);
                throw e;
            } catch (IOException e) {
                logDir.health().fail(e);
                return List.of();
            } catch (RuntimeException e) {
                logDir.health().fail(new IOException("a commit failed unexpectedly", e));
                return List.of();
            } finally {
                logDir.commitPriority().onCommitEnd();
                batches.forEach(CommitBatch::release);
            }
            logDir.metrics().commitDuration().observeNs(logDir.clock().monotonicNs() - startNs);
            reclaimer.scheduleIfUseful();
            return batches;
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

    /// Makes batches pending again that could not be committed.
    private void putBack(List<CommitBatch> batches) {
        synchronized (pendingLock) {
            for (var batch : batches) if (batch.log().putBack(batch)) pendingLogs.add(batch.log());
        }
    }

    private List<CommitBatch> takePending() {
        synchronized (pendingLock) {
            var taken = pendingLogs.stream().map(LogCommitState::takeBatch).toList();
            delay.onCommitStart(taken.size());
            pendingLogs = new ArrayList<>();
            return taken;
        }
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
            wal.addData(
                    log.walKey(),
                    extent.file().file(),
                    extent.baseOffset(),
                    extent.fromBytes(),
                    extent.bytes(),
                    extent.end());
            log.onWalEntry(wal.nextFrame());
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

    /// Call this before `log` is truncated to `end`, which is at this position of a segment. Waits for the
    /// commit in progress. When this method returns, nothing beyond `end` is restored after a crash, and `log`
    /// has no pending appends. Call [#completeTruncation] after the truncation.
    public void prepareTruncation(LogCommitState log, long baseOffset, int positionBytes, long end) throws IOException {
        synchronized (wal) {
            releasePending(log);
            log.onTruncated(end);
            logDir.checkpoints().lowerDurablePoint(log.name(), end);
            if (!log.hasWalEntries()) return;
            reclaimer.add(log);
            log.onWalEntry(wal.nextFrame());
            // before the write: if the disk is full, the part of the frame that was written may be valid already
            incompleteTruncations.add(log.partition());
            wal.addTruncated(log.walKey(), baseOffset, positionBytes, end);
            log.onWalEntry(wal.nextFrame());
            wal.sync();
        }
    }

    /// Call this when the files of `log` are truncated and synced. Records that the truncation is complete, so
    /// that recovery does not repeat it on later appends.
    ///
    /// @throws TransientDiskException when that could not be recorded: nothing may be appended before
    ///         [#completeEarlierTruncation] succeeds
    public void completeTruncation(LogCommitState log) throws IOException {
        synchronized (wal) {
            if (!log.hasWalEntries()) return;
            wal.addSynced(log.walKey(), log.committedEnd());
            log.onWalEntry(wal.nextFrame());
            wal.sync();
            incompleteTruncations.remove(log.partition());
        }
    }

    /// Records a completed truncation if [#completeTruncation] failed because the disk was full. Call this before
    /// the log is opened again.
    ///
    /// @param end up to where the log is on the disk
    public void completeEarlierTruncation(PartitionDir partitionDir, long end) throws IOException {
        synchronized (wal) {
            var partition = new WalPartition(partitionDir.topicId(), partitionDir.name());
            if (!incompleteTruncations.contains(partition)) return;
            wal.addSynced(partition.encode(), end);
            wal.sync();
            incompleteTruncations.remove(partition);
        }
    }

    /// Call this when the partition of `log` is deleted. When this method returns, nothing of it is restored
    /// after a crash.
    public void onDeleted(LogCommitState log) throws IOException {
        synchronized (wal) {
            log.onTruncated(0);
            incompleteTruncations.remove(log.partition());
            try {
                removeFromWal(log);
            } catch (TransientDiskException e) {
                onDeletionIncomplete(log.partition(), e);
            }
        }
    }

    /// The same for a partition whose log is not open. It may have failed while its last records were only in the
    /// write-ahead log.
    public void onUnopenedDeleted(WalPartition partition) throws IOException {
        synchronized (wal) {
            if (logDir.health().failure() != null) return;
            try {
                completeEarlierDeletion(partition);
            } catch (TransientDiskException e) {
                onDeletionIncomplete(partition, e);
            }
        }
    }

    private void onDeletionIncomplete(WalPartition partition, TransientDiskException cause) {
        incompleteDeletions.add(partition);
        LOG.warn(
                "the deletion of {} is not in the write-ahead log; after a crash, the next start deletes what is"
                        + " left of it",
                partition.name(),
                cause);
    }

    /// Call this before the log of a partition begins anew. When this method returns, nothing of an earlier log of
    /// this partition is restored after a crash.
    ///
    /// @throws TransientDiskException when that could not be recorded: the log must not be opened yet
    public void completeEarlierDeletion(WalPartition partition) throws IOException {
        synchronized (wal) {
            if (!incompleteDeletions.contains(partition) && !reclaimer.hasLogOf(partition)) return;
            wal.addDeleted(partition.encode());
            wal.sync();
            incompleteDeletions.remove(partition);
            incompleteTruncations.remove(partition);
            reclaimer.removeLogsOf(partition);
        }
    }

    /// Call this when `log` is closed and synced while the log directory stays open. When this method returns,
    /// the checkpoints contain its end, and no bytes of it are restored from the write-ahead log. So it may be
    /// opened again and truncated.
    public void onClosed(LogCommitState log) throws IOException {
        logDir.checkpoints().write();
        synchronized (wal) {
            log.onTruncated(log.committedEnd());
            removeFromWal(log);
        }
    }

    private void removeFromWal(LogCommitState log) throws IOException {
        releasePending(log);
        reclaimer.remove(log);
        if (!log.hasWalEntries() || logDir.health().failure() != null) return;
        wal.addDeleted(log.walKey());
        wal.sync();
    }

    /// Like [#dropPending], but does not block: for event loops, which must not wait for the commit in progress.
    /// For a deleted log, call [#onDeleted] instead.
    public void dropPendingSoon(LogCommitState log) {
        try {
            logDir.fileIoExecutor().runOnCommitThread(() -> dropPending(log));
        } catch (RejectedExecutionException e) {
            LOG.debug("the log directory is closed; pending appends of {} need not be removed", log.name(), e);
        }
    }

    /// Drops the pending appends of `log`, because it was closed.
    public void dropPending(LogCommitState log) {
        synchronized (wal) {
            releasePending(log);
            var checkpoints = logDir.checkpoints();
            if (log.committedEnd() > checkpoints.durablePoint(log.name())) {
                checkpoints.setDurablePoint(log.name(), log.committedEnd());
            }
            log.onClosed();
        }
    }

    private void releasePending(LogCommitState log) {
        synchronized (pendingLock) {
            pendingLogs.remove(log);
            log.takeBatch().release();
        }
    }

    /// Whether files of the write-ahead log must be reclaimed before the next commit.
    private boolean mustReclaim() {
        synchronized (wal) {
            return reclaimer.isUrgent();
        }
    }

    /// Bytes in the write-ahead log that recovery may still need.
    long walBytes() {
        synchronized (wal) {
            return wal.sizeBytes();
        }
    }

    /// Call this after all logs are closed and the checkpoints are on the disk.
    ///
    /// @param areSegmentsDurable whether all acknowledged records are on the disk in their segments; otherwise the
    ///                           write-ahead log is kept for the next start
    public void close(boolean areSegmentsDurable) throws IOException {
        synchronized (wal) {
            try {
                if (areSegmentsDurable && logDir.health().failure() == null) wal.reset();
            } finally {
                wal.close();
            }
        }
    }
}
