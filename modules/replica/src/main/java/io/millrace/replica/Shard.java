package io.millrace.replica;

import io.millrace.metadata.controller.LogPosition;
import io.millrace.metadata.health.ClockSkew;
import io.millrace.metadata.image.ClusterImage;
import io.millrace.metadata.image.ClusterLevel;
import io.millrace.metadata.image.ConfigResource;
import io.millrace.metadata.image.NodeState;
import io.millrace.metadata.image.PartitionState;
import io.millrace.metadata.image.Topic;
import io.millrace.model.LogDirStatus;
import io.millrace.model.PartitionId;
import io.millrace.model.Promise;
import io.millrace.model.metrics.MemoryAccount;
import io.millrace.net.Loop;
import io.millrace.replica.context.ShardContext;
import io.millrace.replica.leader.LeadershipCheck;
import io.millrace.replica.leader.PartitionLeadership;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.protocol.Errors;
import org.jspecify.annotations.Nullable;

/// The partitions of this node that belong to one event loop, and the metadata image that this loop works with.
///
/// The image changes between two tasks of the loop, never within one. A partition that the image assigns to this
/// node is open, or dormant while it has no traffic ([Dormancy]). It is opened on a file thread
/// ([PartitionLifecycle]), and until then requests for it wait in its [PartitionSlot].
public final class Shard {

    private static final int MAX_FLUSHED_PER_ITERATION = 20;

    private final Loop loop;
    private final ShardContext context;
    private final LeadershipCheck leadershipCheck;
    private final LocalPartitions localPartitions = new LocalPartitions();
    private final MovedReplicaDeletion movedReplicas;
    private final PartitionLifecycle lifecycle;
    private final TreeMap<Long, List<Promise<ClusterImage>>> imageWaiters = new TreeMap<>();

    /// The rest of the current round of [#flushIdleLogs].
    private final ArrayDeque<Partition> unflushed = new ArrayDeque<>();

    private ClusterImage image = ClusterImage.EMPTY;
    private @Nullable Shards shards;

    /// The result of looking up a partition in its shard.
    public sealed interface LookupResult {

        /// The partition is open on this shard.
        record Local(Partition partition) implements LookupResult {}

        /// The partition is not served by this shard: `code` tells the client what to do.
        record Unavailable(Errors code) implements LookupResult {}
    }

    public Shard(Loop loop, ShardContext context) {
        this.loop = loop;
        this.context = context;
        this.leadershipCheck = new LeadershipCheck(context, loop);
        this.movedReplicas =
                new MovedReplicaDeletion(loop, context, this::image, id -> localPartitions.find(id) != null);
        this.lifecycle =
                new PartitionLifecycle(loop, context, localPartitions, movedReplicas, this::image, this::shards);
    }

    /// The copies of partitions that are being moved to another log directory.
    public List<DirectoryMoves.FutureReplica> futureReplicas() {
        return lifecycle.directoryMoves().futureReplicas();
    }

    /// Begins to move a partition to another log directory of this node, or cancels that if it is the current one.
    ///
    /// @return NONE, or the error code of Kafka's AlterReplicaLogDirs
    public Promise<Errors> moveToLogDir(Uuid topic, int index, Path dir) {
        return replica(topic, index) instanceof DormantReplica
                        && context.logDirectories().find(dir) != null
                ? find(topic, index).map(_ -> startMove(topic, index, dir))
                : Promise.completed(startMove(topic, index, dir));
    }

    private Errors startMove(Uuid topic, int index, Path dir) {
        var target = context.logDirectories().find(dir);
        if (target == null)
            return context.logDirectories().unavailable().containsKey(dir)
                    ? Errors.KAFKA_STORAGE_ERROR
                    : Errors.LOG_DIR_NOT_FOUND;
        if (target.status().state() == LogDirStatus.State.FAILED) return Errors.KAFKA_STORAGE_ERROR;
        if (!image.level().includes(ClusterLevel.LOG_DIRECTORIES)) return Errors.UNSUPPORTED_VERSION;
        var partition = partitionIfOpen(topic, index);
        if (partition == null) return Errors.REPLICA_NOT_AVAILABLE;
        lifecycle.directoryMoves().start(partition, target);
        return Errors.NONE;
    }

    /// Sets all shards of the node, this one included. Called once, before anything else.
    public void setShards(Shards shards) {
        this.shards = shards;
    }

    private Shards shards() {
        if (shards == null) throw new IllegalStateException("the shards of the node are not set yet");
        return shards;
    }

    /// Only that of the first shard is used: see [Shards#isStillLeader].
    LeadershipCheck leadershipCheck() {
        return leadershipCheck;
    }

    ShardReplication replication() {
        return lifecycle.replication();
    }

    public Loop loop() {
        return loop;
    }

    /// The id of this node.
    public int nodeId() {
        return context.nodeId();
    }

    /// The node's account of memory.
    public MemoryAccount memory() {
        return context.metrics().memory();
    }

    /// The metadata image; it does not change within a task of the loop.
    public ClusterImage image() {
        return image;
    }

    /// The node that clients should use as the leader of a partition. That is this node if it serves readers
    /// [without a quorum][Partition#servesWithoutQuorum]. A leader that is cut off does not know its successor.
    public int leaderForClients(PartitionState partition) {
        if (partition.leader() == context.nodeId() && replication().isCutOff(partition))
            return PartitionState.NO_LEADER;
        return lifecycle.replication().servesWithoutQuorum(partition) ? context.nodeId() : partition.leader();
    }

    /// See `Peers.clockSkew`.
    public Optional<ClockSkew> clockSkew(int node) {
        return context.peers().clockSkew(node);
    }

    /// See `Peers.isCutOff`.
    public boolean isCutOff() {
        return context.peers().isCutOff();
    }

    /// Whether a node has ended together with the metadata quorum, which would otherwise have fenced it.
    public boolean isLost(int node) {
        return node != context.nodeId() && context.peers().isLost(node);
    }

    /// The partition, or null if it is not open on this shard now; see [#find].
    public @Nullable Partition partitionIfOpen(Uuid topic, int index) {
        var slot = localPartitions.find(topic, index);
        return slot == null ? null : slot.partition();
    }

    /// The replica, open or dormant; null if it is neither now. Wakes nothing.
    public @Nullable Replica replica(Uuid topic, int index) {
        var slot = localPartitions.find(topic, index);
        return slot == null ? null : slot.replica();
    }

    /// Every replica that is open or dormant. For answers to requests; periodic work uses [#partitions].
    public List<Replica> replicas() {
        return replicasIn(localPartitions.slots());
    }

    /// Visits the replicas in a [SlicedScan], each as it is when its turn comes.
    public Promise<Boolean> scanReplicas(boolean includesDormant, Consumer<Replica> visitor) {
        return SlicedScan.run(loop, includesDormant ? localPartitions.slots() : localPartitions.openSlots(), slot -> {
            var replica = replica(slot.id.topicId(), slot.id.index());
            if (replica != null) visitor.accept(replica);
        });
    }

    /// The same of one topic.
    public List<Replica> replicas(Uuid topic) {
        return replicasIn(localPartitions.ofTopic(topic));
    }

    private static List<Replica> replicasIn(List<PartitionSlot> slots) {
        return slots.stream().flatMap(slot -> Stream.ofNullable(slot.replica())).toList();
    }

    /// A consumer fetches from a partition of this topic, perhaps through a view.
    public void markFetched(Uuid topic) {
        localPartitions.markFetched(topic);
    }

    /// Whether a consumer has fetched from this shard's partitions of a topic since the node started.
    public boolean isFetched(Uuid topic) {
        return localPartitions.isFetched(topic);
    }

    /// Opens a partition for background work if it is dormant, behind the partitions that clients wait for.
    public void wakeSoon(PartitionId id) {
        var slot = localPartitions.find(id);
        if (slot != null && slot.dormant() != null)
            lifecycle.dormancy().schedule().wakeSoon(slot);
    }

    /// Opens a partition at once. Returns false if this shard does not have it.
    boolean wake(PartitionId id) {
        var slot = localPartitions.find(id);
        if (slot != null) lifecycle.open(slot);
        return slot != null;
    }

    /// Sets the work for which another module needs open logs. Called once, before the loop gets the first image.
    public void setDuty(WakeSchedule.Duty duty) {
        lifecycle.dormancy().schedule().setDuty(duty);
    }

    /// Looks up a partition. Completes when it is open, and opens it before those that nothing has requested.
    /// A dormant partition may have to wait for memory ([WakeQueue]).
    public Promise<LookupResult> find(Uuid topic, int index) {
        var slot = localPartitions.find(topic, index);
        if (slot == null) return Promise.completed(new LookupResult.Unavailable(lookupError(topic, index)));
        if (slot.partition() != null) slot.partition().usage().onUsed();
        lifecycle.wakeQueue().request(slot);
        if (slot.state().isOnFileThread() && hasHandedOver(slot.id))
            return Promise.completed(new LookupResult.Unavailable(Errors.NOT_LEADER_OR_FOLLOWER));
        return slot.whenOpen();
    }

    /// Whether this node has resigned, and another node leads the partition. Then no client should wait for this
    /// disk, which may take seconds to truncate the log.
    private boolean hasHandedOver(PartitionId id) {
        return image.node(context.nodeId())
                        .filter(node -> node.state() == NodeState.RESIGNED)
                        .isPresent()
                && image.partition(id)
                        .filter(state -> state.hasLeader() && state.leader() != context.nodeId())
                        .isPresent();
    }

    /// The same with a timeout: after `timeoutNs` the client gets a retriable error.
    public Promise<LookupResult> find(Uuid topic, int index, long timeoutNs) {
        var found = find(topic, index);
        var slot = localPartitions.find(topic, index);
        if (found.isDone() || slot == null) return found;
        var timeout = loop.schedule(timeoutNs, () -> {
            slot.removeWaiter(found);
            found.complete(new LookupResult.Unavailable(Errors.NOT_LEADER_OR_FOLLOWER));
        });
        found.thenAccept(_ -> timeout.cancel());
        return found;
    }

    /// Completes when all partitions of these topics on this shard are open or dormant, or have failed to open.
    /// Does not change the order in which partitions are opened.
    public Promise<Boolean> whenOpen(Collection<Uuid> ids) {
        var open = new ArrayList<Promise<Boolean>>();
        for (var id : ids) {
            for (var slot : localPartitions.ofTopic(id)) open.add(slot.whenLoaded());
        }
        return Promise.allOf(open).map(_ -> true);
    }

    /// Completes, on this loop, when the image is at `index` or later.
    public Promise<ClusterImage> whenImageAt(long index) {
        if (image.index() >= index) return Promise.completed(image);
        var promise = new Promise<ClusterImage>();
        imageWaiters.computeIfAbsent(index, _ -> new ArrayList<>()).add(promise);
        return promise;
    }

    private Errors lookupError(Uuid topic, int index) {
        var known = image.topic(topic);
        if (known.isEmpty()) return Errors.UNKNOWN_TOPIC_ID;
        if (index < 0 || index >= known.get().partitions().size()) return Errors.UNKNOWN_TOPIC_OR_PARTITION;
        return Errors.NOT_LEADER_OR_FOLLOWER;
    }

    /// Every partition that is open on this shard.
    public List<Partition> partitions() {
        return localPartitions.open();
    }

    /// How far the logs go whose partitions have no leader. A replica that is not eligible is left out until its
    /// records are durable, since it may be elected because of them.
    public Map<PartitionId, LogPosition> leaderlessLogs() {
        var logs = new LinkedHashMap<PartitionId, LogPosition>();
        for (var topic : image.topics()) {
            for (var slot : localPartitions.ofTopic(topic.id())) {
                if (topic.partitions().get(slot.id.index()).hasLeader()) continue;
                if (slot.hasFailed()) logs.put(slot.id, LogPosition.UNAVAILABLE);
                if (slot.dormant() != null) logs.put(slot.id, slot.dormant().logPosition());
                var partition = slot.partition();
                if (partition == null || partition.isOffline()) continue;
                if (partition.leadership().isInSyncOrEligible() || partition.durableEnd() >= partition.logEndOffset())
                    logs.put(slot.id, partition.role().logPosition());
            }
        }
        return logs;
    }

    /// Applies a new metadata image: opens, updates and stops partitions of this node.
    ///
    /// A topic leaves an image only by a committed deletion, so the data of a topic that was in the previous image
    /// and is not in this one is deleted. Logs on disk that were never in an image are not touched.
    public void applyImage(ClusterImage newImage) {
        var delta = newImage.deltaSince(image);
        var changedRemoteLogs = newImage.remoteLogs().changedSince(image.remoteLogs());
        var before = image;
        image = newImage;
        if (delta.levelChanged()
                || !delta.configs().isEmpty()
                || before.clusterId().isEmpty()) lifecycle.dormancy().configure(image);
        delta.deleted().forEach(topic -> lifecycle.deleteTopic(topic.id()));
        delta.created()
                .forEach(topic -> updatePartitions(
                        topic, IntStream.range(0, topic.partitions().size())));
        delta.changed()
                .forEach(changed -> updatePartitions(
                        changed.now(), changed.partitions().stream().mapToInt(Integer::intValue)));
        if (delta.levelChanged()) image.topics().forEach(this::configure);
        else applyConfigs(delta.configs());
        // the first split of a topic ends an inherited compaction
        for (var changed : delta.changed())
            if (!changed.now().splits().isEmpty()
                    && !before.hasSplits(changed.now().name())) configure(changed.now());
        for (var id : changedRemoteLogs) {
            var slot = localPartitions.find(id);
            if (slot == null) continue;
            if (slot.partition() != null) slot.partition().tiers().onRemoteLogChanged();
            else lifecycle.dormancy().review(slot);
        }
        lifecycle.dormancy().onImage(before, delta.nodesChanged());
        lifecycle.replication().remoteLogs().onImage();
        lifecycle.openNext();
        while (!imageWaiters.isEmpty() && imageWaiters.firstKey() <= newImage.index()) {
            imageWaiters.pollFirstEntry().getValue().forEach(promise -> promise.complete(newImage));
        }
    }

    /// Applies the state of new or changed partitions. There may be thousands of others in the topic, which are
    /// not looked at: an image often changes only one.
    private void updatePartitions(Topic topic, IntStream indexes) {

        indexes.forEach(index -> {
            if (shards != null && shards.owner(topic.id(), index) == this) updatePartition(topic, index);
        });
    }

    private void updatePartition(Topic topic, int index) {
        var slot = localPartitions.find(topic.id(), index);
        if (!topic.partitions().get(index).replicas().contains(context.nodeId())) {
            if (slot != null) lifecycle.stopReplica(slot);
        } else if (slot == null) {
            lifecycle.load(
                    localPartitions.addTopic(topic, context.metrics()).addSlot(new PartitionId(topic.id(), index)));
        } else if (slot.partition() != null) {
            slot.partition().role().updateLeadership(PartitionLeadership.of(context, image, topic, index));
        } else if (slot.dormant() != null) {
            var leadership = PartitionLeadership.of(context, image, topic, index);
            lifecycle
                    .dormancy()
                    .update(slot, slot.dormant(), leadership, slot.dormant().config());
        }
    }

    /// The settings of another node have no effect here.
    private void applyConfigs(Collection<ConfigResource> changed) {
        if (changed.contains(ConfigResource.ALL_BROKERS) || changed.contains(ConfigResource.broker(context.nodeId()))) {
            image.topics().forEach(this::configure);
            return;
        }
        for (var resource : changed)
            if (resource.kind() == ConfigResource.Kind.TOPIC)
                image.topic(resource.name()).ifPresent(this::configure);
    }

    /// Whether new and idle replicas are dormant.
    public boolean isDormancyOn() {
        return lifecycle.dormancy().isOn();
    }

    /// The number of logs that are open, or being opened or closed; may be read from any thread.
    public int logCount() {
        return lifecycle.wakeQueue().logCount();
    }

    /// The number of dormant replicas; may be read from any thread.
    public int dormantCount() {
        return lifecycle.dormancy().dormantCount();
    }

    /// The number of partitions that are neither open nor dormant yet; may be read from any thread.
    public int unopenedCount() {
        return lifecycle.unopenedCount();
    }

    /// Deletes the files of a partition that has moved to other nodes. They stay if this node is a replica, or if
    /// the topic is unknown.
    ///
    /// @param id of a partition that is not open on this shard
    public void deleteIfMoved(PartitionId id, String topic) {
        movedReplicas.add(id, topic);
    }

    private void configure(Topic topic) {
        var slots = localPartitions.ofTopic(topic.id());
        if (slots.isEmpty()) return;
        var config = context.config(image, topic.name());
        for (var slot : slots) {
            var leadership = PartitionLeadership.of(context, image, topic, slot.id.index());
            if (slot.dormant() != null) lifecycle.dormancy().update(slot, slot.dormant(), leadership, config);
            var partition = slot.partition();
            if (partition == null) continue;
            partition.configure(config);
            partition.role().updateLeadership(leadership);
        }
    }

    /// Whether the disk has space for what producers send.
    public boolean hasSpace() {
        return context.logDirectories().hasSpace();
    }

    /// Applies retention to every partition, one step per event loop iteration, so that requests are served in
    /// between.
    public void applyRetention(Runnable whenDone) {
        lifecycle.dormancy().schedule().checkRetention();
        applyRetention(partitions(), whenDone);
    }

    void applyRetention(List<Partition> partitions, Runnable whenDone) {
        applyRetention(new ArrayDeque<>(partitions), whenDone);
    }

    private void applyRetention(ArrayDeque<Partition> remaining, Runnable whenDone) {
        var next = remaining.poll();
        if (next == null) {
            whenDone.run();
            return;
        }
        if (next.maintenance().applyRetention()) remaining.addFirst(next);
        Shards.execute(this, () -> applyRetention(remaining, whenDone));
    }

    /// Flushes some of the logs that have not been written to for a while, as many as fit into one event loop
    /// iteration.
    ///
    /// @return whether there may be more
    public boolean flushIdleLogs() {
        if (unflushed.isEmpty()) unflushed.addAll(partitions());
        int count = Math.min(unflushed.size(), SlicedScan.sliceSize(localPartitions.openCount()));
        for (int visited = 0, flushed = 0; visited < count && flushed < MAX_FLUSHED_PER_ITERATION; visited++)
            if (unflushed.remove().maintenance().flushIfIdle()) flushed++;
        return !unflushed.isEmpty();
    }

    /// Stops all partitions because this node shuts down.
    public void stop() {
        partitions().forEach(partition -> partition.stop(Errors.NOT_LEADER_OR_FOLLOWER));
    }
}
