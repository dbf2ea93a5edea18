package io.millrace.json;

import java.io.IOException;
import java.io.OutputStream;
import java.nio.ByteBuffer;

/// The bytes of a buffer as Jackson takes them. They are copied only if they are not in an array.
final class ArraySlice {

    /// A socket copies what it is given into direct memory.
    private static final int MAX_WRITE_BYTES = 128 << 10;

    final byte[] array;
    final int first;
    final int length;

    ArraySlice(ByteBuffer bytes) {
        length = bytes.remaining();
        array = bytes.hasArray() ? bytes.array() : new byte[length];
        first = bytes.hasArray() ? bytes.arrayOffset() + bytes.position() : 0;
        if (!bytes.hasArray()) bytes.get(bytes.position(), array);
    }

    void writeTo(OutputStream out) throws IOException {
        for (int done = 0; done < length; done += MAX_WRITE_BYTES)
            out.write(array, first + done, Math.min(MAX_WRITE_BYTES, length - done));
    }
}
