package io.millrace.replica;

import io.millrace.metadata.controller.LogPosition;
import io.millrace.metadata.image.ClusterImage;
import io.millrace.metadata.image.ClusterLevel;
import io.millrace.metadata.image.ConfigResource;
import io.millrace.metadata.image.PartitionState;
import io.millrace.metadata.image.Topic;
import io.millrace.model.LogDirStatus;
import io.millrace.model.PartitionId;
import io.millrace.model.Promise;
import io.millrace.net.Loop;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.IntStream;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.protocol.Errors;
import org.jspecify.annotations.Nullable;

/// The partitions of this node that belong to one event loop, and the metadata image that this loop works with.
///
/// The image changes between two tasks of the loop, never within one. A partition that the image assigns to this
/// node is opened on a file thread ([PartitionLifecycle]): on the first request for it, otherwise in the order of
/// the queue. Until it is open, requests for it wait in its [PartitionSlot].
public final class Shard {

    private static final int MAX_FLUSHED_PER_ITERATION = 20;

    private final Loop loop;
    private final ShardContext context;
    private final LeadershipCheck leadershipCheck;
    private final LocalPartitions localPartitions = new LocalPartitions();
    private final MovedReplicaDeletion movedReplicas;
    private final PartitionLifecycle lifecycle;
    private final TreeMap<Long, List<Promise<ClusterImage>>> imageWaiters = new TreeMap<>();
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
    public Errors moveToLogDir(Uuid topic, int index, Path dir) {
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

    public Loop loop() {
        return loop;
    }

    /// The metadata image; it does not change within a task of the loop.
    public ClusterImage image() {
        return image;
    }

    /// The node that clients should use as the leader of a partition. That is this node if it serves readers
    /// [without a quorum][Partition#servesWithoutQuorum].
    public int leaderForClients(PartitionState partition) {
        return lifecycle.replication().servesWithoutQuorum(partition) ? context.nodeId() : partition.leader();
    }

    /// Whether a node has ended together with the metadata quorum, which would otherwise have fenced it.
    public boolean isLost(int node) {
        return node != context.nodeId() && context.peers().isLost(node);
    }

    /// The partition, or null if it is not open on this shard now; see [#find].
    public @Nullable Partition partitionIfOpen(Uuid topic, int index) {
        var slot = localPartitions.find(topic, index);
        return slot == null ? null : slot.partition;
    }

    /// Looks up a partition. Completes when it is open, and opens it before those that nothing has requested.
    public Promise<LookupResult> find(Uuid topic, int index) {
        var slot = localPartitions.find(topic, index);
        if (slot == null) return Promise.completed(new LookupResult.Unavailable(lookupError(topic, index)));
        lifecycle.open(slot);
        return slot.whenOpen();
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

    /// Completes when all partitions of these topics on this shard are open, or have failed to open. Does not
    /// change the order in which partitions are opened.
    public Promise<Boolean> whenOpen(Collection<Uuid> ids) {
        var open = new ArrayList<Promise<LookupResult>>();
        for (var id : ids) {
            for (var slot : localPartitions.ofTopic(id)) open.add(slot.whenOpen());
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
                var partition = slot.partition;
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
        image = newImage;
        delta.deleted().forEach(topic -> lifecycle.deleteTopic(topic.id()));
        delta.created()
                .forEach(topic -> updatePartitions(
                        topic, IntStream.range(0, topic.partitions().size())));
        delta.changed()
                .forEach(changed -> updatePartitions(
                        changed.now(), changed.partitions().stream().mapToInt(Integer::intValue)));
        if (delta.levelChanged()) image.topics().forEach(this::configure);
        else applyConfigs(delta.configs());
        for (var id : changedRemoteLogs) {
            var partition = partitionIfOpen(id.topicId(), id.index());
            if (partition != null) partition.tiers().onRemoteLogChanged();
        }
        lifecycle.replication().remoteLogs().onImage();
        lifecycle.openNext();
        while (!imageWaiters.isEmpty() && imageWaiters.firstKey() <= newImage.index()) {
            imageWaiters.pollFirstEntry().getValue().forEach(promise -> promise.complete(newImage));
        }
    }

    /// Applies the state of new or changed partitions. There may be thousands of others in the topic, which are not
    /// looked at: an image often changes only one.
    private void updatePartitions(Topic topic, IntStream indexes) {
        var localTopic = localPartitions.addTopic(topic, context.metrics());
        indexes.forEach(index -> {
            if (shards != null && shards.owner(topic.id(), index) == this) updatePartition(localTopic, topic, index);
        });
    }

    private void updatePartition(LocalPartitions.LocalTopic localTopic, Topic topic, int index) {
        var slot = localTopic.slots[index];
        if (!topic.partitions().get(index).replicas().contains(context.nodeId())) {
            if (slot != null) lifecycle.stopReplica(slot);
        } else if (slot == null) {
            lifecycle.openLater(localTopic.addSlot(new PartitionId(topic.id(), index)));
        } else if (slot.partition != null) {
            slot.partition.role().updateLeadership(PartitionLeadership.of(context, image, topic, index));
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

    /// The number of partitions that are not open yet; may be read from any thread.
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
            var partition = slot.partition;
            if (partition == null) continue;
            partition.configure(config);
            partition.role().updateLeadership(PartitionLeadership.of(context, image, topic, slot.id.index()));
        }
    }

    /// Whether the disk has space for what producers send.
    public boolean hasSpace() {
        return context.logDirectories().hasSpace();
    }

    /// Applies retention to every partition, one step per event loop iteration, so that requests are served in
    /// between.
    public void applyRetention(Runnable whenDone) {
        applyRetention(new ArrayDeque<>(partitions()), whenDone);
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
        int flushed = 0;
        for (var partition : partitions()) {
            if (partition.maintenance().flushIfIdle() && ++flushed == MAX_FLUSHED_PER_ITERATION) return true;
        }
        return false;
    }

    /// Stops all partitions because this node shuts down.
    public void stop() {
        partitions().forEach(partition -> partition.stop(Errors.NOT_LEADER_OR_FOLLOWER));
    }
}
