package io.millrace.wire.record;

import com.github.luben.zstd.Zstd;
import com.github.luben.zstd.ZstdDecompressCtx;
import com.github.luben.zstd.ZstdException;
import io.millrace.model.record.BatchDecompressor.RecordsTooLarge;
import io.millrace.model.record.RecordReader.MalformedRecords;
import java.nio.ByteBuffer;
import org.jspecify.annotations.Nullable;

/// zstd: decompresses most batches in one step, which needs no memory for a window. Only what does not fit into
/// the buffer is decompressed as a stream.
final class ZstdCodec implements KafkaBatchDecompressor.Codec {

    private static final int PIECE_BYTES = 512 << 10;
    private static final ByteBuffer EMPTY = ByteBuffer.allocateDirect(0);

    // the frame header of RFC 8878
    private static final int MAGIC = 0x28b52ffd;
    private static final int SINGLE_SEGMENT_FLAG = 0x20;
    private static final int WINDOW_OF_128_MIB = 0x88;

    private final ZstdDecompressCtx context = new ZstdDecompressCtx();
    private final ByteBuffer piece = ByteBuffer.allocateDirect(PIECE_BYTES);
    private ByteBuffer compressed = EMPTY;
    private int maxBytes;
    private boolean isFirst;

    /// Only for a batch that does not fit into `piece`. Its window can take megabytes, so it is closed afterwards.
    private @Nullable ZstdDecompressCtx stream;

    private boolean isFrameComplete;

    @Override
    public void start(ByteBuffer compressed, int maxBytes) {
        this.compressed = compressed;
        this.maxBytes = maxBytes;
        isFirst = true;
    }

    @Override
    public ByteBuffer next() throws MalformedRecords, RecordsTooLarge {
        try {
            if (isFirst) {
                isFirst = false;
                int bytes = decompressAll();
                if (bytes >= 0) {
                    checkWindows();
                    return piece.limit(bytes);
                }
                if (maxBytes <= PIECE_BYTES) throw new RecordsTooLarge(maxBytes);
                stream = new ZstdDecompressCtx();
            }
            return stream == null ? EMPTY : nextOf(stream);
        } catch (ZstdException e) {
            throw new MalformedRecords("the records cannot be decompressed with zstd: " + e.getMessage(), e);
        }
    }

    /// Decompresses everything into `piece`; -1 if that is too small.
    private int decompressAll() {
        piece.clear();
        try {
            return context.decompressDirectByteBuffer(
                    piece, 0, PIECE_BYTES, compressed, compressed.position(), compressed.remaining());
        } catch (ZstdException e) {
            if (e.getErrorCode() == Zstd.errDstSizeTooSmall()) return -1;
            throw e;
        }
    }

    /// Consumers decompress as a stream, which refuses a larger window. The frames are known to be well-formed.
    private void checkWindows() throws MalformedRecords {
        for (int at = compressed.position(); at < compressed.limit(); ) {
            boolean hasWindow = compressed.getInt(at) == MAGIC && (compressed.get(at + 4) & SINGLE_SEGMENT_FLAG) == 0;
            if (hasWindow && Byte.toUnsignedInt(compressed.get(at + 5)) > WINDOW_OF_128_MIB)
                throw new MalformedRecords("the zstd window is larger than the 128 MiB that consumers accept");
            at += (int) Zstd.findFrameCompressedSize(compressed.slice(at, compressed.limit() - at));
        }
    }

    private ByteBuffer nextOf(ZstdDecompressCtx open) throws MalformedRecords {
        piece.clear();
        while (piece.hasRemaining() && (compressed.hasRemaining() || !isFrameComplete)) {
            int before = piece.position() + compressed.position();
            isFrameComplete = open.decompressDirectByteBufferStream(piece, compressed);
            if (!isFrameComplete && piece.position() + compressed.position() == before)
                throw new MalformedRecords("the records end in the middle of a zstd frame");
        }
        return piece.flip();
    }

    @Override
    public void end() {
        if (stream != null) stream.close();
        stream = null;
        compressed = EMPTY;
        isFrameComplete = false;
    }
}
