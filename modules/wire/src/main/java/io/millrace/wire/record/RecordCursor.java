package io.millrace.wire.record;

import io.millrace.model.record.RecordReader.MalformedRecords;
import java.io.IOException;
import java.io.InputStream;
import java.io.PushbackInputStream;
import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.util.function.ToLongFunction;
import org.apache.kafka.common.InvalidRecordException;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.record.TimestampType;
import org.apache.kafka.common.record.internal.CompressionType;
import org.apache.kafka.common.record.internal.DefaultRecord;
import org.apache.kafka.common.record.internal.DefaultRecordBatch;
import org.apache.kafka.common.record.internal.Record;
import org.apache.kafka.common.record.internal.RecordBatch;
import org.apache.kafka.common.utils.internals.BufferSupplier;
import org.apache.kafka.common.utils.internals.ByteUtils;
import org.jspecify.annotations.Nullable;

/// Goes through the records of a batch, and tells the offset and size of each before it takes memory for it.
/// Kafka's iterators either allocate every record or none. One thread at a time may use it.
///
/// Like these iterators, it throws a `KafkaException` if the records are malformed.
public final class RecordCursor implements AutoCloseable {

    /// The length, the attributes, the deltas of timestamp and offset, and the length of the key.
    private static final int MAX_PREFIX_BYTES = 5 + 1 + 10 + 5 + 5;

    private final DefaultRecordBatch batch;
    private final PushbackInputStream input;
    private final byte[] prefix = new byte[MAX_PREFIX_BYTES];
    private int recordsLeft;
    private long offset;
    private int sizeBytes;
    private int prefixBytes;
    private boolean hasKey;

    /// The current record; null while it is still in `input`.
    private @Nullable ByteBuffer bytes;

    public RecordCursor(RecordBatch records) {
        if (!(records instanceof DefaultRecordBatch current))
            throw new InvalidRecordException("a batch has the format " + records.magic());
        this.batch = current;
        this.recordsLeft = current.countOrNull();
        InputStream decompressed = current.recordInputStream(BufferSupplier.NO_CACHING);
        this.input = new PushbackInputStream(decompressed, MAX_PREFIX_BYTES);
    }

    /// The heap that the decompressor of a batch takes at once, unless that is always little. Some clients
    /// compress a whole batch as one chunk of snappy.
    public static long bufferBytes(RecordBatch batch) {
        if (batch.compressionType() != CompressionType.SNAPPY) return 0;
        var copy = ByteBuffer.allocate(batch.sizeInBytes());
        batch.writeTo(copy);
        try {
            return SnappyCodec.checkSizes(
                    copy.flip().position(DefaultRecordBatch.RECORD_BATCH_OVERHEAD), Integer.MAX_VALUE);
        } catch (MalformedRecords e) {
            throw new InvalidRecordException("the batch at offset " + batch.baseOffset() + " is malformed", e);
        }
    }

    /// Moves to the next record, and skips the bytes of the current record. False after the last record.
    public boolean next() {
        if (recordsLeft <= 0) return false;
        recordsLeft--;
        try {
            if (bytes == null) input.skipNBytes(sizeBytes);
            bytes = null;
            int length = input.readNBytes(prefix, 0, prefix.length);
            input.unread(prefix, 0, length);
            parsePrefix(ByteBuffer.wrap(prefix, 0, length));
            return true;
        } catch (IOException | BufferUnderflowException | IllegalArgumentException | ArithmeticException e) {
            throw malformed(e);
        }
    }

    private void parsePrefix(ByteBuffer fields) {
        sizeBytes = Math.addExact(ByteUtils.readVarint(fields), fields.position());
        fields.get();
        var _ = ByteUtils.readVarlong(fields);
        offset = batch.baseOffset() + ByteUtils.readVarint(fields);
        prefixBytes = fields.position();
        if (sizeBytes < prefixBytes) throw new IllegalArgumentException("a record has " + sizeBytes + " bytes");
        hasKey = ByteUtils.readVarint(fields) >= 0;
    }

    /// Whether the record has a key, perhaps an empty one.
    public boolean hasKey() {
        return hasKey;
    }

    public long offset() {
        return offset;
    }

    /// The size of the record, decompressed.
    public int sizeBytes() {
        return sizeBytes;
    }

    /// Reads the record, and passes its bytes from the length of its key on to a function.
    public long applyToContent(ToLongFunction<ByteBuffer> function) {
        try {
            return function.applyAsLong(bytes().position(prefixBytes));
        } catch (BufferUnderflowException | IllegalArgumentException | IndexOutOfBoundsException e) {
            throw malformed(e);
        }
    }

    /// Reads and parses the record.
    public Record record() {
        Long appendTimeMs = batch.timestampType() == TimestampType.LOG_APPEND_TIME ? batch.maxTimestamp() : null;
        return DefaultRecord.readFrom(
                bytes(), batch.baseOffset(), batch.baseTimestamp(), batch.baseSequence(), appendTimeMs);
    }

    private ByteBuffer bytes() {
        var read = bytes;
        if (read == null) {
            read = ByteBuffer.allocate(sizeBytes);
            try {
                if (input.readNBytes(read.array(), 0, sizeBytes) < sizeBytes) throw new IOException("it ends early");
            } catch (IOException e) {
                throw malformed(e);
            }
            bytes = read;
        }
        return read.duplicate();
    }

    private KafkaException malformed(Exception cause) {
        return new InvalidRecordException(
                "a record of the batch at offset " + batch.baseOffset() + " is malformed", cause);
    }

    @Override
    public void close() {
        try {
            input.close();
        } catch (IOException e) {
            throw malformed(e);
        }
    }
}
