package io.millrace.tiering.lead;

import io.millrace.metadata.command.StoreCommand;
import io.millrace.metadata.image.ManifestSummary;
import io.millrace.model.Result;
import io.millrace.model.Task;
import io.millrace.model.storage.StorageAnswer;
import io.millrace.model.storage.StorageQuery;
import io.millrace.model.storage.UploadProgress;
import io.millrace.replica.DormantReplica;
import io.millrace.replica.Partition;
import io.millrace.replica.Replica;
import io.millrace.replica.Shards;
import io.millrace.store.ObjectStore;
import io.millrace.tiering.access.Hold;
import io.millrace.tiering.access.ObjectKeys;
import io.millrace.tiering.access.Permits;
import io.millrace.tiering.access.StoreAccess;
import io.millrace.tiering.compaction.StoreCompaction;
import io.millrace.tiering.garbage.Retirements;
import io.millrace.tiering.write.Leadership;
import io.millrace.tiering.write.ManifestChange;
import io.millrace.tiering.write.WriteContext;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Decides what the leader of a partition does next in the store, during one leader epoch.
///
/// Invariant: one change of the manifest runs at a time, and ends only when the image shows its outcome. A
/// compaction rewrites old objects beside the uploads, and takes its turn for the commit.
final class PartitionLeader {

    private static final Logger LOG = LoggerFactory.getLogger(PartitionLeader.class);
    private static final long NO_ID = Long.MAX_VALUE;

    /// After so many failures in a row the reason is logged.
    private static final int LOGGED_FAILURES = 3;

    /// The pause after a failed compaction doubles so many times: up to about two hours by default.
    private static final int MAX_COMPACTION_BACKOFFS = 8;

    /// A sweep has the list of a partition's objects in memory, so it takes all these permits. The discard of a
    /// partition with few objects takes one permit.
    static final int SWEEP_PERMITS = 32;

    /// The limits that the leaders of one event loop share.
    ///
    /// @param changes      how many changes run at a time
    /// @param transfers    how many bytes they upload at a time
    /// @param sweeps       how many sweeps and discards run at a time
    /// @param isCompacting whether a compaction or an erasure runs on any loop of this node
    record Turns(Permits changes, Permits transfers, Permits sweeps, AtomicBoolean isCompacting) {}

    private final WriteContext context;
    private final StoreAccess access;
    private final Leadership leadership;
    private final Turns turns;
    private final UploadSchedule uploads;
    private final ErasureSchedule erasures;

    /// The first id of the change that is running, or waits for its turn.
    private long changeFirstId = NO_ID;
    private long compactionFirstId = NO_ID;

    /// A compaction that has written its objects, and waits for the commit.
    private @Nullable StoreCompaction compacted;

    private boolean isDiscarding;
    private boolean isSweeping;
    private boolean wasHeld;
    private boolean mayHaveInherited;
    private int failures;
    private String lastFailure = "";
    private int compactionFailures;
    private long nextChangeNs;
    private long nextExpiryNs;
    private long nextErasureNs;
    private long nextCompactionNs;
    private long nextSweepNs;

    PartitionLeader(WriteContext context, Leadership leadership, Turns turns) {
        this.context = context;
        this.access = context.access();
        this.leadership = leadership;
        this.turns = turns;
        this.uploads = new UploadSchedule(access.config(), leadership.remote().objects() != null);
        this.erasures = new ErasureSchedule(access);
        this.nextChangeNs = access.nowNs();
        this.nextExpiryNs = nextChangeNs;
        this.nextErasureNs = nextChangeNs;
        this.nextCompactionNs = nextChangeNs;
        // by then the last requests of the previous leader have arrived
        this.nextSweepNs = nextChangeNs + access.config().deleteDelay().toNanos() / 2;
    }

    /// Starts what is due.
    void poll() {
        var open = leadership.partition();
        if (open.isEmpty() || changeFirstId != NO_ID || !hasPassed(nextChangeNs)) return;
        if (isDiscarding && compacted == null) return;
        var partition = open.get();
        var summary = leadership.remote().objects();
        boolean isCompacting = compactionFirstId != NO_ID;
        if (summary != null && !isCompacting && isAllDeleted(partition, summary)) {
            runChange("its objects cannot be dropped", this::dropAll);
            return;
        }
        if (summary != null)
            Expiry.reportExpiredJobs(partition, summary, access.time().nowMs());
        if (!canWrite()) return;
        if (isSweepDue(partition)) sweep();
        if (compacted != null) {
            runChange("its compaction cannot be committed", this::commitCompaction);
        } else if (summary != null && !isCompacting && isExpiryDue(partition, summary)) {
            nextExpiryNs = access.nowNs() + access.config().tick().toNanos();
            runChange("its old objects cannot be dropped", this::expire);
        } else if (summary != null
                && !isCompacting
                && isErasureDue(partition, summary)
                && turns.isCompacting().compareAndSet(false, true)) {
            runChange("its deleted records cannot be erased", this::erase);
        } else {
            if (summary != null && !isCompacting) compactIfDue(partition, summary);
            if (uploads.isDue(partition, access.nowNs(), DiskRelief.needsSpace(partition)))
                runChange("its records cannot be uploaded", this::upload);
        }
    }

    /// Whether work is running, or is about to begin, that only the open partition shows.
    boolean isBusy(Partition partition) {
        if (Math.min(changeFirstId, compactionFirstId) != NO_ID || isSweeping || wasHeld) return true;
        var summary = leadership.remote().objects();
        return summary != null
                && (isAllDeleted(partition, summary)
                        || Expiry.isDue(partition, summary, access.time().nowMs())
                        || isErasureDue(partition, summary)
                        || StoreCompaction.mayBeDue(access, partition, summary)
                        || StoreCompaction.awaitsBackup(partition));
    }

    /// Whether the change that is running, or waits for its turn, must not give way to producers.
    boolean isUrgent() {
        return changeFirstId != NO_ID
                && leadership
                        .partition()
                        .filter(partition ->
                                DiskRelief.needsSpace(partition) || uploads.isUrgent(partition, access.nowNs()))
                        .isPresent();
    }

    /// The time until a dormant partition has work in the store.
    long dueInMs(DormantReplica replica) {
        var tiers = replica.tiers();
        if (tiers.isCopying() && UploadSchedule.nextOffset(replica) < replica.logEndOffset()) return 0;
        long dueInMs = TimeUnit.NANOSECONDS.toMillis(nextSweepNs - access.nowNs());
        var summary = leadership.remote().objects();
        if (summary != null
                && (summary.oldest().endOffset() <= replica.logStartOffset()
                        || (tiers.settings().deletesOnDisable() && tiers.isSwitchedOff()))) return 0;
        if (summary != null) {
            long nowMs = access.time().nowMs();
            dueInMs = Math.min(dueInMs, Expiry.dueInMs(tiers.logConfig(), summary, nowMs));
            dueInMs = Math.min(dueInMs, StoreCompaction.dueInMs(replica, summary, nowMs));
            long erasureInMs = erasures.dueInMs(replica, summary, replica.logStartOffset());
            dueInMs = Math.min(
                    dueInMs, Math.max(erasureInMs, TimeUnit.NANOSECONDS.toMillis(nextErasureNs - access.nowNs())));
        }
        // otherwise an outage of the store would wake all partitions
        return canWrite() ? dueInMs : Math.max(dueInMs, access.config().tick().toMillis());
    }

    private boolean canWrite() {
        return access.check().mayWrite()
                && access.check().hasPassed()
                && access.holds().isCurrent();
    }

    /// Uploads the records before an offset as soon as they are stable.
    UploadProgress flush(Replica partition, long endOffset) {
        long target = Math.min(endOffset, partition.logEndOffset());
        uploads.flush(target);
        poll();
        return new UploadProgress(
                leadership.id(), target, partition.logStartOffset(), uploadProblem(partition, target));
    }

    private String uploadProblem(Replica partition, long target) {
        if (access.isStarting()) return "";
        var context = access.context();
        var ofNode = access.uploadProblem();
        if (!ofNode.isEmpty()) return "node %d cannot use the store: %s".formatted(context.nodeId(), ofNode);
        if (!context.peers().mayAcknowledge(access.image().index()))
            return "node %d does not reach the metadata quorum".formatted(context.nodeId());
        if (!partition.tiers().isCopying()) return "uploads are switched off";
        if (failures >= LOGGED_FAILURES) return "the upload fails: " + lastFailure;
        long stable = partition.lastStableOffset();
        if (stable >= target || UploadSchedule.nextOffset(partition) < stable) return "";
        return stable < partition.highWatermark()
                ? "a transaction is open, and holds back the records after its start; see `millrace txn list`"
                : "too few replicas have confirmed the last records";
    }

    private boolean hasPassed(long timeNs) {
        return access.nowNs() - timeNs >= 0;
    }

    private void runChange(String problem, Supplier<Task<?>> change) {
        changeFirstId = leadership.ids().count();
        turns.changes().run(1, change).thenAccept(result -> {
            changeFirstId = NO_ID;
            if (result instanceof Result.Failed<?>(var failure)) {
                nextChangeNs = access.nowNs() + access.backoffNs(++failures);
                lastFailure = failure.message();
                if (failures == LOGGED_FAILURES && failure.isOfObject()) nextSweepNs = access.nowNs();
                if (failures == LOGGED_FAILURES)
                    LOG.warn("partition {}: {} now: {}", leadership.name(), problem, failure.message());
                return;
            }
            if (failures >= LOGGED_FAILURES) LOG.info("partition {}: the object store works again", leadership.name());
            failures = 0;
            Shards.execute(access.shard(), this::poll);
        });
    }

    private Task<?> upload() {
        long startedNs = access.nowNs();
        return new Upload(context, leadership, turns.transfers())
                .run(compactionFirstId == NO_ID)
                .onSuccess(hasCaughtUp -> {
                    if (hasCaughtUp) uploads.onCaughtUp(startedNs);
                });
    }

    /// Each run writes a manifest, so objects that expire one after the other are dropped together.
    private boolean isExpiryDue(Partition partition, ManifestSummary summary) {
        return hasPassed(nextExpiryNs)
                && !context.garbage().isFull()
                && Expiry.isDue(partition, summary, access.time().nowMs());
    }

    private Task<?> expire() {
        var open = leadership.partition();
        var summary = leadership.remote().objects();
        return open.isEmpty() || summary == null
                ? ManifestChange.interrupted()
                : new Expiry(context, leadership, open.get(), summary).run();
    }

    private boolean isErasureDue(Partition partition, ManifestSummary summary) {
        long startOffset = partition.deletions().input().firstKeptOffset();
        return erasures.dueInMs(partition, summary, startOffset) <= 0
                && erasures.endOffset() <= startOffset
                && hasPassed(nextErasureNs)
                && partition.takesRecords()
                && !context.garbage().isFull();
    }

    /// An object that cannot be read must not hold up the uploads, so a failure pauses only the erasures.
    private Task<?> erase() {
        var open = leadership.partition();
        var summary = leadership.remote().objects();
        long endOffset = erasures.endOffset();
        Task<?> erased = open.isEmpty() || summary == null
                ? ManifestChange.interrupted()
                : new ObjectErasure(context, leadership, open.get(), summary, endOffset).run();
        return erased.handle(result -> {
            turns.isCompacting().set(false);
            if (result instanceof Result.Failed<?>(var failure)) {
                nextErasureNs = access.nowNs() + access.config().lookback().toNanos();
                if (!leadership.isOver())
                    LOG.warn(
                            "partition {}: its deleted records cannot be erased in the object store now: {}",
                            leadership.name(),
                            failure.message());
            } else erasures.onErased(endOffset);
            return Task.done();
        });
    }

    private static boolean isAllDeleted(Partition partition, ManifestSummary summary) {
        var tiers = partition.tiers();
        return summary.offsets().end() <= partition.deletions().input().firstKeptOffset()
                || (tiers.settings().deletesOnDisable() && tiers.isSwitchedOff());
    }

    /// Needs no store, so it also works if the store is gone for good. The next sweep finds the objects.
    private Task<?> dropAll() {
        var remote = leadership.remote();
        var summary = remote.objects();
        var open = leadership.partition().filter(partition -> summary != null && isAllDeleted(partition, summary));
        if (open.isEmpty()) return ManifestChange.interrupted();
        var tiers = open.get().tiers();
        long start = remote.hasRecords() ? Math.min(remote.endOffset(), tiers.firstOffsetOnAllReplicas()) : 0;
        return tiers.commit(leadership.ids().leaderEpoch(), start, new StoreCommand.Replacement(remote.version(), null))
                .then(isCommitted -> {
                    nextSweepNs = access.nowNs();
                    return isCommitted ? Task.done() : ManifestChange.interrupted();
                });
    }

    private void compactIfDue(Partition partition, ManifestSummary summary) {
        boolean isDue = hasPassed(nextCompactionNs) && StoreCompaction.mayBeDue(access, partition, summary);
        if (!isDue || !turns.isCompacting().compareAndSet(false, true)) return;
        compactionFirstId = leadership.ids().count();
        var compaction = new StoreCompaction(context, leadership, partition, summary);
        compaction.rewrite().thenAccept(result -> {
            turns.isCompacting().set(false);
            if (result.equals(Result.of(true))) {
                compacted = compaction;
                compactionFailures = 0;
                Shards.execute(access.shard(), this::poll);
                return;
            }
            if (result instanceof Result.Failed<?>(var failure) && !leadership.isOver()) {
                LOG.warn(
                        "partition {} cannot be compacted in the object store now: {}",
                        leadership.name(),
                        failure.message());
                compactionFailures = Math.min(compactionFailures + 1, MAX_COMPACTION_BACKOFFS);
            } else compactionFailures = 0;
            endCompaction(compaction);
        });
    }

    private Task<?> commitCompaction() {
        var compaction = Objects.requireNonNull(compacted);
        compacted = null;
        return compaction.commit().andFinally(() -> {
            endCompaction(compaction);
            if (mayHaveInherited) nextSweepNs = access.nowNs();
        });
    }

    private void endCompaction(StoreCompaction compaction) {
        compaction.close();
        compactionFirstId = NO_ID;
        nextCompactionNs = access.nowNs() + (access.config().tick().toNanos() << compactionFailures);
    }

    private boolean isSweepDue(Partition partition) {
        boolean isHeld = access.holds().has(Hold.Reason.MISSING, leadership.id());
        if (isHeld && !wasHeld) nextSweepNs = access.nowNs();
        wasHeld = isHeld;
        return !isSweeping && hasPassed(nextSweepNs) && (isHeld || partition.logEndOffset() > 0);
    }

    private void sweep() {
        isSweeping = true;
        var config = access.config();
        long scheduledNs = nextSweepNs;
        withInventory(inventory -> {
                    mayHaveInherited = inventory.namedIds().anyMatch(leadership::mayBeInherited);
                    return OrphanSweep.run(context, leadership.id(), inventory);
                })
                .thenAccept(result -> {
                    isSweeping = false;
                    wasHeld = access.holds().has(Hold.Reason.MISSING, leadership.id());
                    if (result instanceof Result.Failed<?>(var failure) && failure.isOfObject())
                        LOG.warn("partition {} cannot be swept: {}", leadership.name(), failure.message());
                    boolean isComplete = result.equals(Result.of(true)) && nextSweepNs == scheduledNs && !wasHeld;
                    var pause = isComplete
                            ? Retirements.searchInterval(config)
                            : config.deleteDelay().dividedBy(2);
                    nextSweepNs = access.nowNs() + Math.max(config.tick().toNanos(), pause.toNanos());
                });
    }

    private <T> Task<T> withInventory(Function<Inventory, Task<T>> work) {
        return turns.sweeps().run(SWEEP_PERMITS, () -> {
            if (leadership.isOver()) return ManifestChange.interrupted();
            long endedIds = Math.min(leadership.ids().count(), Math.min(changeFirstId, compactionFirstId));
            return Inventory.take(access, leadership, endedIds).then(work);
        });
    }

    /// Invariant: no sweep, and no other discard of this leader, runs at the same time. They take all permits.
    Task<StorageAnswer.Discarded> discard(StorageQuery.Discard query) {
        Task<Optional<StorageAnswer.Discarded>> shared = turns.sweeps()
                .run(
                        1,
                        () -> hasFewObjects()
                                .<Optional<StorageAnswer.Discarded>>then(hasFew -> hasFew && !isDiscarding
                                        ? discardWhenIdle(query).map(Optional::of)
                                        : Task.of(Optional.empty())));
        return shared.then(discarded -> discarded.isPresent()
                ? Task.of(discarded.get())
                : turns.sweeps().run(SWEEP_PERMITS, () -> discardWhenIdle(query)));
    }

    /// The store may have many more objects than the manifest names.
    private Task<Boolean> hasFewObjects() {
        var summary = leadership.remote().objects();
        if (summary != null && summary.objectCount() > ObjectStore.MAX_LISTED) return Task.of(false);
        return access.store()
                .list(ObjectKeys.prefix(leadership.id()), "", access.loop())
                .map(page -> !page.hasMore());
    }

    /// Waits for the running change and compaction, and lets no other begin meanwhile.
    private Task<StorageAnswer.Discarded> discardWhenIdle(StorageQuery.Discard query) {
        isDiscarding = true;
        var idle = Task.whileTrue(
                () -> Math.min(changeFirstId, compactionFirstId) != NO_ID && !leadership.isOver(),
                () -> access.after(access.backoffNs(1)).asTask());
        return idle.then(_ -> new PartitionDiscard(context, leadership, turns.transfers(), query).run())
                .andFinally(() -> {
                    isDiscarding = false;
                    if (query.isDryRun()) return;
                    failures = 0;
                    nextChangeNs = access.nowNs();
                    nextSweepNs = access.nowNs();
                });
    }

    Leadership leadership() {
        return leadership;
    }

    /// See [UploadSchedule#lagMs].
    long uploadLagMs() {
        return leadership
                .partition()
                .map(partition -> uploads.lagMs(partition, access.nowNs()))
                .orElse(0L);
    }
}
