package io.millrace.log.scrub;

import io.millrace.log.Cleaner;
import io.millrace.log.RepairableLog;
import io.millrace.log.compaction.CleanedSegment;
import io.millrace.log.quarantine.IntegrityScan;
import io.millrace.log.scrub.ScrubStep.Verdict;
import io.millrace.log.segment.BatchCursor;
import io.millrace.log.segment.ClosedSegment;
import io.millrace.model.OffsetRange;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Removes corrupt batches from a closed segment while its log is in use. Runs in bounded steps on file
/// threads; changes to the log itself are made on the log's loop.
///
/// 1. Copy the corrupt bytes to separate files (`QuarantineFiles`). A crash at this point leaves only these
///    extra files behind.
/// 2. Write the valid batches to a new segment, which is deleted after a crash.
/// 3. Add the offsets to `Quarantine` and sync that; then give the new segment the name by which recovery
///    accepts it. In the opposite order, a crash could leave a log that silently skips records.
/// 4. Replace the segment in the log, as after a compaction (`SegmentReplacement`).
///
/// The log is not compacted meanwhile. Retention and truncation cancel the repair.
final class OnlineSegmentRepair {

    private interface Phase {
        ScrubStep run() throws IOException;
    }

    private static final Logger LOG = LoggerFactory.getLogger(OnlineSegmentRepair.class);
    private static final ScrubStep MORE = new ScrubStep.More();

    private final RepairableLog log;
    private final ClosedSegment corruptSegment;
    private final List<IntegrityScan.ScannedRange> validRanges;
    private final List<IntegrityScan.ScannedRange> corruptRanges;
    private final ScrubberMetrics metrics;
    private final List<OffsetRange> lostRanges = new ArrayList<>();
    private Phase phase = this::start;
    private Verdict cancelVerdict = Verdict.CHANGED;
    private @Nullable CleanedSegment repairedSegment;
    private int rangeIndex;
    private long copiedBytes;

    /// @param ranges the valid and corrupt ranges of `corruptSegment`, in order
    OnlineSegmentRepair(
            RepairableLog log,
            ClosedSegment corruptSegment,
            List<IntegrityScan.ScannedRange> ranges,
            ScrubberMetrics metrics) {
        this.log = log;
        this.corruptSegment = corruptSegment;
        this.validRanges =
                ranges.stream().filter(IntegrityScan.ScannedRange::isValid).toList();
        this.corruptRanges = ranges.stream().filter(range -> !range.isValid()).toList();
        this.metrics = metrics;
    }

    ScrubStep step() throws IOException {
        return phase.run();
    }

    private ScrubStep start() {
        phase = this::copyToQuarantine;
        return new ScrubStep.OnLoop(() -> {
            if (log.contains(corruptSegment) && !log.startRepair(corruptSegment)) cancelVerdict = Verdict.BUSY;
        });
    }

    private ScrubStep copyToQuarantine() throws IOException {
        if (!log.isRepairing(corruptSegment)) return new ScrubStep.Done(cancelVerdict);
        if (lostRanges.size() < corruptRanges.size()) {
            lostRanges.add(log.copyToQuarantine(corruptSegment.path(), corruptRanges.get(lostRanges.size())));
            return MORE;
        }
        log.partitionDir().disk().syncDirectory(log.partitionDir().path());
        phase = this::copyValidRanges;
        return MORE;
    }

    private ScrubStep copyValidRanges() throws IOException {
        if (!log.isRepairing(corruptSegment)) return cancel();
        if (repairedSegment == null) {
            repairedSegment = new CleanedSegment(log.partitionDir(), List.of(corruptSegment), log.indexIntervalBytes());
        }
        if (rangeIndex == validRanges.size()) return publish(repairedSegment);
        copyChunk(validRanges.get(rangeIndex), repairedSegment);
        return MORE;
    }

    private void copyChunk(IntegrityScan.ScannedRange from, CleanedSegment into) throws IOException {
        long position = from.fromBytes() + copiedBytes;
        long endPosition = Math.min(from.endBytes(), position + Cleaner.STEP_BYTES);
        try (var file = from.source().open()) {
            var cursor = BatchCursor.contents(
                    file, position, from.endBytes(), from.offsets().first());
            while (position < endPosition) {
                if (!cursor.next() || !cursor.crcMatches()) {
                    throw new IOException("%s has become corrupt at position %d during the repair"
                            .formatted(corruptSegment.path(), position));
                }
                into.append(cursor.readBatch(), true);
                position = cursor.endPositionBytes();
            }
        }
        into.syncIfLarger(Cleaner.STEP_BYTES);
        boolean isRangeComplete = position == from.endBytes();
        copiedBytes = isRangeComplete ? 0 : position - from.fromBytes();
        if (isRangeComplete) rangeIndex++;
    }

    private ScrubStep publish(CleanedSegment repaired) throws IOException {
        repaired.finish();
        var segment = repaired.segment();
        segment.extendTo(corruptSegment.endOffset());
        if (!log.publish(segment, corruptSegment, lostRanges)) return cancel();
        repairedSegment = null;
        phase = this::completeSwap;
        return new ScrubStep.OnLoop(() -> log.swapIn(corruptSegment, segment));
    }

    /// The log uses the new segment. Once the directory is synced, it gets its final name.
    private ScrubStep completeSwap() throws IOException {
        if (!log.isRepairing(corruptSegment)) return cancel();
        log.partitionDir().disk().syncDirectory(log.partitionDir().path());
        phase = this::finish;
        return new ScrubStep.OnLoop(() -> {
            log.completeSwap();
            log.endRepair(corruptSegment);
        });
    }

    private ScrubStep finish() {
        metrics.corruptRanges().add(corruptRanges.size());
        LOG.info(
                "segment {} was rewritten without its corrupt batches: {} bytes instead of {}",
                corruptSegment.path(),
                validRanges.stream()
                        .mapToLong(IntegrityScan.ScannedRange::sizeBytes)
                        .sum(),
                corruptSegment.sizeBytes());
        return new ScrubStep.Done(Verdict.REPAIRED);
    }

    private ScrubStep cancel() throws IOException {
        deleteRepairedSegment();
        return new ScrubStep.Done(Verdict.CHANGED);
    }

    private void deleteRepairedSegment() throws IOException {
        if (repairedSegment != null) repairedSegment.discard();
        repairedSegment = null;
    }

    /// Removes unfinished files. On the log's loop.
    void discard() throws IOException {
        log.endRepair(corruptSegment);
        deleteRepairedSegment();
    }
}
