package io.millrace.broker;

import io.millrace.net.OutboundFrame;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.WritableByteChannel;
import java.util.ArrayList;
import java.util.Collections;
import java.util.IdentityHashMap;
import java.util.List;

/// A part of a response in which the same small buffers occur many times. Each occurrence takes only a reference,
/// so the response can be far larger than its memory. The buffers are never changed.
///
/// Belongs to the loop of its connection.
final class SharedBytesRegion implements OutboundFrame.FileRegion {

    private static final int STAGING_BYTES = 64 << 10;

    /// After so many bytes, the loop serves other connections.
    private static final int MAX_BYTES_PER_TRANSFER = 4 << 20;

    private static final int REFERENCE_BYTES = 8;
    private static final int BUFFER_BYTES = 80;

    private final List<ByteBuffer> buffers = new ArrayList<>();
    private int remainingBytes;

    /// The next byte to send: its buffer, and how many bytes of that buffer are sent.
    private int index;

    private int offset;

    void add(ByteBuffer bytes) {
        buffers.add(bytes);
        remainingBytes = Math.addExact(remainingBytes, bytes.remaining());
    }

    @Override
    public int remainingBytes() {
        return remainingBytes;
    }

    @Override
    public int transferTo(WritableByteChannel socket) throws IOException {
        var staging = ByteBuffer.allocate(Math.min(remainingBytes, STAGING_BYTES));
        int sent = 0;
        while (remainingBytes > 0) {
            copyTo(staging.clear());
            int written = socket.write(staging.flip());
            skip(written);
            sent += written;
            if (staging.hasRemaining() || sent >= MAX_BYTES_PER_TRANSFER) break;
        }
        return sent;
    }

    @Override
    public int copyTo(ByteBuffer target) {
        int start = target.position();
        for (int i = index, skipped = offset; i < buffers.size() && target.hasRemaining(); i++, skipped = 0) {
            var source = buffers.get(i);
            int count = Math.min(source.remaining() - skipped, target.remaining());
            target.put(target.position(), source, source.position() + skipped, count);
            target.position(target.position() + count);
        }
        return target.position() - start;
    }

    @Override
    public void skip(int bytes) {
        remainingBytes -= bytes;
        offset += bytes;
        while (index < buffers.size() && offset >= buffers.get(index).remaining())
            offset -= buffers.get(index++).remaining();
    }

    @Override
    public long heldBytes() {
        var seen = Collections.newSetFromMap(new IdentityHashMap<ByteBuffer, Boolean>());
        long bytes = (long) REFERENCE_BYTES * buffers.size();
        for (var buffer : buffers) if (seen.add(buffer)) bytes += BUFFER_BYTES + buffer.remaining();
        return bytes;
    }

    @Override
    public void release() {}
}
