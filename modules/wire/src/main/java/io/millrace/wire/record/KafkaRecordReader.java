package io.millrace.wire.record;

import io.millrace.model.metrics.MemoryAccount;
import io.millrace.model.metrics.Reservation;
import io.millrace.model.record.LogRecord;
import io.millrace.model.record.RecordBatch;
import io.millrace.model.record.RecordReader;
import java.util.function.Consumer;
import java.util.function.IntSupplier;
import org.apache.kafka.common.record.internal.CompressionType;

/// Reads the records of batches with kafka-clients' codecs: none, gzip, snappy, lz4, zstd.
public final class KafkaRecordReader implements RecordReader {

    /// A larger record is decompressed only with a reservation. Event loops leave such records to file threads.
    public static final int MAX_SMALL_RECORD_BYTES = 4 << 20;

    private final IntSupplier limit;
    private final MemoryAccount memory;

    /// A reader whose caller provides for the memory.
    ///
    /// @param maxDecompressedBytes the maximum decompressed size; larger batches are rejected
    public KafkaRecordReader(int maxDecompressedBytes) {
        this(() -> maxDecompressedBytes, MemoryAccount.UNLIMITED);
    }

    /// A reader that waits for the memory of each large record, and throws a `NoMemoryException` if it does not
    /// come.
    ///
    /// @param limit the maximum decompressed size; asked for each batch, on the thread that reads it
    public KafkaRecordReader(IntSupplier limit, MemoryAccount memory) {
        this.memory = memory;
        this.limit = limit;
    }

    @Override
    public void read(RecordBatch batch, Consumer<LogRecord> visitor) throws MalformedRecords {
        var _ = read(batch, true, Long.MAX_VALUE, visitor);
    }

    @Override
    public boolean readUpTo(RecordBatch batch, long maxRecordBytes, Consumer<LogRecord> visitor)
            throws MalformedRecords {
        return read(batch, true, maxRecordBytes, visitor);
    }

    @Override
    public void readTimestamps(RecordBatch batch, Consumer<LogRecord> visitor) throws MalformedRecords {
        var _ = read(batch, false, Long.MAX_VALUE, visitor);
    }

    private boolean read(RecordBatch batch, boolean needsContent, long maxRecordBytes, Consumer<LogRecord> visitor)
            throws MalformedRecords {
        int maxBytes = limit.getAsInt();
        long chunkBytes = batch.codec() == CompressionType.SNAPPY.id
                ? SnappyCodec.checkSizes(batch.bytes().position(RecordBatch.HEADER_BYTES), maxBytes)
                : 0;
        try (var reservation = memory.newReservation(MemoryAccount.Purpose.REQUEST)) {
            // a record may be as large as the chunk, and its memory must not be waited for while the chunk is held
            boolean hasLargeChunk = chunkBytes > MAX_SMALL_RECORD_BYTES;
            if (hasLargeChunk && chunkBytes > maxRecordBytes) return false;
            if (hasLargeChunk) reserve(reservation, chunkBytes, needsContent ? 2 * chunkBytes : chunkBytes);
            try (var records = new LogRecordParser(batch, maxBytes)) {
                while (records.next()) {
                    boolean isLarge =
                            needsContent && batch.isCompressed() && records.sizeBytes() > MAX_SMALL_RECORD_BYTES;
                    if (isLarge && records.sizeBytes() > maxRecordBytes) return false;
                    if (isLarge && records.sizeBytes() > reservation.bytes()) {
                        reservation.resize(0);
                        reserve(reservation, records.sizeBytes(), records.sizeBytes() + chunkBytes);
                    }
                    visitor.accept(needsContent ? records.record() : records.withoutContent());
                }
            }
        }
        return true;
    }

    /// Takes `wantedBytes`, or the most that one reservation can have if that is at least `minBytes`.
    private void reserve(Reservation reservation, long minBytes, long wantedBytes) {
        long bytes = Math.max(minBytes, Math.min(wantedBytes, memory.maxReservationBytes()));
        reservation.growOrThrow(bytes, "a decompressed record");
    }
}
