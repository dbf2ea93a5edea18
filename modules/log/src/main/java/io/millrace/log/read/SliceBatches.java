package io.millrace.log.read;

import io.millrace.log.segment.BatchCursor;
import io.millrace.model.record.RecordBatch;
import java.io.IOException;

/// Iterates over the headers of the whole batches in a [LogSlice], which are in the page cache.
///
/// All of a thread share one buffer, so only one may be in use at a time.
public final class SliceBatches {

    private final BatchCursor cursor;
    private final long startBytes;

    SliceBatches(LogSlice slice) {
        var bytes = slice.fileSlice();
        this.startBytes = bytes.positionBytes();
        long endBytes = startBytes + bytes.remainingBytes();
        this.cursor =
                BatchCursor.headers(bytes.file(), startBytes, endBytes, slice.firstOffset(), slice.knownHeaders());
    }

    /// Moves to the next batch; false after the last one.
    public boolean next() throws IOException {
        return cursor.next();
    }

    /// The header of the current batch; valid until the next [#next].
    public RecordBatch header() {
        return cursor.header();
    }

    /// Where the current batch begins in the slice.
    public int positionBytes() {
        return (int) (cursor.positionBytes() - startBytes);
    }

    /// Where the current batch ends in the slice.
    public int endPositionBytes() {
        return (int) (cursor.endPositionBytes() - startBytes);
    }
}
