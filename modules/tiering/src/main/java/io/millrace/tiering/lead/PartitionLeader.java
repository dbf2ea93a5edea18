package io.millrace.tiering.lead;

import io.millrace.metadata.controller.StoreCommand;
import io.millrace.metadata.image.ManifestSummary;
import io.millrace.metadata.image.Topic;
import io.millrace.model.Promise;
import io.millrace.replica.Partition;
import io.millrace.replica.Shards;
import io.millrace.store.StoreResult;
import io.millrace.tiering.access.Permits;
import io.millrace.tiering.access.Steps;
import io.millrace.tiering.access.StoreAccess;
import io.millrace.tiering.compaction.StoreCompaction;
import io.millrace.tiering.write.Leadership;
import io.millrace.tiering.write.ManifestChange;
import io.millrace.tiering.write.WriteContext;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicBoolean;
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

    /// Sweeps are this many delays of deletions apart: twelve hours by default.
    private static final int DELAYS_PER_SWEEP = 72;

    /// The pause after a failed compaction doubles so many times: up to about two hours by default.
    private static final int MAX_COMPACTION_BACKOFFS = 8;

    /// The limits that the leaders of one event loop share.
    ///
    /// @param changes      how many changes run at a time
    /// @param transfers    how many bytes they upload at a time
    /// @param sweeps       how many sweeps run at a time
    /// @param isCompacting whether a compaction runs on any loop of this node
    record Turns(Permits changes, Permits transfers, Permits sweeps, AtomicBoolean isCompacting) {}

    private final WriteContext context;
    private final StoreAccess access;
    private final Leadership leadership;
    private final Turns turns;
    private final UploadSchedule uploads;

    /// The first id of the change that is running, or waits for its turn.
    private long changeFirstId = NO_ID;
    private long compactionFirstId = NO_ID;

    /// A compaction that has written its objects, and waits for the commit.
    private @Nullable StoreCompaction compacted;

    private boolean isSweeping;
    private int failures;
    private int compactionFailures;
    private long nextChangeNs;
    private long nextExpiryNs;
    private long nextCompactionNs;
    private long nextSweepNs;

    PartitionLeader(WriteContext context, Leadership leadership, Turns turns) {
        this.context = context;
        this.access = context.access();
        this.leadership = leadership;
        this.turns = turns;
        this.uploads = new UploadSchedule(access.config());
        this.nextChangeNs = access.nowNs();
        this.nextExpiryNs = nextChangeNs;
        this.nextCompactionNs = nextChangeNs;
        // by then the last requests of the previous leader have arrived
        this.nextSweepNs = nextChangeNs + access.config().deleteDelay().toNanos() / 2;
    }

    /// Starts what is due.
    void poll() {
        var open = leadership.partition();
        if (open.isEmpty() || changeFirstId != NO_ID || !hasPassed(nextChangeNs)) return;
        var partition = open.get();
        var summary = leadership.remote().objects();
        boolean isCompacting = compactionFirstId != NO_ID;
        if (summary != null && !isCompacting && isAllDeleted(partition, summary)) {
            runChange("its objects cannot be dropped", this::dropAll);
            return;
        }
        if (!access.check().mayWrite() || !access.check().status().isUsable()) return;
        if (!isSweeping && hasPassed(nextSweepNs) && partition.logEndOffset() > 0) sweep();
        if (compacted != null) {
            runChange("its compaction cannot be committed", this::commitCompaction);
        } else if (summary != null && !isCompacting && isExpiryDue(partition, summary)) {
            nextExpiryNs = access.nowNs() + access.config().tick().toNanos();
            runChange("its old objects cannot be dropped", this::expire);
        } else {
            if (summary != null && !isCompacting) compactIfDue(partition, summary);
            if (uploads.isDue(partition, access.nowNs(), DiskRelief.needsSpace(partition)))
                runChange("its records cannot be uploaded", this::upload);
        }
    }

    private boolean hasPassed(long timeNs) {
        return access.nowNs() - timeNs >= 0;
    }

    private void runChange(String problem, Supplier<Promise<StoreResult<Boolean>>> change) {
        changeFirstId = leadership.ids().count();
        turns.changes().run(1, change).thenAccept(result -> {
            changeFirstId = NO_ID;
            if (result instanceof StoreResult.Failed<Boolean>(var failure)) {
                nextChangeNs = access.nowNs() + access.backoffNs(++failures);
                if (failures == LOGGED_FAILURES)
                    LOG.warn("partition {}: {} now: {}", name(), problem, failure.message());
                return;
            }
            if (failures >= LOGGED_FAILURES) LOG.info("partition {}: the object store works again", name());
            failures = 0;
            Shards.execute(access.shard(), this::poll);
        });
    }

    private Promise<StoreResult<Boolean>> upload() {
        long startedNs = access.nowNs();
        return new Upload(context, leadership, turns.transfers())
                .run(compactionFirstId == NO_ID)
                .map(result -> result.map(hasCaughtUp -> {
                    if (hasCaughtUp) uploads.onCaughtUp(startedNs);
                    return true;
                }));
    }

    /// Each run writes a manifest, so objects that expire one after the other are dropped together.
    private boolean isExpiryDue(Partition partition, ManifestSummary summary) {
        return hasPassed(nextExpiryNs)
                && !context.garbage().isFull()
                && Expiry.isDue(partition, summary, access.time().nowMs());
    }

    private Promise<StoreResult<Boolean>> expire() {
        var open = leadership.partition();
        var summary = leadership.remote().objects();
        return open.isEmpty() || summary == null
                ? Promise.completed(ManifestChange.interrupted())
                : new Expiry(context, leadership, open.get(), summary).run();
    }

    private static boolean isAllDeleted(Partition partition, ManifestSummary summary) {
        var tiers = partition.tiers();
        return summary.offsets().end() <= partition.logStartOffset()
                || (tiers.settings().deletesOnDisable() && tiers.isSwitchedOff());
    }

    /// Needs no store, so it also works if the store is gone for good. The next sweep finds the objects.
    private Promise<StoreResult<Boolean>> dropAll() {
        var remote = leadership.remote();
        var summary = remote.objects();
        var open = leadership.partition().filter(partition -> summary != null && isAllDeleted(partition, summary));
        if (open.isEmpty()) return Promise.completed(ManifestChange.interrupted());
        var tiers = open.get().tiers();
        long start = remote.hasRecords() ? Math.min(remote.endOffset(), tiers.firstOffsetOnAllReplicas()) : 0;
        return tiers.commit(leadership.ids().leaderEpoch(), start, new StoreCommand.Replacement(remote.version(), null))
                .map(isCommitted -> {
                    nextSweepNs = access.nowNs();
                    return isCommitted ? StoreResult.of(true) : ManifestChange.<Boolean>interrupted();
                });
    }

    private void compactIfDue(Partition partition, ManifestSummary summary) {
        boolean isDue = hasPassed(nextCompactionNs) && StoreCompaction.mayBeDue(access, partition, summary);
        if (!isDue || !turns.isCompacting().compareAndSet(false, true)) return;
        compactionFirstId = leadership.ids().count();
        var compaction = new StoreCompaction(context, leadership, partition, summary);
        compaction.rewrite().thenAccept(result -> {
            turns.isCompacting().set(false);
            if (result.equals(StoreResult.of(true))) {
                compacted = compaction;
                compactionFailures = 0;
                Shards.execute(access.shard(), this::poll);
                return;
            }
            if (result instanceof StoreResult.Failed<Boolean>(var failure) && !leadership.isOver()) {
                LOG.warn("partition {} cannot be compacted in the object store now: {}", name(), failure.message());
                compactionFailures = Math.min(compactionFailures + 1, MAX_COMPACTION_BACKOFFS);
            } else compactionFailures = 0;
            endCompaction(compaction);
        });
    }

    private Promise<StoreResult<Boolean>> commitCompaction() {
        var compaction = Objects.requireNonNull(compacted);
        compacted = null;
        var committed = compaction.commit();
        committed.thenAccept(_ -> endCompaction(compaction));
        return committed;
    }

    private void endCompaction(StoreCompaction compaction) {
        compaction.close();
        compactionFirstId = NO_ID;
        nextCompactionNs = access.nowNs() + (access.config().tick().toNanos() << compactionFailures);
    }

    private void sweep() {
        isSweeping = true;
        long delayNs = access.config().deleteDelay().toNanos();
        long scheduledNs = nextSweepNs;
        turns.sweeps()
                .run(1, () -> {
                    if (leadership.isOver()) return Steps.done();
                    long endedIds = Math.min(leadership.ids().count(), Math.min(changeFirstId, compactionFirstId));
                    return new OrphanSweep(context, leadership, endedIds).run();
                })
                .thenAccept(result -> {
                    isSweeping = false;
                    boolean isComplete = result.equals(StoreResult.of(true)) && nextSweepNs == scheduledNs;
                    nextSweepNs = access.nowNs()
                            + Math.max(
                                    access.config().tick().toNanos(),
                                    isComplete ? DELAYS_PER_SWEEP * delayNs : delayNs / 2);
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

    private String name() {
        return access.image().topic(leadership.id().topicId()).map(Topic::name).orElse("?") + "-"
                + leadership.id().index();
    }
}
