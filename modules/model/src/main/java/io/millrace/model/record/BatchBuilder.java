package io.millrace.model.record;

import io.millrace.model.record.RecordReader.MalformedRecords;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/// Builds one uncompressed record batch: for records that brokers write themselves, and for tests.
public final class BatchBuilder {

    /// The size of the smallest possible record: length, attributes, two deltas, no key, no value, no headers.
    static final int MIN_RECORD_BYTES = 7;

    private final List<LogRecord> records = new ArrayList<>();
    private long producerId = RecordBatch.NO_PRODUCER_ID;
    private short producerEpoch = RecordBatch.NO_PRODUCER_EPOCH;
    private int baseSequence = RecordBatch.NO_SEQUENCE;
    private short attributes;
    private long baseOffset;
    private int leaderEpoch = -1;

    /// Adds a record. Its own offset is ignored; records get consecutive offsets.
    public BatchBuilder add(LogRecord record) {
        records.add(record);
        return this;
    }

    public BatchBuilder producer(long producerId, short producerEpoch, int baseSequence) {
        this.producerId = producerId;
        this.producerEpoch = producerEpoch;
        this.baseSequence = baseSequence;
        return this;
    }

    /// Makes the batch part of its producer's transaction.
    public BatchBuilder transactional() {
        attributes |= RecordBatch.TRANSACTIONAL_MASK;
        return this;
    }

    /// Makes the batch part of the transaction of a redrive.
    ///
    /// @param isAddressed whether it has [AddressedRecords]
    public BatchBuilder redriven(boolean isAddressed) {
        attributes |= RecordBatch.TRANSACTIONAL_MASK | RecordBatch.REDRIVEN_MASK;
        return isAddressed ? control() : this;
    }

    /// Makes the batch a control batch, which carries a transaction marker.
    BatchBuilder control() {
        attributes |= RecordBatch.TRANSACTIONAL_MASK | RecordBatch.CONTROL_MASK;
        return this;
    }

    /// Sets the offset of the first record, and the partition leader epoch.
    public BatchBuilder startingAt(long baseOffset, int leaderEpoch) {
        this.baseOffset = baseOffset;
        this.leaderEpoch = leaderEpoch;
        return this;
    }

    public boolean isEmpty() {
        return records.isEmpty();
    }

    /// The batch, in a new buffer.
    public ByteBuffer build() {
        return build(records);
    }

    /// The batch with compression. Its records are not copied into an uncompressed batch first.
    ///
    /// @return as [BatchCompressor#recompress]
    public Optional<ByteBuffer> compress(BatchCompressor compressor, int codec, int level) throws MalformedRecords {
        var placeholders = build(Collections.nCopies(records.size(), LogRecord.of(0, null, null)));
        var contents = records.iterator();
        return compressor.recompress(new RecordBatch(placeholders, 0), codec, level, _ -> contents.next());
    }

    /// The most bytes that the records take in a batch without compression.
    public long maxSizeBytes() {
        long bytes = 0;
        for (var record : records) bytes += maxSizeOf(record);
        return bytes;
    }

    private ByteBuffer build(List<LogRecord> records) {
        if (records.isEmpty()) throw new IllegalStateException("a batch needs at least one record");
        long baseTimestampMs = records.getFirst().timestampMs();
        long maxTimestampMs =
                records.stream().mapToLong(LogRecord::timestampMs).max().orElseThrow();

        int size = RecordBatch.HEADER_BYTES;
        for (int i = 0; i < records.size(); i++) {
            int bodyBytes = sizeOfBody(records.get(i), i, baseTimestampMs);
            size += Varint.sizeOf(bodyBytes) + bodyBytes;
        }
        var buffer = ByteBuffer.allocate(size);
        buffer.putLong(baseOffset).putInt(size - RecordBatch.PREFIX_BYTES).putInt(leaderEpoch);
        buffer.put(RecordBatch.MAGIC).putInt(0).putShort(attributes).putInt(records.size() - 1);
        buffer.putLong(baseTimestampMs)
                .putLong(maxTimestampMs)
                .putLong(producerId)
                .putShort(producerEpoch)
                .putInt(baseSequence);
        buffer.putInt(records.size());
        for (int i = 0; i < records.size(); i++) writeRecord(buffer, records.get(i), i, baseTimestampMs);
        buffer.flip();

        buffer.putInt(RecordBatch.CRC_OFFSET, new RecordBatch(buffer, 0).computeCrc());
        return buffer;
    }

    /// The most bytes that a record takes in a batch, whatever the other records are.
    public static int maxSizeOf(LogRecord record) {
        return sizeOf(record, Integer.MAX_VALUE, record.timestampMs() - Long.MAX_VALUE);
    }

    /// The bytes that a record takes at this index of a batch whose first record has this timestamp.
    public static int sizeOf(LogRecord record, int index, long baseTimestampMs) {
        int bodyBytes = sizeOfBody(record, index, baseTimestampMs);
        return Varint.sizeOf(bodyBytes) + bodyBytes;
    }

    private static int sizeOfBody(LogRecord record, int offsetDelta, long baseTimestampMs) {
        int size = 1 + Varint.sizeOf(record.timestampMs() - baseTimestampMs) + Varint.sizeOf(offsetDelta);
        size += sizeOfBytes(record.key()) + sizeOfBytes(record.value());
        size += Varint.sizeOf(record.headers().size());
        size += EncodedHeaders.encoded(record.headers()).remaining();
        for (var header : EncodedHeaders.unencoded(record.headers())) size += sizeOfHeader(header);
        return size;
    }

    private static void writeRecord(ByteBuffer buffer, LogRecord record, int offsetDelta, long baseTimestampMs) {
        Varint.write(buffer, sizeOfBody(record, offsetDelta, baseTimestampMs));
        buffer.put((byte) 0);
        Varint.write(buffer, record.timestampMs() - baseTimestampMs);
        Varint.write(buffer, offsetDelta);
        writeBytes(buffer, record.key());
        writeBytes(buffer, record.value());
        Varint.write(buffer, record.headers().size());
        buffer.put(EncodedHeaders.encoded(record.headers()));
        for (var header : EncodedHeaders.unencoded(record.headers())) writeHeader(buffer, header);
    }

    static int sizeOfHeader(LogRecord.Header header) {
        return sizeOfBytes(utf8(header.key())) + sizeOfBytes(header.value());
    }

    static void writeHeader(ByteBuffer buffer, LogRecord.Header header) {
        writeBytes(buffer, utf8(header.key()));
        writeBytes(buffer, header.value());
    }

    private static int sizeOfBytes(@Nullable ByteBuffer bytes) {
        return bytes == null ? Varint.sizeOf(-1) : Varint.sizeOf(bytes.remaining()) + bytes.remaining();
    }

    private static void writeBytes(ByteBuffer buffer, @Nullable ByteBuffer bytes) {
        if (bytes == null) {
            Varint.write(buffer, -1);
        } else {
            Varint.write(buffer, bytes.remaining());
            buffer.put(bytes.duplicate());
        }
    }

    private static ByteBuffer utf8(String text) {
        return ByteBuffer.wrap(text.getBytes(StandardCharsets.UTF_8));
    }
}
