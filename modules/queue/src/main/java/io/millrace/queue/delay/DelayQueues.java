package io.millrace.queue.delay;

import io.millrace.config.ServerSettings;
import io.millrace.coordinator.delay.DueRecordMemory;
import io.millrace.metadata.image.TopicNameRules;
import io.millrace.model.PartitionId;
import io.millrace.net.Loop;
import io.millrace.replica.Partition;
import io.millrace.replica.Shard;
import io.millrace.replica.Shards;
import io.millrace.replica.context.ShardContext;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;

/// The queues of one event loop: a [DelayQueue] for each partition of `__delayed_records` that belongs to the loop
/// and is led by this node.
final class DelayQueues {

    /// A queue ends when its log fails. Then the partition is opened again, perhaps without new metadata.
    private static final long RESTART_DELAY_NS = 500_000_000;

    /// The heap for records that are due soon, on all event loops together, if so much is free.
    private static final long DUE_RECORDS_BYTES = 128 << 20;

    /// For each event loop.
    private static final long MIN_DUE_RECORDS_BYTES = 8 << 20;

    private final Shard shard;
    private final Shards shards;
    private final ShardContext context;
    private final DelayQueue.Dependencies dependencies;

    /// Changed on the loop, and read by the thread that collects metrics.
    private final Map<PartitionId, DelayQueue> queues = new ConcurrentHashMap<>();

    /// One timer for each partition whose queue has to be started again.
    private final Map<PartitionId, Loop.Timer> restarts = new HashMap<>();

    private boolean isClosed;

    DelayQueues(Shards shards, ShardContext context, DelayQueue.Dependencies dependencies) {
        this.shard = dependencies.shard();
        this.shards = shards;
        this.context = context;
        this.dependencies = dependencies;
    }

    /// The memory that the queues of all event loops share.
    static DueRecordMemory newMemory(Shards shards, ShardContext context) {
        long maxBytes =
                Math.max(DUE_RECORDS_BYTES, MIN_DUE_RECORDS_BYTES * shards.all().size());
        var account = context.metrics().memory();
        var memory = new DueRecordMemory(maxBytes, account::freeBytes, () -> new AtomicLong()::addAndGet);
        account.track(memory::usedBytes);
        return memory;
    }

    /// Those that run. Can be called by any thread.
    Collection<DelayQueue> running() {
        return queues.values();
    }

    /// The queue of a partition; null if it does not run.
    @Nullable
    DelayQueue find(PartitionId id) {
        return queues.get(id);
    }

    /// Starts the queues of the partitions that this node leads now. Those of other partitions end by themselves.
    void onMetadataUpdate() {
        shards.partitionsOf(shard, TopicNameRules.DELAYED_RECORDS).forEach(this::startIfLeader);
    }

    private void startIfLeader(PartitionId id) {
        if (isClosed || queues.containsKey(id) || !isLeader(id)) return;
        shard.find(id.topicId(), id.index()).thenAccept(found -> {
            if (isClosed || queues.containsKey(id)) return;
            if (found instanceof Shard.LookupResult.Local(var partition) && partition.isLeader()) start(partition);
            else restartLater(id);
        });
    }

    private boolean isLeader(PartitionId id) {
        return shard.image()
                .partition(id)
                .filter(state -> state.leader() == context.nodeId())
                .isPresent();
    }

    private void start(Partition partition) {
        var id = partition.id();
        var retention = context.serverValues().apply(shard.image()).get(ServerSettings.DELAY_LOG_RETENTION);
        var queue = new DelayQueue(dependencies, partition, retention, () -> {
            queues.remove(id);
            restartLater(id);
        });
        queues.put(id, queue);
        queue.start();
    }

    private void restartLater(PartitionId id) {
        if (isClosed) return;
        var timer = shard.loop().schedule(RESTART_DELAY_NS, () -> {
            restarts.remove(id);
            startIfLeader(id);
        });
        var previous = restarts.put(id, timer);
        if (previous != null) previous.cancel();
    }

    void close() {
        isClosed = true;
        restarts.values().forEach(Loop.Timer::cancel);
        restarts.clear();
        List.copyOf(queues.values()).forEach(DelayQueue::close);
    }
}
