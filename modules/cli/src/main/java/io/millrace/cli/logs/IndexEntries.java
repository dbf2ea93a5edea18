package io.millrace.cli.logs;

import io.millrace.cli.command.ByteSizeFormat;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;

/// The entries of an index file, in memory: pairs of a key and a value, both ascending.
///
/// An offset index maps an offset to a position in the log, a time index maps a timestamp to an offset.
/// Preallocated space at the end of the file is zero, and ignored.
final class IndexEntries {

    private static final int OFFSET_ENTRY_BYTES = 8;
    private static final int TIME_ENTRY_BYTES = 12;
    private static final long MAX_BYTES = 1L << 28;

    private final Path file;
    private final long[] keys;
    private final long[] values;
    private final int trailingBytes;

    private IndexEntries(Path file, long[] keys, long[] values, int trailingBytes) {
        this.file = file;
        this.keys = keys;
        this.values = values;
        this.trailingBytes = trailingBytes;
    }

    /// For a missing file.
    static IndexEntries empty(Path file) {
        return new IndexEntries(file, new long[0], new long[0], 0);
    }

    Path file() {
        return file;
    }

    int count() {
        return keys.length;
    }

    /// The key of entry `i`: an offset, or milliseconds since 1970.
    long key(int i) {
        return keys[i];
    }

    /// The value of entry `i`: a position in bytes, or an offset.
    long value(int i) {
        return values[i];
    }

    /// Bytes after the last complete entry; 0 in an intact file.
    int trailingBytes() {
        return trailingBytes;
    }

    /// @param baseOffset of the segment; the file stores offsets relative to it
    static IndexEntries readOffsetIndex(Path file, long baseOffset) throws IOException {
        var bytes = read(file);
        int capacity = bytes.remaining() / OFFSET_ENTRY_BYTES;
        int trailing = bytes.remaining() % OFFSET_ENTRY_BYTES;
        var keys = new long[capacity];
        var values = new long[capacity];
        int count = 0;
        while (count < capacity) {
            int relative = bytes.getInt();
            int position = bytes.getInt();
            if (relative == 0 && position == 0 && isRestZero(bytes)) break;
            keys[count] = baseOffset + relative;
            values[count++] = position;
        }
        return new IndexEntries(file, Arrays.copyOf(keys, count), Arrays.copyOf(values, count), trailing);
    }

    /// @param baseOffset of the segment; the file stores offsets relative to it
    static IndexEntries readTimeIndex(Path file, long baseOffset) throws IOException {
        var bytes = read(file);
        int capacity = bytes.remaining() / TIME_ENTRY_BYTES;
        int trailing = bytes.remaining() % TIME_ENTRY_BYTES;
        var keys = new long[capacity];
        var values = new long[capacity];
        int count = 0;
        while (count < capacity) {
            long timestampMs = bytes.getLong();
            int relative = bytes.getInt();
            if (timestampMs == 0 && relative == 0 && isRestZero(bytes)) break;
            keys[count] = timestampMs;
            values[count++] = baseOffset + relative;
        }
        return new IndexEntries(file, Arrays.copyOf(keys, count), Arrays.copyOf(values, count), trailing);
    }

    private static boolean isRestZero(ByteBuffer bytes) {
        for (int at = bytes.position(); at < bytes.limit(); at++) {
            if (bytes.get(at) != 0) return false;
        }
        return true;
    }

    private static ByteBuffer read(Path file) throws IOException {
        long size = Files.size(file);
        if (size > MAX_BYTES)
            throw new IOException(file + " is " + ByteSizeFormat.format(size) + ", too large for an index");
        return ByteBuffer.wrap(Files.readAllBytes(file));
    }
}
