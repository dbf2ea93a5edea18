package io.millrace.log.compaction;

import io.millrace.log.config.LogConfig;
import io.millrace.model.record.BatchFilter;
import io.millrace.model.record.LogRecord;
import io.millrace.model.record.RecordBatch;
import io.millrace.model.record.RecordReader;
import io.millrace.model.record.RecordReader.MalformedRecords;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// Compacts batches that are not in a log's files, by the same [CleaningRules]. No producer retries such batches,
/// and no replica copies them. Used by one thread at a time.
///
/// First pass the dirty batches to [#collectKeys], then all batches to [#clean], both in order.
public final class BatchCleaner {

    private final CleaningPlan plan;
    private final OffsetMap keys;
    private final RecordReader reader;
    private final BatchFilter filter;
    private long cleanedEnd;
    private boolean isFull;
    private @Nullable CleaningRules rules;

    /// @param firstDirtyOffset the batches before it were compacted by an earlier cleaner with the same clock
    public BatchCleaner(
            LogConfig config, long firstDirtyOffset, OffsetMap keys, RecordReader reader, BatchFilter filter) {
        this.plan = new CleaningPlan(
                List.of(), List.of(), firstDirtyOffset, config, Map.of(), Set.of(), CopiedHorizons.NONE);
        this.keys = keys;
        this.reader = reader;
        this.filter = filter;
        this.cleanedEnd = firstDirtyOffset;
    }

    /// Notes the keys of a batch, as far as there is room for them.
    ///
    /// @param isAborted whether the batch belongs to an aborted transaction
    public void collectKeys(RecordBatch batch, boolean isAborted) throws MalformedRecords {
        if (isFull || batch.endOffset() <= cleanedEnd) return;
        // only one group gets an addressed record, so it replaces no earlier record of its key
        if (!batch.isMarker() && !batch.isAddressed() && !isAborted && batch.recordCount() > 0)
            reader.read(batch, this::collectKey);
        if (!isFull) cleanedEnd = batch.endOffset();
    }

    private void collectKey(LogRecord record) {
        var key = record.key();
        if (isFull || key == null || record.offset() < cleanedEnd || keys.put(key, record.offset())) return;
        isFull = true;
        cleanedEnd = record.offset();
    }

    /// There are no further batches before `offset`.
    public void skipTo(long offset) {
        if (!isFull) cleanedEnd = Math.max(cleanedEnd, offset);
    }

    /// Whether there is no room for further keys.
    public boolean isFull() {
        return isFull;
    }

    /// Records from this offset on are kept, since their keys were not collected.
    public long cleanedEnd() {
        return cleanedEnd;
    }

    /// What is kept of a batch: the batch itself, a smaller batch, or null for nothing.
    ///
    /// @param isLast whether the batch is needed, even without records, so that readers get past it
    /// @param nowMs  the time by which tombstones and markers expire; that of the first call counts
    public @Nullable RecordBatch clean(RecordBatch batch, boolean isAborted, boolean isLast, long nowMs)
            throws MalformedRecords {
        if (rules == null) rules = new CleaningRules(plan, keys, cleanedEnd, Long.MAX_VALUE, nowMs, reader);
        var outcome = isAborted ? MarkerLookahead.Outcome.ABORTED : MarkerLookahead.Outcome.COMMITTED;
        return switch (rules.decide(batch, outcome, isLast)) {
            case CleaningRules.Verdict.Unchanged() -> batch;
            case CleaningRules.Verdict.Emptied() -> new RecordBatch(batch.withoutRecords(), 0);
            case CleaningRules.Verdict.Filtered(var kept, long horizonMs) ->
                new RecordBatch(filter.filter(batch, kept, horizonMs), 0);
            case CleaningRules.Verdict.Dropped() -> null;
        };
    }

    /// Whether a batch that has been kept, and has a delete horizon, may lose a tombstone or marker at that time.
    /// It cannot if the horizon had passed before this compaction, which would have removed them.
    public boolean mayExpireLater(RecordBatch kept, long nowMs) {
        return kept.deleteHorizonMs() > nowMs || kept.endOffset() > plan.firstDirtyOffset();
    }
}
