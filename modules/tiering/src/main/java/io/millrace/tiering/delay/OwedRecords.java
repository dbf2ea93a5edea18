package io.millrace.tiering.delay;

import io.millrace.coordinator.delay.DelayLogCodec;
import io.millrace.coordinator.delay.DelayLogEntry;
import io.millrace.coordinator.delay.DelayLogEntry.Delivered;
import io.millrace.coordinator.delay.DelayLogEntry.Stored;
import io.millrace.coordinator.delay.DelayLogEntry.TransactionEnded;
import io.millrace.coordinator.delay.DelaySchedule;
import io.millrace.coordinator.delay.DueRecordMemory;
import io.millrace.coordinator.delay.UndeliveredRecords;
import io.millrace.model.Failure;
import io.millrace.model.OffsetRange;
import io.millrace.model.PartitionId;
import io.millrace.model.Result;
import io.millrace.model.Task;
import io.millrace.model.record.DueTime;
import io.millrace.model.record.LogRecord;
import io.millrace.model.record.RecordBatch;
import io.millrace.model.record.RecordReader;
import io.millrace.tiering.access.ConfirmedRead;
import io.millrace.tiering.format.ChunkContent;
import io.millrace.wire.record.KafkaRecordReader;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.OptionalInt;
import java.util.TreeMap;
import java.util.function.Function;

/// Finds the records of a [DelayLogCopy] that a restored cluster has to deliver: those that were waiting, and
/// those whose delivery was not uploaded. Memory has one part, and a few bits per record, as on a leader.
///
/// The first pass finds the last delivery that each partition has. The second replays the log without the later
/// deliveries. The third returns the records.
public final class OwedRecords {

    /// The records were checked when their producer sent them.
    private static final RecordReader READER = new KafkaRecordReader(Integer.MAX_VALUE);

    /// By how much the clocks of nodes may differ.
    private static final long CLOCK_MARGIN_MS = 60_000;

    /// A duplicate that is further from the start of a copy is recognized only by its original.
    private static final int MAX_DISCARDED_OFFSETS = 1 << 24;

    /// Takes the owed records of one batch, with the offsets that they have in the copy.
    public interface Sink {
        Task<?> accept(Stored entry, List<LogRecord> records);
    }

    private record Batch(DelayLogEntry entry, List<LogRecord> records) {
        long offset() {
            return records.getFirst().offset();
        }
    }

    private record Transaction(PartitionId target, long producerId) {}

    private record OpenBatch(short epoch, OffsetRange offsets) {}

    private final DelayLogStore store;
    private final int index;
    private final Map<PartitionId, RestoredTarget> targets;
    private final List<DelayLogCopy.Part> intact = new ArrayList<>();

    /// The offset of the entry of the last delivery that each partition has.
    private final Map<PartitionId, Long> lastDelivered = new HashMap<>();

    private final Map<Transaction, List<OpenBatch>> open = new HashMap<>();

    /// The records whose commits are given up: the end of each range by its first offset.
    private final TreeMap<Long, Long> undone = new TreeMap<>();

    /// The offsets of [DelayLogEntry.Discarded] records, counted from the start of the copy.
    private final BitSet discarded = new BitSet();

    private final DelaySchedule schedule = new DelaySchedule(0, new DueRecordMemory(1));
    private final Map<PartitionId, UndeliveredRecords> undelivered = new HashMap<>();

    private OwedRecords(DelayLogStore store, int index, Map<PartitionId, RestoredTarget> targets) {
        this.store = store;
        this.index = index;
        this.targets = targets;
    }

    /// Passes the records for `targets` to `sink`, in the order of the log.
    ///
    /// @param index of the partition of `__delayed_records`
    /// @return the parts that the store has; the others were skipped
    public static Task<List<DelayLogCopy.Part>> forEach(
            DelayLogStore store, int index, DelayLogCopy copy, Map<PartitionId, RestoredTarget> targets, Sink sink) {
        var owed = new OwedRecords(store, index, targets);
        var replayed = Task.forEach(copy.parts(), owed::findDeliveries).then(_ -> owed.forEachIntact(owed::replay));
        return replayed.then(_ -> owed.forEachIntact(batch -> owed.emit(batch, sink)))
                .map(_ -> owed.intact);
    }

    private Task<?> findDeliveries(DelayLogCopy.Part part) {
        return ConfirmedRead.find(() -> store.read(part)).then(found -> {
            if (found.isEmpty()) return Task.done();
            intact.add(part);
            return forEachBatch(found.get(), batch -> {
                if (batch.entry() instanceof Delivered entry && isCovered(entry))
                    lastDelivered.put(entry.target(), batch.offset());
                if (batch.entry() instanceof DelayLogEntry.Discarded entry)
                    for (long offset = entry.records().first();
                            offset < entry.records().end();
                            offset++) bitOf(offset).ifPresent(discarded::set);
                return Task.done();
            });
        });
    }

    private OptionalInt bitOf(long offset) {
        long bit = offset - intact.getFirst().offsets().first();
        return bit >= 0 && bit < MAX_DISCARDED_OFFSETS ? OptionalInt.of((int) bit) : OptionalInt.empty();
    }

    /// Unlike the log, a copy may begin between a batch and its duplicate. Only duplicates have their
    /// cancellations discarded.
    private boolean isDiscardedCancellation(LogRecord record) {
        return DueTime.isCancellation(record) && bitOf(record.offset()).stream().anyMatch(discarded::get);
    }

    private boolean isCovered(Delivered entry) {
        var target = targets.get(entry.target());
        var last = target == null ? null : target.delivery();
        return last != null && last.covers(entry.producerId(), entry.baseSequence());
    }

    private Task<?> replay(Batch batch) {
        if (batch.records().stream().anyMatch(this::isDiscardedCancellation)) return Task.done();
        if (batch.entry() instanceof Delivered entry && !isRestored(entry, batch)) return Task.done();
        if (batch.entry() instanceof Stored entry && entry.source().isTransactional())
            open.computeIfAbsent(new Transaction(entry.target(), entry.source().producerId()), _ -> new ArrayList<>())
                    .add(new OpenBatch(
                            entry.source().epoch(),
                            new OffsetRange(
                                    batch.offset(),
                                    batch.offset() + batch.records().size())));
        if (batch.entry() instanceof TransactionEnded entry) onEnded(entry, batch.offset());
        batch.records().forEach(record -> schedule.apply(record, 0));
        return Task.done();
    }

    /// A partition forgets an idle producer, so time decides if none of its deliveries is recognized.
    private boolean isRestored(Delivered entry, Batch batch) {
        var last = lastDelivered.get(entry.target());
        if (last != null) return batch.offset() <= last;
        var target = targets.get(entry.target());
        return target == null || batch.records().getFirst().timestampMs() < target.completeMs() - CLOCK_MARGIN_MS;
    }

    private void onEnded(TransactionEnded entry, long offset) {
        var transaction = new Transaction(entry.target(), entry.producerId());
        var batches = open.get(transaction);
        if (batches == null) return;
        var target = targets.get(entry.target());
        var undoneFrom = target == null ? null : target.undoneFrom();
        if (undoneFrom != null && offset >= undoneFrom.getOrDefault(index, 0L))
            for (var batch : batches)
                if (batch.epoch() < entry.firstLaterEpoch())
                    undone.put(batch.offsets().first(), batch.offsets().end());
        batches.removeIf(batch -> batch.epoch() < entry.firstLaterEpoch());
        if (batches.isEmpty()) open.remove(transaction);
    }

    private Task<?> emit(Batch batch, Sink sink) {
        if (!(batch.entry() instanceof Stored entry) || !targets.containsKey(entry.target())) return Task.done();
        var ofTarget = undelivered.computeIfAbsent(entry.target(), schedule::undelivered);
        var owed = new ArrayList<LogRecord>();
        for (var record : batch.records()) {
            var found = ofTarget.next(record);
            if (found == null || isUndone(found.arrival())) continue;
            // a delivery that the partition has may not be confirmed yet
            if (found.delivery() == null || !lastDelivered.containsKey(entry.target())) owed.add(record);
        }
        return owed.isEmpty() ? Task.done() : sink.accept(entry, owed);
    }

    private boolean isUndone(long offset) {
        var range = undone.floorEntry(offset);
        return range != null && offset < range.getValue();
    }

    private Task<?> forEachIntact(Function<Batch, Task<?>> step) {
        return Task.forEach(
                intact, part -> ConfirmedRead.run(() -> store.read(part)).then(bytes -> forEachBatch(bytes, step)));
    }

    private static Task<?> forEachBatch(ByteBuffer bytes, Function<Batch, Task<?>> step) {
        return Task.forEach(
                new ChunkContent(bytes, List.of()).batches(),
                batch -> batch.isControl()
                        ? Task.done()
                        : Task.completed(parse(batch)).then(step));
    }

    private static Result<Batch> parse(RecordBatch batch) {
        var records = new ArrayList<LogRecord>();
        try {
            READER.read(batch, record -> records.add(record.detachedFrom(batch)));
            return Result.of(new Batch(DelayLogCodec.decode(records.getFirst()), records));
        } catch (RecordReader.MalformedRecords | IllegalArgumentException e) {
            return Result.failed(
                    Failure.Kind.REFUSED,
                    "this release cannot read the delayed records at offset %d: %s"
                            .formatted(batch.baseOffset(), e.getMessage()));
        }
    }
}
