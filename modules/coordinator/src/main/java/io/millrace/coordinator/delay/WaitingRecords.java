package io.millrace.coordinator.delay;

import io.millrace.coordinator.delay.DelayLogEntry.ReplacedRecord;
import io.millrace.coordinator.delay.DelayLogEntry.SourceBatch;
import io.millrace.coordinator.delay.DelayLogEntry.Stored;
import io.millrace.coordinator.delay.DelaySchedule.MovedRecords;
import io.millrace.coordinator.delay.TargetPartition.DueRecord;
import io.millrace.model.OffsetRange;
import io.millrace.model.record.LogRecord;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;

/// The records that wait. Their contents are in the log, and the [ChunkIndex] has some bits of each.
final class WaitingRecords {

    private final ChunkIndex chunks;
    private final TargetPartitions targets;
    private final CancellationSweep sweep;

    WaitingRecords(ChunkIndex chunks, TargetPartitions targets, CancellationSweep sweep) {
        this.sweep = sweep;
        this.chunks = chunks;
        this.targets = targets;
    }

    /// The record does not wait any more, if it did.
    void remove(TargetPartition target, long offset) {
        target.waitingBytes -= chunks.waitingBytes(offset);
        if (chunks.remove(offset)) target.waiting--;
    }

    void remove(TargetPartition target, OffsetRange offsets) {
        for (long offset = offsets.first(); offset < offsets.end(); offset++) remove(target, offset);
    }

    /// Removes a record that [is cancelled][TargetPartition#isCancelled]. A sweep does not see the record any
    /// more, so the log has to say that it is discarded.
    void removeCancelled(TargetPartition target, LogRecord record) {
        sweep.discardIfCancelled(target, record);
        remove(target, record.offset());
    }

    interface Visitor {
        void visit(TargetPartition target, DueRecord record);
    }

    /// Visits the records that can be loaded, and removes those that were cancelled.
    ///
    /// @param part all records of a part of the log
    void forEach(List<LogRecord> part, Visitor visitor) {
        var sequence = new EntrySequence();
        for (var record : part) {
            long offset = record.offset();
            if (sequence.next(record) != null || !chunks.canLoad(offset)) continue;
            var target = targets.get(sequence.stored().target());
            if (target.isCancelled(record, offset)) removeCancelled(target, record);
            else visitor.visit(target, new DueRecord(sequence.arrivalOf(record), record));
        }
    }

    /// Copies of those that can be loaded, one batch for each partition.
    ///
    /// @param part all records of a part of the log
    List<MovedRecords> copy(List<LogRecord> part) {
        var byTarget = new LinkedHashMap<TargetPartition, List<DueRecord>>();
        forEach(
                part,
                (target, record) ->
                        byTarget.computeIfAbsent(target, _ -> new ArrayList<>()).add(record));
        var copies = new ArrayList<MovedRecords>();
        byTarget.forEach((target, waiting) -> {
            var replaced = waiting.stream()
                    .map(record -> new ReplacedRecord(record.offset(), record.arrival()))
                    .toList();
            var source = new SourceBatch(
                    -1,
                    (short) -1,
                    -1,
                    false,
                    chunks.codecOf(target, waiting.getLast().offset()));
            copies.add(new MovedRecords(
                    new Stored(target.id, target.metadataIndex, source, waiting.size(), replaced),
                    waiting.stream().map(DueRecord::record).toList()));
        });
        return copies;
    }
}
