package io.millrace.model.record;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import org.apache.kafka.common.protocol.Errors;

/// Splits untrusted bytes into record batches and validates them.
///
/// Any input is allowed: the outcome is a list of batches or one error code, and nothing but the views is
/// allocated. The records inside the batches are not parsed.
public final class BatchParser {

    /// The outcome of parsing.
    public sealed interface Parsed {

        /// Complete, adjacent batches, each with a valid checksum.
        record Batches(List<RecordBatch> batches) implements Parsed {}

        /// The bytes are not valid record batches.
        record Malformed(Errors code, String reason) implements Parsed {}
    }

    /// The highest codec number (zstd), see [RecordBatch#codec].
    private static final int MAX_CODEC = 4;

    private BatchParser() {}

    /// Parses everything between the buffer's position and limit, as a producer sent it. The position is not
    /// changed.
    ///
    /// Bytes that are no batch, or a wrong checksum, are `CORRUPT_MESSAGE`. An older record format, or
    /// inconsistent header fields, are `INVALID_RECORD`.
    public static Parsed parse(ByteBuffer bytes) {
        var batches = new ArrayList<RecordBatch>(1);
        int position = bytes.position();
        while (position < bytes.limit()) {
            int remaining = bytes.limit() - position;
            var batch = new RecordBatch(bytes, position);
            // Older formats have the magic at the same position, but their messages may be shorter than a v2
            // header.
            int magic = remaining > RecordBatch.MAGIC_OFFSET ? batch.magic() : RecordBatch.MAGIC;
            if (magic == 0 || magic == 1) {
                return malformed(Errors.INVALID_RECORD, "record format v%d is not supported".formatted(magic));
            }
            if (remaining < RecordBatch.HEADER_BYTES) {
                return malformed(
                        Errors.CORRUPT_MESSAGE, "%d bytes are too few for a batch header".formatted(remaining));
            }
            if (magic != RecordBatch.MAGIC) {
                return malformed(Errors.CORRUPT_MESSAGE, "magic is %d, not 2".formatted(magic));
            }
            int length = bytes.getInt(position + RecordBatch.LENGTH_OFFSET);
            if (length < RecordBatch.HEADER_BYTES - RecordBatch.PREFIX_BYTES
                    || length > remaining - RecordBatch.PREFIX_BYTES) {
                return malformed(
                        Errors.CORRUPT_MESSAGE,
                        "batch length is %d, with %d bytes left"
                                .formatted(length, remaining - RecordBatch.PREFIX_BYTES));
            }
            if (batch.crc() != batch.computeCrc()) {
                return malformed(
                        Errors.CORRUPT_MESSAGE,
                        "checksum is %08x, the bytes give %08x".formatted(batch.crc(), batch.computeCrc()));
            }
            var inconsistency = inconsistency(batch);
            if (!inconsistency.isEmpty()) return malformed(Errors.INVALID_RECORD, inconsistency);
            batches.add(batch);
            position += batch.sizeBytes();
        }
        return new Parsed.Batches(batches);
    }

    /// What is wrong with a complete batch read from a log; empty when it is valid. Compaction may have removed
    /// records from it, even all of them.
    public static String validateStored(RecordBatch batch) {
        if (batch.magic() != RecordBatch.MAGIC) return "magic is %d, not 2".formatted(batch.magic());
        if (batch.crc() != batch.computeCrc()) return "wrong checksum";
        if (batch.recordCount() < 0 || batch.lastOffsetDelta() < 0) return "a negative number of records";
        if (batch.recordCount() - 1 > batch.lastOffsetDelta()) {
            return "%d records, but the last offset delta is %d"
                    .formatted(batch.recordCount(), batch.lastOffsetDelta());
        }
        return batch.codec() > MAX_CODEC ? "compression codec %d is unknown".formatted(batch.codec()) : "";
    }

    private static String inconsistency(RecordBatch batch) {
        if (batch.recordCount() <= 0) return "a batch of %d records".formatted(batch.recordCount());
        if (batch.lastOffsetDelta() != batch.recordCount() - 1) {
            return "%d records, but the last offset delta is %d"
                    .formatted(batch.recordCount(), batch.lastOffsetDelta());
        }
        if (batch.codec() > MAX_CODEC) return "compression codec %d is unknown".formatted(batch.codec());
        if (!batch.isCompressed()
                && batch.recordCount()
                        > (batch.sizeBytes() - RecordBatch.HEADER_BYTES) / BatchBuilder.MIN_RECORD_BYTES) {
            return "%d records do not fit in %d bytes".formatted(batch.recordCount(), batch.sizeBytes());
        }
        if (batch.hasProducerId() && (batch.producerEpoch() < 0 || batch.baseSequence() < 0) && !batch.isMarker()) {
            return "producer %d with epoch %d and sequence %d"
                    .formatted(batch.producerId(), batch.producerEpoch(), batch.baseSequence());
        }
        return "";
    }

    private static Parsed.Malformed malformed(Errors code, String reason) {
        return new Parsed.Malformed(code, reason);
    }
}
