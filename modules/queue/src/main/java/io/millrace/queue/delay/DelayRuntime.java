package io.millrace.queue.delay;

import io.millrace.model.PartitionId;
import io.millrace.quorum.Quorum;
import io.millrace.replica.PartitionExtension;
import io.millrace.replica.PerShard;
import io.millrace.replica.Shard;
import io.millrace.replica.Shards;
import io.millrace.replica.context.ShardContext;
import io.millrace.request.AutoTopicCreator;
import io.millrace.request.ColdReads;
import io.millrace.request.EffectiveConfig;
import io.millrace.request.FileTaskRunner;
import io.millrace.request.RecordRangeReader;
import io.millrace.request.coordinator.BrokerClients;
import io.millrace.wire.record.KafkaRecordReader;
import java.util.Optional;
import java.util.function.Supplier;
import java.util.function.ToLongFunction;
import java.util.stream.LongStream;
import org.apache.kafka.common.Uuid;

/// Delivers records later: stores those that producers send to this node, and runs the [DelayQueues] of each event
/// loop.
public final class DelayRuntime {

    private final ShardContext context;
    private final Shards shards;
    private final DelayedRecords delayedRecords;

    /// What is stored must not wait for what is delivered.
    private final PerShard<BrokerClients> storeClients;

    private final PerShard<BrokerClients> deliveryClients;
    private final PerShard<BrokerClients> queryClients;

    private final PerShard<DelayQueues> queues;

    public DelayRuntime(
            ShardContext context, Shards shards, Quorum quorum, EffectiveConfig configs, Supplier<Uuid> newIds) {
        this.context = context;
        this.shards = shards;
        this.storeClients = BrokerClients.perShard(context, shards, "delayed records");
        this.deliveryClients = BrokerClients.perShard(context, shards, "records that are due");
        this.queryClients = BrokerClients.perShard(context, shards, "queries about delayed records");
        var batches = new DelayBatches(context);
        var writer = new DueBatchWriter(deliveryClients::of, batches, context.metrics());
        var memory = DelayQueues.newMemory(shards, context);
        var turns = new LargeBatchTurns(shards, context.metrics().memory());
        // without a limit: a stored batch is larger than the producer's batch, which may have been at the limit
        var reader = new RecordRangeReader(
                new KafkaRecordReader(Integer.MAX_VALUE), new ColdReads(FileTaskRunner.of(context)));
        this.queues = new PerShard<>(
                shards,
                shard -> new DelayQueues(
                        shards,
                        context,
                        new DelayQueue.Dependencies(shard, reader, turns, batches, writer, memory, context.clock())));
        var topicCreator = new AutoTopicCreator(quorum, shards, configs, newIds);
        this.delayedRecords =
                new DelayedRecordWriter(topicCreator, storeClients::of, batches, context.clock(), this::findQueue);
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

    /// Creates the extension with which partitions hand their delayed records to this runtime.
    public PartitionExtension.Factory extensionFactory() {
        return DelayedAppends.factory(context, delayedRecords);
    }

    /// Counts, lists and purges the records that wait.
    public DelayedQueries queries() {
        return new DelayedQueries(shards, queryClients::of, this::findQueue);
    }

    DelayedRecords delayedRecords() {
        return delayedRecords;
    }

    private LongStream ofQueues(ToLongFunction<DelayQueue> value) {
        return queues.all().stream()
                .flatMap(ofLoop -> ofLoop.running().stream())
                .mapToLong(value);
    }

    private Optional<DelayQueue> findQueue(PartitionId log) {
        var owner = shards.owner(log.topicId(), log.index());
        return Optional.ofNullable(queues.of(owner).find(log));
    }

    /// Starts the queues of partitions that this node leads now. Called on the shard's loop after the shard has
    /// applied a new metadata image.
    public void onMetadataUpdate(Shard shard) {
        queues.of(shard).onMetadataUpdate();
    }

    /// Ends the queues and closes the clients of a shard when the node shuts down. Called on the shard's loop.
    public void close(Shard shard) {
        queues.of(shard).close();
        storeClients.of(shard).close();
        deliveryClients.of(shard).close();
        queryClients.of(shard).close();
    }
}
