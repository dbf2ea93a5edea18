package io.millrace.link.mirror;

import io.millrace.link.cluster.FetchedBatches;
import io.millrace.link.cluster.PartitionRequests;
import io.millrace.metadata.image.MirrorPartition;
import io.millrace.metadata.image.MirrorPartition.Stop;
import io.millrace.model.Task;
import io.millrace.model.record.RecordBatch;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Checks the batches that a source has sent for one partition, and appends them.
///
/// Invariant: a batch is appended only if it follows the log end, and no tombstone or marker can be missing before
/// it.
final class CopiedLog {

    /// A leader runs ahead of its followers and its disk by at most twice this and one response.
    private static final long MAX_UNCOMMITTED_BYTES = 16 << 20;

    /// Limits how often the metadata changes for a short `delete.retention.ms`.
    private static final long MIN_STORE_INTERVAL_MS = 10_000;

    private final LedMirror mirror;
    private final LagTracker lag;
    private @Nullable BatchIdentity last;
    private CompactionAudit.Holes harmlessHoles = CompactionAudit.Holes.NONE;
    private long bytesSinceMark;
    private long mark;
    private long previousMark;

    /// @param last see [#last]
    CopiedLog(LedMirror mirror, LagTracker lag, @Nullable BatchIdentity last) {
        this.mirror = mirror;
        this.lag = lag;
        this.last = last;
    }

    /// Reads the last batch of a log that is all committed.
    static Task<CopiedLog> open(LedMirror mirror, LagTracker lag) {
        var partition = mirror.partition();
        long end = partition.logEndOffset();
        if (end <= partition.tiers().localStartOffset()) return Task.of(new CopiedLog(mirror, lag, null));
        return PartitionRequests.read(mirror.cluster(), mirror.address(), end - 1, 1)
                .map(read -> {
                    var batches = read.batches();
                    return new CopiedLog(mirror, lag, batches.isEmpty() ? null : identityOf(batches.getLast()));
                });
    }

    private static @Nullable BatchIdentity identityOf(RecordBatch batch) {
        return Fillers.isFiller(batch) ? null : BatchIdentity.of(batch);
    }

    /// Appends the batches up to the first batch that stops the partition or needs a higher leader epoch.
    ///
    /// @return why the partition stops; null if it does not
    @Nullable
    Stop append(FetchedBatches fetched) {
        var accepted = new ArrayList<RecordBatch>(fetched.batches().size());
        var stop = select(fetched, accepted);
        int count = Fillers.append(mirror, accepted);
        if (count > 0) last = identityOf(accepted.get(count - 1));
        for (int i = 0; i < count; i++) bytesSinceMark += accepted.get(i).sizeBytes();
        if (bytesSinceMark >= MAX_UNCOMMITTED_BYTES) {
            bytesSinceMark = 0;
            previousMark = mark;
            mark = mirror.partition().logEndOffset();
        }
        if (stop == null || count < accepted.size()) return null;
        return stop.kind() == Stop.Kind.PURGED
                        && !mirror.log().openTransactions().isEmpty()
                ? new Stop(Stop.Kind.PURGED_MARKER, stop.offset(), stop.reason())
                : stop;
    }

    private @Nullable Stop select(FetchedBatches fetched, List<RecordBatch> accepted) {
        long end = mirror.partition().logEndOffset();
        int epoch = Math.max(mirror.log().lastEpoch(), 0);
        boolean mayBePurged = mayBePurged();
        if (!mayBePurged) harmlessHoles = CompactionAudit.Holes.NONE;
        for (var batch : fetched.batches()) {
            if (batch.endOffset() <= end) continue;
            if (batch.partitionLeaderEpoch() < 0) batch.setBaseOffsetAndEpoch(batch.baseOffset(), epoch);
            if (batch.baseOffset() < end || batch.partitionLeaderEpoch() < epoch)
                return new Stop(
                        Stop.Kind.DIVERGED,
                        -1,
                        "the batch that the source has at offset %d does not continue what was copied".formatted(end));
            if (mayBePurged && CompactionAudit.Holes.isHole(end, batch) && !harmlessHoles.contains(end, batch))
                return new Stop(
                        Stop.Kind.PURGED,
                        end,
                        "the mirror was behind for longer than delete.retention.ms, and the source has compacted the offsets from %d on: tombstones or transaction markers may be missing"
                                .formatted(end));
            epoch = batch.partitionLeaderEpoch();
            if (!mirror.ensureEpochAbove(epoch)) return null;
            accepted.add(batch);
            end = batch.endOffset();
        }
        if (fetched.problem().isEmpty()) return null;
        return new Stop(
                Stop.Kind.INVALID,
                end,
                "the batch at offset %d cannot be copied: %s".formatted(end, fetched.problem()));
    }

    /// A tombstone that the mirror lacks was written after the mirror was last current, and stays for
    /// `delete.retention.ms`. A log without records needs no tombstone.
    private boolean mayBePurged() {
        var compaction = mirror.log().config().compaction();
        if (!compaction.isEnabled()
                || mirror.partition().logStartOffset() == mirror.partition().logEndOffset()) return false;
        long currentAtMs = Math.max(mirror.stored().currentAtMs(), lag.currentAtMs());
        return currentAtMs > 0 && mirror.cluster().clock().wallMs() - currentAtMs > compaction.deleteRetentionMs();
    }

    /// They hold only for the leader that was audited, since each replica compacts by itself.
    void setHarmlessHoles(CompactionAudit.Holes holes) {
        harmlessHoles = holes;
    }

    /// Tells the next leader when the mirror was last current, four times in `delete.retention.ms`.
    void storeCurrentTime(MirrorPartition stored) {
        var compaction = mirror.log().config().compaction();
        if (compaction.isEnabled()
                && lag.currentAtMs() - stored.currentAtMs()
                        > Math.max(compaction.deleteRetentionMs() / 4, MIN_STORE_INTERVAL_MS))
            mirror.store(MirrorPartition.copying(lag.currentAtMs()));
    }

    /// Whether so much is uncommitted that nothing more is fetched.
    boolean isBacklogged() {
        return mirror.partition().highWatermark() < previousMark;
    }

    /// The batch at the log end; null if it is deleted or a filler.
    @Nullable
    BatchIdentity last() {
        return last != null && last.offsets().end() == mirror.partition().logEndOffset() ? last : null;
    }
}
