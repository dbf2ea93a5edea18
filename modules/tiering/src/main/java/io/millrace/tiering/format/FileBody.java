package io.millrace.tiering.format;

import io.millrace.disk.PinnedFile;
import io.millrace.store.ObjectBody;
import java.io.EOFException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.List;

/// The bytes of an object whose batches are a range of a file, and whose aborted transactions are in memory. It
/// has no buffer that could be reused while an upload that has timed out still reads it.
final class FileBody implements ObjectBody {

    private final PinnedFile file;
    private final long firstPositionBytes;
    private final List<Chunk> chunks;
    private final List<byte[]> trailers;
    private final int crc32c;

    /// @param trailers the aborted transactions of each chunk
    FileBody(PinnedFile file, long firstPositionBytes, List<Chunk> chunks, List<byte[]> trailers, int crc32c) {
        this.file = file;
        this.firstPositionBytes = firstPositionBytes;
        this.chunks = chunks;
        this.trailers = trailers;
        this.crc32c = crc32c;
    }

    @Override
    public long sizeBytes() {
        return chunks.stream().mapToLong(Chunk::sizeBytes).sum();
    }

    @Override
    public int crc32c() {
        return crc32c;
    }

    @Override
    public void read(ByteBuffer target, long positionBytes) throws IOException {
        long skipped = positionBytes;
        long inFile = firstPositionBytes;
        for (int i = 0; i < chunks.size() && target.hasRemaining(); i++) {
            var chunk = chunks.get(i);
            if (skipped < chunk.recordBytes()) readFile(target, inFile + skipped, chunk.recordBytes() - skipped);
            if (skipped < chunk.sizeBytes()) {
                int from = (int) Math.max(0, skipped - chunk.recordBytes());
                target.put(trailers.get(i), from, Math.min(target.remaining(), trailers.get(i).length - from));
            }
            skipped = Math.max(0, skipped - chunk.sizeBytes());
            inFile += chunk.recordBytes();
        }
    }

    private void readFile(ByteBuffer target, long positionBytes, long maxBytes) throws IOException {
        int length = (int) Math.min(target.remaining(), maxBytes);
        if (file.file().readFully(target.slice(target.position(), length), positionBytes) < length)
            throw new EOFException("the segment ends before position " + (positionBytes + length));
        target.position(target.position() + length);
    }

    @Override
    public void retain() {
        file.pin();
    }

    @Override
    public void release() {
        file.unpin();
    }
}
