package io.millrace.wire;

import io.millrace.model.record.LogRecord;
import io.millrace.model.record.RecordBatch;
import io.millrace.model.record.RecordReader;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Consumer;
import java.util.function.IntSupplier;
import org.apache.kafka.common.record.internal.CompressionType;

/// Reads the records of batches with kafka-clients' codecs: none, gzip, snappy, lz4, zstd.
public final class KafkaRecordReader implements RecordReader {

    /// A process reads larger records on one thread at a time. A small batch can have a record of 64 MiB, and file
    /// threads that read such records at the same time would exhaust the heap.
    public static final int MAX_SMALL_RECORD_BYTES = 4 << 20;

    private static final ReentrantLock LARGE_RECORDS = new ReentrantLock();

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
        if (hasLargeChunk) LARGE_RECORDS.lock();
        try (var records = new LogRecordParser(batch, maxBytes)) {
            while (records.next()) {
                if (!needsContent) visitor.accept(records.withoutContent());
                else if (batch.isCompressed() && records.sizeBytes() > MAX_SMALL_RECORD_BYTES)
                    visitLarge(records, visitor);
                else visitor.accept(records.record());
            }
        } finally {
            if (hasLargeChunk) LARGE_RECORDS.unlock();
        }
    }

    private static void visitLarge(LogRecordParser records, Consumer<LogRecord> visitor) throws MalformedRecords {
        LARGE_RECORDS.lock();
        try {
            visitor.accept(records.record());
        } finally {
            LARGE_RECORDS.unlock();
        }
    }
}
