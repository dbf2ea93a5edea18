package io.millrace.queue.delay;

import io.millrace.coordinator.delay.DelaySchedule.Delivery;
import io.millrace.model.PartitionId;
import io.millrace.model.Promise;
import io.millrace.model.record.LogRecord;
import io.millrace.queue.delay.DueBatchWriter.Outcome;
import io.millrace.replica.Partition;
import io.millrace.replica.Shard;
import io.millrace.request.RecordRangeReader;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/// Sends the batches of one [DelayQueue] to their topics. Those for one partition are sent in order, but without
/// waiting for the response to the previous one. Belongs to the loop of the queue.
final class DueBatchSender {

    private final Shard shard;
    private final Partition log;
    private final RecordRangeReader reader;
    private final DueBatchWriter writer;

    /// For each partition with a batch that is not sent yet, completes when the last one is.
    private final Map<PartitionId, Promise<Boolean>> lastSent = new HashMap<>();

    /// @param log the partition in which the records have waited
    DueBatchSender(Shard shard, Partition log, RecordRangeReader reader, DueBatchWriter writer) {
        this.shard = shard;
        this.log = log;
        this.reader = reader;
        this.writer = writer;
    }

    /// Never completes if this node does not lead the log any more.
    Promise<Outcome> send(Delivery delivery) {
        var target = delivery.entry().target();
        var previous = lastSent.getOrDefault(target, Promise.completed(true));
        var sent = new Promise<Boolean>();
        lastSent.put(target, sent);
        return recordsOf(delivery)
                .flatMap(records -> writer.build(shard, delivery, records))
                .flatMap(batch -> previous.flatMap(_ -> {
                    var outcome = writer.write(shard, delivery, batch);
                    lastSent.remove(target, sent);
                    sent.complete(true);
                    return outcome;
                }));
    }

    /// The records of a delivery; empty if some of them are deleted.
    private Promise<List<LogRecord>> recordsOf(Delivery delivery) {
        var inMemory = delivery.records();
        return inMemory != null
                ? Promise.completed(inMemory)
                : new RecordLookup(shard, log, reader, delivery.entry().offsets()).find();
    }
}
