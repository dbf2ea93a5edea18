package io.millrace.registry.protobuf;

import com.google.protobuf.WireFormat;
import io.millrace.json.JsonValue;
import io.millrace.json.JsonValue.JsonArray;
import io.millrace.json.JsonValue.JsonBoolean;
import io.millrace.json.JsonValue.JsonNumber;
import io.millrace.json.JsonValue.JsonObject;
import io.millrace.json.JsonValue.JsonString;
import io.millrace.json.JsonValues;
import io.millrace.registry.protobuf.FieldType.EnumType;
import io.millrace.registry.protobuf.FieldType.GroupType;
import io.millrace.registry.protobuf.FieldType.MapType;
import io.millrace.registry.protobuf.FieldType.MessageType;
import io.millrace.registry.protobuf.FieldType.ScalarType;
import io.millrace.registry.protobuf.Scalar.Encoding;
import io.millrace.registry.schema.PayloadReader;
import java.math.BigDecimal;
import java.time.DateTimeException;
import java.util.ArrayList;
import java.util.Base64;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// Decodes messages to the JSON that Protobuf defines, with the field names of the file. Numbers of 64 bits stay
/// numbers.
///
/// Fields that the schema does not have are skipped: programs pass them on when they change a message of a newer
/// version.
final class ProtobufDecoder {

    /// The fields of all messages in a record, set or not: an empty message has two bytes, and may have thousands
    /// of fields.
    private static final long MAX_FIELDS = 100_000_000;

    private final ProtoTypes types;
    private final PayloadReader reader;
    private long fields;

    private ProtobufDecoder(ProtoTypes types, PayloadReader reader) {
        this.types = types;
        this.reader = reader;
    }

    static JsonValue decode(ProtoTypes types, ProtoMessage message, PayloadReader reader) {
        return new ProtobufDecoder(types, reader).readMessage(message, 0);
    }

    /// Reads fields up to the end of the bytes, or of the group with the number `group`.
    private JsonValue readMessage(ProtoMessage message, int group) {
        var values = new HashMap<Integer, List<JsonValue>>();
        var chosen = new HashMap<String, Integer>();
        while (reader.hasMore()) {
            long tag = reader.readVarint();
            int number = (int) (tag >>> 3);
            int encoding = (int) (tag & 7);
            if (encoding == WireFormat.WIRETYPE_END_GROUP) {
                if (number != group) throw reader.malformed("the end of a group that did not begin");
                return toJson(message, values);
            }
            var field = message.fields().get(number);
            reader.enter(field == null ? "" : field.name());
            if (field == null) skip(number, encoding);
            else readField(field, encoding, values.computeIfAbsent(number, _ -> new ArrayList<>()));
            reader.leave();
            if (field != null && !field.oneof().isEmpty()) {
                // of the fields of a oneof, the last one counts
                Integer earlier = chosen.put(field.oneof(), number);
                if (earlier != null && earlier != number) values.remove(earlier);
            }
        }
        if (group != 0) throw reader.malformed("a group does not end");
        return toJson(message, values);
    }

    private void readField(ProtoField field, int encoding, List<JsonValue> values) {
        var expected = field.type().encoding();
        if (encoding == expected.number) {
            values.add(readValue(field.type(), field.number()));
        } else if (field.isRepeated() && encoding == Encoding.LENGTH.number && expected != Encoding.GROUP) {
            // Numbers are packed: one length, then all values.
            reader.readPart(reader.readVarint(), _ -> {
                while (reader.hasMore()) {
                    reader.enter("");
                    values.add(readValue(field.type(), field.number()));
                    reader.leave();
                }
                return values;
            });
        } else {
            throw reader.malformed("the encoding " + encoding + " does not fit to the type of the field");
        }
    }

    private JsonValue readValue(FieldType type, int number) {
        var value = switch (type) {
            case ScalarType(var scalar) -> readScalar(scalar);
            case EnumType(var name) -> readEnum(types.enumeration(name));
            case GroupType(var name) -> readMessage(types.message(name), number);
            case MessageType(var name) ->
                reader.readPart(reader.readVarint(), _ -> readMessage(types.message(name), 0));
            case MapType map -> reader.readPart(reader.readVarint(), _ -> readEntry(map));
        };
        return reader.budget().counted(value);
    }

    private JsonValue readScalar(Scalar scalar) {
        return switch (scalar) {
            case DOUBLE -> JsonNumber.ofFloating(Double.longBitsToDouble(reader.readInt64()));
            case FLOAT -> JsonNumber.ofFloating(Float.intBitsToFloat(reader.readInt32()));
            case INT64 -> JsonNumber.of(reader.readVarint());
            case UINT64 -> unsigned(reader.readVarint());
            case INT32 -> int32(reader.readVarint());
            case UINT32 -> JsonNumber.of(Integer.toUnsignedLong((int) reader.readVarint()));
            case BOOL -> new JsonBoolean(reader.readVarint() != 0);
            case FIXED64 -> unsigned(reader.readInt64());
            case FIXED32 -> JsonNumber.of(Integer.toUnsignedLong(reader.readInt32()));
            case SFIXED64 -> JsonNumber.of(reader.readInt64());
            case SFIXED32 -> JsonNumber.of(reader.readInt32());
            case SINT32 -> sint32((int) reader.readVarint());
            case SINT64 -> JsonNumber.of(reader.readZigzag());
            case STRING -> new JsonString(reader.readText(reader.readVarint()));
            case BYTES -> new JsonString(Base64.getEncoder().encodeToString(reader.readBytes(reader.readVarint())));
        };
    }

    /// The upper half has no meaning: negative numbers fill it with ones.
    private static JsonNumber int32(long value) {
        int number = (int) value;
        return JsonNumber.of(number);
    }

    private static JsonNumber sint32(int zigzag) {
        return JsonNumber.of((zigzag >>> 1) ^ -(zigzag & 1));
    }

    private static JsonNumber unsigned(long value) {
        return new JsonNumber(new BigDecimal(Long.toUnsignedString(value)));
    }

    private JsonValue readEnum(ProtoEnum type) {
        int number = (int) reader.readVarint();
        String name = type.values().get(number);
        return name == null ? JsonNumber.of(number) : new JsonString(name);
    }

    /// One entry of a map, as an object with one member.
    private JsonValue readEntry(MapType map) {
        JsonValue key = defaultValue(new ScalarType(map.key()));
        JsonValue value = null;
        while (reader.hasMore()) {
            long tag = reader.readVarint();
            if (tag == (1 << 3 | map.key().encoding.number)) key = readScalar(map.key());
            else if (tag == (2 << 3 | map.value().encoding().number)) value = readValue(map.value(), 2);
            else skip((int) (tag >>> 3), (int) (tag & 7));
        }
        String name = key instanceof JsonString(var text) ? text : JsonValues.print(key);
        return new JsonObject(Map.of(name, value == null ? defaultValue(map.value()) : value));
    }

    private void skip(int number, int encoding) {
        switch (encoding) {
            case 0 -> reader.readVarint();
            case 1 -> reader.readInt64();
            case 2 -> reader.readBytes(reader.readVarint());
            case 3 -> readMessage(new ProtoMessage("", "", new LinkedHashMap<>()), number);
            case 5 -> reader.readInt32();
            default -> throw reader.malformed("there is no encoding " + encoding);
        }
    }

    private JsonValue toJson(ProtoMessage message, Map<Integer, List<JsonValue>> values) {
        fields += message.fields().size();
        if (fields > MAX_FIELDS) throw reader.malformed("its messages have too many fields in all");
        var members = new LinkedHashMap<String, JsonValue>();
        for (var field : message.fields().values()) {
            var value = toJson(field, values.get(field.number()));
            if (value != null) members.put(field.name(), value);
        }
        try {
            return WellKnownTypes.toJson(message.name(), new JsonObject(members));
        } catch (ArithmeticException | DateTimeException e) {
            throw reader.malformed("the time is out of range: " + e.getMessage());
        }
    }

    /// Null if the field is not set, and has no value then.
    private @Nullable JsonValue toJson(ProtoField field, @Nullable List<JsonValue> values) {
        if (field.type() instanceof MapType) {
            var entries = new LinkedHashMap<String, JsonValue>();
            for (var entry : values == null ? List.<JsonValue>of() : values) {
                if (entry instanceof JsonObject(var one)) entries.putAll(one);
            }
            return reader.budget().counted(new JsonObject(entries));
        }
        if (field.isRepeated()) return reader.budget().counted(new JsonArray(values == null ? List.of() : values));
        if (values != null) return values.getLast();
        return field.hasPresence() ? null : reader.budget().counted(defaultValue(field.type()));
    }

    private JsonValue defaultValue(FieldType type) {
        return switch (type) {
            case ScalarType(var scalar) ->
                switch (scalar) {
                    case STRING, BYTES -> new JsonString("");
                    case BOOL -> new JsonBoolean(false);
                    default -> JsonNumber.of(0);
                };
            case EnumType(var name) -> {
                String zero = types.enumeration(name).values().get(0);
                yield zero == null ? JsonNumber.of(0) : new JsonString(zero);
            }
            case MessageType _, GroupType _, MapType _ -> new JsonObject(Map.of());
        };
    }
}
