package io.millrace.queue.api;

import io.millrace.coordinator.sharestate.SharePartition;
import io.millrace.metadata.image.PartitionState;
import io.millrace.model.PartitionId;
import io.millrace.model.Promise;
import io.millrace.model.access.Operation;
import io.millrace.net.Loop;
import io.millrace.queue.delivery.AcquireRequest;
import io.millrace.queue.delivery.AcquireResult;
import io.millrace.queue.delivery.ShareDeliveries;
import io.millrace.queue.delivery.ShareSession;
import io.millrace.replica.Shard;
import io.millrace.replica.Shards;
import io.millrace.request.RequestContext;
import java.util.ArrayList;
import java.util.List;
import org.apache.kafka.common.protocol.Errors;
import org.jspecify.annotations.Nullable;

/// Gets records for one ShareFetch, and waits until there are any or the time is over. Belongs to the
/// connection's loop.
///
/// The event loops of the partitions are asked one after the other, because what the member gets from one counts
/// for the next. A partition without records notifies the fetch when there are some.
final class WaitingShareFetch implements ShareSession.PendingFetch {

    private static final long NS_PER_MS = 1_000_000;

    /// When to try again if there is no memory for records of views.
    private static final long MEMORY_RETRY_NS = 20 * NS_PER_MS;

    /// The most bytes of records in a response if there are views, because their records are in memory. The first
    /// batch may exceed it.
    private static final int MAX_VIEW_BYTES = 512 << 10;

    /// Records go back if their response waits longer for its acknowledgements to be stored. Others can have them
    /// meanwhile, and the client may have given up by the time of the response.
    private static final long MAX_STORE_WAIT_NS = 1_000 * NS_PER_MS;

    /// What the member got from a partition, or an error.
    record Outcome(PartitionId partition, AcquireResult result) {}

    private final RequestContext context;
    private final ShareDeliveries deliveries;
    private final AcquireRequest request;
    private final Promise<?> stored;

    /// Whether the records of some partitions are in memory until they are sent.
    private final boolean hasViews;

    private final List<ShareFetchPartition> partitions;
    private final Promise<List<Outcome>> promise = new Promise<>();
    private final Runnable onClose = this::cancelNow;
    private Loop.@Nullable Timer timeoutTimer;
    private int count;
    private long bytes;

    /// Partitions are with the loop that owns them.
    private boolean isReading;

    /// The fetch does not wait any more.
    private boolean isLastRound;

    /// The fetch has its outcomes, and gets no more.
    private boolean isFinished;

    private boolean isCancelled;

    /// @param request    what the member wants of all partitions together
    /// @param partitions in the order in which the member should get records of them
    /// @param stored     completes when the acknowledgements in the same request are stored
    WaitingShareFetch(
            RequestContext context,
            ShareDeliveries deliveries,
            AcquireRequest request,
            List<PartitionId> partitions,
            Promise<?> stored) {
        this.stored = stored;
        this.context = context;
        this.deliveries = deliveries;
        var image = context.image();
        this.hasViews =
                partitions.stream().anyMatch(id -> image.view(id.topicId()).isPresent());
        this.request = hasViews ? request.limitedToBytes(MAX_VIEW_BYTES) : request;
        this.partitions = new ArrayList<>(partitions.size());
        for (var id : partitions) {
            var key = new SharePartition(request.session().group(), id.topicId(), id.index());
            var owner = deliveries.shards().owner(image.sourceId(id.topicId()), id.index());
            this.partitions.add(new ShareFetchPartition(key, owner, this::onChange));
        }
    }

    /// Starts the fetch. Must be called once.
    ///
    /// @return the partitions with records or an error; empty if there is nothing
    Promise<List<Outcome>> start(int maxWaitMs) {
        isLastRound = maxWaitMs <= 0;
        request.session().onFetchStarted(this);
        readNext();
        if (!promise.isDone()) {
            if (!isLastRound && !isFinished)
                timeoutTimer = context.shard().loop().schedule(maxWaitMs * NS_PER_MS, this::onTimeout);
            context.connectionState().addCleanup(onClose);
        }
        return promise;
    }

    /// Asks the next loop that has partitions which are due.
    private void readNext() {
        isReading = true;
        var due = nextDue();
        if (due.isEmpty()) {
            isReading = false;
            onRoundDone();
            return;
        }
        var owner = due.getFirst().owner();
        boolean mayWait = !isLastRound;
        var remaining = request.after(count, bytes);
        int reservedBytes = hasViews ? remaining.maxBytes() : 0;
        if (hasViews && !context.reserveMemory(reservedBytes)) {
            isReading = false;
            onRoundDone();
            // when others have been answered
            if (!isFinished) context.shard().loop().schedule(MEMORY_RETRY_NS, () -> due.forEach(this::readAgain));
            return;
        }
        var round = deliveries
                .shards()
                .call(
                        owner,
                        context.shard(),
                        shard -> new AcquisitionRound(deliveries.of(shard), due, remaining, mayWait).run(),
                        () -> refuseAll(due));
        LockKeeper.during(round, context.shard().loop(), deliveries, request.session())
                .thenAccept(_ -> {
                    hideNewLeaders(due);
                    int usedBytes = 0;
                    for (var partition : due) usedBytes += count(partition);
                    // the first batch may be larger
                    if (usedBytes > reservedBytes) context.memory().add(usedBytes - reservedBytes);
                    else context.memory().release(reservedBytes - usedBytes);
                    readNext();
                });
    }

    /// A client that learns of a new leader drops its acknowledgements for the former leader, and the jobs would
    /// run again. So it is not told of any new leader until it has acknowledged the records of those partitions.
    private void hideNewLeaders(List<ShareFetchPartition> due) {
        var redirected = due.stream()
                .filter(partition -> partition.result() instanceof AcquireResult.Refused(var code)
                        && code == Errors.NOT_LEADER_OR_FOLLOWER)
                .toList();
        if (!redirected.isEmpty() && request.session().unacknowledged().hasAny(this::hasMoved, deliveries.nowNs()))
            redirected.forEach(partition -> partition.setResult(AcquireResult.NOTHING));
    }

    private boolean hasMoved(PartitionId id) {
        var image = context.image();
        return image.partition(new PartitionId(image.sourceId(id.topicId()), id.index()))
                .map(PartitionState::leader)
                .filter(leader -> leader != PartitionState.NO_LEADER
                        && leader != context.shard().nodeId())
                .isPresent();
    }

    /// The partitions of one loop that are due; none if the member has enough.
    private List<ShareFetchPartition> nextDue() {
        if (isCancelled || request.options().isEnough(count) || bytes >= request.maxBytes()) return List.of();
        var due = new ArrayList<ShareFetchPartition>();
        Shard owner = null;
        for (var partition : partitions) {
            if (!partition.isDue() || (owner != null && partition.owner() != owner)) continue;
            partition.setDue(false);
            var refusal = refusal(partition.key());
            if (refusal != Errors.NONE) {
                partition.setResult(new AcquireResult.Refused(refusal));
                continue;
            }
            owner = partition.owner();
            due.add(partition);
        }
        return due;
    }

    /// Checked for each read, because the client may lose the right while it waits.
    private Errors refusal(SharePartition key) {
        var topic = context.image().shareableTopic(key.topicId());
        if (topic.isEmpty()) return Errors.UNKNOWN_TOPIC_ID;
        boolean isAllowed =
                context.access().allowsForTopic(Operation.READ, topic.get().name());
        return isAllowed ? Errors.NONE : Errors.TOPIC_AUTHORIZATION_FAILED;
    }

    /// The loop of these partitions has ended, so this node does not lead them any more.
    private static boolean refuseAll(List<ShareFetchPartition> partitions) {
        partitions.forEach(partition -> partition.setResult(new AcquireResult.Refused(Errors.NOT_LEADER_OR_FOLLOWER)));
        return true;
    }

    /// Returns how much memory the records take.
    private int count(ShareFetchPartition partition) {
        if (!(partition.result() instanceof AcquireResult.Acquired acquired)) return 0;
        count += acquired.count();
        bytes += acquired.sizeBytes();
        return acquired.memoryBytes();
    }

    private void onRoundDone() {
        if (isCancelled || request.session().hasEnded()) discard();
        else if (isLastRound || count > 0 || hasAvailable() || hasError()) finish();
    }

    private boolean hasAvailable() {
        return partitions.stream().anyMatch(partition -> partition.result() instanceof AcquireResult.Available);
    }

    /// Partitions that do not exist end the wait only if there are no others: the member may keep a deleted one
    /// for a while.
    private boolean hasError() {
        boolean allUnknown = true;
        for (var partition : partitions) {
            if (!(partition.result() instanceof AcquireResult.Refused(var code))) {
                allUnknown = false;
            } else if (code != Errors.UNKNOWN_TOPIC_ID && code != Errors.UNKNOWN_TOPIC_OR_PARTITION) {
                return true;
            }
        }
        return allUnknown;
    }

    /// Called on the partition's loop. The fetch continues in another task, so that many that wait do not call
    /// each other.
    private void onChange(ShareFetchPartition partition) {
        Shards.execute(context.shard(), () -> readAgain(partition));
    }

    private void readAgain(ShareFetchPartition partition) {
        if (isFinished) return;
        partition.setDue(true);
        if (!isReading) readNext();
    }

    private void onTimeout() {
        timeoutTimer = null;
        isLastRound = true;
        if (!isReading) onRoundDone();
    }

    private void finish() {
        stopWaiting();
        var outcomes = new ArrayList<Outcome>();
        for (var partition : partitions) {
            var result = partition.result();
            if (result == null || result instanceof AcquireResult.Nothing) continue;
            var id = new PartitionId(partition.key().topicId(), partition.key().partition());
            outcomes.add(new Outcome(id, result));
        }
        if (count > 0 && !stored.isDone())
            timeoutTimer = context.shard().loop().schedule(MAX_STORE_WAIT_NS, this::discard);
        if (count == 0) complete(outcomes);
        else stored.thenAccept(_ -> complete(outcomes));
    }

    private void complete(List<Outcome> outcomes) {
        if (promise.isDone()) return;
        if (timeoutTimer != null) timeoutTimer.cancel();
        context.connectionState().removeCleanup(onClose);
        request.session().onFetchEnded(this);
        promise.complete(outcomes);
    }

    @Override
    public void cancel(Runnable next) {
        Shards.execute(context.shard(), () -> {
            cancelNow();
            promise.thenAccept(_ -> next.run());
        });
    }

    private void cancelNow() {
        if (promise.isDone()) return;
        isCancelled = true;
        if (!isReading) discard();
    }

    /// The member will never see its records, so they go back without having used up a delivery.
    private void discard() {
        stopWaiting();
        for (var partition : partitions) {
            if (!(partition.result() instanceof AcquireResult.Acquired acquired)) continue;
            acquired.release();
            var owner = partition.owner();
            var member = request.session().member();
            Shards.execute(owner, () -> deliveries.of(owner).takeBack(partition.key(), member, acquired.records()));
        }
        complete(List.of());
    }

    private void stopWaiting() {
        if (isFinished) return;
        isFinished = true;
        if (timeoutTimer != null) timeoutTimer.cancel();
        timeoutTimer = null;
        for (var shard : deliveries.shards().all()) {
            var waiting = partitions.stream()
                    .filter(partition -> partition.isWaiting() && partition.owner() == shard)
                    .toList();
            if (waiting.isEmpty()) continue;
            Runnable removal = () -> waiting.forEach(
                    partition -> deliveries.of(shard).stopWaiting(partition.key(), partition.listener()));
            if (shard == context.shard()) removal.run();
            else Shards.execute(shard, removal);
        }
    }
}
