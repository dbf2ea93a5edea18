package io.millrace.client.read;

import java.nio.ByteBuffer;
import org.apache.kafka.common.utils.internals.ByteUtils;

/// How much heap a message takes until it is a part of a response in JSON: as bytes, as text, and twice as JSON.
public final class MessageCost {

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
    static long atLeast(int recordBytes) {
        return MESSAGE_BYTES + (long) MIN_COPIES * recordBytes;
    }

    /// @param content a record from the length of its key on
    static long ofRecord(ByteBuffer content) {
        var rest = content.duplicate();
        long bytes = MESSAGE_BYTES + ofBytes(takeField(rest)) + ofBytes(takeField(rest));
        int headers = ByteUtils.readVarint(rest);
        return bytes + (long) HEADER_BYTES * Math.clamp(headers, 0, rest.remaining()) + ofBytes(rest);
    }

    /// The same for a message that has been read.
    public static long of(StoredMessage message) {
        long bytes = MESSAGE_BYTES;
        if (message.key() != null) bytes += ofBytes(message.key());
        if (message.value() != null) bytes += ofBytes(message.value());
        for (var header : message.headers())
            bytes += HEADER_BYTES + (header.value() == null ? 0 : ofBytes(ByteBuffer.wrap(header.value())));
        return bytes;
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
