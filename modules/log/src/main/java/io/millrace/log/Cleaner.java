package io.millrace.log;

import io.millrace.log.compaction.CleanedSegment;
import io.millrace.log.compaction.CleaningPlan;
import io.millrace.log.compaction.CleaningResult;
import io.millrace.log.compaction.CleaningResult.Outcome;
import io.millrace.log.compaction.CleaningResult.Sizes;
import io.millrace.log.compaction.CleaningRules;
import io.millrace.log.compaction.MarkerLookahead;
import io.millrace.log.compaction.OffsetMap;
import io.millrace.log.compaction.OffsetMapBuilder;
import io.millrace.log.compaction.SegmentRewriter;
import io.millrace.logdir.CommitPriority;
import io.millrace.logdir.PartitionDir;
import io.millrace.model.metrics.Reservation;
import io.millrace.model.record.BatchFilter;
import io.millrace.model.record.RecordReader;
import io.millrace.model.record.RecordReader.MalformedRecords;
import java.io.IOException;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// Compacts one log in bounded steps. The steps run on file threads, one at a time; work that touches the log
/// itself is returned to run on the log's loop.
///
/// [OffsetMapBuilder] first reads the uncompacted part and maps each key to its last offset. [SegmentRewriter]
/// then rewrites all segments up to where that map ends, group by group. Each group is swapped in before the
/// next one begins; see [SegmentReplacement]. Memory use is the key map, one decompressed batch and some
/// buffers, whatever the size of the log.
public final class Cleaner implements CleanerJob {

    /// Approximate bytes that a step reads, and that are written before a sync: small enough that a step hardly
    /// delays a concurrent commit or event loop.
    public static final int STEP_BYTES = CommitPriority.CHUNK_BYTES;

    /// The result of a step: what the caller has to do next.
    public sealed interface Step {

        /// Call [#step] again.
        record More() implements Step {}

        /// Run `task` on the log's loop, then call [#step] again.
        record OnLoop(IoTask task) implements Step {}

        /// The compaction has ended.
        record Done(CleaningResult result) implements Step {}
    }

    /// How batches are read and filtered, and within which limits.
    record Resources(RecordReader reader, BatchFilter filter, LogCleaner.Limits limits, Reservation memory) {}

    /// A phase of the compaction. A run may set the next phase.
    private interface Phase {
        Step run() throws IOException, MalformedRecords;
    }

    private static final Step MORE = new Step.More();

    private final CleanableLog log;
    private final PartitionDir partitionDir;
    private final CleaningPlan plan;
    private final Resources resources;
    private final long nowMs;
    private final boolean isPurgeDue;
    private Phase phase = this::start;
    private @Nullable OffsetMapBuilder mapBuilder;
    private @Nullable SegmentRewriter segmentRewriter;
    private Sizes sizes = Sizes.NONE;

    /// What the groups before the current group have purged; see [CleaningRules#purgedEnd].
    private long purgedEnd;

    /// @param nowMs the date of the `UptimeClock`, by which delete horizons expire
    Cleaner(CleanableLog log, PartitionDir partitionDir, CleaningPlan plan, Resources resources, long nowMs) {
        this.log = log;
        this.partitionDir = partitionDir;
        this.plan = plan;
        this.resources = resources;
        this.nowMs = nowMs;
        this.isPurgeDue = log.horizons().isPurgeDue();
    }

    @Override
    public Step step() throws IOException, MalformedRecords {
        return log.isCompacting() ? phase.run() : abort();
    }

    /// Writes the checkpoints first: what the plan assumes must still be known after a crash. Recovery does not
    /// read the batches before the recovery point, and restores the producer state from snapshots, because
    /// compaction may have removed the batches.
    private Step start() throws IOException {
        partitionDir.checkpoints().write();
        var limits = resources.limits();
        var map = OffsetMap.within(
                resources.memory(), limits.mapBytes(), limits.loadFactor(), plan.endOffset() - plan.firstDirtyOffset());
        var builder = new OffsetMapBuilder(partitionDir.disk(), plan, map, resources.reader());
        mapBuilder = builder;
        phase = () -> buildMap(builder, map);
        return MORE;
    }

    private Step buildMap(OffsetMapBuilder builder, OffsetMap map) throws IOException, MalformedRecords {
        if (builder.step(STEP_BYTES)) return MORE;
        long cleanedEnd = builder.coveredEnd();
        if (cleanedEnd <= plan.firstDirtyOffset() && !isPurgeDue)
            return new Step.Done(CleaningResult.of(Outcome.NOTHING_TO_DO));
        var rules =
                new CleaningRules(plan, map, cleanedEnd, resources.limits().maxPurgedEnd(), nowMs, resources.reader());
        var markers = new MarkerLookahead(partitionDir.disk(), plan.allSegments(), resources.reader());
        var rewriter =
                new SegmentRewriter(partitionDir, plan, plan.groups(cleanedEnd), rules, markers, resources.filter());
        segmentRewriter = rewriter;
        phase = () -> rewrite(
                rewriter,
                rules,
                () -> new CleaningResult(
                        Outcome.CLEANED,
                        plan.firstDirtyOffset(),
                        cleanedEnd,
                        map.keyCount(),
                        rules.keylessRecords(),
                        sizes));
        return MORE;
    }

    private Step rewrite(SegmentRewriter rewriter, CleaningRules rules, Supplier<CleaningResult> result)
            throws IOException, MalformedRecords {
        if (!rewriter.hasNext()) return checkpointProgress(result.get(), rules.purgeDueMs());
        var cleaned = rewriter.step(STEP_BYTES);
        if (cleaned == null) return MORE;

        cleaned.finish();
        sizes = sizes.plus(cleaned.replaced(), cleaned.segment().sizeBytes());
        if (!cleaned.isChanged()) {
            cleaned.discard();
            rewriter.nextGroup();
            return MORE;
        }
        Phase next = () -> rewrite(rewriter, rules, result);
        if (rules.purgedEnd() == purgedEnd) return install(rewriter, cleaned, false, next);

        // the purge point is on the disk before the segment that lacks the tombstones
        purgedEnd = rules.purgedEnd();
        phase = () -> {
            partitionDir.checkpoints().write();
            return install(rewriter, cleaned, true, next);
        };
        return new Step.OnLoop(() -> log.beforePurge(rules.purgedEnd()));
    }

    private Step install(SegmentRewriter rewriter, CleanedSegment cleaned, boolean isPurged, Phase next)
            throws IOException {
        if (!log.publish(cleaned.segment())) return abort();
        rewriter.nextGroup();
        phase = () -> completeSwap(next);
        return new Step.OnLoop(() -> log.swapIn(cleaned.replaced(), cleaned.segment(), isPurged));
    }

    /// Syncs the directory after the swap, then gives the new files their final names on the log's loop.
    private Step completeSwap(Phase next) throws IOException {
        partitionDir.disk().syncDirectory(partitionDir.path());
        phase = next;
        return new Step.OnLoop(log::completeSwap);
    }

    private Step checkpointProgress(CleaningResult result, long purgeDueMs) throws IOException {
        log.horizons().save(result.cleanedEnd(), purgeDueMs);
        phase = () -> {
            partitionDir.checkpoints().write();
            return new Step.Done(result);
        };
        return new Step.OnLoop(() -> log.onCleanedTo(result.cleanedEnd(), purgeDueMs));
    }

    private Step abort() throws IOException {
        discard();
        return new Step.Done(CleaningResult.of(Outcome.LOG_CHANGED));
    }

    @Override
    public void discard() throws IOException {
        if (segmentRewriter != null) segmentRewriter.discard();
    }

    @Override
    public long bytesRead() {
        long scanned = mapBuilder == null ? 0 : mapBuilder.bytesRead();
        return scanned + (segmentRewriter == null ? 0 : segmentRewriter.bytesRead());
    }
}
