package io.millrace.client.read;

import static io.millrace.client.read.StoredMessage.MAX_COPIED_BYTES;

import java.nio.ByteBuffer;
import org.apache.kafka.common.utils.internals.ByteUtils;

/// How much heap a message takes until it is a part of a response in JSON: as bytes, as text, and twice as JSON.
/// A large key or value is sent from its bytes, so it costs only the `largeCopies` that the request has of them.
final class MessageCost {

    /// The objects of a message, and its fields in JSON.
    private static final int MESSAGE_BYTES = 800;

    /// The same for a header, which may have only two bytes in its record.
    private static final int HEADER_BYTES = 400;

    /// For each byte of ASCII that needs no escape.
    private static final int MIN_COPIES = 3;

    /// Text that is not ASCII takes two bytes for each character, and is decoded in a larger array.
    private static final int MORE_COPIES_OF_UNICODE = 2;

    /// What the escape of a byte adds in JSON.
    private static final byte[] ESCAPE_BYTES = new byte[256];

    static {
        for (int control = 0; control < ' '; control++) ESCAPE_BYTES[control] = 5;
        for (char escaped : "\"\\\n\r\t".toCharArray()) ESCAPE_BYTES[escaped] = 1;
    }

    private MessageCost() {}

    /// The least for a record of this size.
    static long atLeast(int recordBytes, int largeCopies) {
        return MESSAGE_BYTES + (long) (recordBytes > MAX_COPIED_BYTES ? largeCopies : MIN_COPIES) * recordBytes;
    }

    /// @param content a record from the length of its key on
    static long ofRecord(ByteBuffer content, int largeCopies) {
        var rest = content.duplicate();
        long bytes = MESSAGE_BYTES + ofField(takeField(rest), largeCopies) + ofField(takeField(rest), largeCopies);
        // a header copies its value out of the record
        for (int headers = ByteUtils.readVarint(rest); headers > 0; headers--)
            bytes += HEADER_BYTES + ofBytes(takeField(rest)) + ofField(takeField(rest), Math.max(2, largeCopies));
        return bytes;
    }

    /// The same for a message that has been read, and is not copied again.
    static long of(StoredMessage message) {
        long bytes = MESSAGE_BYTES;
        if (message.key() != null) bytes += ofField(message.key(), 1);
        if (message.value() != null) bytes += ofField(message.value(), 1);
        for (var header : message.headers())
            bytes += HEADER_BYTES + (header.value() == null ? 0 : ofField(ByteBuffer.wrap(header.value()), 1));
        return bytes;
    }

    private static long ofField(ByteBuffer bytes, int largeCopies) {
        return bytes.remaining() > MAX_COPIED_BYTES ? (long) largeCopies * bytes.remaining() : ofBytes(bytes);
    }

    private static ByteBuffer takeField(ByteBuffer rest) {
        int length = Math.max(0, ByteUtils.readVarint(rest));
        var field = rest.slice(rest.position(), length);
        rest.position(rest.position() + length);
        return field;
    }

    private static long ofBytes(ByteBuffer bytes) {
        long escapeBytes = 0;
        int allBits = 0;
        for (int i = bytes.position(); i < bytes.limit(); i++) {
            byte next = bytes.get(i);
            escapeBytes += ESCAPE_BYTES[next & 0xff];
            allBits |= next;
        }
        int copies = MIN_COPIES + (allBits < 0 ? MORE_COPIES_OF_UNICODE : 0);
        return (long) copies * bytes.remaining() + 2 * escapeBytes;
    }
}
