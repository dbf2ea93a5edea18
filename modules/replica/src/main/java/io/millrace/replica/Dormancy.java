package io.millrace.replica;

import io.millrace.config.ServerSettings;
import io.millrace.log.directory.DormantLog;
import io.millrace.log.directory.LogDirectory;
import io.millrace.log.directory.LogRequest.EarlierRecords;
import io.millrace.metadata.image.ClusterImage;
import io.millrace.metadata.image.TopicNameRules;
import io.millrace.net.Loop;
import io.millrace.replica.Shard.LookupResult;
import io.millrace.replica.config.TopicConfig;
import io.millrace.replica.context.ShardContext;
import io.millrace.replica.leader.PartitionLeadership;
import java.util.HashSet;
import java.util.Iterator;
import java.util.List;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.apache.kafka.common.protocol.Errors;
import org.jspecify.annotations.Nullable;

/// Lets the idle partitions of a shard go dormant, and keeps dormant replicas up to date with the metadata
/// (docs/decisions/0079). Belongs to the shard's loop.
///
/// A leader goes dormant first, when its live followers have everything. A follower goes dormant after it has
/// agreed to its leader's notice ([LeaderNotices]).
final class Dormancy {

    private static final long MIN_CHECK_INTERVAL_NS = TimeUnit.MILLISECONDS.toNanos(20);
    private static final long MAX_CHECK_INTERVAL_NS = TimeUnit.SECONDS.toNanos(1);

    /// After so many idle partitions the check pauses, so that requests are served in between.
    private static final int MAX_IDLE_PER_SLICE = 32;

    /// For how long a partition remembers that a producer has to send a batch again.
    private static final long RETRY_WAIT_NS = TimeUnit.MINUTES.toNanos(2);

    private final Loop loop;
    private final ShardContext context;
    private final LocalPartitions partitions;
    private final PartitionLifecycle lifecycle;
    private final ShardReplication replication;
    private final WakeSchedule schedule;
    private final Set<LogDirectory> failedDirectories = new HashSet<>();

    /// `partition.idle.ms`; negative while all logs stay open.
    private long maxIdleNs = -1;

    private boolean isChecking;

    /// Whether the heap was full when this check began. Then it closes all logs that are unused since the last
    /// check.
    private boolean needsMemory;

    /// Written by the loop, read by the thread that collects metrics.
    private final AtomicInteger dormantCount = new AtomicInteger();

    Dormancy(
            Loop loop,
            ShardContext context,
            LocalPartitions partitions,
            PartitionLifecycle lifecycle,
            ShardReplication replication) {
        this.loop = loop;
        this.context = context;
        this.partitions = partitions;
        this.lifecycle = lifecycle;
        this.replication = replication;
        this.schedule = new WakeSchedule(loop, context.clock(), lifecycle::open);
    }

    /// Whether a partition may be dormant at all. Coordinators and links work on open logs.
    static boolean isAllowed(ClusterImage image, PartitionSlot slot) {
        return !TopicNameRules.isInternal(slot.topic)
                && !slot.topic.equals(TopicNameRules.SCHEMAS)
                && WriteMode.of(image, slot.id) instanceof WriteMode.Own;
    }

    /// The feature level or the settings of the node may have changed.
    void configure(ClusterImage image) {
        if (!context.peers().knowsDormancy()) return;
        maxIdleNs = TimeUnit.MILLISECONDS.toNanos(context.serverValues()
                .apply(image)
                .get(ServerSettings.PARTITION_IDLE)
                .toMillis());
        if (!isChecking) scheduleCheck();
    }

    boolean isOn() {
        return maxIdleNs >= 0;
    }

    WakeSchedule schedule() {
        return schedule;
    }

    /// Any thread.
    int dormantCount() {
        return dormantCount.get();
    }

    private void scheduleCheck() {
        isChecking = true;
        loop.schedule(
                isOn() ? Math.clamp(maxIdleNs, MIN_CHECK_INTERVAL_NS, MAX_CHECK_INTERVAL_NS) : MAX_CHECK_INTERVAL_NS,
                () -> {
                    for (var directory : context.logDirectories().all())
                        if (directory.hasFailed() && failedDirectories.add(directory)) reviewAll();
                    schedule.checkMaintenance();
                    needsMemory = lifecycle.wakeQueue().needsMemory();
                    checkSlice(partitions.openSlots().iterator());
                });
    }

    private void checkSlice(Iterator<PartitionSlot> remaining) {
        long nowNs = context.clock().monotonicNs();
        for (int idleCount = 0; remaining.hasNext() && idleCount < MAX_IDLE_PER_SLICE; ) {
            var slot = remaining.next();
            var partition = slot.partition();
            if (partition == null || partitions.find(slot.id) != slot || !isIdle(slot, partition, nowNs)) continue;
            idleCount++;
            var replica = prepare(slot, partition);
            if (replica != null) lifecycle.on(slot, new ReplicaState.Idle(replica));
        }
        if (remaining.hasNext()) loop.schedule(MIN_CHECK_INTERVAL_NS, () -> checkSlice(remaining));
        else scheduleCheck();
    }

    private boolean isIdle(PartitionSlot slot, Partition partition, long nowNs) {
        long idleNs = partition.usage().idleNs(nowNs);
        return isOn()
                && (idleNs >> slot.shortSleeps) >= (needsMemory ? 0 : maxIdleNs)
                && isAllowed(replication.image(), slot)
                && (idleNs >= RETRY_WAIT_NS
                        || partition.appender().lowestSequences().isEmpty())
                && isSettled(partition)
                && !lifecycle.directoryMoves().isMoving(slot.id);
    }

    /// Whether everything is committed and known to the other replicas, and no request waits.
    private static boolean isSettled(Partition partition) {
        return !partition.isOffline()
                && partition.takesRecords()
                && partition.lastStableOffset() == partition.logEndOffset()
                && !partition.log().producers().hasOpenTransactions()
                && !partition.hasCorruptRecords()
                && !partition.appender().isBusy()
                && !partition.deletions().isBusy()
                && partition.role().isSettled();
    }

    /// Takes the next step of what an idle partition has left to do. Returns what it becomes when nothing is left.
    private @Nullable DormantReplica prepare(PartitionSlot slot, Partition partition) {
        var directory = context.logDirectories().of(partition.log());
        if (!partition.maintenance().finish(directory.scrubber())) return null;
        var summary = partition.log().idle().summarize(partition.tiers().isTiered());
        slot.deletedOnRequest = partition.deletedOnRequest();
        slot.consumedNs = partition.reader().consumedNs;
        var replica = new DormantReplica(
                slot,
                new DormantLog(directory, summary, true),
                partition.leadership(),
                partition.config(),
                replication,
                summary.isPlain() || replication.remoteReader() == null
                        ? null
                        : partition.tiers().backupState());
        if (!schedule.hasExpired(replica))
            return replica.needsLog() || schedule.hasWork(partition, replica) ? null : replica;
        replication.shard().applyRetention(List.of(partition), () -> {});
        return null;
    }

    /// The log of a partition is being closed, or need not be opened.
    void begin(PartitionSlot slot, DormantReplica replica) {
        slot.earlierRecords = replica.log().hasFiles() ? EarlierRecords.EXPECTED : EarlierRecords.POSSIBLE;
        slot.metrics.registerSize(slot.id.index(), replica.summary()::sizeBytes);
        dormantCount.incrementAndGet();
        slot.onLoaded();
        review(slot);
    }

    /// A dormant replica needs its log, or has failed or is gone.
    void end(PartitionSlot slot, DormantReplica replica) {
        dormantCount.decrementAndGet();
        schedule.remove(slot);
        slot.onAwake(context.clock().monotonicNs(), maxIdleNs);
        replica.notifyListeners();
    }

    /// Applies new metadata to a dormant replica.
    void update(PartitionSlot slot, DormantReplica replica, PartitionLeadership leadership, TopicConfig config) {
        boolean isNewEpoch = !leadership.isOfEpoch(replica.leadership().epoch());
        boolean hasNewRules = !config.log().equals(replica.config().log())
                || !config.tiering().equals(replica.config().tiering());
        boolean isDeposed = replica.isLeader() && !leadership.isLocalLeader();
        replica.update(leadership, config);
        if (hasNewRules && replica.isLeader() && replica.tiers().remote().objects() != null) schedule.wakeSoon(slot);
        review(slot);
        if (isNewEpoch) replica.notifyListeners();
        // the log may never open, if its disk hangs
        if (isDeposed) slot.completeWaiters(new LookupResult.Unavailable(Errors.NOT_LEADER_OR_FOLLOWER));
    }

    /// Decides what a replica does next, if it is dormant.
    void review(PartitionSlot slot) {
        var replica = slot.dormant();
        if (replica == null) return;
        if (replica.needsLog() || !isOn()) {
            lifecycle.on(slot, ReplicaState.Signal.WOKEN);
            lifecycle.openLater(slot);
            return;
        }
        schedule.update(slot, replica);
        replication.completeIsr(replica);
    }

    /// Applies what concerns replicas whose own state has not changed: nodes that return, and topics that become
    /// copies.
    void onImage(ClusterImage before, boolean haveNodesChanged) {
        var image = replication.image();
        if (haveNodesChanged) {
            replication.notices().onNodesChanged();
            for (var slot : partitions.slots()) if (slot.dormant() != null) replication.completeIsr(slot.dormant());
        }
        for (var topic : image.links().mirrors().changedKeys(before.links().mirrors()))
            if (image.links().mirror(topic) != null) partitions.ofTopic(topic).forEach(this::review);
        if (!image.remoteLogs().followedChangedSince(before.remoteLogs()).isEmpty()) reviewAll();
    }

    private void reviewAll() {
        partitions.slots().forEach(this::review);
        lifecycle.openNext();
    }
}
