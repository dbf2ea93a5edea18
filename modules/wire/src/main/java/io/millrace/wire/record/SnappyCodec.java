package io.millrace.wire.record;

import io.millrace.model.metrics.MemoryAccount;
import io.millrace.model.metrics.Reservation;
import io.millrace.model.record.BatchDecompressor.RecordsTooLarge;
import io.millrace.model.record.RecordReader.MalformedRecords;
import java.io.IOException;
import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import org.apache.kafka.common.protocol.ByteBufferAccessor;
import org.jspecify.annotations.Nullable;
import org.xerial.snappy.Snappy;
import org.xerial.snappy.SnappyError;

/// snappy: decompresses the chunks of snappy-java's format one by one. Some producers send a single chunk without
/// that format.
///
/// ```
/// magic i64 | version i32 | compatible version i32 | chunks: size i32, bytes
/// ```
final class SnappyCodec implements KafkaBatchDecompressor.Codec {

    private static final long MAGIC = 0x82_53_4e_41_50_50_59_00L;
    private static final int HEADER_BYTES = 16;

    /// Larger chunks get memory of their own.
    private static final int REUSED_BYTES = 512 << 10;

    /// Event loops decompress up to this size, and must not wait for memory.
    private static final int MAX_UNCHARGED_BYTES = 8 << 20;

    /// snappy's highest compression ratio is 64 bytes in 3.
    private static final int MAX_RATIO = 22;

    private final ByteBuffer reused = ByteBuffer.allocateDirect(REUSED_BYTES);

    /// For a large chunk. It is not on the heap, but the JVM allows only as much direct memory as heap.
    private final Reservation memory;

    private ByteBuffer compressed = reused;
    private int maxBytes;
    private boolean hasChunks;

    /// @throws SnappyError when the native library cannot be loaded
    SnappyCodec(MemoryAccount account) {
        this.memory = account.newReservation(MemoryAccount.Purpose.REQUEST);
        Snappy.maxCompressedLength(0);
    }

    @Override
    public void start(ByteBuffer compressed, int maxBytes) throws MalformedRecords {
        if (!compressed.hasRemaining()) throw malformed("there are no bytes");
        this.compressed = compressed;
        this.maxBytes = maxBytes;
        hasChunks = isHeader(compressed);
        if (hasChunks) compressed.position(compressed.position() + HEADER_BYTES);
    }

    private static boolean isHeader(ByteBuffer compressed) {
        return compressed.remaining() >= HEADER_BYTES && compressed.getLong(compressed.position()) == MAGIC;
    }

    @Override
    public ByteBuffer next() throws MalformedRecords, RecordsTooLarge {
        for (var chunk = nextChunk(compressed, hasChunks); chunk != null; chunk = nextChunk(compressed, hasChunks)) {
            var piece = decompress(chunk);
            if (piece.hasRemaining()) return piece;
        }
        return reused.limit(0);
    }

    /// Null at the end.
    private static @Nullable ByteBuffer nextChunk(ByteBuffer compressed, boolean hasChunks) throws MalformedRecords {
        // streams may follow each other
        if (hasChunks && isHeader(compressed)) compressed.position(compressed.position() + HEADER_BYTES);
        // consumers ignore up to three bytes at the end
        if (hasChunks ? compressed.remaining() < Integer.BYTES : !compressed.hasRemaining()) return null;
        int size = hasChunks ? compressed.getInt() : compressed.remaining();
        if (size < 0 || size > compressed.remaining()) throw malformed("a chunk has " + size + " bytes");
        var chunk = compressed.slice(compressed.position(), size);
        compressed.position(compressed.position() + size);
        return chunk;
    }

    /// Checks the sizes that the chunks claim, before snappy-java's stream reads them: it allocates that much
    /// first. Needs no native library.
    ///
    /// @return the largest size
    static long checkSizes(ByteBuffer compressed, int maxBytes) throws MalformedRecords {
        long largest = 0;
        boolean hasChunks = isHeader(compressed);
        if (hasChunks) compressed.position(compressed.position() + HEADER_BYTES);
        for (var chunk = nextChunk(compressed, hasChunks); chunk != null; chunk = nextChunk(compressed, hasChunks)) {
            long limit = Math.min(maxBytes, (long) MAX_RATIO * chunk.remaining());
            try {
                long bytes = Integer.toUnsignedLong(new ByteBufferAccessor(chunk).readUnsignedVarint());
                if (bytes > limit) throw malformed("a chunk claims %d bytes, more than %d".formatted(bytes, limit));
                largest = Math.max(largest, bytes);
            } catch (IllegalArgumentException | BufferUnderflowException e) {
                throw new MalformedRecords("a chunk of snappy does not begin with its size", e);
            }
        }
        return largest;
    }

    private ByteBuffer decompress(ByteBuffer chunk) throws MalformedRecords, RecordsTooLarge {
        try {
            int bytes = Snappy.uncompressedLength(chunk);
            if (bytes < 0 || bytes > (long) MAX_RATIO * chunk.remaining())
                throw malformed("%d bytes cannot be %d".formatted(chunk.remaining(), bytes));
            if (bytes > maxBytes) throw new RecordsTooLarge(maxBytes);
            memory.close();
            if (bytes > MAX_UNCHARGED_BYTES) memory.growOrThrow(bytes, "a chunk of snappy");
            var piece = bytes <= REUSED_BYTES ? reused.clear() : ByteBuffer.allocateDirect(bytes);
            Snappy.uncompress(chunk, piece);
            return piece;
        } catch (IOException | SnappyError | BufferUnderflowException e) {
            throw new MalformedRecords("the records cannot be decompressed with snappy: " + e.getMessage(), e);
        }
    }

    @Override
    public void end() {
        memory.close();
        compressed = reused;
    }

    private static MalformedRecords malformed(String problem) {
        return new MalformedRecords("the records cannot be decompressed with snappy: " + problem);
    }
}
