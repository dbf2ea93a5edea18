package io.millrace.log.compaction;

import io.millrace.log.segment.ClosedSegment;
import io.millrace.log.segment.ResumableBatchCursor;
import io.millrace.logdir.PartitionDir;
import io.millrace.model.record.BatchFilter;
import io.millrace.model.record.RecordBatch;
import io.millrace.model.record.RecordReader.MalformedRecords;
import java.io.IOException;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// The second phase of a compaction: copies the records that are kept from old segments to new ones, one for
/// each group.
public final class SegmentRewriter {

    private final PartitionDir partitionDir;
    private final CleaningPlan plan;
    private final CleaningRules rules;
    private final BatchFilter filter;
    private final List<List<ClosedSegment>> groups;
    private final ResumableBatchCursor batchCursor;
    private final MarkerLookahead markerLookahead;
    private @Nullable CleanedSegment target;
    private int groupIndex;

    /// @param groups consecutive segments of `plan`, from the first on; each group becomes one segment
    public SegmentRewriter(
            PartitionDir partitionDir,
            CleaningPlan plan,
            List<List<ClosedSegment>> groups,
            CleaningRules rules,
            MarkerLookahead markerLookahead,
            BatchFilter filter) {
        this.partitionDir = partitionDir;
        this.plan = plan;
        this.groups = groups;
        this.rules = rules;
        this.filter = filter;
        this.markerLookahead = markerLookahead;
        this.batchCursor = new ResumableBatchCursor(partitionDir.disk(), plan.segments(), 0);
    }

    public boolean hasNext() {
        return groupIndex < groups.size();
    }

    /// Processes about `maxBytes` of the current group.
    ///
    /// @return the new segment, not synced yet, when the group is complete; else null
    public @Nullable CleanedSegment step(long maxBytes) throws IOException, MalformedRecords {
        var into = target == null ? startGroup() : target;
        long until = batchCursor.bytesRead() + maxBytes;
        try {
            while (batchCursor.bytesRead() < until) {
                if (!batchCursor.next())
                    throw new IOException("the segments to compact end before "
                            + groups.get(groupIndex).getLast().path());
                boolean isLast = endsGroup();
                if (!process(batchCursor.batch(), isLast, into)) return null;
                if (isLast) return into;
            }
            into.syncIfLarger(maxBytes);
            return null;
        } finally {
            batchCursor.suspend();
        }
    }

    private CleanedSegment startGroup() throws IOException {
        var cleaned = new CleanedSegment(
                partitionDir, groups.get(groupIndex), plan.config().indexIntervalBytes());
        target = cleaned;
        return cleaned;
    }

    private boolean endsGroup() {
        long segmentEnd = plan.segments().get(batchCursor.segmentIndex()).endOffset();
        return segmentEnd == groups.get(groupIndex).getLast().endOffset() && batchCursor.endsSegment();
    }

    /// False when the batch has to be processed again, because the outcome of its transaction is still being
    /// searched for.
    private boolean process(RecordBatch batch, boolean isLast, CleanedSegment into)
            throws IOException, MalformedRecords {
        var outcome = MarkerLookahead.Outcome.COMMITTED;
        if (batch.isMarker()) {
            markerLookahead.onProcessed(batch);
        } else if (batch.isTransactional() && rules.isCleanable(batch)) {
            var found = markerLookahead.outcomeOf(batch, batchCursor);
            if (found == null) {
                batchCursor.stepBack();
                markerLookahead.searchFurther();
                return false;
            }
            outcome = found;
        }
        switch (rules.decide(batch, outcome, isLast)) {
            case CleaningRules.Verdict.Unchanged() -> into.append(batch, false);
            case CleaningRules.Verdict.Emptied() -> into.append(new RecordBatch(batch.withoutRecords(), 0), true);
            case CleaningRules.Verdict.Filtered(var kept, long horizonMs) ->
                into.append(new RecordBatch(filter.filter(batch, kept, horizonMs), 0), true);
            case CleaningRules.Verdict.Dropped() -> into.onBatchRemoved(batch);
        }
        return true;
    }

    /// Continues with the next group. The caller owns the segment of the last one.
    public void nextGroup() {
        target = null;
        groupIndex++;
    }

    /// Deletes the unfinished segment.
    public void discard() throws IOException {
        if (target != null) target.discard();
        target = null;
    }

    public long bytesRead() {
        return batchCursor.bytesRead();
    }
}
