package io.millrace.tiering.format;

import io.millrace.log.index.AbortedTransaction;
import io.millrace.model.Failure;
import io.millrace.model.Result;
import io.millrace.model.record.RecordBatch;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.zip.CRC32C;

/// A downloaded chunk whose checksum is right.
///
/// @param records the batches
/// @param aborted the aborted transactions that overlap them, in the order of their markers
public record ChunkContent(ByteBuffer records, List<AbortedTransaction> aborted) {

    public static Result<ChunkContent> verify(ByteBuffer bytes, Chunk chunk) {
        if (bytes.remaining() != chunk.sizeBytes() || crc(bytes) != chunk.crc())
            return Result.failed(
                    Failure.Kind.INVALID,
                    "the records before offset %d have a wrong checksum".formatted(chunk.endOffset()));
        var trailer = bytes.slice().position(chunk.recordBytes());
        var aborted = new ArrayList<AbortedTransaction>(chunk.abortedCount());
        while (trailer.hasRemaining())
            aborted.add(
                    new AbortedTransaction(trailer.getLong(), trailer.getLong(), trailer.getLong(), trailer.getLong()));
        return Result.of(new ChunkContent(bytes.slice(bytes.position(), chunk.recordBytes()), List.copyOf(aborted)));
    }

    /// The bytes of the chunk in an object.
    public byte[] toBytes() {
        var trailer = encode(aborted);
        return ByteBuffer.allocate(records.remaining() + trailer.length)
                .put(records.duplicate())
                .put(trailer)
                .array();
    }

    static byte[] encode(List<AbortedTransaction> aborted) {
        var bytes = ByteBuffer.allocate(aborted.size() * Chunk.ABORTED_BYTES);
        for (var entry : aborted)
            bytes.putLong(entry.producerId())
                    .putLong(entry.firstOffset())
                    .putLong(entry.lastOffset())
                    .putLong(entry.lastStableOffset());
        return bytes.array();
    }

    public static int crc(ByteBuffer bytes) {
        var crc = new CRC32C();
        crc.update(bytes.duplicate());
        return (int) crc.getValue();
    }

    /// Views of the batches, in order.
    public List<RecordBatch> batches() {
        var batches = new ArrayList<RecordBatch>();
        for (int position = 0;
                position < records.limit();
                position += batches.getLast().sizeBytes()) batches.add(new RecordBatch(records, position));
        return batches;
    }

    /// Tells for the batches of this chunk whether they belong to an aborted transaction.
    public Predicate<RecordBatch> isAborted() {
        var byProducer = new HashMap<Long, TreeMap<Long, AbortedTransaction>>();
        for (var entry : aborted)
            byProducer.computeIfAbsent(entry.producerId(), _ -> new TreeMap<>()).put(entry.lastOffset(), entry);
        return batch -> {
            var ofProducer = batch.isTransactional() ? byProducer.get(batch.producerId()) : null;
            var next = ofProducer == null ? null : ofProducer.ceilingEntry(batch.baseOffset());
            return next != null && next.getValue().contains(batch);
        };
    }
}
