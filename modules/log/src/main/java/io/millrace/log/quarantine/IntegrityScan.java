package io.millrace.log.quarantine;

import io.millrace.disk.DiskFile;
import io.millrace.log.segment.BatchCursor;
import io.millrace.log.segment.ClosedSegment;
import io.millrace.model.OffsetRange;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Verifies the batches of a segment, or of a part of it, including their checksums, and reports which byte
/// ranges are valid and which are corrupt. It can pause after any batch; while paused it holds neither a buffer
/// nor an open file.
///
/// The checksum of a batch does not cover its base offset. So when a batch appears to begin before the previous
/// one ends, the previous one may be the corrupt one. It is if it leaves a gap before it that it would fit into.
public final class IntegrityScan {

    /// Opens the file to scan.
    public interface Source {
        DiskFile open() throws IOException;
    }

    /// A byte range that is valid or corrupt as a whole.
    ///
    /// @param source  the file it was read from
    /// @param offsets if corrupt, the offsets that are lost; if valid, an empty range at its first offset
    public record ScannedRange(Source source, long fromBytes, long endBytes, boolean isValid, OffsetRange offsets) {

        public long sizeBytes() {
            return endBytes - fromBytes;
        }
    }

    private final Source source;
    private final long endBytes;
    private final long endOffset;
    private final long durablePoint;
    private final List<ScannedRange> ranges = new ArrayList<>();
    private ScannedRange validRange;

    /// The scan's position; `offset` is one past the last valid batch so far.
    private long positionBytes;

    private long offset;

    /// The offsets of the last valid batch in the current range; null when there is none. The fields below hold
    /// its position, and one past the last offset before it.
    private @Nullable OffsetRange lastBatch;

    private long lastBatchPositionBytes;
    private long offsetBeforeLastBatch;

    /// @param fromBytes    where the scan begins
    /// @param endBytes     where the scan ends
    /// @param offsets      the offsets that may occur there
    /// @param durablePoint invalid data from this offset on is an incomplete write at the end of the log, not
    ///                   corruption
    IntegrityScan(Source source, long fromBytes, long endBytes, OffsetRange offsets, long durablePoint) {
        this.source = source;
        this.positionBytes = fromBytes;
        this.endBytes = endBytes;
        this.offset = offsets.first();
        this.endOffset = offsets.end();
        this.durablePoint = durablePoint;
        this.validRange = newValidRange();
    }

    /// Scans all of a closed segment.
    public static IntegrityScan of(ClosedSegment segment, Source source) {
        var offsets = new OffsetRange(segment.baseOffset(), segment.endOffset());
        return new IntegrityScan(source, 0, segment.sizeBytes(), offsets, Long.MAX_VALUE);
    }

    /// Scans a corrupt range again, from another source.
    public static IntegrityScan of(ScannedRange range, Source source) {
        return new IntegrityScan(source, range.fromBytes(), range.endBytes(), range.offsets(), Long.MAX_VALUE);
    }

    /// Scans about `maxBytes` more. After corrupt data it continues until it has found the next valid batch.
    ///
    /// @return whether anything is left to scan
    public boolean step(long maxBytes) throws IOException {
        long until = maxBytes > endBytes - positionBytes ? endBytes : positionBytes + maxBytes;
        try (var file = source.open()) {
            var cursor = cursorAt(file);
            while (positionBytes < until) {
                if (isNextBatchValid(cursor)) {
                    lastBatch = new OffsetRange(cursor.header().baseOffset(), cursor.nextOffset());
                    lastBatchPositionBytes = positionBytes;
                    offsetBeforeLastBatch = offset;
                    positionBytes = cursor.endPositionBytes();
                    offset = cursor.nextOffset();
                } else {
                    skipCorruption(file);
                    cursor = cursorAt(file);
                }
            }
        }
        return positionBytes < endBytes;
    }

    /// Scans everything at once.
    public List<ScannedRange> scanAll() throws IOException {
        step(Long.MAX_VALUE);
        return ranges();
    }

    /// The ranges found so far. They begin where the scan began, and leave no gaps.
    public List<ScannedRange> ranges() {
        var all = new ArrayList<>(ranges);
        if (positionBytes > validRange.fromBytes()) all.add(finishedValidRange());
        return all;
    }

    public long positionBytes() {
        return positionBytes;
    }

    private BatchCursor cursorAt(DiskFile file) {
        return BatchCursor.contents(file, positionBytes, endBytes, offset);
    }

    private boolean isNextBatchValid(BatchCursor cursor) throws IOException {
        return cursor.next() && cursor.nextOffset() <= endOffset && !skipsDurablePoint(cursor) && cursor.crcMatches();
    }

    /// Whether the batch begins after the durable point, and the previous one ends before it. There was a batch
    /// that ended exactly there, so the base offset is wrong.
    private boolean skipsDurablePoint(BatchCursor cursor) {
        return offset < durablePoint && cursor.header().baseOffset() > durablePoint;
    }

    private void skipCorruption(DiskFile file) throws IOException {
        boolean isLastCorrupt = isLastBatchCorrupt(file);
        long nextPosition = isLastCorrupt
                ? positionBytes
                : ValidBatchSearch.findNext(file, positionBytes + 1, endBytes, offset, endOffset);
        if (isLastCorrupt) {
            positionBytes = lastBatchPositionBytes;
            offset = offsetBeforeLastBatch;
        }
        if (positionBytes > validRange.fromBytes()) ranges.add(finishedValidRange());
        if (nextPosition < 0) {
            boolean isTorn = offset >= durablePoint;
            long end = Math.max(offset, Math.min(endOffset, durablePoint));
            ranges.add(new ScannedRange(source, positionBytes, endBytes, isTorn, new OffsetRange(offset, end)));
            positionBytes = endBytes;
        } else {
            long nextBaseOffset = baseOffsetAt(file, nextPosition);
            ranges.add(new ScannedRange(
                    source, positionBytes, nextPosition, false, new OffsetRange(offset, nextBaseOffset)));
            positionBytes = nextPosition;
            offset = nextBaseOffset;
        }
        lastBatch = null;
        validRange = newValidRange();
    }

    private boolean isLastBatchCorrupt(DiskFile file) throws IOException {
        var suspect = lastBatch;
        if (suspect == null || suspect.first() == offsetBeforeLastBatch) return false;
        return isNextBatchValid(
                BatchCursor.contents(file, positionBytes, endBytes, offsetBeforeLastBatch + suspect.count()));
    }

    private ScannedRange newValidRange() {
        return new ScannedRange(source, positionBytes, positionBytes, true, new OffsetRange(offset, offset));
    }

    private ScannedRange finishedValidRange() {
        return new ScannedRange(source, validRange.fromBytes(), positionBytes, true, validRange.offsets());
    }

    private static long baseOffsetAt(DiskFile file, long position) throws IOException {
        var bytes = ByteBuffer.allocate(Long.BYTES);
        file.readFully(bytes, position);
        return bytes.getLong(0);
    }
}
