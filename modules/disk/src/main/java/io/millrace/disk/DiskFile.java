package io.millrace.disk;

import java.io.Closeable;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.WritableByteChannel;

/// An open file. One thread appends; any number may read at the same time.
public interface DiskFile extends Closeable {

    /// How many bytes [#loadIntoPageCache] reads at a time.
    int PAGE_CACHE_READ_BYTES = 64 << 10;

    long sizeBytes() throws IOException;

    /// Appends the remaining bytes of the first `count` buffers, all of them; with a single system call where
    /// possible. After an exception the end of the file is undefined.
    void append(ByteBuffer[] buffers, int count) throws IOException;

    /// Writes all of `source` at `positionBytes`, overwriting existing bytes. The file grows if necessary,
    /// with zeros in a gap. The position at which [#append] continues does not change. After an exception the
    /// bytes in this range are undefined.
    void write(ByteBuffer source, long positionBytes) throws IOException;

    /// Reads into `target` from `positionBytes` on. Returns the number of bytes, which may be less than
    /// `target` has remaining; -1 at the end of the file.
    int read(ByteBuffer target, long positionBytes) throws IOException;

    /// Transfers up to `maxBytes` from `positionBytes` on to `to`, as many as it accepts without blocking.
    /// Returns the number of bytes, which may be 0, also at the end of the file.
    long transferTo(long positionBytes, long maxBytes, WritableByteChannel to) throws IOException;

    /// Starts to load exactly this range, so that reading it next does not make the system read ahead. That is
    /// slower and takes more CPU time, but keeps the disk free for others. Readahead that has begun continues.
    default void suppressReadahead(long positionBytes, long lengthBytes) {}

    /// Reads this range into the page cache, up to the end of the file. Returns the number of bytes read.
    default long loadIntoPageCache(long positionBytes, long lengthBytes) throws IOException {
        var scratch = ByteBuffer.allocate((int) Math.min(PAGE_CACHE_READ_BYTES, lengthBytes));
        long total = 0;
        while (total < lengthBytes) {
            scratch.clear().limit((int) Math.min(scratch.capacity(), lengthBytes - total));
            int read = readFully(scratch, positionBytes + total);
            if (read <= 0) break;
            total += read;
        }
        return total;
    }

    /// Whether all of this range is in the page cache now. False also if the system does not tell.
    default boolean isInPageCache(long positionBytes, long lengthBytes) {
        return false;
    }

    /// The descriptor of the operating system, valid until the file is closed; -1 if it has none.
    default int descriptor() {
        return -1;
    }

    /// Starts to write this range from the page cache to the disk, which does not make it durable. A failure
    /// counts as a failed [#sync], because the system reports it only once.
    ///
    /// @param waits whether to return only when the range is written
    default void writeBack(long positionBytes, long lengthBytes, boolean waits) throws IOException {}

    /// Makes all writes to the file durable, whichever handle they were made through.
    void sync() throws IOException;

    /// Truncates the file; the next append continues at its new end.
    void truncate(long sizeBytes) throws IOException;

    /// Reads until `target` is full or the file ends; returns the number of bytes read.
    default int readFully(ByteBuffer target, long positionBytes) throws IOException {
        int total = 0;
        while (target.hasRemaining()) {
            int read = read(target, positionBytes + total);
            if (read < 0) break;
            total += read;
        }
        return total;
    }
}
