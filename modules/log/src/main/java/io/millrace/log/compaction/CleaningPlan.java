package io.millrace.log.compaction;

import io.millrace.log.config.LogConfig;
import io.millrace.log.segment.ClosedSegment;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.TimeUnit;

/// The input of one compaction: a snapshot of the log that its loop takes at the start, for use on file threads.
///
/// @param segments closed segments, oldest first, from the start of the log to where this compaction may get
/// @param followingSegments the closed segments after those, which may hold markers of transactions that
///     began in `segments`
/// @param firstDirtyOffset the first offset that is not compacted yet
/// @param retriableBatches for each known idempotent producer, the batches that it may still retry
/// @param epochStartOffsets the start offset of each leader epoch
/// @param copiedHorizons the delete horizons of other logs that can be translated
public record CleaningPlan(
        List<ClosedSegment> segments,
        List<ClosedSegment> followingSegments,
        long firstDirtyOffset,
        LogConfig config,
        Map<Long, RetriableBatches> retriableBatches,
        Set<Long> epochStartOffsets,
        CopiedHorizons copiedHorizons) {

    /// Limits the number of segments if `segment.ms` is short, as it often is to get records compacted soon.
    private static final int SEGMENTS_PER_RETENTION = 100;

    /// The batches that a producer may retry.
    ///
    /// @param oldestLastOffset last offset of the oldest of these batches; -1 when there is none of the producer's
    ///                 current epoch
    /// @param newestLastOffset last offset of the newest
    public record RetriableBatches(long oldestLastOffset, long newestLastOffset, short producerEpoch) {}

    /// The offset up to which this compaction may get.
    public long endOffset() {
        return segments.getLast().endOffset();
    }

    /// All closed segments before the last stable offset.
    public List<ClosedSegment> allSegments() {
        var all = new ArrayList<>(segments);
        all.addAll(followingSegments);
        return all;
    }

    /// The segments that begin before `cleanedEnd`, in groups that become one segment each. A group does not
    /// exceed the maximum segment size, its offsets fit into the relative offsets of an index, and its records are
    /// of about the same age.
    public List<List<ClosedSegment>> groups(long cleanedEnd) {
        var groups = new ArrayList<List<ClosedSegment>>();
        var group = new ArrayList<ClosedSegment>();
        long sizeBytes = 0;

        for (var segment : segments) {
            if (segment.baseOffset() >= cleanedEnd) break;
            boolean fits = group.isEmpty()
                    || (sizeBytes + segment.sizeBytes() <= config.segmentBytes()
                            && segment.endOffset() - group.getFirst().baseOffset() <= Integer.MAX_VALUE
                            && !delaysExpiry(
                                    segment.lastAppendNs() - group.getFirst().firstAppendNs()));
            if (!fits) {
                groups.add(List.copyOf(group));
                group.clear();
                sizeBytes = 0;
            }

            group.add(segment);
            sizeBytes += segment.sizeBytes();
        }
        if (!group.isEmpty()) groups.add(List.copyOf(group));
        return groups;
    }

    /// Whether a segment with appends over this time would keep its oldest record for too long. A segment expires
    /// as a whole, with its last append. So without a limit, each merge would renew the old records.
    private boolean delaysExpiry(long spanNs) {
        if (!config.deletesOldSegments() || config.retentionMs() < 0) return false;
        long maxSpanMs = Math.max(config.segmentMs(), config.retentionMs() / SEGMENTS_PER_RETENTION);
        return TimeUnit.NANOSECONDS.toMillis(spanNs) > maxSpanMs;
    }
}
