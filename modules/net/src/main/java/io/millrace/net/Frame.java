package io.millrace.net;

import java.nio.ByteBuffer;

/// A received frame, in the memory it was received into.
public interface Frame {

    /// A view of the bytes: big-endian, writable (offsets are written into batches in place), always the same
    /// object. Must not be used after [#release].
    ByteBuffer bytes();

    /// Releases the memory. To be called exactly once, on any thread.
    ///
    /// @throws IllegalStateException when it was released before
    void release();

    /// A frame that the garbage collector releases.
    static Frame onHeap(ByteBuffer bytes) {
        record OnHeap(ByteBuffer bytes) implements Frame {
            @Override
            public void release() {}
        }
        return new OnHeap(bytes);
    }
}
