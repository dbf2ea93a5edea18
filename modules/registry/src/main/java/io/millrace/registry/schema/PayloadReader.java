package io.millrace.registry.schema;

import io.millrace.json.JsonValue;
import io.millrace.json.TreeBudget;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.charset.CharacterCodingException;
import java.util.function.Function;

/// Reads the bytes of one record, and knows which field it is reading.
///
/// The bytes may come from a hostile producer. So every read checks the end, and there are limits on depth and on
/// the number of values: a few bytes can announce an array of a billion nulls.
public final class PayloadReader {

    /// Deeper records are refused, because decoding is recursive.
    private static final int MAX_DEPTH = 200;

    /// A value takes up a byte in most cases; values without bytes of their own are nulls and records.
    private static final int MAX_VALUES_PER_BYTE = 16;

    private final ByteBuffer bytes;
    private final FieldPath path = new FieldPath();
    private final TreeBudget budget;
    private long valuesLeft;

    private PayloadReader(byte[] payload, TreeBudget budget) {
        this.budget = budget;
        bytes = ByteBuffer.wrap(payload).order(ByteOrder.LITTLE_ENDIAN);
        valuesLeft = 1_000 + (long) MAX_VALUES_PER_BYTE * payload.length;
    }

    /// Lets `decoder` read all of `payload`. Bytes that it leaves are a mismatch, too.
    ///
    /// @param name of the record, to begin the names of its fields with; may be empty
    public static DecodedRecord decode(
            String name, byte[] payload, TreeBudget budget, Function<PayloadReader, JsonValue> decoder) {
        var reader = new PayloadReader(payload, budget);
        try {
            reader.enter(name);
            var value = decoder.apply(reader);
            if (reader.hasMore()) {
                throw reader.malformed(reader.bytes.remaining() + " more bytes than the schema describes");
            }
            return new DecodedRecord.Decoded(value);
        } catch (MalformedRecordException e) {
            return e.toMismatch();
        }
    }

    /// Counts the values that the decoder builds.
    public TreeBudget budget() {
        return budget;
    }

    /// Begins to read a field, an item or a branch. An empty name adds nothing to the field names in errors.
    public void enter(String name) {
        if (path.depth() >= MAX_DEPTH) throw malformed("nested deeper than " + MAX_DEPTH + " levels");
        if (--valuesLeft < 0) throw malformed("more values than its size allows");
        path.enter(name);
    }

    /// Ends what [#enter] began.
    public void leave() {
        path.leave();
    }

    public boolean hasMore() {
        return bytes.hasRemaining();
    }

    public byte readByte() {
        need(1);
        return bytes.get();
    }

    /// An unsigned varint.
    public long readVarint() {
        long value = 0;
        for (int shift = 0; shift < 64; shift += 7) {
            byte next = readByte();
            value |= (long) (next & 0x7f) << shift;
            if (next >= 0) return value;
        }
        throw malformed("a number has more than ten bytes");
    }

    /// A zigzag-encoded varint, for signed numbers.
    public long readZigzag() {
        long value = readVarint();
        return (value >>> 1) ^ -(value & 1);
    }

    /// Four bytes, little-endian.
    public int readInt32() {
        need(4);
        return bytes.getInt();
    }

    /// Eight bytes, little-endian.
    public long readInt64() {
        need(8);
        return bytes.getLong();
    }

    public byte[] readBytes(long length) {
        need(length);
        var value = new byte[(int) length];
        bytes.get(value);
        return value;
    }

    /// `length` bytes of UTF-8.
    public String readText(long length) {
        try {
            return budget.withText(readBytes(length), text -> text);
        } catch (CharacterCodingException _) {
            throw malformed("the text is not valid UTF-8");
        }
    }

    /// Lets `decoder` read the next `length` bytes as if nothing came after them.
    public <T> T readPart(long length, Function<PayloadReader, T> decoder) {
        need(length);
        int end = bytes.limit();
        bytes.limit(bytes.position() + (int) length);
        var value = decoder.apply(this);
        bytes.limit(end);
        return value;
    }

    /// An exception that names the current field; throw it.
    public RuntimeException malformed(String reason) {
        return path.malformed(reason);
    }

    private void need(long length) {
        if (length < 0) throw malformed("a length is negative");
        if (length > bytes.remaining()) {
            throw malformed("needs " + length + " bytes, and only " + bytes.remaining() + " are left");
        }
    }
}
