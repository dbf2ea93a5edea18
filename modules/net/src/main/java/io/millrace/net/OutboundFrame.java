package io.millrace.net;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.WritableByteChannel;
import java.util.List;

/// A frame to send, usually the response to a request: byte buffers, the 4-byte size included, and file regions.
///
/// It is sent once. Once its promise has completed it belongs to the connection, which moves the positions of its
/// buffers while sending.
public final class OutboundFrame {

    /// No response (as for a produce request with acks=0). Returned as a completed promise, it delays no other
    /// response.
    public static final OutboundFrame NONE = new OutboundFrame(List.of());

    private final List<Part> parts;
    private final long heldBytes;

    private OutboundFrame(List<Part> parts) {
        this.parts = parts;
        long bytes = 0;
        for (var part : parts) {
            if (part instanceof Bytes(ByteBuffer buffer)) bytes += buffer.remaining();
            else if (part instanceof FileRegion region) bytes += region.heldBytes();
        }
        heldBytes = bytes;
    }

    /// A frame of the remaining bytes of one buffer.
    public static OutboundFrame of(ByteBuffer bytes) {
        return new OutboundFrame(List.of(new Bytes(bytes)));
    }

    /// A frame of several parts, in order.
    public static OutboundFrame of(List<Part> parts) {
        return new OutboundFrame(List.copyOf(parts));
    }

    /// The parts, in the order in which they are sent.
    public List<Part> parts() {
        return parts;
    }

    /// The memory that this frame occupies until it is sent, in bytes.
    public long heldBytes() {
        return heldBytes;
    }

    /// A part of a frame.
    public sealed interface Part permits Bytes, FileRegion {}

    /// The remaining bytes of a buffer, heap or direct.
    public record Bytes(ByteBuffer bytes) implements Part {}

    /// Bytes of a file, sent to the socket without copying them into memory (zero copy).
    public non-sealed interface FileRegion extends Part {

        /// The bytes that [#transferTo] has not sent yet.
        int remainingBytes();

        /// Sends as much as the socket accepts; returns the number of bytes, 0 if it accepts none.
        int transferTo(WritableByteChannel socket) throws IOException;

        /// Copies the next bytes into `target`, and leaves them unsent: as many as it has space for, unless fewer
        /// remain. Returns their number.
        int copyTo(ByteBuffer target) throws IOException;

        /// So many of the copied bytes are sent.
        void skip(int bytes);

        /// Copies the next bytes, and skips them.
        default int read(ByteBuffer target) throws IOException {
            int count = copyTo(target);
            skip(count);
            return count;
        }

        /// The memory that the region occupies until it is sent; none if its bytes are in a file.
        default long heldBytes() {
            return 0;
        }

        /// Called once: when everything is sent, or when the connection has closed.
        void release();
    }
}
