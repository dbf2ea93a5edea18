package io.millrace.log;

import io.millrace.disk.CheckpointFile;
import io.millrace.disk.DiskFullException;
import io.millrace.disk.TransientDiskException;
import io.millrace.log.index.DerivedState;
import io.millrace.log.producer.ProducerSnapshots;
import io.millrace.log.segment.FirstBatch;
import io.millrace.logdir.BrokenInvariantException;
import io.millrace.logdir.LogFileNames;
import io.millrace.logdir.PartitionDir;
import io.millrace.logdir.commit.BatchedSyncs;
import java.io.IOException;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.Collection;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Syncs the segment files of a log in the background and advances its recovery point: everything before it is
/// on the disk.
///
/// The log's loop requests a sync ([#requestSync]). The sync thread writes the derived state (producer snapshot,
/// indexes), syncs the files and advances the recovery point. Truncating or closing the log takes this object's
/// lock first and voids all earlier requests. `GroupCommit` makes durable what acknowledgements wait for; this
/// class does not.
final class BackgroundSync {

    private static final Logger LOG = LoggerFactory.getLogger(BackgroundSync.class);

    /// @param end              the recovery point after the sync
    /// @param derivedState     state to write before the sync; null for none
    /// @param rolls            how often the log had been rolled when this was requested
    /// @param files            the files to sync
    /// @param activeBaseOffset base offset of the active segment if the producer snapshot at that offset is among
    ///                `files`; else -1
    private record Request(
            long end, @Nullable DerivedState derivedState, int rolls, Set<Path> files, long activeBaseOffset) {

        /// This request merged with a later one.
        Request mergedWith(Request later) {
            var all = new LinkedHashSet<>(files);
            all.addAll(later.files);
            var latest = later.derivedState != null ? later : this;
            long baseOffset = Math.max(activeBaseOffset, later.activeBaseOffset);
            return new Request(Math.max(end, later.end), latest.derivedState, latest.rolls, all, baseOffset);
        }
    }

    /// Delay before a sync is retried after a failure that passes.
    private static final long RETRY_DELAY_MS = 1_000;

    private final PartitionDir partitionDir;
    private final SegmentCheckpoint segmentCheckpoint;
    private final Object requestLock = new Object();
    private final AtomicReference<@Nullable List<String>> unwrittenEpochs = new AtomicReference<>();
    private final AtomicBoolean isFlushScheduled = new AtomicBoolean();
    private final AtomicBoolean isHurried = new AtomicBoolean();
    private final AtomicBoolean isQueued = new AtomicBoolean();
    private final AtomicBoolean isBatched = new AtomicBoolean();
    private volatile @Nullable IOException failure;
    private volatile boolean hasNeverFailed = true;
    private volatile int cancellations;
    private volatile boolean isSyncing;

    // guarded by `requestLock`
    private @Nullable Request pending;
    private @Nullable Path flushedSnapshot; // the latest that is not at the base offset of a segment
    private int rolls;

    private volatile long recoveryPoint;
    private volatile long syncedBaseOffset = -1;

    BackgroundSync(PartitionDir partitionDir, SegmentCheckpoint segmentCheckpoint, long recoveryPoint) {
        this.segmentCheckpoint = segmentCheckpoint;
        this.partitionDir = partitionDir;
        this.recoveryPoint = recoveryPoint;
    }

    /// The failure that makes the log unusable; null while it is usable. A failed write or sync is final for the
    /// whole log directory, because the content of the page cache is unknown afterwards. After a
    /// [TransientDiskException] the failure is final for this object only: recovery removes incomplete batches
    /// when the log is reopened.
    @Nullable
    IOException failure() {
        return failure != null ? failure : partitionDir.health().failure();
    }

    void fail(IOException cause) {
        if (failure != null) return;
        failure = cause;
        hasNeverFailed = false;
        // the disk is healthy, so the other logs continue
        if (cause instanceof BrokenInvariantException) return;
        if (cause instanceof TransientDiskException passing) {
            LOG.warn("log {} has to be opened again: {}", partitionDir.path(), passing.getMessage());
            partitionDir.diskSpace().onTransientFailure(passing);
            return;
        }
        if (partitionDir.health().fail(cause)) LOG.error("log {} failed: {}", partitionDir.path(), cause.toString());
        else LOG.debug("log {} cannot be used: its log directory has failed", partitionDir.path(), cause);
    }

    /// Whether every write and sync so far has succeeded.
    boolean hasNeverFailed() {
        return hasNeverFailed;
    }

    /// Stops this object because the log is being deleted: like [#fail], but logs nothing. The recovery point
    /// does not advance afterwards. Does not wait for the disk.
    void stop(IOException cause) {
        synchronized (requestLock) {
            if (failure == null) failure = cause;
        }
    }

    /// Waits for the sync in progress. After [#stop], nothing is written to the partition directory once this
    /// returns.
    synchronized void awaitCurrentSync() {
        LOG.trace("no sync is in progress");
    }

    /// Whether no sync is requested. Waits for the sync in progress.
    synchronized boolean isIdle() {
        synchronized (requestLock) {
            return pending == null && !isFlushScheduled.get() && !isBatched.get();
        }
    }

    long recoveryPoint() {
        return recoveryPoint;
    }

    /// Segments that end at or before this offset may be deleted; -1 when there is none. It is the base offset
    /// of the latest segment whose producer snapshot is on the disk, provided that the checkpointed recovery
    /// point has reached it. Recovery then needs no earlier segment to rebuild the producer state, and the
    /// write-ahead log restores nothing before it.
    long deletableEnd() {
        return Math.min(syncedBaseOffset, partitionDir.checkpoints().writtenRecoveryPoint(partitionDir.name()));
    }

    /// Whether [#deletableEnd] will be at least `activeBaseOffset` once the checkpoints are written.
    boolean hasSyncedBase(long base) {
        return syncedBaseOffset >= base;
    }

    /// Requests a background sync of everything before `end`, after `derivedState` was written. Does not wait.
    /// Called on the log's loop, like every method that voids requests.
    ///
    /// @param files the files that changed since the recovery point; all records have been written to them
    void requestSync(long end, DerivedState derivedState, List<Path> files) {
        synchronized (requestLock) {
            enqueue(new Request(end, derivedState, rolls, new LinkedHashSet<>(files), -1));
        }
    }

    /// Requests a background sync of everything before the active segment, which begins at `activeBaseOffset`. The
    /// caller has written all files of the closed segments, so derived state from before the roll is void.
    void requestSyncOfClosedSegments(long activeBaseOffset, List<Path> files) {
        synchronized (requestLock) {
            rolls++;
            if (ProducerSnapshots.file(partitionDir, activeBaseOffset).equals(flushedSnapshot)) flushedSnapshot = null;
            enqueue(new Request(activeBaseOffset, null, rolls, new LinkedHashSet<>(files), activeBaseOffset));
        }
    }

    /// Requests a sync of the only segment, without derived state, together with the segments of other logs.
    void requestBatchedSync(BatchedSyncs syncs, long end, Path segment) {
        if (!isBatched.compareAndSet(false, true)) return;
        int cancellationsAtRequest = cancellations;
        syncs.add(partitionDir.path(), segment, failed -> onBatchSynced(end, cancellationsAtRequest, failed));
    }

    /// After a failure that passes, the log is still idle and unflushed, so it repeats its request.
    private synchronized void onBatchSynced(long end, int cancellationsAtRequest, @Nullable IOException failed) {
        try {
            if (failed != null) throw failed;
            if (cancellationsAtRequest == cancellations) advanceRecoveryPoint(end);
        } catch (TransientDiskException e) {
            partitionDir.diskSpace().onTransientFailure(e);
        } catch (IOException e) {
            fail(e);
        }
        isBatched.set(false);
    }

    /// Whether a sync is requested or in progress. Does not wait.
    boolean isBusy() {
        synchronized (requestLock) {
            return pending != null || isSyncing || isBatched.get();
        }
    }

    /// Lets the requested sync overtake all paced work, because it limits what a power failure loses.
    void hurry() {
        if (!isHurried.compareAndSet(false, true)) return;
        partitionDir.fileIoExecutor().runOnSyncThread(() -> {
            isHurried.set(false);
            syncPending();
        });
    }

    /// Requests a sync within `delayMs`, unless one is scheduled already.
    void requestSyncWithin(long delayMs, long end, List<Path> files) {
        if (!isFlushScheduled.compareAndSet(false, true)) return;
        var request = new Request(end, null, 0, new LinkedHashSet<>(files), -1);
        int cancellationsAtRequest = cancellations;
        partitionDir.fileIoExecutor().runOnSyncThreadLater(delayMs, () -> {
            isFlushScheduled.set(false);
            syncUnlessCancelled(request, cancellationsAtRequest);
        });
    }

    private synchronized void syncUnlessCancelled(Request request, int cancellationsAtRequest) {
        if (cancellationsAtRequest != cancellations) return;
        synchronized (requestLock) {
            // the recovery point must not pass an earlier request
            pending = pending == null ? request : pending.mergedWith(request);
        }
        syncPending();
    }

    /// Merges the request into the pending one; at most one is pending.
    private void enqueue(Request request) {
        pending = pending == null ? request : pending.mergedWith(request);
        if (!isQueued.compareAndSet(false, true)) return;
        partitionDir.logDir().writeBack().thenFlush(() -> {
            isQueued.set(false);
            syncPending();
        });
    }

    /// Sets the content of the leader epoch checkpoint, which is written before the recovery point advances
    /// again.
    void onEpochsChanged(List<String> lines) {
        unwrittenEpochs.set(lines);
    }

    private synchronized void syncPending() {
        Request request;
        synchronized (requestLock) {
            request = pending;
            pending = null;
            isSyncing = true;
        }
        if (request != null) process(request);
        isSyncing = false;
    }

    private synchronized void process(Request request) {
        if (failure() != null) return;
        try {
            var epochs = unwrittenEpochs.get();
            if (epochs != null) writeEpochs(epochs);
            unwrittenEpochs.compareAndSet(epochs, null);
            if (request.derivedState() != null) writeDerivedState(request.derivedState(), request.rolls());
            partitionDir.logDir().writeBack().writeNow(request.files());
            sync(request.files());
            segmentCheckpoint.write();
            advanceRecoveryPoint(request.end());
            syncedBaseOffset = Math.max(syncedBaseOffset, request.activeBaseOffset());
        } catch (TransientDiskException e) {
            partitionDir.diskSpace().onTransientFailure(e);
            if (e instanceof DiskFullException && request.activeBaseOffset() >= 0 && syncedBaseOffset < 0)
                findSyncedBase();
            retryLater(request);
        } catch (IOException e) {
            fail(e);
        }
    }

    /// A log that was opened on a full disk cannot be flushed, and retention is what frees space. So it may delete
    /// the segments that an earlier flush has covered.
    private void findSyncedBase() {
        try {
            var files = partitionDir.disk().list(partitionDir.path());
            for (long base : List.copyOf(LogFileNames.offsetsOf(files, LogFileNames.LOG_SUFFIX))
                    .reversed()) {
                if (base > recoveryPoint || !ProducerSnapshots.syncIfValid(partitionDir, base)) continue;
                partitionDir.disk().syncDirectory(partitionDir.path());
                syncedBaseOffset = base;
                return;
            }
        } catch (TransientDiskException e) {
            LOG.debug("the segments of {} are looked at again with the next attempt", partitionDir.path(), e);
        } catch (IOException e) {
            fail(e);
        }
    }

    private void retryLater(Request request) {
        synchronized (requestLock) {
            if (pending == null) partitionDir.fileIoExecutor().runOnSyncThreadLater(RETRY_DELAY_MS, this::syncPending);
            pending = pending == null ? request : request.mergedWith(pending);
        }
    }

    /// Writes the derived state and deletes the previous snapshot: besides those at base offsets, one is enough.
    private void writeDerivedState(DerivedState derivedState, int rollsAtRequest) throws IOException {
        synchronized (requestLock) {
            if (rollsAtRequest != rolls) return;
        }
        if (!derivedState.write(partitionDir.disk())) return;
        Path previousSnapshot;
        synchronized (requestLock) {
            previousSnapshot = flushedSnapshot;
            flushedSnapshot = rollsAtRequest == rolls ? derivedState.snapshotFile() : null;
        }
        if (previousSnapshot != null) partitionDir.disk().delete(previousSnapshot);
    }

    /// Syncs everything before `end` and advances the recovery point. Blocks.
    synchronized void syncNow(long end, List<Path> files, List<String> epochs) throws IOException {
        cancelRequests();
        writeEpochs(epochs);
        sync(files);
        segmentCheckpoint.write();
        advanceRecoveryPoint(end);
    }

    /// Called before the log is truncated to `end`. When it returns, no checkpoint on the disk goes beyond
    /// `end`.
    synchronized void prepareTruncation(long end, List<String> epochs) throws IOException {
        cancelRequests();
        recoveryPoint = Math.min(recoveryPoint, end);
        syncedBaseOffset = -1;
        var checkpoints = partitionDir.checkpoints();
        var name = partitionDir.name();
        checkpoints.lowerHighWatermark(name, end);
        // a new log needs no line for offset 0
        if (checkpoints.recoveryPoint(name) != recoveryPoint) checkpoints.setRecoveryPoint(name, recoveryPoint);
        checkpoints.write(name);
        writeEpochs(epochs);
    }

    /// Waits for the sync in progress and voids all other requests.
    @SuppressWarnings("NonAtomicOperationOnVolatileField") // only written with the lock held
    synchronized void cancelRequests() {
        cancellations++;
        unwrittenEpochs.set(null);
        synchronized (requestLock) {
            pending = null;
            flushedSnapshot = null;
        }
    }

    private void advanceRecoveryPoint(long newRecoveryPoint) throws IOException {
        if (recoveryPoint == 0 && newRecoveryPoint > 0 && failure() == null) FirstBatch.save(partitionDir);
        synchronized (requestLock) {
            if (newRecoveryPoint <= recoveryPoint || failure() != null) return;
            recoveryPoint = newRecoveryPoint;
            partitionDir.checkpoints().setRecoveryPoint(partitionDir.name(), newRecoveryPoint);
        }
    }

    private void sync(Collection<Path> files) throws IOException {
        long startNs = partitionDir.clock().monotonicNs();
        for (var path : files) {
            try (var file = partitionDir.disk().openToRead(path)) {
                file.sync();
            } catch (NoSuchFileException e) {
                LOG.debug("{} was dropped before it was synced", path, e);
            }
        }
        partitionDir.disk().syncDirectory(partitionDir.path());
        partitionDir.metrics().syncDuration().observeNs(partitionDir.clock().monotonicNs() - startNs);
    }

    private void writeEpochs(List<String> epochs) throws IOException {
        CheckpointFile.write(partitionDir.disk(), partitionDir.file(LogFileNames.LEADER_EPOCH_CHECKPOINT), epochs);
    }
}
