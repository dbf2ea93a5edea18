package io.millrace.log;

import io.millrace.disk.DiskFile;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Arrays;

/// Buffers batches that were appended to a log and are not written to its file yet. Holds views of the callers'
/// buffers, so that everything appended in one event loop iteration is written with one call.
final class WriteBuffer {

    private static final int MAX_BYTES = 1 << 20;
    private static final int MAX_BATCHES = 1024;
    private static final ByteBuffer EMPTY = ByteBuffer.allocate(0);

    /// A larger array is freed after the write, since it counts for `PartitionMemory`.
    private static final int KEPT_BATCHES = 32;

    private ByteBuffer[] batches = new ByteBuffer[0];
    private int batchCount;
    private int sizeBytes;

    void add(ByteBuffer batch, int batchBytes) {
        if (batchCount == batches.length) batches = Arrays.copyOf(batches, Math.max(8, batchCount * 2));
        batches[batchCount++] = batch;
        sizeBytes += batchBytes;
    }

    /// Whether it should be written before the end of this event loop iteration.
    boolean isFull() {
        return sizeBytes > MAX_BYTES || batchCount == MAX_BATCHES;
    }

    boolean isEmpty() {
        return batchCount == 0;
    }

    int sizeBytes() {
        return sizeBytes;
    }

    /// A copy of all batches.
    byte[] toArray() {
        var bytes = ByteBuffer.allocate(sizeBytes);
        for (int i = 0; i < batchCount; i++) bytes.put(batches[i].duplicate());
        return bytes.array();
    }

    /// Appends everything to `file`. The batches are released even if that fails.
    void writeTo(DiskFile file) throws IOException {
        try {
            file.append(batches, batchCount);
        } finally {
            clear();
        }
    }

    /// Releases all batches without writing them.
    void clear() {
        if (batches.length > KEPT_BATCHES) batches = new ByteBuffer[KEPT_BATCHES];
        else Arrays.fill(batches, 0, batchCount, EMPTY);
        batchCount = 0;
        sizeBytes = 0;
    }
}
