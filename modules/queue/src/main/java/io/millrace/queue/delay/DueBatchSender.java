package io.millrace.queue.delay;

import io.millrace.coordinator.delay.DelaySchedule;
import io.millrace.coordinator.delay.DelaySchedule.Delivery;
import io.millrace.model.PartitionId;
import io.millrace.model.Promise;
import io.millrace.model.record.LogRecord;
import io.millrace.queue.delay.DueBatchWriter.Outcome;
import io.millrace.queue.delay.LargeBatchTurns.Purpose;
import io.millrace.replica.Partition;
import io.millrace.replica.Shard;
import io.millrace.request.RecordRangeReader.Chunk;
import java.nio.ByteBuffer;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Collectors;

/// Sends the batches of one [DelayQueue] to their topics. Those for one partition are sent in order, but without
/// waiting for the response to the previous one. Belongs to the loop of the queue.
final class DueBatchSender {

    /// @param sent completes when the next batch may follow
    private record Sending(Delivery delivery, Promise<Boolean> sent, Promise<Outcome> outcome) {}

    private final Shard shard;
    private final Partition log;
    private final DelayLogReader reader;
    private final DueBatchWriter writer;

    /// For each partition with a batch that is not sent yet, completes when the last one is.
    private final Map<PartitionId, Promise<Boolean>> lastSent = new HashMap<>();

    /// @param log the partition in which the records have waited
    DueBatchSender(DelayQueue.Dependencies dependencies, Partition log) {
        this.shard = dependencies.shard();
        this.log = log;
        this.reader = new DelayLogReader(dependencies, log, Purpose.WRITE);
        this.writer = dependencies.writer();
    }

    /// Never completes if this node does not lead the log any more.
    Promise<Outcome> send(Delivery delivery) {
        var target = delivery.entry().target();
        var previous = lastSent.getOrDefault(target, Promise.completed(true));
        var sending = new Sending(delivery, new Promise<>(), new Promise<>());
        lastSent.put(target, sending.sent());
        var records = delivery.records();
        // the read begins afterwards, because its turn must not wait for a batch that needs a turn too
        if (records == null) previous.thenAccept(_ -> readAndWrite(sending, new ReadPause()));
        else
            writer.build(shard, delivery, records).thenAccept(batch -> previous.thenAccept(_ -> write(sending, batch)));
        return sending.outcome();
    }

    private void readAndWrite(Sending sending, ReadPause pause) {
        if (!log.isLeader()) return;
        var offsets = sending.delivery().entry().offsets();
        reader.readEach(offsets, chunk -> switch (chunk) {
            case Chunk.Records(var records, var _) -> buildAndWrite(sending, inOrderOf(offsets, records));
            case Chunk.Failed _ -> {
                shard.loop().schedule(pause.nextNs(), () -> readAndWrite(sending, pause));
                yield Promise.completed(false);
            }
        });
    }

    /// Empty if some of the records are deleted.
    private static List<LogRecord> inOrderOf(List<Long> offsets, List<LogRecord> records) {
        if (records.size() < offsets.size()) return List.of();
        var byOffset = records.stream().collect(Collectors.toMap(LogRecord::offset, record -> record));
        return offsets.stream()
                .map(offset -> Objects.requireNonNull(byOffset.get(offset)))
                .toList();
    }

    /// Completes when neither the records nor a large batch are in memory.
    private Promise<Boolean> buildAndWrite(Sending sending, List<LogRecord> records) {
        return writer.build(shard, sending.delivery(), records).flatMap(batch -> {
            boolean isLarge = batch.remaining() > DelaySchedule.MAX_SMALL_BYTES;
            write(sending, batch);
            return isLarge ? sending.outcome().map(_ -> true) : Promise.completed(true);
        });
    }

    private void write(Sending sending, ByteBuffer batch) {
        var outcome = writer.write(shard, sending.delivery(), batch);
        lastSent.remove(sending.delivery().entry().target(), sending.sent());
        sending.sent().complete(true);
        outcome.thenAccept(sending.outcome()::complete);
    }
}
