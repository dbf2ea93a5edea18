package io.millrace.log.segment;

import io.millrace.model.record.RecordBatch;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Arrays;

/// The headers of batches in a segment file, in memory. Reading each of them from the file would take the log's loop
/// longer than anything else that share groups need for a batch.
///
/// A file thread reads them; after that, only the loop uses them.
public final class BatchHeaders {

    /// The most headers, 61 KiB. Those of later batches are read from the file.
    private static final int MAX_COUNT = 1 << 10;

    private static final int FIRST_CAPACITY = 128;

    private int[] positionsBytes = new int[FIRST_CAPACITY];
    private ByteBuffer headers = ByteBuffer.allocate(FIRST_CAPACITY * RecordBatch.HEADER_BYTES);
    private int count;

    private BatchHeaders() {}

    /// The headers of the next batches of a cursor.
    public static BatchHeaders read(BatchCursor cursor) throws IOException {
        var all = new BatchHeaders();
        while (all.count < MAX_COUNT && cursor.next()) all.add(cursor);
        return all;
    }

    private void add(BatchCursor cursor) {
        if (count == positionsBytes.length) {
            positionsBytes = Arrays.copyOf(positionsBytes, 2 * count);
            headers = ByteBuffer.allocate(2 * headers.capacity()).put(headers.flip());
        }
        positionsBytes[count++] = (int) cursor.positionBytes();
        cursor.copyHeader(headers);
    }

    /// Copies the header of the batch at this position to the beginning of `target`. False if it is not known.
    boolean copy(long positionBytes, ByteBuffer target) {
        int index = Arrays.binarySearch(positionsBytes, 0, count, (int) positionBytes);
        if (index < 0) return false;
        target.put(0, headers, index * RecordBatch.HEADER_BYTES, RecordBatch.HEADER_BYTES);
        return true;
    }
}
