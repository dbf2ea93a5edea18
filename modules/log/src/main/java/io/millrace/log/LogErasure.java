package io.millrace.log;

import io.millrace.log.segment.Segment;
import io.millrace.logdir.LogSummary;
import io.millrace.model.ErasureDelay;
import java.io.IOException;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/// Decides when deleted records are erased that share their segment with records that stay. Retention deletes only
/// whole segments, so the [LogCleaner] has to rewrite that segment. Belongs to the log's loop.
///
/// The [ErasureDelay] counts from the first append to the segment, or from the last erasure in this log if that is
/// later. So a restart does not prolong it.
public final class LogErasure {

    private final Log log;
    private final LogComponents components;
    private final SegmentReplacement segmentReplacement;

    /// The records before this offset are deleted, as of the last [#check].
    private long deletedEnd;

    /// The records before this offset wait for the cleaner only.
    private long dueEnd;

    /// The segment at the start offset is known to have no record before this offset.
    private long erasedEnd;

    /// When a segment was last rewritten; null if none was since the log was opened.
    private @Nullable Long lastErasureNs;

    LogErasure(Log log, LogComponents components, SegmentReplacement segmentReplacement) {
        this.log = log;
        this.components = components;
        this.segmentReplacement = segmentReplacement;
    }

    /// Makes an erasure due whose delay has passed. Rolls the active segment for that.
    ///
    /// @param partitionStart the start offset of the partition. That of the log is higher if an object store
    ///     has the records in between, which replicas may still copy
    public void check(long partitionStart) throws IOException {
        deletedEnd = Math.min(partitionStart, log.checkpointedStartOffset());
        if (dueInMs() > 0) return;
        if (firstSegment() == components.segments().active()) log.roll();
        dueEnd = deletedEnd;
    }

    /// The time until the next erasure is due; [LogSummary#NEVER] if there is nothing to erase.
    long dueInMs() {
        if (!hasRecordsBefore(deletedEnd)) return LogSummary.NEVER;
        var segment = firstSegment();
        long nowNs = components.partitionDir().clock().monotonicNs();
        long waitedNs = nowNs - segment.firstAppendNs();
        if (lastErasureNs != null) waitedNs = Math.min(waitedNs, nowNs - lastErasureNs);
        return Math.max(0, ErasureDelay.forBytes(segment.sizeBytes()) - TimeUnit.NANOSECONDS.toMillis(waitedNs));
    }

    private Segment firstSegment() {
        return components.segments().segmentFor(log.startOffset());
    }

    /// Whether the first segment that stays may have records before `offset`.
    private boolean hasRecordsBefore(long offset) {
        var segment = firstSegment();
        return offset > Math.max(erasedEnd, segment.baseOffset()) && log.startOffset() < segment.endOffset();
    }

    /// Whether an erasure is due, and its segment may be replaced.
    ///
    /// @param stableOffset no segment with later records is replaced
    public boolean isReady(long stableOffset) {
        return hasRecordsBefore(dueEnd)
                && firstSegment() != components.segments().active()
                && firstSegment().endOffset() <= log.cleanableLog().cleanableEnd(stableOffset);
    }

    /// Empty if no erasure [is ready][#isReady], or a segment is being repaired. [CleanableLog#endCompaction] ends it.
    Optional<CleanerJob> start(long stableOffset, Cleaner.Resources resources) {
        if (!isReady(stableOffset) || !segmentReplacement.tryStart()) return Optional.empty();
        var segment = firstSegment().toClosedSegment();
        return Optional.of(new SegmentEraser(log, components.partitionDir(), segment, dueEnd, resources));
    }

    void onErased(long endOffset, boolean isRewritten) {
        erasedEnd = endOffset;
        if (isRewritten) lastErasureNs = components.partitionDir().clock().monotonicNs();
    }

    /// The start offset may have moved back, and batches may be copied again with their deleted records.
    void onTruncated() {
        deletedEnd = 0;
        dueEnd = 0;
        erasedEnd = 0;
    }
}
