package io.millrace.queue.delay;

import io.millrace.coordinator.delay.DelayLogEntry;
import io.millrace.coordinator.delay.DelayLogEntry.SourceBatch;
import io.millrace.coordinator.delay.DelayLogEntry.Stored;
import io.millrace.coordinator.delay.DelayLogEntry.TransactionEnded;
import io.millrace.coordinator.delay.DelayLogPlacement;
import io.millrace.coordinator.delay.DelaySchedule;
import io.millrace.metadata.image.ClusterLevel;
import io.millrace.metadata.image.TopicNameRules;
import io.millrace.model.Clock;
import io.millrace.model.PartitionId;
import io.millrace.model.Promise;
import io.millrace.model.record.DueTime;
import io.millrace.model.record.LogRecord;
import io.millrace.replica.Shard;
import io.millrace.replica.append.TransactionEnd;
import io.millrace.request.AutoTopicCreator;
import io.millrace.request.ConcurrencyLimiter;
import io.millrace.request.coordinator.BrokerClients;
import io.millrace.request.coordinator.LeaderAppends;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.protocol.Errors;

/// Stores delayed records in `__delayed_records`, which it creates when it is needed for the first time. All
/// records for one partition are stored in the same one.
final class DelayedRecordWriter implements DelayedRecords {

    /// Cancellations for further partitions wait.
    private static final int MAX_PARTITIONS_AT_A_TIME = 16;

    private final AutoTopicCreator topicCreator;
    private final Function<Shard, BrokerClients> clients;
    private final DelayBatches batches;
    private final Clock clock;
    private final Function<PartitionId, Optional<DelayQueue>> queues;

    /// @param clients returns the clients of a shard's event loop
    /// @param queues  returns the queue of a partition of `__delayed_records`, if this node runs it
    DelayedRecordWriter(
            AutoTopicCreator topicCreator,
            Function<Shard, BrokerClients> clients,
            DelayBatches batches,
            Clock clock,
            Function<PartitionId, Optional<DelayQueue>> queues) {
        this.topicCreator = topicCreator;
        this.clients = clients;
        this.batches = batches;
        this.clock = clock;
        this.queues = queues;
    }

    @Override
    public boolean isFull(PartitionId log) {
        return queues.apply(log).filter(DelayQueue::isFull).isPresent();
    }

    @Override
    public Map<Uuid, Long> waitingBytes(PartitionId log) {
        return queues.apply(log).map(DelayQueue::waitingBytes).orElse(Map.of());
    }

    @Override
    public Promise<Errors> store(
            Shard caller, PartitionId target, SourceBatch source, List<LogRecord> records, Runnable onPacked) {
        return topicCreator
                .createInternal(caller, TopicNameRules.DELAYED_RECORDS)
                .flatMap(code -> code == Errors.NONE
                        ? cancelElsewhere(caller, target, source, records)
                        : Promise.completed(code))
                .flatMap(code -> code == Errors.NONE
                        ? storeIn(caller, target, source, records, onPacked)
                        : Promise.completed(code));
    }

    /// Comes first: after a failure, a producer without idempotence would store its records twice.
    private Promise<Errors> cancelElsewhere(
            Shard caller, PartitionId target, SourceBatch source, List<LogRecord> records) {
        var others = caller.image()
                .topic(target.topicId())
                .map(topic -> CancellationScope.of(caller.image(), topic, target.index())
                        .elsewhere(records))
                .orElse(Map.of());
        var limiter = new ConcurrencyLimiter(MAX_PARTITIONS_AT_A_TIME);
        return Promise.allOf(others.entrySet(), other -> {
                    var id = new PartitionId(target.topicId(), other.getKey());
                    var forwarded = source.forwarded(target.index(), id);
                    return limiter.submit(
                            () -> storeIn(caller, id, forwarded, other.getValue(), () -> {}),
                            () -> Errors.NOT_LEADER_OR_FOLLOWER);
                })
                .map(codes -> codes.stream()
                        .filter(code -> code != Errors.NONE)
                        .findFirst()
                        .orElse(Errors.NONE));
    }

    private Promise<Errors> storeIn(
            Shard caller, PartitionId target, SourceBatch source, List<LogRecord> records, Runnable onPacked) {
        var entry = new Stored(target, caller.image().index(), source, records.size(), List.of());
        // a leader whose disk is full has to recognize cancellations without decompressing them
        int codec = records.stream().allMatch(DueTime::isCancellation) ? 0 : source.codec();
        return write(caller, target, entry, records, codec, onPacked);
    }

    @Override
    public Promise<Errors> endTransaction(Shard caller, PartitionId target, TransactionEnd end) {
        if (caller.image().topic(TopicNameRules.DELAYED_RECORDS).isEmpty()) return Promise.completed(Errors.NONE);
        boolean keepsEpoch = !end.hasEpochPerTransaction();
        if (keepsEpoch && !caller.image().level().includes(ClusterLevel.ABORTS_OF_DELAYED_RECORDS))
            return Promise.completed(Errors.NONE);
        var entry = new TransactionEnded(target, end.producerId(), end.firstLaterEpoch(), end.isCommit(), keepsEpoch);
        return write(caller, target, entry, List.of(), 0, () -> {});
    }

    private Promise<Errors> write(
            Shard caller,
            PartitionId target,
            DelayLogEntry entry,
            List<LogRecord> records,
            int codec,
            Runnable onPacked) {
        var topic = caller.image().topic(TopicNameRules.DELAYED_RECORDS);
        if (topic.isEmpty()) return Promise.completed(Errors.LEADER_NOT_AVAILABLE);
        int index = DelayLogPlacement.indexOf(target, topic.get().partitions().size());
        return batches.build(caller, DelayBatches.ofEntry(entry, records, clock.wallMs()), codec)
                .flatMap(batch -> {
                    if (batch.remaining() <= DelaySchedule.MAX_SMALL_BYTES) onPacked.run();
                    return LeaderAppends.append(
                            clients.apply(caller),
                            caller,
                            new PartitionId(topic.get().id(), index),
                            index,
                            batch);
                });
    }
}
