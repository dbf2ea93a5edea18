package io.millrace.disk;

import java.io.IOException;
import java.nio.ByteBuffer;

/// Reads a file that may have bad sectors: blocks that cannot be read are returned as zeros. For callers that
/// verify checksums anyway. Not thread-safe.
public final class BadSectorTolerantFile extends ReadOnlyFile {

    private static final int BLOCK_BYTES = 4096;

    private final DiskFile file;

    /// After a large read has met a bad sector, reads before this position go block by block, because a disk
    /// may take seconds for each failure.
    private long blockwiseUntilBytes;

    /// @param file closed with this one
    public BadSectorTolerantFile(DiskFile file) {
        this.file = file;
    }

    @Override
    public int read(ByteBuffer target, long positionBytes) throws IOException {
        if (positionBytes < blockwiseUntilBytes) return readBlock(target, positionBytes);
        try {
            return file.read(target, positionBytes);
        } catch (BadSectorException e) {
            blockwiseUntilBytes = positionBytes + target.remaining();
            return readBlock(target, positionBytes);
        }
    }

    /// Reads up to the end of the block.
    private int readBlock(ByteBuffer target, long positionBytes) throws IOException {
        int length = Math.min(target.remaining(), BLOCK_BYTES - (int) (positionBytes % BLOCK_BYTES));
        int limit = target.limit();
        target.limit(target.position() + length);
        try {
            return file.read(target, positionBytes);
        } catch (BadSectorException e) {
            int available = (int) Math.min(length, sizeBytes() - positionBytes);
            for (int i = 0; i < available; i++) target.put((byte) 0);
            return available <= 0 ? -1 : available;
        } finally {
            target.limit(limit);
        }
    }

    @Override
    public long sizeBytes() throws IOException {
        return file.sizeBytes();
    }

    @Override
    public void close() throws IOException {
        file.close();
    }
}
