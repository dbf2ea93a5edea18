package io.millrace.replica;

import io.millrace.disk.TransientDiskException;
import io.millrace.log.Log;
import io.millrace.log.directory.DormantLog;
import io.millrace.log.directory.LogDirectories;
import io.millrace.log.directory.LogDirectory.BlockingOperation;
import io.millrace.log.directory.LogOpenResult;
import io.millrace.log.directory.LogRequest;
import io.millrace.log.directory.LogRequest.EarlierRecords;
import io.millrace.log.directory.OfflineLogDirException;
import io.millrace.logdir.BrokenInvariantException;
import io.millrace.metadata.image.ClusterImage;
import io.millrace.metadata.image.ClusterLevel;
import io.millrace.metadata.image.Topic;
import io.millrace.model.PartitionId;
import io.millrace.net.Loop;
import io.millrace.replica.LocalPartitions.LocalTopic;
import io.millrace.replica.ReplicaState.Open;
import io.millrace.replica.ReplicaState.Signal;
import io.millrace.replica.ReplicaState.Work;
import io.millrace.replica.Shard.LookupResult;
import io.millrace.replica.config.TopicConfig;
import io.millrace.replica.context.LatestTopicConfig;
import io.millrace.replica.context.ShardContext;
import io.millrace.replica.fetch.Follower;
import io.millrace.replica.leader.PartitionLeadership;
import java.io.IOException;
import java.util.ArrayDeque;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.protocol.Errors;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Passes events to the [ReplicaState] of each partition of a shard, and does the work that follows. File threads
/// open, truncate and close the logs. Belongs to the shard's loop.
///
/// When a file thread returns a log, the metadata may have changed: the topic may be deleted, or this node may not
/// be a replica any more. So that is checked each time.
final class PartitionLifecycle {

    private static final int MAX_DELETED_PER_ITERATION = 100;

    /// How many partitions are opened at a time without a request for them. A low number, so that a partition that
    /// is requested does not wait long behind them.
    private static final int MAX_OPENING = 16;

    /// Delay before a log is opened again that could not be opened for a reason that passes.
    private static final long TRANSIENT_RETRY_NS = TimeUnit.SECONDS.toNanos(1);

    /// The same for any other reason: somebody may mend the files.
    private static final long RETRY_NS = TimeUnit.SECONDS.toNanos(30);

    private static final Logger LOG = LoggerFactory.getLogger(PartitionLifecycle.class);

    private final Loop loop;
    private final ShardContext context;
    private final LocalPartitions partitions;
    private final MovedReplicaDeletion movedReplicas;
    private final Supplier<ClusterImage> image;
    private final ShardReplication replication;
    private final DirectoryMoves directoryMoves;
    private final LatestTopicConfig latestConfig;
    private final Dormancy dormancy;
    private final LogSearch search;
    private final WakeQueue wakeQueue;
    private final ArrayDeque<PartitionSlot> unopened = new ArrayDeque<>();
    private int openingCount;
    private boolean isOpeningPaused;
    private volatile int unopenedCount;

    /// @param image  supplies the current metadata image
    /// @param shards supplies all shards of the node
    PartitionLifecycle(
            Loop loop,
            ShardContext context,
            LocalPartitions partitions,
            MovedReplicaDeletion movedReplicas,
            Supplier<ClusterImage> image,
            Supplier<Shards> shards) {
        this.loop = loop;
        this.context = context;
        this.partitions = partitions;
        this.movedReplicas = movedReplicas;
        this.image = image;
        this.latestConfig = new LatestTopicConfig(context);
        this.replication = new ShardReplication(loop, context, image, shards, this::truncateOrRestart, this::reopen);
        this.directoryMoves = new DirectoryMoves(loop, context, new MovablePartitions(), image);
        this.wakeQueue = new WakeQueue(loop, context, () -> shards.get().all().size(), this::open);
        this.dormancy = new Dormancy(loop, context, partitions, this, replication);
        this.search = new LogSearch(context.logDirectories(), replication, this::onSearched);
    }

    /// The only place where the state of a replica changes. The work can cause further events before this returns.
    void on(PartitionSlot slot, ReplicaState.Event event) {
        var before = slot.state();
        var work = slot.apply(event);
        if (work == Work.NONE && slot.state().equals(before)) return;
        var dormant = slot.dormant();
        partitions.onStateChanged(slot);
        wakeQueue.onStateChanged(slot, before);
        if (dormant != null && before.dormant() == null) {
            if (work == Work.CLOSE_IDLE) slot.closedNs = context.clock().monotonicNs();
            dormancy.begin(slot, dormant);
        }
        switch (work) {
            case NONE -> {}
            case OPEN -> openLog(slot);
            case SERVE -> serve(((Open) slot.state()).partition());
            case CLOSE_IDLE -> closeIdle(slot, ((Open) before).partition(), Objects.requireNonNull(dormant));
            case CLOSE_UNASSIGNED -> closeUnassigned(slot, ((Open) before).partition());
            case REMOVE -> remove(slot, before);
            case DELETE -> deleteLog(slot, before);
        }
        if (dormant == null && before.dormant() != null) dormancy.end(slot, before.dormant());
    }

    /// What [DirectoryMoves] may do with the partitions of this shard.
    private final class MovablePartitions implements DirectoryMoves.Partitions {

        @Override
        public @Nullable Partition find(PartitionId id) {
            var slot = partitions.find(id);
            return slot == null ? null : slot.partition();
        }

        @Override
        public Runnable close(Partition partition) {
            var slot = slotOf(partition);
            if (slot == null) throw new IllegalStateException(partition + " is not open on this shard");
            suspend(slot, partition, Errors.NOT_LEADER_OR_FOLLOWER);
            return () -> onReleased(slot);
        }
    }

    ShardReplication replication() {
        return replication;
    }

    DirectoryMoves directoryMoves() {
        return directoryMoves;
    }

    Dormancy dormancy() {
        return dormancy;
    }

    WakeQueue wakeQueue() {
        return wakeQueue;
    }

    /// The slot in which a partition is open; null if it is not open any more.
    private @Nullable PartitionSlot slotOf(Partition partition) {
        var slot = partitions.find(partition.id());
        return slot == null || slot.partition() != partition ? null : slot;
    }

    /// Queues a partition that is new on this shard. It starts dormant if its log allows that.
    void load(PartitionSlot slot) {
        if (dormancy.isOn() && Dormancy.isAllowed(image.get(), slot)) search.add(slot);
        else openLater(slot);
    }

    private void onSearched(PartitionSlot slot, @Nullable DormantLog log) {
        // the result is out of date if the log has been opened meanwhile
        if (!slot.state().equals(new ReplicaState.Queued(true)) || partitions.find(slot.id) != slot) return;
        if (log == null) {
            openLater(slot);
        } else if (!isLocalReplica(slot)) {
            on(slot, Signal.UNASSIGNED);
        } else {
            var topic = image.get().topic(slot.id.topicId()).orElseThrow();
            var replica =
                    new DormantReplica(slot, log, leadership(topic, slot), config(topic, slot), replication, null);
            on(slot, new ReplicaState.Idle(replica));
        }
    }

    /// Closes the flushed log of an idle partition. Fetches that wait at its end go on waiting at `replica`.
    private void closeIdle(PartitionSlot slot, Partition partition, DormantReplica replica) {
        partition.stop(Errors.NOT_LEADER_OR_FOLLOWER);
        replication.notices().sendToAll(replica);
        var directory = replica.log().directory();
        var endClosing = directory.dormantLogs().beginClosing();
        directory.runBlocking(
                partition.log(), log -> directory.dormantLogs().close(log, replica.summary()), loop, result -> {
                    endClosing.run();
                    if (result instanceof LogOpenResult.Failed(var cause)) {
                        LOG.warn("the log of {} could not be closed, and is opened again", slot, cause);
                        partition.close();
                        on(slot, Signal.WOKEN);
                    }
                    onReleased(slot);
                });
    }

    /// Queues a partition, which [#openNext] opens after those before it.
    void openLater(PartitionSlot slot) {
        unopened.add(slot);
    }

    /// Opens the next partitions in the queue.
    void openNext() {
        while (!isOpeningPaused && openingCount < MAX_OPENING && !unopened.isEmpty()) {
            open(unopened.poll());
            if (dormancy.isOn() && wakeQueue.needsMemory()) pauseOpening();
        }
        search.searchNext(this::openNext);
        unopenedCount = search.size() + unopened.size() + openingCount;
    }

    /// Lets the logs that were opened go dormant, as after a start that has to recover more logs than fit.
    private void pauseOpening() {
        isOpeningPaused = true;
        loop.schedule(WakeSchedule.WAKE_INTERVAL_NS, () -> {
            isOpeningPaused = false;
            openNext();
        });
    }

    /// The number of partitions that are neither open nor dormant yet; may be read from any thread.
    int unopenedCount() {
        return unopenedCount;
    }

    /// Starts to open a partition at once, unless that has been done already.
    void open(PartitionSlot slot) {
        if (slot.partition() == null && !isDeleted(slot)) on(slot, Signal.REQUESTED);
    }

    private void openLog(PartitionSlot slot) {
        var topic = image.get().topic(slot.id.topicId()).orElseThrow();
        boolean isWaking = slot.dormant() != null;
        if (!isWaking) openingCount++;
        var leadership = leadership(topic, slot);
        var earlier = Objects.requireNonNullElse(slot.earlierRecords, leadership.earlierRecords());
        var request = new LogRequest(
                slot.name(), slot.id.topicId(), config(topic, slot).log(), earlier, loop);
        var placement = new LogDirectories.Placement(
                leadership.state().hasLeader(),
                image.get().level().includes(ClusterLevel.LOG_DIRECTORIES),
                leadership.state().original().size() == 1);
        context.logDirectories().openLog(request, placement, opened -> {
            if (!isWaking) openingCount--;
            if (isDeleted(slot)) onReleased(slot);
            else if (opened instanceof LogOpenResult.Ready(var log)) onLogReady(slot, log);
            else if (opened instanceof LogOpenResult.Failed(var cause)) fail(slot, cause);
            openNext();
        });
    }

    private void fail(PartitionSlot slot, IOException cause) {
        boolean isTransient = cause instanceof TransientDiskException;
        long retryNs = isTransient ? TRANSIENT_RETRY_NS : RETRY_NS;
        on(slot, Signal.FAILED);
        boolean isNewReason = slot.fail(cause.toString());
        if (isNewReason && cause instanceof OfflineLogDirException) {
            LOG.error("partition {} is offline: {}", slot, cause.getMessage());
        } else if (isNewReason) {
            LOG.error(
                    "partition {} is offline until its log can be opened, which is tried every {} s: {}",
                    slot,
                    TimeUnit.NANOSECONDS.toSeconds(retryNs),
                    cause.getMessage());
        }
        boolean mayPassSoon = isTransient && isNewReason;
        if (!mayPassSoon && mustBeReplaced(slot, isTransient)) replication.onUnopened(slot.id, isTransient);
        loop.schedule(retryNs, () -> onReleased(slot));
    }

    /// Whether the other replicas have to do without this one, which cannot be opened. After a failure that passes
    /// it still has all committed records, and may be the last one that has them. So only a leader is replaced
    /// then: a follower leaves the ISR when it lags, and can be elected if the others fail.
    private boolean mustBeReplaced(PartitionSlot slot, boolean isTransient) {
        return image.get()
                .topic(slot.id.topicId())
                .map(topic -> leadership(topic, slot))
                .filter(leadership -> !leadership.isSingleReplica() && leadership.isInSyncOrEligible())
                .filter(leadership -> !isTransient || leadership.isLocalLeader())
                .isPresent();
    }

    private void onLogReady(PartitionSlot slot, Log log) {
        var topic = image.get().topic(slot.id.topicId()).orElseThrow();
        // a partition has no high watermark on the disk if it went dormant with a single replica
        if (slot.dormant() != null && !slot.dormant().leadership().isSingleReplica())
            log.checkpointHighWatermark(slot.dormant().highWatermark());
        var partition = new Partition(
                slot.id, slot.topic, log, leadership(topic, slot), config(topic, slot), replication, slot.metrics);
        slot.metrics.registerSize(slot.id.index(), partition.metrics()::sizeBytes);
        slot.earlierRecords = null;
        partition.deletions().onRequest = slot.deletedOnRequest;
        partition.reader().consumedNs = slot.consumedNs;

        if (slot.clearFailure()) LOG.info("partition {} is open again", partition);
        on(slot, new ReplicaState.Opened(partition));
        if (!partition.leadership().isLocalReplica()) stopReplica(slot);
        else if (slot.partition() == partition) slot.completeWaiters(new LookupResult.Local(partition));
    }

    private void serve(Partition partition) {
        directoryMoves.onOpened(partition);
        partition.role().startEpoch();
    }

    /// Stops a partition of which this node is not a replica any more; [MovedReplicaDeletion] deletes its files.
    void stopReplica(PartitionSlot slot) {
        var dormant = slot.dormant();
        if (dormant != null
                && dormant.log().hasFiles()
                && new Removal.Unassignment(dormant, image.get()).keepsRecords())
            dormant.log().directory().strays().markConflictSoon(slot.name());
        // any other replica is stopped when its log has been found or opened
        if (slot.replica() != null) on(slot, Signal.UNASSIGNED);
    }

    private void closeUnassigned(PartitionSlot slot, Partition partition) {
        LOG.info("this node is not a replica of partition {} any more", partition);
        partition.stop(Errors.NOT_LEADER_OR_FOLLOWER);
        boolean keepsRecords = new Removal.Unassignment(partition, image.get()).keepsRecords();
        BlockingOperation close = log -> {
            if (keepsRecords) context.logDirectories().of(log).strays().markConflict(log);
            log.close();
        };
        context.logDirectories().runBlocking(partition.log(), close, loop, _ -> onReleased(slot));
    }

    private void suspend(PartitionSlot slot, Partition partition, Errors code) {
        on(slot, Signal.SUSPENDED);
        partition.stop(code);
    }

    /// Truncates or restarts the log of a replica on a file thread. Meanwhile the partition is not open;
    /// afterwards it is another [Partition].
    private void truncateOrRestart(Partition partition, Follower.Action action) {
        var slot = slotOf(partition);
        if (slot == null) return;
        var givenUp = replication.truncationGuard().givenUpFrom(partition);
        BlockingOperation truncation = switch (action) {
            case Follower.Action.Truncate(long end) ->
                saving(new Removal.Truncation(partition), end, log -> log.truncateTo(end));
            case Follower.Action.Restart(long start, var producers) ->
                saving(
                        new Removal.Restart(partition),
                        partition.log().startOffset(),
                        log -> log.truncateFullyAndStartAt(start, producers));
            case Follower.Action.StartAnew _ -> Log::startAnew;
            case Follower.Action.SkipTo(long start) -> log -> skipTo(log, start);
            case Follower.Action.Continue _, Follower.Action.Backoff _ -> _ -> {};
        };
        BlockingOperation operation = log -> {
            if (givenUp.isPresent()) TruncationGuard.saveGivenUp(log, givenUp.getAsLong());
            truncation.run(log);
        };
        suspend(slot, partition, Errors.NOT_LEADER_OR_FOLLOWER);
        context.logDirectories().runBlocking(partition.log(), operation, loop, opened -> {
            if (opened instanceof LogOpenResult.Failed(var cause) && !isDeleted(slot)) {
                LOG.warn("the log of {} could not be truncated, and is opened again", partition, cause);
                partition.close();
            }
            if (opened instanceof LogOpenResult.Ready(var log) && !isDeleted(slot)) onLogReady(slot, log);
            else onReleased(slot);
        });
    }

    private static BlockingOperation saving(Removal removal, long firstOffset, BlockingOperation truncation) {
        if (!removal.keepsRecords()) return truncation;
        return log -> {
            TruncationGuard.save(log, firstOffset);
            truncation.run(log);
        };
    }

    private static void skipTo(Log log, long start) throws IOException {
        if (log.endOffset() > start) log.startAnew();
        log.truncateFullyAndStartAt(start, null);
    }

    /// Opens a partition again that went offline for a reason that passes, such as a full disk. Recovery
    /// truncates an incomplete batch. After that the partition can be read, and also written once the reason has
    /// passed.
    private void reopen(Partition partition) {
        loop.execute(() -> {
            var slot = slotOf(partition);
            if (slot == null) return;
            suspend(slot, partition, Errors.KAFKA_STORAGE_ERROR);
            partition.close();
            // a leader that returned at once would meet the same defect again, and no other replica would take over
            if (partition.failure() instanceof BrokenInvariantException broken) fail(slot, broken);
            else if (isUnwritable(slot, partition)) pause(slot, partition);
            else onReleased(slot);
        });
    }

    /// Whether a log can be opened but not written, as without permission, while other replicas can serve it. A
    /// full disk concerns the whole node.
    private boolean isUnwritable(PartitionSlot slot, Partition partition) {
        return partition.failure() instanceof TransientDiskException
                && context.logDirectories().of(partition.log()).hasSpace()
                && slot.failsAgainAt(partition.log().writtenEnd())
                && partition.state().inSync().stream().anyMatch(node -> node != context.nodeId());
    }

    /// A leader that returned at once would rejoin the ISR before the next record, and hold up its commit.
    private void pause(PartitionSlot slot, Partition partition) {
        if (mustBeReplaced(slot, true)) replication.onUnopened(slot.id, true);
        fail(slot, Objects.requireNonNull(partition.failure()));
    }

    private void onReleased(PartitionSlot slot) {
        var removal = isDeleted(slot) ? Work.DELETE : Work.REMOVE;
        on(slot, new ReplicaState.Released(isLocalReplica(slot) ? Work.OPEN : removal));
    }

    private boolean isLocalReplica(PartitionSlot slot) {
        return image.get()
                .topic(slot.id.topicId())
                .map(topic -> leadership(topic, slot).isLocalReplica())
                .orElse(false);
    }

    /// Removes a partition of which this node is not a replica any more.
    private void remove(PartitionSlot slot, ReplicaState before) {
        if (partitions.remove(slot)) {
            directoryMoves.cancel(slot.id);
            if (mayHaveFiles(slot, before)) movedReplicas.add(slot.id, slot.topic);
        }
        slot.completeWaiters(new LookupResult.Unavailable(Errors.NOT_LEADER_OR_FOLLOWER));
    }

    /// Deletes the partitions of a topic. They are stopped and their files deleted in steps, one per event loop
    /// iteration, so that requests are served in between. A log that a file thread is working on is deleted when
    /// it is returned.
    void deleteTopic(Uuid id) {
        var deleted = partitions.removeTopic(id);
        if (deleted == null) return;
        if (image.get().topic(deleted.name).isEmpty()) deleted.metrics.removeTopic();
        for (var slot : deleted.slots) {
            if (slot == null || slot.dormant() == null) continue;
            slot.deleteDelayMs = slot.dormant().config().log().fileDeleteDelayMs();
            on(slot, Signal.WOKEN);
        }
        delete(deleted, 0);
    }

    private void delete(LocalTopic deleted, int first) {
        int end = Math.min(deleted.slots.length, first + MAX_DELETED_PER_ITERATION);
        // if there is a new topic of that name, its partitions keep their metrics
        int newPartitionCount = image.get()
                .topic(deleted.name)
                .map(topic -> topic.partitions().size())
                .orElse(0);
        for (int index = first; index < end; index++) {
            var slot = deleted.slots[index];
            if (slot == null) continue;
            on(slot, Signal.TOPIC_DELETED);
            if (index >= newPartitionCount) deleted.metrics.removeSize(index);
        }
        if (end < deleted.slots.length) loop.execute(() -> delete(deleted, end));
    }

    private boolean isDeleted(PartitionSlot slot) {
        return image.get().topic(slot.id.topicId()).isEmpty();
    }

    /// Deletes the files of a partition whose topic is deleted.
    private void deleteLog(PartitionSlot slot, ReplicaState before) {
        if (before instanceof Open(var partition)) partition.stop(Errors.UNKNOWN_TOPIC_OR_PARTITION);
        directoryMoves.cancel(slot.id);
        if (mayHaveFiles(slot, before)) context.logDirectories().delete(slot.id, slot.topic, slot.deleteDelayMs);
        slot.completeWaiters(new LookupResult.Unavailable(Errors.UNKNOWN_TOPIC_ID));
    }

    private static boolean mayHaveFiles(PartitionSlot slot, ReplicaState state) {
        boolean isUntouched = state instanceof ReplicaState.Queued || state instanceof ReplicaState.Dormant;
        return !isUntouched || slot.earlierRecords != EarlierRecords.POSSIBLE;
    }

    private PartitionLeadership leadership(Topic topic, PartitionSlot slot) {
        return PartitionLeadership.of(context, image.get(), topic, slot.id.index());
    }

    private TopicConfig config(Topic topic, PartitionSlot slot) {
        return slot.dormant() != null ? slot.dormant().config() : latestConfig.get(image.get(), topic.name());
    }
}
