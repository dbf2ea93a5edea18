package io.millrace.log.quarantine;

import io.millrace.disk.DiskFile;
import io.millrace.log.segment.BatchCursor;
import io.millrace.model.record.RecordBatch;
import java.io.IOException;
import java.nio.ByteBuffer;

/// Finds the next valid batch after corrupt bytes.
final class ValidBatchSearch {

    private static final int WINDOW_BYTES = 256 << 10;
    private static final int MAGIC_POSITION = 16;

    private ValidBatchSearch() {}

    /// The position of the first valid batch at or after `fromBytes` whose base offset is between `minOffset`
    /// and `endOffset` (exclusive); -1 when there is none before `limitBytes`.
    static long findNext(DiskFile file, long fromBytes, long limitBytes, long minOffset, long endOffset)
            throws IOException {
        var window = ByteBuffer.allocate(WINDOW_BYTES);
        long at = fromBytes;
        while (at + RecordBatch.HEADER_BYTES <= limitBytes) {
            window.clear().limit((int) Math.min(WINDOW_BYTES, limitBytes - at));
            file.readFully(window, at);
            window.flip();
            int last = window.limit() - RecordBatch.HEADER_BYTES;
            if (last < 0) return -1;
            for (int i = 0; i <= last; i++) {
                if (window.get(i + MAGIC_POSITION) != RecordBatch.MAGIC) continue;
                var batch = new RecordBatch(window, i);
                if (batch.baseOffset() < minOffset || batch.baseOffset() >= endOffset) continue;
                if (isValid(file, at + i, limitBytes, batch.baseOffset())) return at + i;
            }
            at += last + 1;
        }
        return -1;
    }

    private static boolean isValid(DiskFile file, long atBytes, long limitBytes, long baseOffset) throws IOException {
        var cursor = BatchCursor.contents(file, atBytes, limitBytes, baseOffset);
        return cursor.next() && cursor.crcMatches();
    }
}
