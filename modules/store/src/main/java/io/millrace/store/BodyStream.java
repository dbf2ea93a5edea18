package io.millrace.store;

import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.util.concurrent.locks.LockSupport;
import java.util.zip.CRC32C;

/// Reads an [ObjectBody] once, and verifies its checksum before it returns the last bytes. So a store never
/// receives the whole of a damaged body. Belongs to the thread of one request.
public final class BodyStream extends InputStream {

    /// The bytes that were read from a body do not have its checksum.
    public static final class ChecksumException extends IOException {
        private static final long serialVersionUID = 1;

        private ChecksumException() {
            super("the bytes that were to be stored do not have their checksum");
        }
    }

    /// Each thread that reads or writes a file keeps native memory as large as its largest buffer.
    static final int BUFFER_BYTES = 256 << 10;

    private final ObjectBody body;
    private final RequestProgress progress;
    private final CRC32C crc = new CRC32C();
    private final ByteBuffer buffer;
    private long positionBytes;

    public BodyStream(ObjectBody body, RequestProgress progress) {
        this.body = body;
        this.progress = progress;
        this.buffer = ByteBuffer.allocate((int) Math.min(BUFFER_BYTES, body.sizeBytes()))
                .limit(0);
    }

    @Override
    public int read() throws IOException {
        return fill() ? buffer.get() & 0xff : -1;
    }

    @Override
    public int read(byte[] target, int offset, int length) throws IOException {
        if (length == 0) return 0;
        if (!fill()) return -1;
        int count = Math.min(length, buffer.remaining());
        buffer.get(target, offset, count);
        return count;
    }

    @Override
    public long transferTo(OutputStream target) throws IOException {
        long count = 0;
        while (fill()) {
            target.write(buffer.array(), buffer.position(), buffer.remaining());
            count += buffer.remaining();
            buffer.position(buffer.limit());
        }
        return count;
    }

    /// Whether there are more bytes.
    private boolean fill() throws IOException {
        if (buffer.hasRemaining()) return true;
        progress.advance();
        int count = (int) Math.min(buffer.capacity(), body.sizeBytes() - positionBytes);
        if (count > 0) {
            LockSupport.parkNanos(body.delayNs(count));
            body.read(ByteBuffer.wrap(buffer.array(), 0, count), positionBytes);
        }
        crc.update(buffer.array(), 0, count);
        positionBytes += count;
        if (positionBytes == body.sizeBytes() && (int) crc.getValue() != body.crc32c()) throw new ChecksumException();
        buffer.clear().limit(count);
        return count > 0;
    }
}
