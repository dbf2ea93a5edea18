package io.millrace.request.coordinator;

import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.Collection;
import java.util.function.Consumer;
import org.apache.kafka.common.Uuid;
import org.jspecify.annotations.Nullable;

/// Writes the fields of Kafka's record schemas into a growing buffer.
public final class KafkaFieldWriter {

    private ByteBuffer out = ByteBuffer.allocate(128);

    public KafkaFieldWriter int8(int value) {
        ensureRemaining(Byte.BYTES).put((byte) value);
        return this;
    }

    public KafkaFieldWriter int16(int value) {
        ensureRemaining(Short.BYTES).putShort((short) value);
        return this;
    }

    public KafkaFieldWriter int32(int value) {
        ensureRemaining(Integer.BYTES).putInt(value);
        return this;
    }

    public KafkaFieldWriter int64(long value) {
        ensureRemaining(Long.BYTES).putLong(value);
        return this;
    }

    /// Two bytes of length, then UTF-8; a length of -1 is null.
    ///
    /// @throws IllegalArgumentException if the text has more than 32,767 bytes in UTF-8
    public KafkaFieldWriter string(@Nullable String text) {
        if (text == null) return int16(-1);
        byte[] bytes = utf8(text);
        int16(bytes.length);
        ensureRemaining(bytes.length).put(bytes);
        return this;
    }

    /// Four bytes of length, then the bytes.
    public KafkaFieldWriter bytes(byte[] bytes) {
        int32(bytes.length);
        ensureRemaining(bytes.length).put(bytes);
        return this;
    }

    public KafkaFieldWriter uuid(Uuid id) {
        return int64(id.getMostSignificantBits()).int64(id.getLeastSignificantBits());
    }

    /// A varint of length + 1, then UTF-8; 0 is null.
    public KafkaFieldWriter compactString(@Nullable String text) {
        if (text == null) return varint(0);
        byte[] bytes = utf8(text);
        varint(bytes.length + 1);
        ensureRemaining(bytes.length).put(bytes);
        return this;
    }

    /// A varint of length + 1, then the bytes.
    public KafkaFieldWriter compactBytes(byte[] bytes) {
        varint(bytes.length + 1);
        ensureRemaining(bytes.length).put(bytes);
        return this;
    }

    /// The length of an array: a varint of length + 1.
    public KafkaFieldWriter arrayLength(int elements) {
        return varint(elements + 1);
    }

    /// A tagged field: its number, its length and its content.
    public KafkaFieldWriter tag(int number, KafkaFieldWriter field) {
        var bytes = field.toBuffer();
        varint(number).varint(bytes.remaining());
        ensureRemaining(bytes.remaining()).put(bytes);
        return this;
    }

    /// The same for content that is encoded already.
    public KafkaFieldWriter tag(int number, byte[] content) {
        varint(number).varint(content.length);
        ensureRemaining(content.length).put(content);
        return this;
    }

    public KafkaFieldWriter varint(int value) {
        int rest = value;
        while ((rest & ~0x7f) != 0) {
            ensureRemaining(1).put((byte) ((rest & 0x7f) | 0x80));
            rest >>>= 7;
        }
        ensureRemaining(1).put((byte) rest);
        return this;
    }

    public ByteBuffer toBuffer() {
        return out.duplicate().flip();
    }

    private static byte[] utf8(String text) {
        byte[] bytes = text.getBytes(StandardCharsets.UTF_8);
        if (bytes.length > Short.MAX_VALUE) {
            throw new IllegalArgumentException("a string has " + bytes.length + " bytes; the maximum is 32767");
        }
        return bytes;
    }

    private ByteBuffer ensureRemaining(int bytes) {
        if (out.remaining() < bytes) {
            int position = out.position();
            int capacity = Math.max(Math.addExact(position, bytes), Math.min(out.capacity(), 1 << 30) * 2);
            out = ByteBuffer.wrap(Arrays.copyOf(out.array(), capacity)).position(position);
        }
        return out;
    }

    /// A compact array.
    public <T> KafkaFieldWriter array(Collection<T> elements, Consumer<T> write) {
        arrayLength(elements.size());
        elements.forEach(write);
        return this;
    }
}
