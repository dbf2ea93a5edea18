package io.millrace.replica;

import io.millrace.log.Log;
import io.millrace.log.directory.LogDirectory;
import io.millrace.log.read.ColdLookup;
import io.millrace.metadata.image.ClusterImage;
import io.millrace.metadata.image.PartitionState;
import io.millrace.model.Clock;
import io.millrace.model.PartitionId;
import io.millrace.model.Promise;
import io.millrace.model.record.RecordSchemas;
import io.millrace.net.Loop;
import io.millrace.replica.append.AppendOptions;
import io.millrace.replica.append.AppendResult.Refused;
import io.millrace.replica.context.ShardContext;
import io.millrace.replica.fetch.Follower;
import io.millrace.replica.fetch.ReplicaFetchers;
import io.millrace.replica.leader.RemoteLogUpdater;
import io.millrace.replica.leader.UnopenedReplicas;
import io.millrace.replica.validation.BatchCodecs;
import io.millrace.replica.validation.RecordValidator;
import io.millrace.replica.validation.ValidationQueue;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Replication of one shard's partitions with other nodes: fetches from leaders, keeps the ISR of led partitions
/// up to date, and delays acknowledgements while this node has lost contact with the quorum. Belongs to the
/// shard's loop.
///
/// Partitions with a single replica cost nothing here once they are confirmed ([PartitionState#isUnconfirmed]).
final class ShardReplication implements ValidationQueue.Threads {

    private static final Logger LOG = LoggerFactory.getLogger(ShardReplication.class);

    /// Interval at which `replicatedPartitions` are checked.
    private static final long CHECK_INTERVAL_NS = TimeUnit.MILLISECONDS.toNanos(500);

    /// Interval of high watermark checkpoints. It can be long: after a restart, a high watermark that is too low
    /// is corrected by the other replicas.
    private static final long CHECKPOINT_INTERVAL_NS = TimeUnit.SECONDS.toNanos(5);

    /// Interval at which `heldPartitions` are checked.
    private static final long HELD_RETRY_NS = TimeUnit.MILLISECONDS.toNanos(20);

    private final Loop loop;
    private final ShardContext context;
    private final Supplier<ClusterImage> image;
    private final Consumer<Partition> reopener;
    private final IsrUpdater isrUpdater;
    private final LeaderNotices notices;
    private final ShardHealth health;
    private final RemoteLogUpdater remoteLogs;
    private final BiConsumer<Partition, Follower.Action> truncator;
    private final Supplier<Shards> shards;
    private final ReplicaFetchers fetchers;
    private final CorruptReplicas corruptReplicas;
    private final TruncationGuard truncationGuard;
    private final UnopenedReplicas unopenedReplicas;
    private final RecordValidator recordValidator;
    private final RecordSchemas schemas;

    /// The partitions that are being fetched.
    private final Map<Partition, FollowerState> followers = new LinkedHashMap<>();

    /// All partitions with several replicas, and new ones with a single replica until they are confirmed.
    private final Set<Partition> replicatedPartitions = new LinkedHashSet<>();

    /// Partitions whose high watermark may not advance until this node is in contact with the quorum again.
    private final Set<Partition> heldPartitions = new LinkedHashSet<>();

    private boolean isTicking;
    private long lastTickNs;
    private long runningNs;
    private long lastCheckpointNs;

    /// @param image     supplies the current metadata image
    /// @param shards    supplies all shards of the node
    /// @param truncator truncates or restarts a log on a file thread
    /// @param reopener  closes a partition and opens it again
    ShardReplication(
            Loop loop,
            ShardContext context,
            Supplier<ClusterImage> image,
            Supplier<Shards> shards,
            BiConsumer<Partition, Follower.Action> truncator,
            Consumer<Partition> reopener) {
        this.loop = loop;
        this.context = context;
        this.image = image;
        this.reopener = reopener;
        this.isrUpdater = new IsrUpdater(context, loop, image, this::completeIsr);
        this.notices = new LeaderNotices(this, context.peers(), isrUpdater);
        this.health = new ShardHealth(this, context.peers(), replicatedPartitions);
        this.shards = shards;
        this.remoteLogs = new RemoteLogUpdater(context, loop, image);
        this.truncator = truncator;
        this.fetchers =
                new ReplicaFetchers(loop, context, image, () -> shards.get().catchUpThrottle());
        this.corruptReplicas = new CorruptReplicas(context, loop);
        this.truncationGuard = new TruncationGuard(context, loop, image);
        this.unopenedReplicas = new UnopenedReplicas(context, loop, image);
        this.schemas = context.schemas();
        this.recordValidator = new RecordValidator(context.codecs().scanners().take());
    }

    Loop loop() {
        return loop;
    }

    Clock clock() {
        return context.clock();
    }

    ClusterImage image() {
        return image.get();
    }

    TruncationGuard truncationGuard() {
        return truncationGuard;
    }

    LogDirectory directoryOf(Log log) {
        return context.logDirectories().of(log);
    }

    RemoteLogUpdater remoteLogs() {
        return remoteLogs;
    }

    /// Null if this node has no object store.
    @Nullable
    RemoteReader remoteReader() {
        return shards.get().remoteReader(loop);
    }

    /// Closes a partition, truncates or clears its log, and opens it again.
    void restart(Partition partition, Follower.Action action) {
        truncator.accept(partition, action);
    }

    BatchCodecs codecs() {
        return context.codecs();
    }

    /// Checks the records of batches on this loop.
    RecordValidator recordValidator() {
        return recordValidator;
    }

    /// Runs `lookup` on a file thread, and passes it to `whenDone` on this loop. Releases it if too many tasks
    /// wait for file threads, or this loop has ended.
    void runLookup(ColdLookup lookup, Consumer<ColdLookup> whenDone) {
        boolean isStarted = runBlocking(() -> {
            lookup.run();
            if (!executeOnLoop(() -> whenDone.accept(lookup))) lookup.release();
        });
        if (!isStarted) lookup.release();
    }

    /// Runs `work`, which waits for the disk, on a file thread.
    ///
    /// @return false when too many tasks wait for file threads
    boolean runBlocking(Runnable work) {
        try {
            context.logDirectories().runOnFileThread(work);
            return true;
        } catch (RejectedExecutionException e) {
            LOG.debug("no file thread is free", e);
            return false;
        }
    }

    /// Runs `work`, which does not wait for the disk, on a file thread, and passes its result to `whenDone` on
    /// this loop. If too many tasks wait for file threads, `work` runs here, in the next iteration.
    @Override
    public <T> void callOnFileThread(Supplier<T> work, Consumer<T> whenDone) {
        boolean isStarted = runBlocking(() -> {
            var result = work.get();
            executeOnLoop(() -> whenDone.accept(result));
        });
        if (!isStarted) executeOnLoop(() -> whenDone.accept(work.get()));
    }

    /// The same on a thread that may wait for the schemas of records.
    @Override
    public <T> void callWithSchemas(Supplier<T> work, Consumer<T> whenDone) {
        schemas.execute(() -> {
            var result = work.get();
            executeOnLoop(() -> whenDone.accept(result));
        });
    }

    RecordSchemas schemas() {
        return schemas;
    }

    /// See [Shards#setExtensions].
    List<PartitionExtension.Factory> extensionFactories() {
        return shards.get().extensionFactories();
    }

    /// The shard of this loop.
    Shard shard() {
        return shards.get().ofLoop(loop);
    }

    /// Returns false when the loop has ended, on shutdown: then nobody waits for the result.
    boolean executeOnLoop(Runnable task) {
        return Shards.execute(loop, task);
    }

    /// How long this loop has been replicating. Long pauses of this process do not count, so that followers are
    /// not found lagging because of them.
    long runningNs() {
        return isTicking ? runningNs + Math.min(clock().monotonicNs() - lastTickNs, 2 * CHECK_INTERVAL_NS) : runningNs;
    }

    /// A partition has become leader or follower in a leader epoch.
    void onEpochStart(Partition partition) {
        stopFetching(partition);
        if (partition.leadership().isSingleReplica()) {
            replicatedPartitions.remove(partition);
            return;
        }
        replicatedPartitions.add(partition);
        startTicking();
        health.scheduleCheck();
        isrUpdater.onEpochStart(partition);
        if (partition.isLeader()) notices.sendToAll(partition);
        if (partition.leadership().isUnconfirmed()) isrUpdater.scheduleCheck(partition);
        var follower = partition.role().followerState();
        if (follower == null) return;
        followers.put(partition, follower);
        fetchers.add(follower);
    }

    /// A partition is not open on this shard any more.
    void onPartitionClosed(Partition partition) {
        stopFetching(partition);
        replicatedPartitions.remove(partition);
        heldPartitions.remove(partition);
        corruptReplicas.onPartitionClosed(partition);
        truncationGuard.forget(partition);
    }

    /// Whether a partition may start to follow its leader: not while it has corrupt records that another replica
    /// may be able to restore.
    boolean mayFollow(Partition partition) {
        return corruptReplicas.mayFollow(partition);
    }

    /// See [CorruptReplicas#restoration].
    Follower.@Nullable Action restoration(Partition partition) {
        return corruptReplicas.restoration(partition);
    }

    /// Whether another replica may restore the corrupt records of a partition: not if none has them all now.
    boolean mayBeRestored(Partition partition) {
        return !corruptReplicas.isRetained(partition);
    }

    /// A partition has been found to be corrupt.
    void onCorrupt(Partition partition) {
        if (replicatedPartitions.contains(partition)) corruptReplicas.check(List.of(partition), clock().monotonicNs());
    }

    /// See [UnopenedReplicas#add].
    void onUnopened(PartitionId id, boolean mayPass) {
        unopenedReplicas.add(id, mayPass);
    }

    void stopFetching(Partition partition) {
        var follower = followers.remove(partition);
        if (follower != null) fetchers.remove(follower);
    }

    /// More records of a follower are durable on this node.
    void onDurable(FollowerState follower) {
        fetchers.onDurable(follower);
    }

    /// See [IsrUpdater#onFollowerReport].
    void onFollowerReport() {
        isrUpdater.onFollowerReport();
    }

    /// The ISR of a led partition may have to change.
    void scheduleIsrCheck(Partition partition) {
        isrUpdater.scheduleCheck(partition);
    }

    LeaderNotices notices() {
        return notices;
    }

    /// Lets a dormant leader confirm its new partition, or ask the followers outside the ISR whether they have its
    /// log.
    void completeIsr(DormantReplica replica) {
        isrUpdater.forgetOutdated(replica);
        if (!replica.isLeader()) return;
        var state = replica.state();
        if (state.isUnconfirmed()) isrUpdater.request(replica, List.of());
        for (int node : state.replicas()) if (!state.inSync().contains(node)) notices.send(node, replica.id());
    }

    private void completeIsr(PartitionId id) {
        if (shard().replica(id.topicId(), id.index()) instanceof DormantReplica replica) completeIsr(replica);
    }

    /// Whether a node is registered and not fenced.
    boolean isUp(int node) {
        return image.get().node(node).filter(known -> !known.isFenced()).isPresent();
    }

    /// See [Shards#isStillLeader].
    Promise<Boolean> isStillLeader(PartitionId partition, int leaderEpoch) {
        var all = shards.get();
        return all.isStillLeader(all.ofLoop(loop), partition, leaderEpoch);
    }

    /// Whether this node continues to run although the disk of this log has failed. Then [#reopen] lets another
    /// replica lead.
    boolean canDoWithout(Log log) {
        return context.logDirectories().canDoWithout(log);
    }

    /// Closes the log of a partition that has failed, and opens it again as soon as possible.
    void reopen(Partition partition) {
        reopener.accept(partition);
    }

    /// See [DiskQuotaRefusal].
    @Nullable
    Refused diskQuotaRefusal(Partition partition, AppendOptions options) {
        return DiskQuotaRefusal.find(image.get(), partition, options);
    }

    /// Whether this node is in contact with the quorum, so that it may acknowledge records as committed.
    boolean mayAcknowledge() {
        return context.peers().mayAcknowledge(image.get().index());
    }

    /// Whether the high watermark of `partition` may advance. If not, [CommitProgress#advance] is called
    /// as soon as it may.
    boolean mayAcknowledge(Partition partition) {
        if (mayAcknowledge()) return true;
        if (heldPartitions.isEmpty()) loop.schedule(HELD_RETRY_NS, this::releaseHeld);
        heldPartitions.add(partition);
        return false;
    }

    /// Whether this node is [cut off][io.millrace.replica.context.Peers#isCutOff], and another node may lead this
    /// partition.
    boolean isCutOff(PartitionState partition) {
        return context.peers().isCutOff() && partition.replicas().size() > 1;
    }

    /// Whether this node serves the readers of a partition although there is no quorum: as its leader, or in place
    /// of a leader that has stopped. The latest records may be missing then, but none that is not committed
    /// is served.
    boolean servesWithoutQuorum(PartitionState partition) {
        int node = context.nodeId();
        boolean hasRecords =
                partition.inSync().contains(node) || partition.eligibleLeaders().contains(node);
        return hasRecords && partition.hasLeader() && context.peers().isLost(partition.leader());
    }

    private void releaseHeld() {
        if (heldPartitions.isEmpty()) return;
        if (!mayAcknowledge()) {
            loop.schedule(HELD_RETRY_NS, this::releaseHeld);
            return;
        }
        var released = List.copyOf(heldPartitions);
        heldPartitions.clear();
        released.forEach(partition -> partition.commitProgress().advance());
    }

    private void startTicking() {
        if (isTicking) return;
        isTicking = true;
        lastTickNs = clock().monotonicNs();
        lastCheckpointNs = lastTickNs;
        loop.schedule(CHECK_INTERVAL_NS, this::tick);
    }

    private void tick() {
        long nowNs = clock().monotonicNs();
        runningNs += Math.min(nowNs - lastTickNs, 2 * CHECK_INTERVAL_NS);
        lastTickNs = nowNs;
        boolean isCheckpointDue = nowNs - lastCheckpointNs >= CHECKPOINT_INTERVAL_NS;
        if (isCheckpointDue) lastCheckpointNs = nowNs;
        var corrupt = new ArrayList<Partition>();
        var scan = SlicedScan.run(loop, List.copyOf(replicatedPartitions), partition -> {
            if (!replicatedPartitions.contains(partition)) return;
            check(partition, nowNs, isCheckpointDue);
            if (partition.hasCorruptRecords()) corrupt.add(partition);
        });
        scan.thenAccept(_ -> {
            corrupt.removeIf(Partition::isOffline);
            corruptReplicas.check(corrupt, nowNs);
        });
        fetchers.closeIdle(node -> context.peers().knowsDormancy() && isUp(node));
        isTicking = !replicatedPartitions.isEmpty();
        if (isTicking) loop.schedule(CHECK_INTERVAL_NS, this::tick);
    }

    private void check(Partition partition, long nowNs, boolean isCheckpointDue) {
        partition.commitProgress().expireAppends(nowNs);
        partition.commitProgress().checkHandover();
        if (isCheckpointDue) partition.commitProgress().checkpoint();
        // a new partition with one replica that is confirmed now; this is its last check
        if (partition.leadership().isSingleReplica()) replicatedPartitions.remove(partition);
        var leader = partition.role().leaderState();
        if (leader == null) return;
        isrUpdater.scheduleCheck(partition);
        leader.forEachSilentFollower(
                partition.log().startOffset(),
                runningNs - CHECK_INTERVAL_NS,
                node -> notices.send(node, partition.id()));
    }
}
