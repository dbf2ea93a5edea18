package io.millrace.wire.record;

import io.millrace.model.record.EncodedHeaders;
import io.millrace.model.record.LogRecord;
import io.millrace.model.record.RecordBatch;
import java.io.DataOutputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.errors.RecordBatchTooLargeException;
import org.apache.kafka.common.record.TimestampType;
import org.apache.kafka.common.record.internal.DefaultRecordBatch;
import org.apache.kafka.common.utils.internals.ByteBufferOutputStream;
import org.apache.kafka.common.utils.internals.ByteUtils;
import org.jspecify.annotations.Nullable;

/// Compresses records into a batch as they come. Kafka's builder needs an object for each header of a record; this
/// writer takes memory only for the compressed bytes.
final class BatchWriter implements AutoCloseable {

    private static final int MIN_BUFFER_BYTES = 512;
    private static final int NO_TIMESTAMP = -1;
    private static final int NO_LEADER_EPOCH = -1;

    private final RecordBatch original;
    private final Compression compression;
    private final long deleteHorizonMs;
    private final ByteBufferOutputStream buffer;
    private final DataOutputStream out;
    private final byte[] piece = new byte[2 << 10];
    private long baseTimestampMs;
    private long maxTimestampMs = NO_TIMESTAMP;
    private int lastOffsetDelta = -1;
    private int count;
    private long maxBytes = Long.MAX_VALUE;
    private boolean isClosed;

    /// @param original        the batch whose producer the new batch has
    /// @param deleteHorizonMs or [BatchFilter#NO_DELETE_HORIZON]
    BatchWriter(RecordBatch original, Compression compression, long deleteHorizonMs) {
        this.original = original;
        this.compression = compression;
        this.deleteHorizonMs = deleteHorizonMs;
        this.buffer = new ByteBufferOutputStream(Math.clamp(original.sizeBytes(), MIN_BUFFER_BYTES, 1 << 20));
        buffer.position(RecordBatch.HEADER_BYTES);
        this.out = new DataOutputStream(compression.wrapForOutput(buffer, RecordBatch.MAGIC));
    }

    /// Makes [#add] throw a [RecordBatchTooLargeException] as soon as the batch has more bytes.
    void limitTo(long bytes) {
        maxBytes = bytes;
    }

    /// Adds a record with the next offset.
    void add(LogRecord record) {
        add(count, record);
    }

    /// @throws IllegalArgumentException if the offset does not rise, or the timestamp is invalid
    void add(int offsetDelta, LogRecord record) {
        long timestampMs = record.timestampMs();
        if (offsetDelta <= lastOffsetDelta) throw new IllegalArgumentException("the offsets of records do not rise");
        if (timestampMs < NO_TIMESTAMP) throw new IllegalArgumentException("a record has the timestamp " + timestampMs);
        if (count++ == 0) baseTimestampMs = hasDeleteHorizon() ? deleteHorizonMs : timestampMs;
        maxTimestampMs = Math.max(maxTimestampMs, timestampMs);
        lastOffsetDelta = offsetDelta;
        try {
            write(offsetDelta, timestampMs - baseTimestampMs, record);
        } catch (IOException e) {
            throw new KafkaException("a record cannot be compressed", e);
        }
    }

    private boolean hasDeleteHorizon() {
        return deleteHorizonMs >= 0;
    }

    private void write(int offsetDelta, long timestampDelta, LogRecord record) throws IOException {
        var headers = record.headers();
        var encoded = EncodedHeaders.encoded(headers);
        int size = 1 + ByteUtils.sizeOfVarlong(timestampDelta) + ByteUtils.sizeOfVarint(offsetDelta);
        size += sizeOf(record.key()) + sizeOf(record.value());
        size += ByteUtils.sizeOfVarint(headers.size()) + encoded.remaining();
        for (var header : EncodedHeaders.unencoded(headers)) size += sizeOf(nameOf(header)) + sizeOf(header.value());
        ByteUtils.writeVarint(size, out);
        out.write(0);
        checkSize();
        ByteUtils.writeVarlong(timestampDelta, out);
        ByteUtils.writeVarint(offsetDelta, out);
        writeField(record.key());
        writeField(record.value());
        ByteUtils.writeVarint(headers.size(), out);
        writeBytes(encoded);
        for (var header : EncodedHeaders.unencoded(headers)) {
            writeField(nameOf(header));
            writeField(header.value());
        }
    }

    private static ByteBuffer nameOf(LogRecord.Header header) {
        return ByteBuffer.wrap(header.key().getBytes(StandardCharsets.UTF_8));
    }

    private static int sizeOf(@Nullable ByteBuffer field) {
        return field == null ? 1 : ByteUtils.sizeOfVarint(field.remaining()) + field.remaining();
    }

    private void writeField(@Nullable ByteBuffer field) throws IOException {
        ByteUtils.writeVarint(field == null ? -1 : field.remaining(), out);
        if (field != null) writeBytes(field);
    }

    private void writeBytes(ByteBuffer bytes) throws IOException {
        for (int position = bytes.position(); position < bytes.limit(); position += piece.length) {
            int length = Math.min(piece.length, bytes.limit() - position);
            bytes.get(position, piece, 0, length);
            out.write(piece, 0, length);
            checkSize();
        }
    }

    private void checkSize() {
        if (buffer.position() > maxBytes) throw new RecordBatchTooLargeException("more than " + maxBytes + " bytes");
    }

    /// The batch as a producer would send it.
    ByteBuffer buildNew() {
        return build(0, lastOffsetDelta, false, NO_LEADER_EPOCH);
    }

    /// The batch that takes the place of the original batch in its log.
    ByteBuffer buildReplacement() {
        int lastDelta = (int) (original.lastOffset() - original.baseOffset());
        return build(original.baseOffset(), lastDelta, original.isLogAppendTime(), original.partitionLeaderEpoch());
    }

    private ByteBuffer build(long baseOffset, int lastDelta, boolean isLogAppendTime, int leaderEpoch) {
        close();
        var bytes = buffer.buffer().flip();
        DefaultRecordBatch.writeHeader(
                bytes.duplicate(),
                baseOffset,
                lastDelta,
                bytes.remaining(),
                RecordBatch.MAGIC,
                compression.type(),
                isLogAppendTime ? TimestampType.LOG_APPEND_TIME : TimestampType.CREATE_TIME,
                baseTimestampMs,
                isLogAppendTime ? original.maxTimestampMs() : maxTimestampMs,
                original.producerId(),
                original.producerEpoch(),
                original.baseSequence(),
                original.isTransactional(),
                original.isMarker(),
                hasDeleteHorizon(),
                leaderEpoch,
                count);
        new RecordBatch(bytes, 0).copyRedriveFlags(original);
        return bytes.slice();
    }

    /// Frees the compressor.
    @Override
    public void close() {
        if (isClosed) return;
        isClosed = true;
        try {
            out.close();
        } catch (IOException e) {
            throw new KafkaException("a batch cannot be compressed", e);
        }
    }
}
