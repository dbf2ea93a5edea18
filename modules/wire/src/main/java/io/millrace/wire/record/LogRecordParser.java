package io.millrace.wire.record;

import io.millrace.model.record.EncodedHeaders;
import io.millrace.model.record.LogRecord;
import io.millrace.model.record.RecordBatch;
import io.millrace.model.record.RecordReader.MalformedRecords;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.util.List;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.record.internal.CompressionType;
import org.apache.kafka.common.utils.internals.BufferSupplier;
import org.apache.kafka.common.utils.internals.ByteUtils;
import org.jspecify.annotations.Nullable;
import org.xerial.snappy.SnappyError;

/// Parses the records of a batch for [KafkaRecordReader]. A record takes little more memory than its bytes,
/// whereas Kafka's iterator creates objects for all headers. After each [#next], either [#record] or
/// [#withoutContent] must be called once.
final class LogRecordParser implements AutoCloseable {

    /// The attributes, and the deltas of timestamp and offset.
    private static final int MAX_PREFIX_BYTES = 1 + 10 + 5;

    private final RecordBatch batch;
    private final int maxBytes;
    private final ByteBuffer stored;
    private final long baseTimestampMs;

    /// Null if the batch is not compressed.
    private final @Nullable InputStream decompressed;

    private int recordsLeft;
    private int sizeBytes;
    private long totalBytes;

    /// @param maxBytes the most bytes of all records
    LogRecordParser(RecordBatch batch, int maxBytes) throws MalformedRecords {
        this.batch = batch;
        this.maxBytes = maxBytes;
        try {
            this.recordsLeft = batch.recordCount();
            if (recordsLeft < 0) throw new IllegalArgumentException("it claims " + recordsLeft + " records");
            this.baseTimestampMs = batch.baseTimestampMs();
            this.stored = batch.bytes().position(RecordBatch.HEADER_BYTES).slice();
            this.decompressed = batch.isCompressed() && recordsLeft > 0
                    ? Compression.of(CompressionType.forId(batch.codec()))
                            .build()
                            .wrapForInput(stored, RecordBatch.MAGIC, BufferSupplier.NO_CACHING)
                    : null;
        } catch (RuntimeException | SnappyError e) {
            throw malformed(batch, e);
        }
    }

    /// Reads the size of the next record. False after the last record.
    boolean next() throws MalformedRecords {
        if (recordsLeft == 0) return false;
        recordsLeft--;
        try {
            sizeBytes = decompressed == null ? ByteUtils.readVarint(stored) : ByteUtils.readVarint(decompressed);
            if (sizeBytes < 0) throw new IllegalArgumentException("a record claims " + sizeBytes + " bytes");
            totalBytes += ByteUtils.sizeOfVarint(sizeBytes) + (long) sizeBytes;
            if (totalBytes > maxBytes)
                throw new IllegalArgumentException("decompresses to more than " + maxBytes + " bytes");
            return true;
        } catch (IOException | RuntimeException | SnappyError e) {
            throw malformed(batch, e);
        }
    }

    int sizeBytes() {
        return sizeBytes;
    }

    LogRecord record() throws MalformedRecords {
        return parse(true);
    }

    /// The record with only its offset and timestamp.
    LogRecord withoutContent() throws MalformedRecords {
        return parse(false);
    }

    private LogRecord parse(boolean needsContent) throws MalformedRecords {
        try {
            var in = take(needsContent ? sizeBytes : Math.min(sizeBytes, MAX_PREFIX_BYTES));
            if (recordsLeft == 0 && (decompressed == null ? stored.hasRemaining() : decompressed.read() >= 0))
                throw new IllegalArgumentException("it has bytes after its last record");
            in.get();
            long createTimeMs = baseTimestampMs + ByteUtils.readVarlong(in);
            long timestampMs = batch.isLogAppendTime() ? batch.maxTimestampMs() : createTimeMs;
            long offset = batch.baseOffset() + ByteUtils.readVarint(in);
            if (!needsContent) return new LogRecord(offset, timestampMs, null, null, List.of());
            var key = EncodedHeaders.readField(in);
            var value = EncodedHeaders.readField(in);
            return new LogRecord(offset, timestampMs, key, value, EncodedHeaders.read(in, ByteUtils.readVarint(in)));
        } catch (IOException | RuntimeException | SnappyError e) {
            throw malformed(batch, e);
        }
    }

    /// Returns the first bytes of the record, and skips the rest.
    private ByteBuffer take(int length) throws IOException {
        if (decompressed == null) {
            var bytes = stored.slice(stored.position(), length);
            stored.position(stored.position() + sizeBytes);
            return bytes;
        }
        var bytes = new byte[length];
        if (decompressed.readNBytes(bytes, 0, length) < length) throw new EOFException("a record ends early");
        decompressed.skipNBytes(sizeBytes - length);
        return ByteBuffer.wrap(bytes);
    }

    private static MalformedRecords malformed(RecordBatch batch, Throwable cause) {
        return new MalformedRecords("batch at offset " + batch.baseOffset() + ": " + cause.getMessage(), cause);
    }

    @Override
    public void close() throws MalformedRecords {
        try {
            if (decompressed != null) decompressed.close();
        } catch (IOException e) {
            throw malformed(batch, e);
        }
    }
}
