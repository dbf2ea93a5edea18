package io.millrace.queue.delivery;

import io.millrace.coordinator.delivery.Acknowledgement;
import io.millrace.coordinator.delivery.AcquiredRecords;
import io.millrace.coordinator.sharestate.SharePartition;
import io.millrace.coordinator.sharestate.ShareState;
import io.millrace.model.DeliveryCounts;
import io.millrace.model.Promise;
import io.millrace.queue.sharestate.ShareStateStore.SummaryResult;
import io.millrace.replica.DormantReplica;
import io.millrace.replica.Partition;
import io.millrace.replica.Shard;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.protocol.Errors;
import org.jspecify.annotations.Nullable;

/// The deliveries from the partitions of one event loop. Belongs to that loop.
///
/// A delivery exists while share sessions or leases use it, and for a minute longer after a count, within the
/// [DeliveryBudget]. Then the state is forgotten, and the next session reads it again.
public final class PartitionDeliveries {

    /// How long a fetch waits for a partition that is being opened.
    private static final long OPENING_WAIT_NS = TimeUnit.MILLISECONDS.toNanos(500);

    /// How often it is checked whether this node still leads the partitions.
    private static final long CHECK_INTERVAL_NS = TimeUnit.SECONDS.toNanos(1);

    private static final long DRAIN_POLL_NS = TimeUnit.MILLISECONDS.toNanos(20);

    /// A member that uses a delivery.
    private record Use(SharePartition key, String member) {}

    private final Shard shard;
    private final Map<SharePartition, PartitionDelivery> deliveries = new LinkedHashMap<>();

    /// What each share session uses.
    private final Map<Long, Set<Use>> bySession = new HashMap<>();

    private final DeliveryLoop loop;
    private final DeliveryBudget budget;
    private boolean isChecking;
    private boolean isDraining;

    PartitionDeliveries(DeliveryLoop loop, DeliveryBudget budget) {
        this.loop = loop;
        this.shard = loop.shard();
        this.budget = budget;
        budget.track(deliveries::size);
    }

    public DeliverySettingsCache settings() {
        return loop.settings();
    }

    /// Gives available records of a partition to a member.
    ///
    /// @param listener runs once, on this loop, when there may be something after the result was `Nothing`;
    ///                 null if nobody waits for that
    public Promise<AcquireResult> acquire(SharePartition key, AcquireRequest request, @Nullable Runnable listener) {
        var partition = partitionIfOpen(key);
        if (partition != null) return acquire(partition, key, request, listener);
        return shard.find(sourceId(key), key.partition(), OPENING_WAIT_NS).flatMap(found -> switch (found) {
            case Shard.LookupResult.Local(var opened) -> acquire(opened, key, request, listener);
            case Shard.LookupResult.Unavailable(var code) -> Promise.completed(new AcquireResult.Refused(code));
        });
    }

    /// The topic that has the records: a group may consume a view.
    private Uuid sourceId(SharePartition key) {
        return shard.image().sourceId(key.topicId());
    }

    private @Nullable Partition partitionIfOpen(SharePartition key) {
        return shard.partitionIfOpen(sourceId(key), key.partition());
    }

    private Promise<AcquireResult> acquire(
            Partition partition, SharePartition key, AcquireRequest request, @Nullable Runnable listener) {
        var session = request.session();
        // nobody would release what it gets
        if (session.hasEnded()) return Promise.completed(new AcquireResult.Refused(Errors.SHARE_SESSION_NOT_FOUND));
        // the view was deleted while the partition was being opened
        if (!partition.topicId().equals(sourceId(key)))
            return Promise.completed(new AcquireResult.Refused(Errors.UNKNOWN_TOPIC_ID));
        if (!partition.isLeader() || partition.isCutOff()) {
            var code = partition.checkLeaderEpoch(-1);
            return Promise.completed(
                    new AcquireResult.Refused(code == Errors.NONE ? Errors.NOT_LEADER_OR_FOLLOWER : code));
        }
        if ((isDraining && session.lease() == null)
                || shard.image().remoteLogs().undo().isLocked(sourceId(key)))
            return Promise.completed(AcquireResult.NOTHING);
        var existing = deliveries.get(key);
        if (existing != null && existing.refusal() != Errors.NONE) {
            deliveries.remove(key);
            return Promise.completed(new AcquireResult.Refused(existing.refusal()));
        }
        if (existing == null && !budget.admitsAnother())
            return Promise.completed(new AcquireResult.Refused(Errors.POLICY_VIOLATION));
        var delivery = existing != null && existing.isCurrent() ? existing : create(key, partition);
        if (session.lease() == null)
            bySession.computeIfAbsent(session.id(), _ -> new LinkedHashSet<>()).add(new Use(key, request.member()));
        return delivery.acquire(request).map(result -> {
            if (listener != null && result instanceof AcquireResult.Nothing) delivery.await(listener);
            return result;
        });
    }

    private PartitionDelivery create(SharePartition key, Partition partition) {
        var delivery = new PartitionDelivery(key, partition, loop, () -> removeIfIdle(key));
        partition.usage().keepOpenWhile(() -> delivery.refusal() == Errors.NONE);
        var former = deliveries.put(key, delivery);
        if (former != null) former.close(Errors.NOT_LEADER_OR_FOLLOWER);
        scheduleCheck();
        return delivery;
    }

    private void removeIfIdle(SharePartition key) {
        var delivery = deliveries.get(key);
        if (delivery == null || !delivery.isIdle()) return;
        deliveries.remove(key);
        delivery.close(Errors.NOT_LEADER_OR_FOLLOWER);
    }

    /// A fetch does not wait for a partition any more.
    public void stopWaiting(SharePartition key, Runnable listener) {
        var delivery = deliveries.get(key);
        if (delivery != null) delivery.stopWaiting(listener);
    }

    /// Applies what a member did with records. Completes with NONE when it is stored, or with Kafka's error.
    public Promise<Errors> acknowledge(
            SharePartition key, ShareSession session, List<Acknowledgement> acknowledgements) {
        var delivery = deliveries.get(key);
        if (delivery != null && delivery.isCurrent()) return delivery.acknowledge(session, acknowledgements);
        if (shard.replica(sourceId(key), key.partition()) instanceof DormantReplica dormant && dormant.isLeader())
            return shard.find(sourceId(key), key.partition()).flatMap(found -> switch (found) {
                case Shard.LookupResult.Local _ -> acknowledge(key, session, acknowledgements);
                case Shard.LookupResult.Unavailable _ -> Promise.completed(Errors.NOT_LEADER_OR_FOLLOWER);
            });
        var partition = partitionIfOpen(key);
        if (partition == null || !partition.isLeader()) return Promise.completed(Errors.NOT_LEADER_OR_FOLLOWER);
        if (session.lease() == null)
            return Promise.completed(
                    delivery == null ? Errors.UNKNOWN_TOPIC_OR_PARTITION : Errors.NOT_LEADER_OR_FOLLOWER);
        // An earlier leader may have stored the lock. The receipt of a deleted group must not create a state.
        return loop.context().store().summaries(shard, List.of(key)).flatMap(results -> {
            if (!(results.get(key) instanceof SummaryResult.Found stored) || !partition.isLeader())
                return Promise.completed(Errors.NOT_LEADER_OR_FOLLOWER);
            return stored.startOffset() == ShareState.UNKNOWN_OFFSET
                    ? Promise.completed(Errors.INVALID_RECORD_STATE)
                    : current(key, partition, stored).acknowledge(session, acknowledgements);
        });
    }

    private PartitionDelivery current(SharePartition key, Partition partition, SummaryResult.Found stored) {
        var existing = deliveries.get(key);
        return existing != null && existing.isCurrent() && !existing.isOlderThan(stored.epoch())
                ? existing
                : create(key, partition);
    }

    /// Counts the unfinished records of a group. Empty if this node does not lead the partition, or cannot read
    /// the state.
    ///
    /// @param stored what the share coordinator knows
    public Promise<Optional<DeliveryCounts>> count(SharePartition key, SummaryResult.Found stored) {
        var replica = shard.replica(sourceId(key), key.partition());
        boolean isNew = stored.startOffset() == ShareState.UNKNOWN_OFFSET;
        // monitoring must not keep an empty queue awake
        if (replica != null
                && replica.hasAllCommittedRecords()
                && !deliveries.containsKey(key)
                && (isNew ? replica.logStartOffset() : stored.startOffset()) >= replica.logEndOffset())
            return Promise.completed(
                    Optional.of(DeliveryCounts.ofEmpty(stored.progress().deleted())));
        return shard.find(sourceId(key), key.partition(), OPENING_WAIT_NS).flatMap(found -> {
            if (!(found instanceof Shard.LookupResult.Local(var partition)) || !partition.isLeader())
                return Promise.completed(Optional.empty());
            if (isNew) return Promise.completed(Optional.of(countForNewGroup(key, partition)));
            return current(key, partition, stored).count(budget.mayKeepIdle()).map(counts -> {
                removeIfIdle(key);
                return counts;
            });
        });
    }

    /// See [PartitionDelivery#hasFinished]; false if this node does not lead the partition.
    public Promise<Boolean> hasFinished(SharePartition key, SummaryResult.Found stored) {
        return shard.find(sourceId(key), key.partition(), OPENING_WAIT_NS)
                .map(found -> found instanceof Shard.LookupResult.Local(var partition)
                        && partition.isLeader()
                        && current(key, partition, stored).hasFinished());
    }

    /// See [OverdueRecords#pass].
    ///
    /// @param partition is led by this node
    public void passOverdue(
            SharePartition key, Partition partition, SummaryResult.Found stored, long overdueEnd, long expiredEnd) {
        if (!isDraining) current(key, partition, stored).passOverdue(overdueEnd, expiredEnd);
    }

    /// Counting must not decide where the group begins.
    private DeliveryCounts countForNewGroup(SharePartition key, Partition partition) {
        if (!settings().of(key.group(), partition.topic()).beginsWithFirstRecord()) return DeliveryCounts.NONE;
        long ready = partition.highWatermark() - partition.logStartOffset();
        return new DeliveryCounts(Math.max(0, ready), 0, 0, 0, DeliveryCounts.NO_TIME, null);
    }

    /// Makes records available again that a member has acquired, but never received.
    public void takeBack(SharePartition key, String member, List<AcquiredRecords> records) {
        var delivery = deliveries.get(key);
        if (delivery != null) delivery.takeBack(member, records);
    }

    /// See [ShareDeliveries#extendLocks].
    void extendLocks(ShareSession session, long addedMs) {
        var keys = session.lease() == null
                ? bySession.getOrDefault(session.id(), Set.of()).stream().map(Use::key)
                : session.partitions().stream()
                        .map(id -> new SharePartition(session.group(), id.topicId(), id.index()));
        for (var key : keys.toList()) {
            var delivery = deliveries.get(key);
            if (delivery != null) delivery.extendLocks(session.member(), addedMs);
        }
    }

    /// A member does not fetch from a partition any more.
    void leave(SharePartition key, String member) {
        var delivery = deliveries.get(key);
        if (delivery == null) return;
        delivery.leave(member);
        removeIfIdle(key);
    }

    /// A share session has ended: releases what its member has.
    void endSession(long session, boolean hasClosed) {
        var uses = bySession.remove(session);
        if (uses == null) return;
        for (var use : uses) {
            var delivery = deliveries.get(use.key());
            if (delivery == null) continue;
            delivery.endSession(use.member(), session, hasClosed);
            removeIfIdle(use.key());
        }
    }

    /// See [ShareDeliveries#drain].
    Promise<Boolean> drain() {
        isDraining = true;
        var drained = new Promise<Boolean>();
        completeWhenDrained(drained);
        return drained;
    }

    private void completeWhenDrained(Promise<Boolean> drained) {
        if (deliveries.values().stream().noneMatch(PartitionDelivery::awaitsAcknowledgements)) drained.complete(true);
        else shard.loop().schedule(DRAIN_POLL_NS, () -> completeWhenDrained(drained));
    }

    private void scheduleCheck() {
        if (isChecking || deliveries.isEmpty()) return;
        isChecking = true;
        shard.loop().schedule(CHECK_INTERVAL_NS, this::check);
    }

    /// Forgets the state of partitions that this node does not lead any more, or that nobody fetches any more.
    private void check() {
        isChecking = false;
        for (var delivery : List.copyOf(deliveries.values())) {
            if (delivery.isCurrent()) {
                delivery.check();
                removeIfIdle(delivery.key());
            } else {
                deliveries.remove(delivery.key(), delivery);
                delivery.close(Errors.NOT_LEADER_OR_FOLLOWER);
            }
        }
        scheduleCheck();
    }
}
