package io.millrace.log.compaction;

import io.millrace.model.record.BatchFilter;
import io.millrace.model.record.RecordBatch;
import io.millrace.model.record.RecordReader;
import io.millrace.model.record.RecordReader.MalformedRecords;
import java.util.BitSet;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicInteger;

/// Removes the records before `endOffset` from batches. Used by one thread at a time.
///
/// Every batch stays, with its offsets, leader epoch and producer, and so do transaction markers. So recovery,
/// replicas and links find no gap.
public record BatchEraser(long endOffset, RecordReader reader, BatchFilter filter) {

    /// The batch without these records; empty if it has none of them.
    public Optional<RecordBatch> erase(RecordBatch batch) throws MalformedRecords {
        if (batch.baseOffset() >= endOffset || batch.isControl() || batch.recordCount() == 0) return Optional.empty();
        var kept = new BitSet();
        var count = new AtomicInteger();
        if (batch.endOffset() > endOffset)
            reader.read(batch, record -> kept.set(count.getAndIncrement(), record.offset() >= endOffset));
        if (kept.isEmpty()) return Optional.of(new RecordBatch(batch.withoutRecords(), 0));
        if (kept.cardinality() == count.get()) return Optional.empty();
        long horizonMs = batch.hasDeleteHorizon() ? batch.deleteHorizonMs() : BatchFilter.NO_DELETE_HORIZON;
        return Optional.of(new RecordBatch(filter.filter(batch, kept, horizonMs), 0));
    }
}
