package io.millrace.store;

import java.io.IOException;
import java.nio.ByteBuffer;

/// The bytes of an object that is to be stored. They never change, and can be read any number of times, by any
/// thread, between [#retain] and [#release].
public interface ObjectBody {

    long sizeBytes();

    /// The CRC-32C of all bytes.
    int crc32c();

    /// Fills `target` with the bytes from `positionBytes` on, which must exist. May block.
    void read(ByteBuffer target, long positionBytes) throws IOException;

    /// How long the store has to wait before it reads the next `bytes`. Called once for each read.
    default long delayNs(int bytes) {
        return 0;
    }

    /// Keeps the bytes readable until [#release], even if their file is deleted.
    default void retain() {}

    default void release() {}

    /// A body in memory. The caller must not change `bytes` afterwards.
    static ObjectBody of(byte[] bytes) {
        return new BytesBody(bytes);
    }
}
