package io.millrace.registry.protobuf;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.millrace.json.JsonValue;
import io.millrace.json.JsonValue.JsonArray;
import io.millrace.json.JsonValue.JsonBoolean;
import io.millrace.json.JsonValue.JsonNull;
import io.millrace.json.JsonValue.JsonNumber;
import io.millrace.json.JsonValue.JsonObject;
import io.millrace.json.JsonValue.JsonString;
import io.millrace.json.JsonValues;
import io.millrace.registry.protobuf.FieldType.EnumType;
import io.millrace.registry.protobuf.FieldType.GroupType;
import io.millrace.registry.protobuf.FieldType.MapType;
import io.millrace.registry.protobuf.FieldType.MessageType;
import io.millrace.registry.protobuf.FieldType.ScalarType;
import io.millrace.registry.protobuf.ProtoField.Label;
import io.millrace.registry.protobuf.Scalar.Encoding;
import io.millrace.registry.schema.FieldPath;
import java.math.BigDecimal;
import java.util.Base64;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// Encodes the JSON that [ProtobufDecoder] writes. As in Protobuf's own JSON, fields can also have their names in camel
/// case, numbers can be texts, and `null` stands for a field that is not set.
final class ProtobufEncoder {

    private static final String ANY_VALUE = "google.protobuf.Value";

    /// Of the largest number of 64 bits.
    private static final int MAX_WHOLE_DIGITS = 20;

    private final ProtoTypes types;
    private final FieldPath path;

    private ProtobufEncoder(ProtoTypes types, FieldPath path) {
        this.types = types;
        this.path = path;
    }

    static byte[] encode(ProtoTypes types, ProtoMessage message, JsonValue value, FieldPath path) {
        return new ProtobufEncoder(types, path).encode(message, value);
    }

    private byte[] encode(ProtoMessage message, JsonValue value) {
        var plain = WellKnownTypes.fromJson(message.name(), value);
        if (!(plain instanceof JsonObject object)) throw path.malformed(JsonValues.print(value) + " is not an object");
        var out = new ProtoOutput();
        var oneofs = new HashSet<String>();
        for (var name : object.members().keySet()) requireField(message, name);
        for (var field : message.fields().values()) {
            path.enter(field.name());
            var member = member(message, field, object);
            if (member != null && !isUnset(field, member)) {
                if (!field.oneof().isEmpty() && !oneofs.add(field.oneof()))
                    throw path.malformed("only one field of '" + field.oneof() + "' can be set");
                writeField(field, member, out);
            } else if (field.label() == Label.REQUIRED) {
                throw path.malformed("is missing");
            }
            path.leave();
        }
        return out.toBytes();
    }

    private void requireField(ProtoMessage message, String name) {
        for (var field : message.fields().values())
            if (name.equals(field.name()) || name.equals(camelCase(field.name()))) return;
        path.enter(name);
        throw path.malformed("the schema has no such field");
    }

    /// The value of a field, under either of its names. Its name in camel case may be that of another field.
    private @Nullable JsonValue member(ProtoMessage message, ProtoField field, JsonObject object) {
        var member = object.get(field.name());
        var alias = camelCase(field.name());
        var other = object.get(alias);
        if (other == null || message.fields().values().stream().anyMatch(each -> alias.equals(each.name())))
            return member;
        if (member != null) throw path.malformed("is there twice, also as '%s'".formatted(alias));
        return other;
    }

    private static String camelCase(String name) {
        var camelCase = new StringBuilder();
        for (int i = 0; i < name.length(); i++) {
            boolean isStart = i > 0 && name.charAt(i - 1) == '_';
            if (name.charAt(i) != '_')
                camelCase.append(isStart ? Character.toUpperCase(name.charAt(i)) : name.charAt(i));
        }
        return camelCase.toString();
    }

    /// `null` is a value only where any JSON can be.
    private static boolean isUnset(ProtoField field, JsonValue value) {
        return value instanceof JsonNull && !(field.type() instanceof MessageType(var name) && name.equals(ANY_VALUE));
    }

    private void writeField(ProtoField field, JsonValue value, ProtoOutput out) {
        if (field.type() instanceof MapType map) writeMap(field, map, value, out);
        else if (field.isRepeated()) writeItems(field, value, out);
        else {
            var encoded = encode(field.type(), value);
            if (field.hasPresence() || !isDefault(encoded)) write(field, encoded, out);
        }
    }

    /// A number without presence is not written if it is 0, nor is an empty text. All of these consist of zeros.
    private static boolean isDefault(byte[] encoded) {
        for (byte each : encoded) if (each != 0) return false;
        return true;
    }

    private static void write(ProtoField field, byte[] encoded, ProtoOutput out) {
        out.writeTag(field.number(), field.type().encoding());
        out.writeAll(encoded);
        if (field.type() instanceof GroupType)
            out.writeVarint((long) field.number() << 3 | ProtobufDecoder.END_OF_GROUP);
    }

    private void writeItems(ProtoField field, JsonValue value, ProtoOutput out) {
        if (!(value instanceof JsonArray(var items)))
            throw path.malformed(JsonValues.print(value) + " is not an array");
        var encoding = field.type().encoding();
        boolean isPacked = encoding != Encoding.LENGTH && encoding != Encoding.GROUP;
        var packed = new ProtoOutput();
        for (var item : items) {
            path.enter("");
            var encoded = encode(field.type(), item);
            path.leave();
            if (isPacked) packed.writeAll(encoded);
            else write(field, encoded, out);
        }
        if (!isPacked || items.isEmpty()) return;
        out.writeTag(field.number(), Encoding.LENGTH);
        out.writeWithLength(packed.toBytes());
    }

    /// Each entry is a message with the fields 1 and 2.
    private void writeMap(ProtoField field, MapType map, JsonValue value, ProtoOutput out) {
        if (!(value instanceof JsonObject(var members)))
            throw path.malformed(JsonValues.print(value) + " is not an object");
        for (var member : members.entrySet()) {
            path.enter(member.getKey());
            var entry = new ProtoOutput();
            entry.writeTag(1, map.key().encoding);
            entry.writeAll(encode(map.key(), new JsonString(member.getKey())));
            entry.writeTag(2, map.value().encoding());
            entry.writeAll(encode(map.value(), member.getValue()));
            path.leave();
            out.writeTag(field.number(), Encoding.LENGTH);
            out.writeWithLength(entry.toBytes());
        }
    }

    /// A value without its tag.
    private byte[] encode(FieldType type, JsonValue value) {
        return switch (type) {
            case ScalarType(var scalar) -> encode(scalar, value);
            case EnumType(var name) -> encode(types.enumeration(name), value);
            case GroupType(var name) -> encode(types.message(name), value);
            case MessageType(var name) -> {
                var out = new ProtoOutput();
                out.writeWithLength(encode(types.message(name), value));
                yield out.toBytes();
            }
            case MapType _ -> throw new IllegalArgumentException("a map is no single value");
        };
    }

    private byte[] encode(ProtoEnum type, JsonValue value) {
        var out = new ProtoOutput();
        if (value instanceof JsonNumber) return encode(Scalar.INT32, value);
        for (var each : type.values().entrySet()) {
            if (!new JsonString(each.getValue()).equals(value)) continue;
            out.writeVarint(each.getKey());
            return out.toBytes();
        }
        throw path.malformed(JsonValues.print(value) + " is none of "
                + String.join(", ", type.values().values()));
    }

    private byte[] encode(Scalar scalar, JsonValue value) {
        var out = new ProtoOutput();
        switch (scalar) {
            case DOUBLE -> out.writeFixed(Double.doubleToLongBits(floating(scalar, value)), Long.BYTES);
            case FLOAT -> out.writeFixed(Float.floatToIntBits((float) floating(scalar, value)), Integer.BYTES);
            case INT32, SFIXED32, SINT32, INT64, SFIXED64, SINT64, UINT32, FIXED32, UINT64, FIXED64 ->
                writeWhole(scalar, value, out);
            case BOOL -> out.writeVarint(flag(value) ? 1 : 0);
            case STRING -> {
                if (!(value instanceof JsonString(var text))) throw mismatch(scalar, value);
                out.writeWithLength(text.getBytes(UTF_8));
            }
            case BYTES -> out.writeWithLength(bytes(value));
        }
        return out.toBytes();
    }

    private void writeWhole(Scalar scalar, JsonValue value, ProtoOutput out) {
        boolean isUnsigned = List.of(Scalar.UINT32, Scalar.FIXED32, Scalar.UINT64, Scalar.FIXED64)
                .contains(scalar);
        int bits = scalar.name().endsWith("32") ? Integer.SIZE : Long.SIZE;
        var number = number(scalar, value);
        // the digits are counted first, because writing out 1e999999999 would take hours
        boolean isHuge = number.signum() != 0 && (long) number.precision() - number.scale() > MAX_WHOLE_DIGITS;
        if (isHuge || number.stripTrailingZeros().scale() > 0) throw mismatch(scalar, value);
        var whole = number.stripTrailingZeros().toBigInteger();
        boolean fits = isUnsigned ? whole.signum() >= 0 && whole.bitLength() <= bits : whole.bitLength() < bits;
        if (!fits) throw mismatch(scalar, value);
        long content = whole.longValue();
        switch (scalar.encoding) {
            case FOUR_BYTES -> out.writeFixed(content, Integer.BYTES);
            case EIGHT_BYTES -> out.writeFixed(content, Long.BYTES);
            default ->
                out.writeVarint(
                        scalar == Scalar.SINT32 || scalar == Scalar.SINT64 ? content << 1 ^ content >> 63 : content);
        }
    }

    private BigDecimal number(Scalar scalar, JsonValue value) {
        try {
            return switch (value) {
                case JsonNumber(var number) -> number;
                case JsonString(var text) when text.length() <= 30 -> new BigDecimal(text);
                default -> throw mismatch(scalar, value);
            };
        } catch (NumberFormatException _) {
            throw mismatch(scalar, value);
        }
    }

    private double floating(Scalar scalar, JsonValue value) {
        if (value instanceof JsonString(var text)
                && List.of("NaN", "Infinity", "-Infinity").contains(text)) return Double.parseDouble(text);
        return number(scalar, value).doubleValue();
    }

    /// The keys of maps are texts.
    private boolean flag(JsonValue value) {
        var known = Map.<JsonValue, Boolean>of(
                new JsonBoolean(true),
                true,
                new JsonBoolean(false),
                false,
                new JsonString("true"),
                true,
                new JsonString("false"),
                false);
        var flag = known.get(value);
        if (flag == null) throw mismatch(Scalar.BOOL, value);
        return flag;
    }

    private byte[] bytes(JsonValue value) {
        try {
            if (value instanceof JsonString(var text))
                return Base64.getDecoder().decode(text);
        } catch (IllegalArgumentException _) {
            // refused below
        }
        throw path.malformed(JsonValues.print(value) + " is not a text in Base64");
    }

    private RuntimeException mismatch(Scalar scalar, JsonValue value) {
        return path.malformed(JsonValues.print(value) + " is not of the type " + scalar.keyword());
    }
}
