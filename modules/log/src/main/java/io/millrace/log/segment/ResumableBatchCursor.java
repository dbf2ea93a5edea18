package io.millrace.log.segment;

import io.millrace.disk.Disk;
import io.millrace.disk.DiskFile;
import io.millrace.model.record.RecordBatch;
import java.io.IOException;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Iterates over the batches of closed segments and verifies their checksums, on a file thread. It can be
/// suspended after any batch and resumed later, even on another thread. While suspended it holds neither a
/// buffer nor an open file.
public final class ResumableBatchCursor {

    /// A batch is invalid or has a wrong checksum.
    public static final class CorruptBatchException extends IOException {
        private static final long serialVersionUID = 1;

        public CorruptBatchException(String message) {
            super(message);
        }
    }

    private final Disk disk;
    private final List<ClosedSegment> segments;
    private int segmentIndex;
    private long positionBytes;
    private long nextOffset;
    private long bytesRead;
    private @Nullable DiskFile file;
    private @Nullable BatchCursor cursor;

    /// @param fromOffset segments that end before this offset are skipped
    public ResumableBatchCursor(Disk disk, List<ClosedSegment> segments, long fromOffset) {
        this.disk = disk;
        this.segments = segments;
        while (segmentIndex < segments.size() && segments.get(segmentIndex).endOffset() <= fromOffset) segmentIndex++;
    }

    /// Advances to the next batch; false at the end of the last segment.
    ///
    /// @throws CorruptBatchException when the next batch is invalid
    public boolean next() throws IOException {
        while (segmentIndex < segments.size()) {
            if (!isOpen()) open();
            var cursor = currentCursor();
            positionBytes = cursor.endPositionBytes();
            if (cursor.next()) {
                if (!cursor.crcMatches()) throw corrupt("wrong checksum");
                bytesRead += cursor.header().sizeBytes();
                return true;
            }
            if (!cursor.problem().isEmpty()) throw corrupt(cursor.problem());
            suspend();
        }
        return false;
    }

    private boolean isOpen() {
        return cursor != null;
    }

    private BatchCursor currentCursor() {
        if (cursor == null) throw new IllegalStateException("the cursor is suspended");
        return cursor;
    }

    private void open() throws IOException {
        var segment = segments.get(segmentIndex);
        var opened = disk.openToRead(segment.path());
        file = opened;
        cursor = BatchCursor.contents(
                opened, positionBytes, segment.sizeBytes(), Math.max(nextOffset, segment.baseOffset()));
    }

    private CorruptBatchException corrupt(String what) {
        return new CorruptBatchException("%s at position %d: %s"
                .formatted(segments.get(segmentIndex).path(), currentCursor().positionBytes(), what));
    }

    /// The current batch; valid until the next call of any method.
    public RecordBatch batch() throws IOException {
        return currentCursor().readBatch();
    }

    /// Whether the batch is the last of its segment.
    public boolean endsSegment() {
        return currentCursor().endPositionBytes() >= segments.get(segmentIndex).sizeBytes();
    }

    /// The index of the current segment.
    public int segmentIndex() {
        return segmentIndex;
    }

    /// The position in the segment's file where the current batch ends.
    public long endPositionBytes() {
        return currentCursor().endPositionBytes();
    }

    /// The bytes read so far.
    public long bytesRead() {
        return bytesRead;
    }

    /// Moves back before the current batch, and suspends.
    public void stepBack() throws IOException {
        bytesRead -= currentCursor().header().sizeBytes();
        int segment = segmentIndex;
        long before = positionBytes;
        suspend();
        segmentIndex = segment;
        positionBytes = before;
        nextOffset = 0;
    }

    /// Suspends: releases everything until the next call of [#next]. A file that was read to its end is not
    /// opened again, because it may be replaced by then.
    public void suspend() throws IOException {
        if (cursor != null) {
            boolean isSegmentDone = endsSegment();
            positionBytes = isSegmentDone ? 0 : cursor.endPositionBytes();
            nextOffset = isSegmentDone ? 0 : cursor.nextOffset();
            if (isSegmentDone) segmentIndex++;
        }
        cursor = null;
        if (file != null) file.close();
        file = null;
    }
}
