package io.millrace.wire.record;

import io.millrace.model.record.LogRecord;
import io.millrace.model.record.RecordBatch;
import io.millrace.model.record.RecordReader;
import java.util.function.Consumer;
import java.util.function.IntSupplier;
import org.apache.kafka.common.record.internal.CompressionType;

/// Reads the records of batches with kafka-clients' codecs: none, gzip, snappy, lz4, zstd.
public final class KafkaRecordReader implements RecordReader {

    /// Larger records are decompressed with the [LargeRecordLock].
    public static final int MAX_SMALL_RECORD_BYTES = 4 << 20;

    private final IntSupplier limit;

    /// @param maxDecompressedBytes the maximum decompressed size; larger batches are rejected
    public KafkaRecordReader(int maxDecompressedBytes) {
        this(() -> maxDecompressedBytes);
    }

    /// @param limit the maximum decompressed size; asked for each batch, on the thread that reads it
    public KafkaRecordReader(IntSupplier limit) {
        this.limit = limit;
    }

    @Override
    public void read(RecordBatch batch, Consumer<LogRecord> visitor) throws MalformedRecords {
        read(batch, true, visitor);
    }

    @Override
    public void readTimestamps(RecordBatch batch, Consumer<LogRecord> visitor) throws MalformedRecords {
        read(batch, false, visitor);
    }

    private void read(RecordBatch batch, boolean needsContent, Consumer<LogRecord> visitor) throws MalformedRecords {
        int maxBytes = limit.getAsInt();
        boolean hasLargeChunk = batch.codec() == CompressionType.SNAPPY.id
                && SnappyCodec.checkSizes(batch.bytes().position(RecordBatch.HEADER_BYTES), maxBytes)
                        > MAX_SMALL_RECORD_BYTES;
        if (hasLargeChunk) LargeRecordLock.run(() -> visitAll(batch, maxBytes, needsContent, visitor));
        else visitAll(batch, maxBytes, needsContent, visitor);
    }

    private static void visitAll(RecordBatch batch, int maxBytes, boolean needsContent, Consumer<LogRecord> visitor)
            throws MalformedRecords {
        try (var records = new LogRecordParser(batch, maxBytes)) {
            while (records.next()) {
                if (!needsContent) visitor.accept(records.withoutContent());
                else if (batch.isCompressed() && records.sizeBytes() > MAX_SMALL_RECORD_BYTES)
                    LargeRecordLock.run(() -> visitor.accept(records.record()));
                else visitor.accept(records.record());
            }
        }
    }
}
