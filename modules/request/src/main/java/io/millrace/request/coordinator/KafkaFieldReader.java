package io.millrace.request.coordinator;

import io.millrace.model.metrics.DecodedSize;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Supplier;
import org.apache.kafka.common.Uuid;
import org.jspecify.annotations.Nullable;

/// Reads the fields of Kafka's record schemas from a buffer. Invalid input throws [IllegalArgumentException], and
/// never makes it allocate more memory than the size of the input.
public final class KafkaFieldReader {

    private final ByteBuffer in;
    private final DecodedSize decodedSize;

    public KafkaFieldReader(ByteBuffer bytes) {
        this(bytes, DecodedSize.UNLIMITED);
    }

    /// For the request of a client.
    public KafkaFieldReader(ByteBuffer bytes, DecodedSize decodedSize) {
        this.decodedSize = decodedSize;
        in = bytes.duplicate();
    }

    public int int8() {
        return require(Byte.BYTES).get();
    }

    public int int16() {
        return require(Short.BYTES).getShort();
    }

    public int int32() {
        return require(Integer.BYTES).getInt();
    }

    public long int64() {
        return require(Long.BYTES).getLong();
    }

    public Uuid uuid() {
        return new Uuid(int64(), int64());
    }

    /// @param compact whether the length is a varint of length + 1, instead of two bytes
    @Nullable
    public String stringOrNull(boolean compact) {
        int length = compact ? varint() - 1 : int16();
        if (length == -1) return null;
        return new String(readBytes(length), StandardCharsets.UTF_8);
    }

    public String string(boolean compact) {
        var text = stringOrNull(compact);
        if (text == null) throw new IllegalArgumentException("null in a string field that is not nullable");
        return text;
    }

    /// @param compact whether the length is a varint of length + 1, instead of four bytes
    public byte[] bytes(boolean compact) {
        return readBytes(compact ? varint() - 1 : int32());
    }

    /// Reads the length of an array whose elements take at least one byte each.
    public int arrayLength(boolean compact) {
        int count = compact ? varint() - 1 : int32();
        if (count < 0 || count > in.remaining()) {
            throw new IllegalArgumentException(count + " array elements in " + in.remaining() + " bytes");
        }
        return decodedSize.addList(count);
    }

    /// Reads the length of a nullable array; 0 for null.
    public int arrayLengthOrZero(boolean compact) {
        in.mark();
        boolean isNull = compact ? varint() == 0 : int32() == -1;
        if (isNull) return 0;
        in.reset();
        return arrayLength(compact);
    }

    public int varint() {
        int value = 0;
        for (int shift = 0; shift < 35; shift += 7) {
            byte next = require(1).get();
            value |= (next & 0x7f) << shift;
            if (next >= 0) return value;
        }
        throw new IllegalArgumentException("a varint of more than five bytes");
    }

    /// The number of unread bytes.
    public int remaining() {
        return in.remaining();
    }

    public void skip(int bytes) {
        require(bytes).position(in.position() + bytes);
    }

    /// Reads all tagged fields. Returns their contents by their numbers.
    public Map<Integer, ByteBuffer> tags() {
        var fields = new TreeMap<Integer, ByteBuffer>();
        for (int tags = varint(); tags > 0; tags--) fields.put(varint(), ByteBuffer.wrap(readBytes(varint())));
        return fields;
    }

    /// Skips all tagged fields.
    public void skipTags() {
        tag(-1);
    }

    /// Reads the tagged field with this number and skips all others.
    ///
    /// @return a reader for the field's content, or null if it is missing
    @Nullable
    public KafkaFieldReader tag(int number) {
        KafkaFieldReader found = null;
        for (int tags = varint(); tags > 0; tags--) {
            boolean isWanted = varint() == number;
            int size = varint();
            if (isWanted) {
                require(size);
                found = new KafkaFieldReader(in.slice(in.position(), size), decodedSize);
            }
            skip(size);
        }
        return found;
    }

    private byte[] readBytes(int length) {
        var source = require(length);
        byte[] bytes = new byte[length];
        source.get(bytes);
        return bytes;
    }

    private ByteBuffer require(int bytes) {
        if (bytes < 0 || bytes > in.remaining()) {
            throw new IllegalArgumentException("a field of " + bytes + " bytes with " + in.remaining() + " bytes left");
        }
        return in;
    }

    /// A compact array.
    public <T> List<T> array(Supplier<T> read) {
        var elements = new ArrayList<T>();
        for (int left = arrayLength(true); left > 0; left--) elements.add(read.get());
        return elements;
    }
}
