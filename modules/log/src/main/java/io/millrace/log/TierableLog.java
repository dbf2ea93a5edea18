package io.millrace.log;

import io.millrace.disk.DiskFile;
import io.millrace.disk.DiskPace;
import io.millrace.disk.DiskSpace;
import io.millrace.log.read.BatchExport;
import io.millrace.model.OffsetRange;
import java.io.IOException;
import java.util.concurrent.TimeUnit;

/// The part of a log that tiered storage uses. Belongs to the log's loop, unless a method says otherwise.
public final class TierableLog {

    private final Log log;
    private final LogComponents components;
    private final Segments segments;
    private final LogTail tail;

    TierableLog(Log log, LogComponents components, LogTail tail) {
        this.log = log;
        this.components = components;
        this.segments = components.segments();
        this.tail = tail;
    }

    /// The batches from `offset` on, up to `endOffset`, the end of their segment or the next corrupt record.
    ///
    /// @param offset    not before the start offset, and not in quarantine
    /// @param endOffset at most the last stable offset, if the aborted transactions are needed
    public BatchExport export(long offset, long endOffset) {
        var segment = segments.segmentFor(offset);
        long end = Math.min(
                Math.min(endOffset, segment.endOffset()),
                components.quarantine().nextRangeAfter(offset));
        var aborted =
                segments.abortedTransactionLookup(components.partitionDir().disk(), offset, end);
        // the export reads what the page cache may have lost, so what it has must be verified again
        segment.unevictedBytes().clear();
        var view = segments.view(segment, tail.unwrittenBytes());
        var offsets = new OffsetRange(offset, end);
        return new BatchExport(
                segment, view, offsets, aborted, components.partitionDir().logDir());
    }

    /// Whether the files that an export has read are still those of the log.
    public boolean isUnchanged(BatchExport export) {
        return log.isUsable()
                && segments.segmentFor(export.offsets().first()) == export.segment()
                && segments.isLookupValid(export.abortedTransactionLookup());
    }

    /// The end of the corrupt records at `offset`; `offset` itself if it is not in quarantine.
    public long endOfCorruptRecords(long offset) {
        return log.isQuarantined(offset) ? components.quarantine().endOfRangeAt(offset) : offset;
    }

    /// Where the log on the disk starts.
    public long startOffset() {
        return log.startOffset();
    }

    /// The segment that contains `offset`; the active segment if `offset` is at or after the end.
    public SegmentSpan segmentAt(long offset) {
        var segment = segments.segmentFor(offset);
        var offsets = new OffsetRange(segment.baseOffset(), segment.endOffset());
        boolean isClosed = segment != segments.active();
        return new SegmentSpan(offsets, segment.sizeBytes(), isClosed, segment.firstAppendNs(), segment.lastAppendNs());
    }

    /// About how many bytes the records from `offset` on take, if the records of a segment have similar sizes.
    public long bytesFrom(long offset) {
        long bytes = 0;
        for (var segment : segments.all().reversed()) {
            if (segment.endOffset() <= offset) break;
            long count = segment.endOffset() - segment.baseOffset();
            bytes += segment.baseOffset() >= offset
                    ? segment.sizeBytes()
                    : segment.sizeBytes() * (segment.endOffset() - offset) / count;
        }
        return bytes;
    }

    /// Where the log would start if these limits were its retention; the start offset if nothing exceeds them.
    ///
    /// @param retentionMs    -1 for no limit
    /// @param retentionBytes -1 for no limit
    /// @param safeEnd        only segments before this offset may go
    public long firstRetainedOffset(long retentionMs, long retentionBytes, long safeEnd) {
        long nowNs = components.partitionDir().clock().monotonicNs();
        long newerBytes = retentionBytes < 0 ? 0 : segments.sizeBytes();
        long first = log.startOffset();
        for (var segment : segments.all()) {
            newerBytes -= segment.sizeBytes();
            if (segment.endOffset() <= first) continue;
            boolean isTooOld =
                    retentionMs >= 0 && TimeUnit.NANOSECONDS.toMillis(nowNs - segment.lastAppendNs()) > retentionMs;
            boolean isTooLarge = retentionBytes >= 0 && newerBytes >= retentionBytes;
            if (segment.endOffset() > safeEnd || !(isTooOld || isTooLarge)) break;
            first = segment.endOffset();
        }
        return first;
    }

    /// The time since the first append to the segment with this offset, which is not before the start.
    public long maxAgeMs(long offset) {
        long nowNs = components.partitionDir().clock().monotonicNs();
        return TimeUnit.NANOSECONDS.toMillis(nowNs - segments.segmentFor(offset).firstAppendNs());
    }

    /// See [CleanableLog#isIdle].
    public boolean isIdle() {
        return log.cleanableLog().isIdle();
    }

    /// See [Log#rollIfOverdue].
    public void rollIfOverdue() throws IOException {
        log.rollIfOverdue();
    }

    /// The free space of the log's disk. Any thread.
    public DiskSpace diskSpace() {
        return components.partitionDir().diskSpace();
    }

    /// Creates a file without a name on the log's disk. Its space is freed when it is closed, or when the process
    /// ends. Blocks; any thread.
    ///
    /// @param name what the file is called for a moment; no other thread may use it meanwhile. A crash in that
    ///     moment leaves an empty file, which the next use of the name removes
    public DiskFile createScratchFile(String name) throws IOException {
        var disk = components.partitionDir().disk();
        var path = components.partitionDir().logDir().path().resolve(name);
        return disk.openUnnamed(path);
    }

    /// The pace of the disk that has the scratch files.
    public DiskPace pace() {
        return components.partitionDir().logDir().pace();
    }
}
