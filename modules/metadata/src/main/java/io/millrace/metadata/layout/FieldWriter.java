package io.millrace.metadata.layout;

import java.nio.ByteBuffer;
import java.nio.CharBuffer;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.Collection;
import java.util.List;
import java.util.SortedMap;
import java.util.function.Consumer;
import org.apache.kafka.common.Uuid;
import org.jspecify.annotations.Nullable;

/// Encodes fields for the metadata log and for messages between nodes: numbers as varints, texts and lists with a
/// length prefix.
public final class FieldWriter {

    private byte[] bytes = new byte[128];
    private int size;

    /// Forgets the fields, and keeps the memory.
    public void clear() {
        size = 0;
    }

    public byte[] toBytes() {
        return Arrays.copyOf(bytes, size);
    }

    /// A non-negative number as an unsigned varint: seven bits per byte, the lowest first.
    public void count(long value) {
        if (value < 0) throw new IllegalArgumentException("a count is negative: " + value);
        unsignedVarint(value);
    }

    /// A zig-zag encoded varint: numbers near zero are short.
    public void number(long value) {
        unsignedVarint((value << 1) ^ (value >> 63));
    }

    public void doubleNumber(double value) {
        fixedLong(Double.doubleToLongBits(value));
    }

    public void flag(boolean value) {
        unsignedByte(value ? 1 : 0);
    }

    /// The lowest eight bits.
    public void unsignedByte(int value) {
        ensureCapacity(1);
        bytes[size++] = (byte) value;
    }

    public void uuid(Uuid value) {
        fixedLong(value.getMostSignificantBits());
        fixedLong(value.getLeastSignificantBits());
    }

    /// @throws IllegalArgumentException when the text contains an unpaired surrogate, which UTF-8 cannot encode
    public void text(String value) {
        // getBytes writes a question mark for an unpaired surrogate; only an encoder refuses it, and it is slow
        if (!hasSurrogate(value)) {
            bytes(ByteBuffer.wrap(value.getBytes(StandardCharsets.UTF_8)));
            return;
        }
        try {
            var encoded = StandardCharsets.UTF_8.newEncoder().encode(CharBuffer.wrap(value));
            count(encoded.remaining());
            append(encoded);
        } catch (CharacterCodingException e) {
            throw new IllegalArgumentException("the text cannot be written as UTF-8", e);
        }
    }

    private static boolean hasSurrogate(String text) {
        for (int i = 0; i < text.length(); i++) if (Character.isSurrogate(text.charAt(i))) return true;
        return false;
    }

    /// The bytes from position to limit, with a length prefix.
    public void bytes(ByteBuffer value) {
        count(value.remaining());
        append(value.duplicate());
    }

    /// One of the values in `values`, as its position in one byte.
    public <T> void choice(T value, List<T> values) {
        int position = values.indexOf(value);
        if (position < 0) throw new IllegalArgumentException(value + " is not in " + values);
        unsignedByte(position);
    }

    /// A boolean for presence, then the value if present.
    public <T> void optional(@Nullable T value, Consumer<? super T> writer) {
        flag(value != null);
        if (value != null) writer.accept(value);
    }

    public <T> void list(Collection<T> items, Consumer<? super T> writer) {
        count(items.size());
        items.forEach(writer);
    }

    /// The content of another writer, with a length prefix.
    public void nested(FieldWriter other) {
        count(other.size);
        append(ByteBuffer.wrap(other.bytes, 0, other.size));
    }

    private void unsignedVarint(long value) {
        long rest = value;
        while ((rest & ~0x7fL) != 0) {
            unsignedByte((int) ((rest & 0x7f) | 0x80));
            rest >>>= 7;
        }
        unsignedByte((int) rest);
    }

    private void fixedLong(long value) {
        ensureCapacity(Long.BYTES);
        for (int shift = Long.SIZE - Byte.SIZE; shift >= 0; shift -= Byte.SIZE)
            bytes[size++] = (byte) (value >>> shift);
    }

    /// Consumes the bytes, and writes them without a length prefix.
    public void append(ByteBuffer added) {
        int length = added.remaining();
        ensureCapacity(length);
        added.get(bytes, size, length);
        size += length;
    }

    private void ensureCapacity(int added) {
        if (size + added > bytes.length) bytes = Arrays.copyOf(bytes, Math.max(size + added, bytes.length * 2));
    }

    /// The entries in their order, as a list.
    public <K, V> void map(SortedMap<K, V> entries, Consumer<? super K> keyWriter, Consumer<? super V> valueWriter) {
        list(entries.entrySet(), entry -> {
            keyWriter.accept(entry.getKey());
            valueWriter.accept(entry.getValue());
        });
    }
}
