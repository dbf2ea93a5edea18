package io.millrace.disk;

import java.nio.ByteBuffer;
import java.nio.channels.WritableByteChannel;

/// A [DiskFile] that supports reading only.
public abstract class ReadOnlyFile implements DiskFile {

    @Override
    public final void append(ByteBuffer[] buffers, int count) {
        throw unsupported();
    }

    @Override
    public final void write(ByteBuffer source, long positionBytes) {
        throw unsupported();
    }

    @Override
    public final long transferTo(long positionBytes, long maxBytes, WritableByteChannel to) {
        throw unsupported();
    }

    @Override
    public final void sync() {
        throw unsupported();
    }

    @Override
    public final void truncate(long sizeBytes) {
        throw unsupported();
    }

    private static UnsupportedOperationException unsupported() {
        return new UnsupportedOperationException("the file was opened for reading only");
    }
}
