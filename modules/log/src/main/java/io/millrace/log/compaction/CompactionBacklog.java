package io.millrace.log.compaction;

import io.millrace.log.config.LogConfig;
import io.millrace.log.segment.Segment;
import java.util.List;
import java.util.concurrent.TimeUnit;

/// How much of a log is not compacted yet, and whether a compaction is due.
///
/// Only closed segments count, and only if they lie wholly before the last stable offset and the checkpointed
/// recovery point. Ages are measured by when the broker appended to a segment; record timestamps do not matter.
///
/// @param firstDirtyOffset the log is compacted up to this offset
/// @param end              a compaction could get up to this offset
/// @param cleanBytes       size of the segments before `firstDirtyOffset`
/// @param dirtyBytes       size of the segments from `firstDirtyOffset` to `end`
/// @param isDue            whether the dirty share is large enough, records are too old to wait, or tiny segments
///                         have piled up
public record CompactionBacklog(long firstDirtyOffset, long end, long cleanBytes, long dirtyBytes, boolean isDue) {

    /// The backlog of a log that is not compacted.
    public static final CompactionBacklog NONE = new CompactionBacklog(0, 0, 0, 0, false);

    /// A segment is tiny below this part of `segment.bytes`. It was closed by its age.
    private static final int TINY_DIVISOR = 1024;

    /// More tiny dirty segments are compacted, which merges them: a quiet table takes years to reach its ratio.
    private static final int MAX_TINY_SEGMENTS = 16;

    /// A compaction rewrites the whole log, so a large log waits for one more tiny segment per so many bytes.
    private static final long BYTES_PER_TINY_SEGMENT = 16 << 20;

    /// The dirty share of the log, between 0 and 1.
    public double ratio() {
        return dirtyBytes == 0 ? 0 : (double) dirtyBytes / (double) (cleanBytes + dirtyBytes);
    }

    /// The same backlog, due whatever its size.
    public CompactionBacklog asDue() {
        return new CompactionBacklog(firstDirtyOffset, end, cleanBytes, dirtyBytes, true);
    }

    /// @param segments         the segments of the log, oldest first; the last is the active one
    /// @param firstDirtyOffset the log is compacted up to this offset
    /// @param safeEnd          everything before is stable and on the disk
    /// @param nowNs            on the monotonic clock
    public static CompactionBacklog of(
            List<Segment> segments, LogConfig logConfig, long firstDirtyOffset, long safeEnd, long nowNs) {
        var config = logConfig.compaction();
        int tinySegments = 0;
        long cleanBytes = 0;
        long dirtyBytes = 0;
        long end = segments.getFirst().baseOffset();
        boolean isOverdue = false;
        for (var segment : segments.subList(0, segments.size() - 1)) {
            if (segment.endOffset() > safeEnd) break;
            if (segment.endOffset() <= firstDirtyOffset) {
                cleanBytes += segment.sizeBytes();
            } else {
                if (ageMs(segment.lastAppendNs(), nowNs) < config.minLagMs()) break;
                dirtyBytes += segment.sizeBytes();
                if (segment.sizeBytes() < logConfig.segmentBytes() / TINY_DIVISOR) tinySegments++;
                isOverdue |= ageMs(segment.firstAppendNs(), nowNs) > config.maxLagMs();
            }
            end = segment.endOffset();
        }
        var backlog = new CompactionBacklog(firstDirtyOffset, end, cleanBytes, dirtyBytes, false);
        boolean isQuiet = tinySegments > MAX_TINY_SEGMENTS + cleanBytes / BYTES_PER_TINY_SEGMENT;
        double minRatio = (isQuiet ? config.whenIdle() : config).minDirtyRatio();
        boolean isDue = dirtyBytes > 0 && (isOverdue || backlog.ratio() > minRatio);
        return new CompactionBacklog(firstDirtyOffset, end, cleanBytes, dirtyBytes, isDue);
    }

    private static long ageMs(long thenNs, long nowNs) {
        return TimeUnit.NANOSECONDS.toMillis(nowNs - thenNs);
    }
}
