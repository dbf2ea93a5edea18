package io.millrace.model.record;

import java.nio.ByteBuffer;
import java.util.BitSet;

/// Which records of a batch match a filter. Found by [RecordSelector].
public sealed interface Selection {

    /// No record, or every record that is in the batch.
    enum Whole implements Selection {
        NONE,
        ALL
    }

    /// Some of the records of a compressed batch, too large to be copied. A [BatchFilter] can take them out.
    ///
    /// @param kept their indexes in the batch
    record Uncopied(BitSet kept) implements Selection {}

    /// Some of the records, as the bytes of an uncompressed batch.
    final class Part implements Selection {

        private final ByteBuffer bytes;
        private final int recordCount;
        private final int lastOffsetDelta;
        private final long baseTimestampMs;

        /// @param bytes           the header, which [#complete] writes, and the records up to its limit
        /// @param lastOffsetDelta that of the last record
        /// @param baseTimestampMs to which the timestamps of the records refer
        Part(ByteBuffer bytes, int recordCount, int lastOffsetDelta, long baseTimestampMs) {
            this.bytes = bytes;
            this.recordCount = recordCount;
            this.lastOffsetDelta = lastOffsetDelta;
            this.baseTimestampMs = baseTimestampMs;
        }

        /// The memory that it takes.
        public int sizeBytes() {
            return bytes.capacity();
        }

        /// Writes the header of the new batch. It has the offsets, timestamps, producer and sequence of `source`,
        /// and ends with its own last record.
        ///
        /// @param source the batch that the records are from, in its final state
        public RecordBatch complete(RecordBatch source) {
            bytes.put(0, source.buffer(), source.start(), RecordBatch.HEADER_BYTES);
            bytes.putInt(RecordBatch.LENGTH_OFFSET, bytes.limit() - RecordBatch.PREFIX_BYTES)
                    .putShort(RecordBatch.ATTRIBUTES_OFFSET, (short) (source.attributes() & ~RecordBatch.CODEC_MASK))
                    .putInt(RecordBatch.LAST_OFFSET_DELTA_OFFSET, lastOffsetDelta)
                    .putLong(RecordBatch.BASE_TIMESTAMP_OFFSET, baseTimestampMs)
                    .putInt(RecordBatch.RECORD_COUNT_OFFSET, recordCount);
            var batch = new RecordBatch(bytes, 0);
            bytes.putInt(RecordBatch.CRC_OFFSET, batch.computeCrc());
            return batch;
        }
    }
}
