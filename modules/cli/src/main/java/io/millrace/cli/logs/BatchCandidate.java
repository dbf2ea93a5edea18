package io.millrace.cli.logs;

import java.nio.ByteBuffer;
import org.apache.kafka.common.record.internal.DefaultRecordBatch;
import org.apache.kafka.common.record.internal.RecordBatch;
import org.apache.kafka.common.record.internal.Records;

/// Tests cheaply whether bytes may be the header of a batch, when a scan looks for the next batch after damage.
/// Only a plausible header is worth reading the whole batch and computing its checksum.
final class BatchCandidate {

    /// Larger batches are not searched for after damage.
    static final int MAX_BYTES = 16 << 20;

    private static final int LAST_OFFSET_DELTA_AT = 23;
    private static final int COUNT_AT = 57;

    private BatchCandidate() {}

    /// Whether a batch may start at `index`. `bytes` must contain a complete header there.
    static boolean mayBeginAt(ByteBuffer bytes, int index) {
        if (bytes.get(index + Records.MAGIC_OFFSET) != RecordBatch.MAGIC_VALUE_V2) return false;
        long length = Records.LOG_OVERHEAD + (long) bytes.getInt(index + Records.SIZE_OFFSET);
        int count = bytes.getInt(index + COUNT_AT);
        return length >= DefaultRecordBatch.RECORD_BATCH_OVERHEAD
                && length <= MAX_BYTES
                && bytes.getLong(index) >= 0
                && bytes.getInt(index + LAST_OFFSET_DELTA_AT) >= 0
                && count >= 0
                && count <= length;
    }
}
