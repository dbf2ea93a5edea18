package io.millrace.queue.delay;

import io.millrace.model.PartitionId;
import io.millrace.quorum.Quorum;
import io.millrace.replica.Shard;
import io.millrace.replica.ShardContext;
import io.millrace.replica.Shards;
import io.millrace.request.AutoTopicCreator;
import io.millrace.request.EffectiveConfig;
import io.millrace.request.coordinator.BrokerClients;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Supplier;
import java.util.function.ToLongFunction;
import java.util.stream.LongStream;
import org.apache.kafka.common.Uuid;

/// Delivers records later: stores those that producers send to this node, and runs the [DelayQueues] of each event
/// loop.
public final class DelayRuntime {

    private final Shards shards;

    /// Indexed by event loop. What is stored must not wait for what is delivered.
    private final List<BrokerClients> storeClients = new ArrayList<>();

    private final List<BrokerClients> deliveryClients = new ArrayList<>();

    /// Indexed by event loop.
    private final List<DelayQueues> queues = new ArrayList<>();

    public DelayRuntime(
            ShardContext context, Shards shards, Quorum quorum, EffectiveConfig configs, Supplier<Uuid> newIds) {
        this.shards = shards;
        var batches = new DelayBatches(context);
        var writer =
                new DueBatchWriter(shard -> deliveryClients.get(shard.loop().index()), batches, context.metrics());
        for (var shard : shards.all()) {
            storeClients.add(BrokerClients.of(context, shards, shard, "delayed records"));
            deliveryClients.add(BrokerClients.of(context, shards, shard, "records that are due"));
            queues.add(new DelayQueues(shard, shards, context, writer));
        }
        shards.setDelayedRecords(new DelayedRecordWriter(
                new AutoTopicCreator(quorum, shards, configs, newIds),
                shard -> storeClients.get(shard.loop().index()),
                batches,
                context.clock(),
                this::isFull));
        context.metrics()
                .gauge(
                        "millrace_delayed_records",
                        "Records that this node will deliver when they are due",
                        () -> ofQueues(DelayQueue::waiting).sum());
        context.metrics()
                .gauge(
                        "millrace_delayed_records_overdue_seconds",
                        "For how long the first record has been due that this node has not delivered yet",
                        () -> ofQueues(DelayQueue::overdueMs).max().orElse(0) / 1_000);
    }

    private LongStream ofQueues(ToLongFunction<DelayQueue> value) {
        return queues.stream().flatMap(ofLoop -> ofLoop.running().stream()).mapToLong(value);
    }

    private boolean isFull(PartitionId log) {
        var owner = shards.owner(log.topicId(), log.index());
        var queue = queues.get(owner.loop().index()).find(log);
        return queue != null && queue.isFull();
    }

    /// Starts the queues of partitions that this node leads now. Called on the shard's loop after the shard has applied
    /// a new metadata image.
    public void onMetadataUpdate(Shard shard) {
        queues.get(shard.loop().index()).onMetadataUpdate();
    }

    /// Ends the queues and closes the clients of a shard when the node shuts down. Called on the shard's loop.
    public void close(Shard shard) {
        int loop = shard.loop().index();
        queues.get(loop).close();
        storeClients.get(loop).close();
        deliveryClients.get(loop).close();
    }
}
