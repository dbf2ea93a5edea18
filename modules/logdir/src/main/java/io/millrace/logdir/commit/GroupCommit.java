package io.millrace.logdir.commit;

import io.millrace.disk.PinnedFile;
import io.millrace.disk.TransientDiskException;
import io.millrace.logdir.LogDirContext;
import io.millrace.logdir.PartitionDir;
import io.millrace.model.InsertionOrdered;
import java.io.IOException;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.RejectedExecutionException;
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
/// Event loops submit appends. [CommitScheduler] decides where their commit runs, and [CommitWriter] runs it.
/// [WalReclaimer] keeps the write-ahead log small, and [WalEraser] removes old records from it.
/// Any failure takes the log directory offline, except one that passes ([TransientDiskException]): then the
/// appends stay pending, and the commit is repeated.
///
/// There are three locks. Acquire them in this order:
/// 1. `reclaimer`, held while files of the write-ahead log are reclaimed
/// 2. `lock`, for the write-ahead log
/// 3. `scheduler`, held briefly to access the pending appends
public final class GroupCommit {

    private static final Logger LOG = LoggerFactory.getLogger(GroupCommit.class);

    private final LogDirContext logDir;
    private final WriteAheadLog wal;
    private final WalLock lock = new WalLock();
    private final CommitScheduler scheduler;
    private final WalReclaimer reclaimer;
    private final BatchedSyncs batchedSyncs;

    /// Partitions whose last truncation is not yet recorded as completed in the write-ahead log.
    private final Set<WalPartition> incompleteTruncations = new HashSet<>();

    /// Deleted partitions of which the write-ahead log may still have records, because it could not be written.
    /// The next commit records their deletion.
    private final Set<WalPartition> incompleteDeletions = new HashSet<>();

    public GroupCommit(LogDirContext logDir, WriteAheadLog wal, GroupCommitConfig config) {
        this.logDir = logDir;
        this.wal = wal;
        this.batchedSyncs = new BatchedSyncs(logDir);
        this.reclaimer = new WalReclaimer(logDir, wal, lock, config);
        this.scheduler = new CommitWriter(logDir, wal, lock, config, reclaimer, incompleteDeletions).scheduler();
    }

    /// Submits bytes that `log` has written to a segment, to be made durable. Called on the event loop of the
    /// log; does not block.
    ///
    /// @param end one past the last record in these bytes
    public void submit(LogCommitState log, PinnedFile file, long baseOffset, int fromBytes, int toBytes, long end) {
        scheduler.add(log, toBytes - fromBytes, () -> log.add(file, baseOffset, fromBytes, toBytes, end));
    }

    /// Whether the next commit is small even with `bytes` more, so that they may stay in memory until then.
    public boolean staysSmallWith(int bytes) {
        return scheduler.staysSmallWith(bytes);
    }

    /// Submits whole segments, when it is not known which parts of them are on the disk.
    public void submitSegments(LogCommitState log, List<Path> segments, long end) {
        scheduler.add(log, Integer.MAX_VALUE, () -> log.addWholeSegments(segments, end));
    }

    /// Call this before `log` is truncated to `end`, which is at this position of a segment. Waits for the
    /// commit in progress. When this method returns, nothing beyond `end` is restored after a crash, and `log`
    /// has no pending appends. Call [#completeTruncation] after the truncation.
    public void prepareTruncation(LogCommitState log, long baseOffset, int positionBytes, long end) throws IOException {
        try (WalLock.Held _ = lock.acquire()) {
            scheduler.releasePending(log);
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
        try (WalLock.Held _ = lock.acquire()) {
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
        var partition = new WalPartition(partitionDir.topicId(), partitionDir.name());
        if (!hasEntriesOf(partition)) return;
        try (WalLock.Held _ = lock.acquire()) {
            if (!incompleteTruncations.contains(partition)) return;
            wal.addSynced(partition.encode(), end);
            wal.sync();
            incompleteTruncations.remove(partition);
        }
    }

    /// Call this when the partition of `log` is deleted. When this method returns, nothing of it is restored
    /// after a crash.
    public void onDeleted(LogCommitState log) throws IOException {
        try (WalLock.Held _ = lock.acquire()) {
            log.onTruncated(0);
            incompleteTruncations.remove(log.partition());
            try {
                removeFromWal(log);
            } catch (TransientDiskException e) {
                onDeletionIncomplete(log.partition(), e);
            }
        }
    }

    /// The same for partitions whose logs are not open: they are dormant, or have failed.
    public void onUnopenedDeleted(List<WalPartition> partitions) throws IOException {
        var inWal = InsertionOrdered.copyOf(
                partitions.stream().filter(this::hasEntriesOf).toList());
        if (inWal.isEmpty()) return;
        try (WalLock.Held _ = lock.acquire()) {
            if (logDir.health().failure() != null) return;
            try {
                writeDeletions(inWal);
            } catch (TransientDiskException e) {
                inWal.forEach(partition -> onDeletionIncomplete(partition, e));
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
        if (!hasEntriesOf(partition)) return;
        try (WalLock.Held _ = lock.acquire()) {
            writeDeletions(Set.of(partition));
        }
    }

    private void writeDeletions(Set<WalPartition> partitions) throws IOException {
        for (var partition : partitions) wal.addDeleted(partition.encode());
        wal.sync();
        incompleteDeletions.removeAll(partitions);
        incompleteTruncations.removeAll(partitions);
        reclaimer.onDeleted(partitions);
    }

    /// Whether the write-ahead log may have entries of a partition. Does not block.
    public boolean hasEntriesOf(WalPartition partition) {
        return reclaimer.hasEntriesOf(partition);
    }

    /// Call this when a flushed log goes dormant. Its entries stay in the write-ahead log, but need no further
    /// sync: the checkpoints with its recovery point are written before they are released.
    public void onDormant(LogCommitState log) {
        try (WalLock.Held _ = lock.acquire()) {
            scheduler.releasePending(log);
            reclaimer.remove(log);
        }
    }

    /// For the flushes of small logs.
    public BatchedSyncs batchedSyncs() {
        return batchedSyncs;
    }

    /// Call this when `log` is closed and synced while the log directory stays open. When this method returns,
    /// the checkpoints contain its end, and no bytes of it are restored from the write-ahead log. So it may be
    /// opened again and truncated.
    public void onClosed(LogCommitState log) throws IOException {
        logDir.checkpoints().write();
        try (WalLock.Held _ = lock.acquire()) {
            log.onTruncated(log.committedEnd());
            removeFromWal(log);
        }
    }

    private void removeFromWal(LogCommitState log) throws IOException {
        scheduler.releasePending(log);
        reclaimer.remove(log);
        if (!log.hasWalEntries() || logDir.health().failure() != null) return;
        wal.addDeleted(log.walKey());
        wal.sync();
        reclaimer.forget(log.partition());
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
        try (WalLock.Held _ = lock.acquire()) {
            scheduler.releasePending(log);
            var checkpoints = logDir.checkpoints();
            if (log.committedEnd() > checkpoints.durablePoint(log.name())) {
                checkpoints.setDurablePoint(log.name(), log.committedEnd());
            }
            log.onClosed();
        }
    }

    /// Call this after all logs are closed and the checkpoints are on the disk.
    ///
    /// @param areSegmentsDurable whether all acknowledged records are on the disk in their segments; otherwise the
    ///                           write-ahead log is kept for the next start
    public void close(boolean areSegmentsDurable) throws IOException {
        try (WalLock.Held _ = lock.acquire()) {
            try {
                if (areSegmentsDurable && logDir.health().failure() == null) wal.reset();
            } finally {
                wal.close();
            }
        }
    }
}
