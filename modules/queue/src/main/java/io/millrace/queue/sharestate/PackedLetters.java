package io.millrace.queue.sharestate;

import io.millrace.model.record.BatchBuilder;
import io.millrace.model.record.LogRecord;
import io.millrace.model.record.RecordBatch;
import io.millrace.wire.record.KafkaRecordReader;
import io.millrace.wire.record.LargeBatchCodec;
import java.nio.ByteBuffer;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Compresses a large dead letter while its record is being read, and has a reservation. Only the
/// compressed batch stays in memory until it is written.
///
/// A packed dead letter has that batch as its value. Unlike any other dead letter, it has no headers.
final class PackedLetters {

    private PackedLetters() {}

    /// Takes long for a large dead letter.
    ///
    /// @param maxBatchBytes        no further codec is tried if the batch fits into this
    /// @param maxDecompressedBytes a larger dead letter could not be read if it were compressed
    static LogRecord packIfLarge(LogRecord letter, long maxBatchBytes, long maxDecompressedBytes) {
        long sizeBytes = BatchBuilder.maxSizeOf(letter);
        if (sizeBytes <= KafkaRecordReader.MAX_SMALL_RECORD_BYTES
                || sizeBytes + RecordBatch.HEADER_BYTES > maxDecompressedBytes) return letter;
        ByteBuffer smallest = null;
        for (var codec : LargeBatchCodec.values()) {
            var batch = codec.compress(letter).orElse(null);
            if (batch == null || batch.remaining() >= (smallest == null ? sizeBytes : smallest.remaining())) continue;
            smallest = batch;
            if (batch.remaining() <= maxBatchBytes) break;
        }
        return smallest == null
                ? letter
                : new LogRecord(letter.offset(), letter.timestampMs(), null, smallest, List.of());
    }

    /// Null if the dead letter is not packed.
    static @Nullable ByteBuffer batchOf(LogRecord letter) {
        return letter.headers().isEmpty() ? letter.value() : null;
    }
}
