package io.millrace.sim.host;

import io.millrace.net.Frame;
import io.millrace.net.OutboundFrame;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.WritableByteChannel;
import java.util.Arrays;

/// A received frame. It must be released exactly once; that overwrites its bytes, to detect use after release.
final class SimFrame implements Frame {

    private static final byte RELEASED_BYTE = 0x55;

    /// A channel that accepts all bytes at once.
    private record BufferChannel(ByteBuffer bytes) implements WritableByteChannel {

        @Override
        public int write(ByteBuffer source) {
            int written = source.remaining();
            bytes.put(source);
            return written;
        }

        @Override
        public boolean isOpen() {
            return true;
        }

        @Override
        public void close() {}
    }

    private final ByteBuffer bytes;
    private boolean isReleased;

    SimFrame(byte[] bytes) {
        this.bytes = ByteBuffer.wrap(bytes);
    }

    @Override
    public ByteBuffer bytes() {
        return bytes;
    }

    @Override
    public void release() {
        if (isReleased) throw new IllegalStateException("the frame was already released");
        isReleased = true;
        Arrays.fill(bytes.array(), RELEASED_BYTE);
    }

    boolean isReleased() {
        return isReleased;
    }

    /// The bytes of an outbound frame without the size prefix. Releases the frame.
    ///
    /// @throws IOException if a file region of it cannot be read
    static byte[] contentOf(OutboundFrame frame) throws IOException {
        var channel = new BufferChannel(ByteBuffer.allocate(sizeBytes(frame)));
        try {
            for (var part : frame.parts()) {
                switch (part) {
                    case OutboundFrame.Bytes(var buffer) -> channel.write(buffer);
                    case OutboundFrame.FileRegion region -> {
                        while (region.remainingBytes() > 0) region.transferTo(channel);
                    }
                }
            }
        } finally {
            release(frame);
        }
        return Arrays.copyOfRange(
                channel.bytes().array(), Integer.BYTES, channel.bytes().position());
    }

    private static int sizeBytes(OutboundFrame frame) {
        int bytes = 0;
        for (var part : frame.parts()) {
            bytes += switch (part) {
                case OutboundFrame.Bytes(var buffer) -> buffer.remaining();
                case OutboundFrame.FileRegion region -> region.remainingBytes();
            };
        }
        return bytes;
    }

    /// Releases an outbound frame.
    static void release(OutboundFrame frame) {
        for (var part : frame.parts()) if (part instanceof OutboundFrame.FileRegion region) region.release();
    }
}
