package io.millrace.json;

import java.io.OutputStream;
import java.util.ArrayList;
import java.util.List;

/// Collects bytes in chunks. An array that doubles would take three times their size while it grows.
final class ChunkedBytes extends OutputStream {

    private static final int FIRST_CHUNK_BYTES = 256;

    /// Small enough for the young generation of a small heap.
    private static final int MAX_CHUNK_BYTES = 128 << 10;

    private final List<byte[]> fullChunks = new ArrayList<>();
    private byte[] chunk = new byte[FIRST_CHUNK_BYTES];
    private int usedBytes;

    @Override
    public void write(int value) {
        if (usedBytes == chunk.length) addChunk();
        chunk[usedBytes++] = (byte) value;
    }

    @Override
    public void write(byte[] bytes, int first, int length) {
        for (int done = 0; done < length; ) {
            if (usedBytes == chunk.length) addChunk();
            int count = Math.min(length - done, chunk.length - usedBytes);
            System.arraycopy(bytes, first + done, chunk, usedBytes, count);
            usedBytes += count;
            done += count;
        }
    }

    private void addChunk() {
        fullChunks.add(chunk);
        chunk = new byte[Math.min(MAX_CHUNK_BYTES, 2 * chunk.length)];
        usedBytes = 0;
    }

    int size() {
        int size = usedBytes;
        for (var full : fullChunks) size = Math.addExact(size, full.length);
        return size;
    }

    /// Removes and returns all bytes.
    byte[] take() {
        var all = new byte[size()];
        int position = 0;
        for (var full : fullChunks) {
            System.arraycopy(full, 0, all, position, full.length);
            position += full.length;
        }
        System.arraycopy(chunk, 0, all, position, usedBytes);
        fullChunks.clear();
        usedBytes = 0;
        return all;
    }
}
