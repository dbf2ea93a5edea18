package io.millrace.wire;

import io.millrace.model.record.LogRecord;
import io.millrace.model.record.RecordBatch;
import io.millrace.model.record.RecordReader;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Consumer;
import java.util.function.IntSupplier;
import org.apache.kafka.common.header.Header;
import org.apache.kafka.common.record.internal.CompressionType;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.Record;
import org.apache.kafka.common.utils.internals.BufferSupplier;
import org.apache.kafka.common.utils.internals.CloseableIterator;
import org.xerial.snappy.SnappyError;

/// Reads the records of batches with kafka-clients' codecs: none, gzip, snappy, lz4, zstd.
public final class KafkaRecordReader implements RecordReader {

    /// A process reads larger records on one thread at a time. A small batch can have a record of 64 MiB, and file
    /// threads that read such records at the same time would exhaust the heap.
    private static final int MAX_SMALL_RECORD_BYTES = 4 << 20;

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
        int maxDecompressedBytes = limit.getAsInt();
        if (!batch.isCompressed() || maxDecompressedBytes <= MAX_SMALL_RECORD_BYTES) {
            read(batch, maxDecompressedBytes, maxDecompressedBytes, visitor);
            return;
        }
        var once = new VisitorOfNewRecords(visitor);
        try {
            read(batch, MAX_SMALL_RECORD_BYTES, maxDecompressedBytes, once);
        } catch (MalformedRecords _) { // Kafka's iterator fails in the same way for a large record
            once.restart();
            LARGE_RECORDS.lock();
            try {
                read(batch, maxDecompressedBytes, maxDecompressedBytes, once);
            } finally {
                LARGE_RECORDS.unlock();
            }
        }
    }

    /// Passes on each record of a batch once, although the batch is read twice.
    private static final class VisitorOfNewRecords implements Consumer<LogRecord> {

        private final Consumer<LogRecord> visitor;
        private int seen;
        private int passed;

        VisitorOfNewRecords(Consumer<LogRecord> visitor) {
            this.visitor = visitor;
        }

        void restart() {
            seen = 0;
        }

        @Override
        public void accept(LogRecord record) {
            if (++seen <= passed) return;
            passed++;
            visitor.accept(record);
        }
    }

    private static void read(RecordBatch batch, int maxRecordBytes, int maxBatchBytes, Consumer<LogRecord> visitor)
            throws MalformedRecords {
        long decompressedBytes = 0;
        try (var records = open(batch, maxRecordBytes)) {
            while (hasNext(records, batch)) {
                var record = next(records, batch);
                decompressedBytes += record.sizeInBytes();
                if (decompressedBytes > maxBatchBytes) {
                    var message = "decompresses to more than " + maxBatchBytes + " bytes";
                    throw malformed(batch, new IllegalArgumentException(message));
                }
                visitor.accept(fromKafka(record));
            }
        }
    }

    private static CloseableIterator<Record> open(RecordBatch batch, int maxDecompressedBytes) throws MalformedRecords {
        if (batch.codec() == CompressionType.SNAPPY.id)
            SnappyCodec.checkSizes(batch.bytes().position(RecordBatch.HEADER_BYTES), maxDecompressedBytes);
        try {
            var kafkaBatch = MemoryRecords.readableRecords(batch.bytes()).firstBatch();
            if (kafkaBatch == null) throw new IllegalArgumentException("too few bytes");
            return kafkaBatch.streamingIterator(BufferSupplier.NO_CACHING, maxDecompressedBytes);
        } catch (RuntimeException | SnappyError e) {
            throw malformed(batch, e);
        }
    }

    private static boolean hasNext(CloseableIterator<Record> records, RecordBatch batch) throws MalformedRecords {
        try {
            return records.hasNext();
        } catch (RuntimeException | SnappyError e) {
            throw malformed(batch, e);
        }
    }

    private static Record next(CloseableIterator<Record> records, RecordBatch batch) throws MalformedRecords {
        try {
            return records.next();
        } catch (RuntimeException | SnappyError e) {
            throw malformed(batch, e);
        }
    }

    private static MalformedRecords malformed(RecordBatch batch, Throwable cause) {
        return new MalformedRecords("batch at offset " + batch.baseOffset() + ": " + cause.getMessage(), cause);
    }

    private static LogRecord fromKafka(Record record) {
        var headers = record.headers();
        return new LogRecord(
                record.offset(),
                record.timestamp(),
                record.hasKey() ? record.key() : null,
                record.hasValue() ? record.value() : null,
                headers.length == 0 ? List.of() : fromKafka(headers));
    }

    private static List<LogRecord.Header> fromKafka(Header[] headers) {
        var converted = new ArrayList<LogRecord.Header>(headers.length);
        for (var header : headers) {
            var value = header.value();
            converted.add(new LogRecord.Header(header.key(), value == null ? null : ByteBuffer.wrap(value)));
        }
        return converted;
    }
}
