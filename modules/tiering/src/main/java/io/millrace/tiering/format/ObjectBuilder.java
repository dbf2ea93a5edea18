package io.millrace.tiering.format;

import io.millrace.disk.PinnedFile;
import io.millrace.log.index.AbortedTransaction;
import io.millrace.model.OffsetRange;
import io.millrace.model.record.RecordBatch;
import io.millrace.store.ObjectBody;
import io.millrace.tiering.access.TieringConfig;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.zip.CRC32C;

/// Divides consecutive batches of a file into chunks, and computes their checksums. The batches stay in the file,
/// from which the object is then uploaded. Used by one thread at a time.
public final class ObjectBuilder {

    /// An object ends early when its aborted transactions take this much memory.
    private static final int MAX_TRAILER_BYTES = 1 << 20;

    private final TieringConfig.Sizes sizes;
    private final CRC32C objectCrc = new CRC32C();
    private final CRC32C chunkCrc = new CRC32C();
    private final List<Chunk> chunks = new ArrayList<>();
    private final List<byte[]> trailers = new ArrayList<>();
    private long recordBytes;
    private long trailerBytes;
    private int openBytes;
    private long openFirstOffset;
    private long openEndOffset;
    private long openMaxTimestampMs = -1;

    public ObjectBuilder(TieringConfig.Sizes sizes) {
        this.sizes = sizes;
    }

    /// Adds the next batch to the open chunk.
    public void add(RecordBatch batch) {
        if (openBytes == 0) openFirstOffset = batch.baseOffset();
        objectCrc.update(batch.bytes());
        chunkCrc.update(batch.bytes());
        openBytes += batch.sizeBytes();
        recordBytes += batch.sizeBytes();
        openEndOffset = batch.endOffset();
        openMaxTimestampMs = Math.max(openMaxTimestampMs, batch.maxTimestampMs());
    }

    /// The offsets of the batches in the open chunk; empty if it has none.
    public Optional<OffsetRange> openOffsets() {
        return openBytes == 0 ? Optional.empty() : Optional.of(new OffsetRange(openFirstOffset, openEndOffset));
    }

    public boolean isChunkFull() {
        return openBytes >= sizes.chunkBytes();
    }

    public boolean isFull() {
        return recordBytes >= sizes.objectBytes() || trailerBytes >= MAX_TRAILER_BYTES;
    }

    /// The size of all batches so far.
    public long recordBytes() {
        return recordBytes;
    }

    /// Ends the open chunk, which must have a batch.
    ///
    /// @param aborted the aborted transactions that overlap it, in the order of their markers
    public void endChunk(List<AbortedTransaction> aborted) {
        assert openBytes > 0 : "an empty chunk after offset " + openEndOffset;
        var trailer = ChunkContent.encode(aborted);
        objectCrc.update(trailer);
        chunkCrc.update(trailer);
        chunks.add(new Chunk(openEndOffset, openBytes, aborted.size(), (int) chunkCrc.getValue(), openMaxTimestampMs));
        trailers.add(trailer);
        trailerBytes += trailer.length;
        chunkCrc.reset();
        openBytes = 0;
        openMaxTimestampMs = -1;
    }

    /// The chunks that have been ended.
    public List<Chunk> chunks() {
        return List.copyOf(chunks);
    }

    /// The bytes of the object, after its last chunk has been ended.
    ///
    /// @param positionBytes where the first batch is in `file`
    public ObjectBody body(PinnedFile file, long positionBytes) {
        return new FileBody(file, positionBytes, chunks(), List.copyOf(trailers), (int) objectCrc.getValue());
    }
}
