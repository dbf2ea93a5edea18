package io.millrace.wire.record;

import io.millrace.model.record.RecordReader.MalformedRecords;
import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import net.jpountz.lz4.LZ4Exception;
import net.jpountz.lz4.LZ4Factory;
import net.jpountz.lz4.LZ4SafeDecompressor;
import net.jpountz.xxhash.XXHash32;
import net.jpountz.xxhash.XXHashFactory;

/// lz4: decompresses the blocks of a frame one by one. Accepts what Java consumers accept: blocks that do not
/// depend on each other, and no dictionary.
///
/// ```
/// magic i32 | flags i8 | block size i8 | [content size i64] | header checksum i8
/// blocks: size i32, bytes, [checksum i32] | end mark 0 i32 | [content checksum i32]
/// ```
final class Lz4Codec implements KafkaBatchDecompressor.Codec {

    private static final int MAGIC = 0x184D2204;
    private static final int VERSION_AND_INDEPENDENT_BLOCKS = 0x60;
    private static final int VERSION_AND_INDEPENDENT_BLOCKS_MASK = 0xe0;
    private static final int BLOCK_CHECKSUM = 0x10;
    private static final int CONTENT_SIZE = 0x08;
    private static final int RESERVED = 0x03;
    private static final int UNCOMPRESSED_BLOCK = 0x80000000;
    private static final int SMALLEST_BLOCK_BYTES = 64 << 10;

    private final LZ4SafeDecompressor decompressor =
            LZ4Factory.fastestInstance().safeDecompressor();
    private final XXHash32 hash = XXHashFactory.fastestInstance().hash32();
    private final ByteBuffer smallest = ByteBuffer.allocateDirect(SMALLEST_BLOCK_BYTES);

    /// Large enough for any block of the current frame: 64 KiB from most producers, at most 4 MiB.
    private ByteBuffer block = smallest;

    private ByteBuffer compressed = smallest;
    private boolean hasBlockChecksums;
    private boolean isAtEnd;

    @Override
    public void start(ByteBuffer compressed, int maxBytes) throws MalformedRecords {
        this.compressed = compressed.order(ByteOrder.LITTLE_ENDIAN);
        isAtEnd = false;
        try {
            if (compressed.getInt() != MAGIC) throw malformed("there is no frame");
            int headerAt = compressed.position();
            int flags = compressed.get();
            int blockSize = compressed.get() >>> 4;
            boolean isSupported = (flags & VERSION_AND_INDEPENDENT_BLOCKS_MASK) == VERSION_AND_INDEPENDENT_BLOCKS
                    && (flags & RESERVED) == 0
                    && blockSize >= 4
                    && blockSize <= 7;
            if (!isSupported) throw malformed("consumers do not support frame flags %02x".formatted(flags));
            if ((flags & CONTENT_SIZE) != 0) compressed.getLong();
            int checksum = hash.hash(compressed, headerAt, compressed.position() - headerAt, 0) >>> 8;
            if ((byte) checksum != compressed.get()) throw malformed("the frame header has a wrong checksum");
            hasBlockChecksums = (flags & BLOCK_CHECKSUM) != 0;
            int blockBytes = 1 << (8 + 2 * blockSize);
            if (blockBytes == SMALLEST_BLOCK_BYTES) block = smallest;
            else if (block.capacity() != blockBytes) block = ByteBuffer.allocateDirect(blockBytes);
        } catch (BufferUnderflowException e) {
            throw new MalformedRecords("the lz4 frame header is incomplete", e);
        }
    }

    @Override
    public ByteBuffer next() throws MalformedRecords {
        try {
            block.clear();
            while (!isAtEnd) {
                int size = compressed.getInt();
                isAtEnd = (size & ~UNCOMPRESSED_BLOCK) == 0;
                if (isAtEnd) break;
                int bytes = decompress(size & ~UNCOMPRESSED_BLOCK, (size & UNCOMPRESSED_BLOCK) != 0);
                if (bytes > 0) return block.limit(bytes);
            }
            return block.limit(0);
        } catch (BufferUnderflowException e) {
            throw new MalformedRecords("the lz4 frame is incomplete", e);
        } catch (LZ4Exception e) {
            throw new MalformedRecords("the records cannot be decompressed with lz4: " + e.getMessage(), e);
        }
    }

    private int decompress(int size, boolean isUncompressed) throws MalformedRecords {
        int from = compressed.position();
        if (size > compressed.remaining() || size > block.capacity()) throw malformed("a block has " + size + " bytes");
        compressed.position(from + size);
        if (hasBlockChecksums && hash.hash(compressed, from, size, 0) != compressed.getInt())
            throw malformed("a block has a wrong checksum");
        if (!isUncompressed) return decompressor.decompress(compressed, from, size, block, 0, block.capacity());
        block.put(0, compressed, from, size);
        return size;
    }

    @Override
    public void end() {
        compressed = smallest;
    }

    private static MalformedRecords malformed(String problem) {
        return new MalformedRecords("the records cannot be decompressed with lz4: " + problem);
    }
}
