package io.millrace.tiering.read;

import java.nio.ByteBuffer;
import java.util.ArrayDeque;

/// Reuses the memory of downloads. A new buffer for each chunk would live long enough to be copied by the garbage
/// collector, which stops producers for milliseconds each time. Belongs to one event loop.
///
/// It keeps at most as many buffers as were in use at the same time.
final class ChunkBuffers {

    private final int bufferBytes;
    private final ArrayDeque<ByteBuffer> free = new ArrayDeque<>();
    private boolean wasUsed;

    /// @param chunkBytes the nominal size of a chunk, which its last batch exceeds
    ChunkBuffers(int chunkBytes) {
        this.bufferBytes = chunkBytes + chunkBytes / 4;
    }

    /// A buffer of at least this capacity. Much smaller and larger chunks get a buffer of their own size.
    ByteBuffer acquire(int sizeBytes) {
        if (sizeBytes > bufferBytes || sizeBytes < bufferBytes * 3L / 4) return ByteBuffer.allocate(sizeBytes);
        wasUsed = true;
        return free.isEmpty() ? ByteBuffer.allocate(bufferBytes) : free.pop();
    }

    /// No thread accesses `buffer` any more.
    void release(ByteBuffer buffer) {
        if (buffer.capacity() == bufferBytes) free.push(buffer);
    }

    /// Frees a buffer, if none was needed since the last call.
    void expire() {
        if (!wasUsed) free.pollLast();
        wasUsed = false;
    }
}
