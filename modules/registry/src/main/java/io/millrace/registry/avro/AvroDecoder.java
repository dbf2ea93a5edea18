package io.millrace.registry.avro;

import io.millrace.json.JsonValue;
import io.millrace.json.JsonValue.JsonArray;
import io.millrace.json.JsonValue.JsonBoolean;
import io.millrace.json.JsonValue.JsonNull;
import io.millrace.json.JsonValue.JsonNumber;
import io.millrace.json.JsonValue.JsonObject;
import io.millrace.json.JsonValue.JsonString;
import io.millrace.registry.schema.PayloadReader;
import java.math.BigDecimal;
import java.math.BigInteger;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import org.apache.avro.LogicalTypes;
import org.apache.avro.Schema;

/// Decodes Avro's binary encoding to JSON that people can read: the value of a union stands for itself, and a
/// `decimal` is a number. Other bytes become a string with one character per byte, as in Avro's own JSON.
final class AvroDecoder {

    private final boolean isLossless;

    /// @param isLossless whether the value of a union names its type if it would be encoded as another type
    AvroDecoder(boolean isLossless) {
        this.isLossless = isLossless;
    }

    JsonValue decode(Schema schema, PayloadReader reader) {
        // the value of a union was counted as that of its branch
        return schema.isUnion() ? read(schema, reader) : reader.budget().counted(read(schema, reader));
    }

    private JsonValue read(Schema schema, PayloadReader reader) {
        return switch (schema.getType()) {
            case NULL -> new JsonNull();
            case BOOLEAN -> readBoolean(reader);
            case INT -> readInt(reader);
            case LONG -> JsonNumber.of(reader.readZigzag());
            case FLOAT -> JsonNumber.ofFloating(Float.intBitsToFloat(reader.readInt32()));
            case DOUBLE -> JsonNumber.ofFloating(Double.longBitsToDouble(reader.readInt64()));
            case STRING -> new JsonString(reader.readText(reader.readZigzag()));
            case BYTES -> bytes(schema, reader.readBytes(reader.readZigzag()));
            case FIXED -> bytes(schema, reader.readBytes(schema.getFixedSize()));
            case ENUM -> readSymbol(schema, reader);
            case UNION -> readUnion(schema, reader);
            case RECORD -> readRecord(schema, reader);
            case ARRAY -> readArray(schema, reader);
            case MAP -> readMap(schema, reader);
        };
    }

    private static JsonValue readBoolean(PayloadReader reader) {
        byte value = reader.readByte();
        if (value != 0 && value != 1) throw reader.malformed("a boolean is neither 0 nor 1");
        return new JsonBoolean(value == 1);
    }

    private static JsonValue readInt(PayloadReader reader) {
        long value = reader.readZigzag();
        if (value != (int) value) throw reader.malformed(value + " is not an int of 32 bits");
        return JsonNumber.of(value);
    }

    private static JsonValue bytes(Schema schema, byte[] value) {
        return schema.getLogicalType() instanceof LogicalTypes.Decimal decimal && value.length > 0
                ? new JsonNumber(new BigDecimal(new BigInteger(value), decimal.getScale()))
                : new JsonString(new String(value, StandardCharsets.ISO_8859_1));
    }

    private static JsonValue readSymbol(Schema schema, PayloadReader reader) {
        var symbols = schema.getEnumSymbols();
        return new JsonString(symbols.get(readIndex(symbols.size(), "symbols", reader)));
    }

    private JsonValue readUnion(Schema schema, PayloadReader reader) {
        var branches = schema.getTypes();
        reader.enter("");
        var type = branches.get(readIndex(branches.size(), "types", reader));
        var value = decode(type, reader);
        reader.leave();
        var shown = isLossless ? UnionBranches.unambiguous(schema, type, value) : value;
        return shown.equals(value) ? value : reader.budget().counted(shown);
    }

    private static int readIndex(int size, String what, PayloadReader reader) {
        long index = reader.readZigzag();
        if (index < 0 || index >= size) throw reader.malformed("number " + index + " of " + size + " " + what);
        return (int) index;
    }

    private JsonValue readRecord(Schema schema, PayloadReader reader) {
        var members = new LinkedHashMap<String, JsonValue>();
        for (var field : schema.getFields()) {
            reader.enter(field.name());
            members.put(field.name(), decode(field.schema(), reader));
            reader.leave();
        }
        return new JsonObject(members);
    }

    private JsonValue readArray(Schema schema, PayloadReader reader) {
        var items = new ArrayList<JsonValue>();
        for (long count = readBlockLength(reader); count != 0; count = readBlockLength(reader)) {
            for (long item = 0; item < count; item++) {
                reader.enter("");
                items.add(decode(schema.getElementType(), reader));
                reader.leave();
            }
        }
        return new JsonArray(items);
    }

    private JsonValue readMap(Schema schema, PayloadReader reader) {
        var members = new LinkedHashMap<String, JsonValue>();
        for (long count = readBlockLength(reader); count != 0; count = readBlockLength(reader)) {
            for (long entry = 0; entry < count; entry++) {
                String key = reader.budget().counted(reader.readText(reader.readZigzag()));
                reader.enter(key);
                members.put(key, decode(schema.getValueType(), reader));
                reader.leave();
            }
        }
        return new JsonObject(members);
    }

    /// The number of items in the next block; a negative one is followed by the size of the block in bytes.
    private static long readBlockLength(PayloadReader reader) {
        long count = reader.readZigzag();
        if (count >= 0) return count;
        reader.readZigzag();
        if (count == Long.MIN_VALUE) throw reader.malformed("a block has too many items");
        return -count;
    }
}
