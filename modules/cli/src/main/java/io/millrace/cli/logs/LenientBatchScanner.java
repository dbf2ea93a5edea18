package io.millrace.cli.logs;

import java.io.IOException;
import java.nio.ByteBuffer;
import org.apache.kafka.common.record.internal.DefaultRecordBatch;
import org.apache.kafka.common.record.internal.FileLogInputStream.FileChannelRecordBatch;
import org.apache.kafka.common.record.internal.FileRecords;
import org.apache.kafka.common.record.internal.LegacyRecord;
import org.apache.kafka.common.record.internal.RecordBatch;
import org.apache.kafka.common.record.internal.Records;

/// Scans a file for batches, including damaged ones, for `log dump`. It ignores offsets. Bytes that are not a
/// batch are skipped up to the next batch with a valid checksum.
final class LenientBatchScanner {

    /// Receives the contents of the file in order. Each method returns whether to continue.
    interface Listener {

        /// A batch, whose checksum may be wrong.
        boolean onBatch(FileChannelRecordBatch batch, boolean isValid) throws IOException;

        /// Bytes that are not a batch.
        boolean onInvalidBytes(long fromBytes, long toBytes) throws IOException;
    }

    private static final int HEADER_BYTES = DefaultRecordBatch.RECORD_BATCH_OVERHEAD;
    private static final int LEGACY_HEADER_BYTES = Records.LOG_OVERHEAD + LegacyRecord.RECORD_OVERHEAD_V0;
    private static final int WINDOW_BYTES = 256 << 10;
    private static final long NONE = -1;

    private final FileRecords file;
    private final long size;
    private final Listener listener;

    LenientBatchScanner(FileRecords file, Listener listener) {
        this.file = file;
        this.size = file.sizeInBytes();
        this.listener = listener;
    }

    void run() throws IOException {
        long position = 0;
        boolean continues = true;
        while (continues && position < size) {
            long end = claimedEnd(position);
            if (end == NONE) {
                long next = nextValidBatch(position + 1);
                continues = listener.onInvalidBytes(position, next);
                position = next;
                continue;
            }
            var batch = file.batchesFrom((int) position).iterator().next();
            boolean isValid = isValid(batch);
            continues = listener.onBatch(batch, isValid);
            // The length of a damaged batch may be wrong: use it only if another batch starts there.
            position = isValid || end == size || claimedEnd(end) != NONE ? end : nextValidBatch(position + 1);
        }
    }

    static boolean isValid(FileChannelRecordBatch batch) {
        try {
            batch.ensureValid();
            return true;
        } catch (RuntimeException _) {
            return false;
        }
    }

    /// The end of the batch at `position`; [#NONE] if the bytes there do not look like one. Message formats 0
    /// and 1 need a valid checksum as well, because zeros look like format 0.
    private long claimedEnd(long position) throws IOException {
        long left = size - position;
        if (left < LEGACY_HEADER_BYTES) return NONE;
        var header = ByteBuffer.allocate((int) Math.min(HEADER_BYTES, left));
        read(header, position);
        return header.limit() < LEGACY_HEADER_BYTES ? NONE : claimedEnd(header, 0, position);
    }

    private long claimedEnd(ByteBuffer bytes, int index, long position) {
        byte magic = bytes.get(index + Records.MAGIC_OFFSET);
        boolean isLegacy = magic == RecordBatch.MAGIC_VALUE_V0 || magic == RecordBatch.MAGIC_VALUE_V1;
        if (!isLegacy && magic != RecordBatch.MAGIC_VALUE_V2) return NONE;
        long length = Records.LOG_OVERHEAD + (long) bytes.getInt(index + Records.SIZE_OFFSET);
        if (length < (isLegacy ? LEGACY_HEADER_BYTES : HEADER_BYTES) || length > size - position) return NONE;
        if (isLegacy && !isValidAt(position)) return NONE;
        return position + length;
    }

    private boolean isValidAt(long position) {
        return isValid(file.batchesFrom((int) position).iterator().next());
    }

    /// The position of the next valid batch, at `fromBytes` or later; the end of the file if there is none.
    private long nextValidBatch(long fromBytes) throws IOException {
        var window = ByteBuffer.allocate(WINDOW_BYTES);
        long from = fromBytes;
        while (from + HEADER_BYTES <= size) {
            window.clear().limit((int) Math.min(WINDOW_BYTES, size - from));
            read(window, from);
            int until = window.limit() - HEADER_BYTES;
            if (until < 0) break;
            for (int i = 0; i <= until; i++) {
                if (!BatchCandidate.mayBeginAt(window, i)) continue;
                if (claimedEnd(window, i, from + i) != NONE && isValidAt(from + i)) return from + i;
            }
            from += until + 1;
        }
        return size;
    }

    private void read(ByteBuffer buffer, long position) throws IOException {
        while (buffer.hasRemaining()) {
            if (file.channel().read(buffer, position + buffer.position()) < 0) break;
        }
        buffer.flip();
    }
}
