package io.millrace.metadata.layout;

import io.millrace.model.metrics.DecodedSize;
import java.nio.ByteBuffer;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Supplier;
import org.apache.kafka.common.Uuid;
import org.jspecify.annotations.Nullable;

/// Decodes fields written by [FieldWriter]. For any input, a method returns a value or throws
/// [UnreadableRecordException], and allocates no more memory than the input is long.
public final class FieldReader {

    private static final char REPLACEMENT_CHARACTER = 0xfffd;

    private final ByteBuffer bytes;
    private final DecodedSize size;

    public FieldReader(ByteBuffer bytes) {
        this(bytes, DecodedSize.UNLIMITED);
    }

    /// For the request of a client.
    public FieldReader(ByteBuffer bytes, DecodedSize size) {
        this.size = size;
        this.bytes = bytes;
    }

    public boolean isAtEnd() {
        return !bytes.hasRemaining();
    }

    /// The number of elements that follow, each at least one byte long.
    public int count() {
        return size.addList(length());
    }

    private int length() {
        long value = unsignedVarint();
        if (value < 0 || value > bytes.remaining())
            throw new UnreadableRecordException("length %s exceeds the remaining %d bytes"
                    .formatted(Long.toUnsignedString(value), bytes.remaining()));
        return (int) value;
    }

    /// A non-negative number.
    public int unsignedNumber() {
        long value = unsignedVarint();
        if (value != (int) value || value < 0)
            throw new UnreadableRecordException("number out of range: " + Long.toUnsignedString(value));
        return (int) value;
    }

    public long longNumber() {
        long value = unsignedVarint();
        return (value >>> 1) ^ -(value & 1);
    }

    public int number() {
        long value = longNumber();
        if (value != (int) value) throw new UnreadableRecordException("number out of range: " + value);
        return (int) value;
    }

    public double doubleNumber() {
        return Double.longBitsToDouble(fixedLong());
    }

    public boolean flag() {
        int value = unsignedByte();
        if (value > 1) throw new UnreadableRecordException("invalid boolean: " + value);
        return value == 1;
    }

    /// From 0 to 255.
    public int unsignedByte() {
        require(1);
        return bytes.get() & 0xff;
    }

    public Uuid uuid() {
        return new Uuid(fixedLong(), fixedLong());
    }

    /// A view of length-prefixed bytes.
    public ByteBuffer bytes() {
        int length = length();
        var slice = bytes.slice(bytes.position(), length);
        bytes.position(bytes.position() + length);
        return slice;
    }

    public String text() {
        var utf8 = new byte[length()];
        bytes.get(utf8);
        var text = new String(utf8, StandardCharsets.UTF_8);
        // only a decoder tells invalid bytes from a replacement character that was written, and it is slow
        if (text.indexOf(REPLACEMENT_CHARACTER) < 0) return text;
        try {
            return StandardCharsets.UTF_8
                    .newDecoder()
                    .decode(ByteBuffer.wrap(utf8))
                    .toString();
        } catch (CharacterCodingException e) {
            throw new UnreadableRecordException("invalid UTF-8", e);
        }
    }

    /// A text with few values, such as the name of a mechanism. All objects that have it share its memory.
    public String keyword() {
        return text().intern();
    }

    public <T> T choice(List<T> values) {
        int position = unsignedByte();
        if (position >= values.size())
            throw new UnreadableRecordException("invalid position " + position + " in " + values);
        return values.get(position);
    }

    public <T> @Nullable T optional(Supplier<T> reader) {
        return flag() ? reader.get() : null;
    }

    public <T> List<T> list(Supplier<T> reader) {
        int count = count();
        var items = new ArrayList<T>(Math.min(count, 1024));
        for (int i = 0; i < count; i++) items.add(reader.get());
        return items;
    }

    /// A length-prefixed section, as a separate reader.
    public FieldReader nested() {
        return new FieldReader(bytes(), size);
    }

    private long unsignedVarint() {
        long value = 0;
        for (int shift = 0; shift < 64; shift += 7) {
            int next = unsignedByte();
            value |= (next & 0x7fL) << shift;
            if (next < 0x80) return value;
        }
        throw new UnreadableRecordException("a varint is longer than 64 bits");
    }

    private long fixedLong() {
        require(Long.BYTES);
        return bytes.getLong();
    }

    private void require(int count) {
        if (bytes.remaining() < count) throw new UnreadableRecordException("unexpected end of the data");
    }

    /// See [FieldWriter#map].
    public <K extends Comparable<K>, V> SortedMap<K, V> map(Supplier<K> keyReader, Supplier<V> valueReader) {
        var entries = new TreeMap<K, V>();
        for (int left = count(); left > 0; left--) entries.put(keyReader.get(), valueReader.get());
        return entries;
    }
}
