package io.millrace.log;

import io.millrace.log.Cleaner.Step;
import io.millrace.log.compaction.BatchEraser;
import io.millrace.log.compaction.CleanedSegment;
import io.millrace.log.compaction.CleaningResult;
import io.millrace.log.compaction.CleaningResult.Outcome;
import io.millrace.log.segment.ClosedSegment;
import io.millrace.log.segment.ResumableBatchCursor;
import io.millrace.logdir.PartitionDir;
import io.millrace.model.record.RecordReader.MalformedRecords;
import java.io.IOException;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Rewrites a closed segment without its records before an offset, and swaps it in as a compaction does
/// ([SegmentReplacement]).
final class SegmentEraser implements CleanerJob {

    private interface Phase {
        Step run() throws IOException, MalformedRecords;
    }

    private static final Step MORE = new Step.More();

    private final Log log;
    private final PartitionDir partitionDir;
    private final ClosedSegment segment;
    private final long endOffset;
    private final BatchEraser eraser;
    private final int indexIntervalBytes;
    private final ResumableBatchCursor searched;
    private final ResumableBatchCursor copied;
    private Phase phase = this::search;
    private @Nullable CleanedSegment target;

    /// Called on the log's loop.
    ///
    /// @param endOffset the records before it are erased
    SegmentEraser(
            Log log, PartitionDir partitionDir, ClosedSegment segment, long endOffset, Cleaner.Resources resources) {
        this.log = log;
        this.partitionDir = partitionDir;
        this.segment = segment;
        this.endOffset = endOffset;
        this.eraser = new BatchEraser(endOffset, resources.reader(), resources.filter());
        this.indexIntervalBytes = log.config().indexIntervalBytes();
        this.searched = new ResumableBatchCursor(partitionDir.disk(), List.of(segment), 0);
        this.copied = new ResumableBatchCursor(partitionDir.disk(), List.of(segment), 0);
    }

    @Override
    public Step step() throws IOException, MalformedRecords {
        return log.cleanableLog().isCompacting() ? phase.run() : abort();
    }

    /// Reads up to the first record. A log that is opened does not know whether it was erased before.
    private Step search() throws IOException, MalformedRecords {
        long until = searched.bytesRead() + Cleaner.STEP_BYTES;
        try {
            while (searched.bytesRead() < until) {
                if (!searched.next() || searched.batch().baseOffset() >= endOffset) return end(Outcome.NOTHING_TO_DO);
                if (eraser.erase(searched.batch()).isEmpty()) continue;
                // as for a compaction: what recovery does not read again must be known after a crash
                partitionDir.checkpoints().write();
                var into = new CleanedSegment(partitionDir, List.of(segment), indexIntervalBytes);
                target = into;
                phase = () -> copy(into);
                break;
            }
            return MORE;
        } finally {
            searched.suspend();
        }
    }

    private Step copy(CleanedSegment into) throws IOException, MalformedRecords {
        long until = copied.bytesRead() + Cleaner.STEP_BYTES;
        try {
            while (copied.bytesRead() < until) {
                if (!copied.next()) return install(into);
                var batch = copied.batch();
                into.append(eraser.erase(batch).orElse(batch), true);
            }
            into.syncIfLarger(Cleaner.STEP_BYTES);
            return MORE;
        } finally {
            copied.suspend();
        }
    }

    private Step install(CleanedSegment erased) throws IOException {
        erased.finish();
        erased.segment().extendTo(segment.endOffset());
        if (!log.cleanableLog().publish(erased.segment())) return abort();
        target = null;
        phase = this::completeSwap;
        return new Step.OnLoop(() -> log.cleanableLog().swapIn(List.of(segment), erased.segment(), false));
    }

    private Step completeSwap() throws IOException {
        partitionDir.disk().syncDirectory(partitionDir.path());
        phase = () -> end(Outcome.ERASED);
        return new Step.OnLoop(log.cleanableLog()::completeSwap);
    }

    private Step end(Outcome outcome) {
        phase = () -> new Step.Done(CleaningResult.of(outcome));
        return new Step.OnLoop(() -> {
            if (log.cleanableLog().isCompacting()) log.erasure().onErased(endOffset, outcome == Outcome.ERASED);
        });
    }

    private Step abort() throws IOException {
        discard();
        return new Step.Done(CleaningResult.of(Outcome.LOG_CHANGED));
    }

    @Override
    public void discard() throws IOException {
        if (target != null) target.discard();
        target = null;
    }

    @Override
    public long bytesRead() {
        return searched.bytesRead() + copied.bytesRead();
    }
}
