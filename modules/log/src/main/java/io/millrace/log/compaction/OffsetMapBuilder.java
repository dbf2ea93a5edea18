package io.millrace.log.compaction;

import io.millrace.disk.Disk;
import io.millrace.log.segment.ResumableBatchCursor;
import io.millrace.model.record.LogRecord;
import io.millrace.model.record.RecordBatch;
import io.millrace.model.record.RecordReader;
import io.millrace.model.record.RecordReader.MalformedRecords;
import java.io.IOException;
import java.util.function.Consumer;

/// The first phase of a compaction: builds the [OffsetMap] from the part of the log that was not compacted
/// before. Skips records of aborted transactions.
///
/// It stops early when the map is full, and before the records of a transaction whose outcome is not known yet.
/// The next compaction continues there.
public final class OffsetMapBuilder {

    private final CleaningPlan plan;
    private final OffsetMap offsetMap;
    private final RecordReader reader;
    private final ResumableBatchCursor batchCursor;
    private final MarkerLookahead markerLookahead;
    private long coveredEnd;
    private boolean isStopped;

    public OffsetMapBuilder(Disk disk, CleaningPlan plan, OffsetMap offsetMap, RecordReader reader) {
        this.plan = plan;
        this.offsetMap = offsetMap;
        this.reader = reader;
        this.coveredEnd = plan.firstDirtyOffset();
        this.batchCursor = new ResumableBatchCursor(disk, plan.segments(), plan.firstDirtyOffset());
        this.markerLookahead = new MarkerLookahead(disk, plan.allSegments(), reader);
    }

    /// Processes about `maxBytes`; false when it is done.
    public boolean step(long maxBytes) throws IOException, MalformedRecords {
        long until = batchCursor.bytesRead() + maxBytes;
        try {
            while (!isStopped && batchCursor.bytesRead() < until) {
                if (!batchCursor.next()) {
                    coveredEnd = plan.endOffset();
                    return false;
                }
                if (!process(batchCursor.batch())) return true;
            }
            return !isStopped;
        } finally {
            batchCursor.suspend();
        }
    }

    /// False when the batch has to be processed again, because the outcome of its transaction is still being
    /// searched for.
    private boolean process(RecordBatch batch) throws IOException, MalformedRecords {
        if (batch.isMarker()) {
            markerLookahead.onProcessed(batch);
        } else if (batch.endOffset() > plan.firstDirtyOffset() && batch.recordCount() > 0) {
            var outcome = batch.isTransactional()
                    ? markerLookahead.outcomeOf(batch, batchCursor)
                    : MarkerLookahead.Outcome.COMMITTED;
            if (outcome == null) {
                batchCursor.stepBack();
                markerLookahead.searchFurther();
                return false;
            }
            switch (outcome) {
                case COMMITTED -> {
                    // only one group gets an addressed record, so it replaces no earlier record of its key
                    if (!batch.isAddressed()) reader.read(batch, new KeyCollector());
                }
                case ABORTED -> {}
                case UNKNOWN -> isStopped = true;
            }
        }
        if (!isStopped) coveredEnd = Math.max(coveredEnd, batch.endOffset());
        return true;
    }

    /// Puts the keys of one batch into the map, until it is full.
    private final class KeyCollector implements Consumer<LogRecord> {

        @Override
        public void accept(LogRecord record) {
            var key = record.key();
            if (isStopped || key == null || record.offset() < plan.firstDirtyOffset()) return;
            if (offsetMap.put(key, record.offset())) return;
            isStopped = true;
            coveredEnd = Math.max(coveredEnd, record.offset());
        }
    }

    /// The end of the part that the map covers: it has the last offset before this one of every key.
    public long coveredEnd() {
        return coveredEnd;
    }

    public long bytesRead() {
        return batchCursor.bytesRead();
    }
}
