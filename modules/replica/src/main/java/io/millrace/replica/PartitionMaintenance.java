package io.millrace.replica;

import io.millrace.log.Log;
import io.millrace.log.LogCleaner;
import io.millrace.log.compaction.CleaningResult;
import io.millrace.log.compaction.CleaningResult.Outcome;
import io.millrace.log.compaction.CompactionBacklog;
import io.millrace.log.directory.LogDirectory;
import io.millrace.log.scrub.LogScrubber;
import io.millrace.metadata.image.ClusterLevel;
import io.millrace.model.Promise;
import io.millrace.net.Loop;
import io.millrace.replica.validation.BatchCodecs;
import java.io.IOException;
import java.util.function.Consumer;

/// Background work on the log of one partition: retention, compaction, verification, and flushing when it is idle.
public final class PartitionMaintenance {

    private final Partition partition;
    private final Log log;
    private final ShardReplication replication;
    private final PurgeHolds purgeHolds = new PurgeHolds();

    /// Whether the log must be verified soon.
    private boolean isSuspect;

    PartitionMaintenance(Partition partition, Log log, ShardReplication replication) {
        this.partition = partition;
        this.log = log;
        this.replication = replication;
    }

    /// Whether the log is in this directory.
    public boolean isIn(LogDirectory directory) {
        return replication.directoryOf(log) == directory;
    }

    /// A read of the log failed, or a follower cannot use what it gets: verify the log soon.
    void markSuspect() {
        isSuspect = true;
    }

    /// One step of retention: deletes at most one segment, and nothing that is uncommitted or an unfinished job.
    /// The leader decides; a follower deletes only what the leader has deleted.
    ///
    /// @return whether there may be more to delete
    boolean applyRetention() {
        if (partition.mirror().isFrozen()) return false;
        partition.tiers().applyRetention();
        boolean decidesLocally = partition.isLeader() && !partition.tiers().isTiered();
        long safeEnd =
                Math.min(partition.highWatermark(), partition.deletions().jobs().limit());
        return deleteSegment(() -> {
            if (log.applyRetention(decidesLocally ? safeEnd : log.startOffset()) > 0) return true;
            checkErasure();
            return false;
        });
    }

    private void checkErasure() throws IOException {
        if (!partition.mirror().isFrozen()) log.erasure().check(partition.logStartOffset());
    }

    /// Deletes at most one segment, and only if all its records are deleted already; see [Log#deleteBeforeStart].
    ///
    /// @return whether there may be more to delete
    boolean deleteBeforeStart() {
        return deleteSegment(log::deleteBeforeStart);
    }

    /// Deletes at most one segment, and returns whether it did.
    @FunctionalInterface
    private interface SegmentDeletion {
        boolean run() throws IOException;
    }

    private boolean deleteSegment(SegmentDeletion deletion) {
        if (partition.isOffline()) return false;
        try {
            boolean hasDeleted = deletion.run();
            partition.publishSize();
            if (hasDeleted) partition.fetchWaiters().notifyFollowers();
            return hasDeleted;
        } catch (IOException e) {
            partition.goOffline(e);
            return false;
        }
    }

    /// One step of flushing a log that has not been written to for a while.
    ///
    /// @return whether it has requested syncs of its own
    boolean flushIfIdle() {
        return !partition.isOffline()
                && log.idle().flushIfIdle(replication.image().level().includes(ClusterLevel.LARGE_CLUSTERS));
    }

    /// One step of what the log does before it goes dormant.
    ///
    /// @return whether nothing is left to do
    boolean finish(LogScrubber scrubber) {
        if (isSuspect || scrubber.isSuspect(log.name())) return false;
        try {
            log.tierableLog().rollIfOverdue();
            checkErasure();
        } catch (IOException e) {
            partition.goOffline(e);
            return false;
        }
        log.idle().flush(true);
        if (!log.idle().hasDeletedSegments()) return log.idle().isFlushed();
        partition.tiers().deleteSegments();
        return false;
    }

    /// A tiered partition is compacted in the store: here, tombstones would go while their values stay there.
    public boolean isCompacted() {
        return partition.config().isCompacted()
                && !partition.isOffline()
                && !partition.mirror().isFrozen()
                && !partition.tiers().isTiered();
    }

    /// How much of the log needs compaction, up to the last stable offset. It is also due for an erasure.
    public CompactionBacklog compactionBacklog(LogCleaner cleaner) {
        var backlog = isCompacted() ? cleaner.backlog(log, compactableEnd()) : CompactionBacklog.NONE;
        return isErasureReady(cleaner) ? backlog.asDue() : backlog;
    }

    private boolean isErasureReady(LogCleaner cleaner) {
        return !partition.isOffline()
                && !partition.mirror().isFrozen()
                && cleaner.isCleanable(log)
                && log.erasure().isReady(erasableEnd());
    }

    /// A segment is not replaced while an upload may read it.
    private long erasableEnd() {
        var tiers = partition.tiers();
        return tiers.isCopying() ? Math.min(stableOffset(), tiers.remote().endOffset()) : stableOffset();
    }

    private long compactableEnd() {
        return Math.min(
                stableOffset(),
                Math.max(log.startOffset(), partition.deletions().jobs().limit()));
    }

    private long stableOffset() {
        return Math.min(partition.highWatermark(), partition.lastStableOffset());
    }

    /// A follower copies the log from `offset` on, or this node does, to another directory.
    void onCopying(int node, long offset) {
        if (isCompacted())
            purgeHolds.onCopying(node, offset, replication.clock().monotonicNs());
    }

    /// This node does not copy the log to another directory any more.
    void onMoveEnded() {
        purgeHolds.release(partition.leadership().nodeId());
    }

    private long maxPurgedEnd() {
        return purgeHolds.maxPurgedEnd(
                log.purges().point().end(), this::isCopying, replication.clock().monotonicNs());
    }

    private boolean isCopying(int node) {
        if (node == partition.leadership().nodeId()) return true;
        return partition.isLeader() && partition.state().replicas().contains(node) && replication.isUp(node);
    }

    /// Erases deleted records if that is due, and otherwise compacts the log. Completes with the outcome.
    public Promise<Outcome> compact(LogCleaner cleaner, LogCleaner.Limits limits, BatchCodecs codecs, Loop loop) {
        var promise = new Promise<Outcome>();
        var held = limits.withMaxPurgedEnd(maxPurgedEnd());
        Consumer<CleaningResult> whenDone = result -> {
            partition.publishSize();
            promise.complete(result.outcome());
        };
        boolean isStarted = isErasureReady(cleaner)
                ? cleaner.startErasure(log, erasableEnd(), limits, codecs.reader(), codecs.filter(), loop, whenDone)
                : isCompacted()
                        && cleaner.startCompaction(
                                log, compactableEnd(), held, codecs.reader(), codecs.filter(), loop, whenDone);
        return isStarted ? partition.usage().keepOpenFor(promise) : Promise.completed(Outcome.NOTHING_TO_DO);
    }

    /// Whether part of the log is due for verification, by schedule or because it is suspect.
    public boolean needsVerification(LogScrubber scrubber) {
        if (partition.isOffline()) return false;
        try {
            if (isSuspect) scrubber.onReadFailure(log);
            isSuspect = false;
            return scrubber.isDue(log);
        } catch (IOException e) {
            partition.goOffline(e);
            return false;
        }
    }

    /// Verifies the checksums of the log on disk, and quarantines what is corrupt. Completes with the outcome.
    public Promise<LogScrubber.Outcome> verify(LogScrubber scrubber, Loop loop) {
        var promise = new Promise<LogScrubber.Outcome>();
        boolean isStarted = scrubber.scrub(log, loop, outcome -> {
            partition.publishSize();
            promise.complete(outcome);
        });
        return isStarted ? partition.usage().keepOpenFor(promise) : Promise.completed(LogScrubber.Outcome.RETRY_LATER);
    }
}
