package io.millrace.registry.protobuf;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.protobuf.CodedOutputStream;
import com.google.protobuf.WireFormat;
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
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.math.BigDecimal;
import java.util.Base64;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// Encodes the JSON that [ProtobufDecoder] writes. As in Protobuf's own JSON, fields can also have their names in camel
/// case or their `json_name`, numbers can be texts, and `null` stands for a field that is not set.
final class ProtobufEncoder {

    private static final String ANY_VALUE = "google.protobuf.Value";

    /// Of the largest number of 64 bits.
    private static final int MAX_WHOLE_DIGITS = 20;

    /// Most values are short, and each has a stream of its own.
    private static final int BUFFER_BYTES = 32;

    private interface Content {
        void writeTo(CodedOutputStream out) throws IOException;
    }

    private final ProtoTypes types;
    private final FieldPath path;

    private ProtobufEncoder(ProtoTypes types, FieldPath path) {
        this.types = types;
        this.path = path;
    }

    static byte[] encode(ProtoTypes types, ProtoMessage message, JsonValue value, FieldPath path) {
        return bytesOf(out -> new ProtobufEncoder(types, path).writeMessage(message, value, out));
    }

    private static byte[] bytesOf(Content content) {
        var bytes = new ByteArrayOutputStream();
        var out = CodedOutputStream.newInstance(bytes, BUFFER_BYTES);
        try {
            content.writeTo(out);
            out.flush();
        } catch (IOException e) {
            throw new UncheckedIOException("writing to memory does not fail", e);
        }
        return bytes.toByteArray();
    }

    private void writeMessage(ProtoMessage message, JsonValue value, CodedOutputStream out) throws IOException {
        var plain = WellKnownTypes.fromJson(message.name(), value);
        if (!(plain instanceof JsonObject object)) throw path.malformed(JsonValues.print(value) + " is not an object");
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
    }

    private void requireField(ProtoMessage message, String name) {
        for (var field : message.fields().values())
            if (name.equals(field.name())
                    || name.equals(field.jsonName())
                    || name.equals(ProtoNames.camelCase(field.name()))) return;
        path.enter(name);
        throw path.malformed("the schema has no such field");
    }

    /// The value of a field, under any of its names.
    private @Nullable JsonValue member(ProtoMessage message, ProtoField field, JsonObject object) {
        var member = object.get(field.name());
        for (var alias : new LinkedHashSet<>(List.of(field.jsonName(), ProtoNames.camelCase(field.name())))) {
            var other = object.get(alias);
            if (other == null || isTaken(message, field, alias)) continue;
            if (member != null) throw path.malformed("is there twice, also as '%s'".formatted(alias));
            member = other;
        }
        return member;
    }

    /// Declared names come first, then JSON names.
    private static boolean isTaken(ProtoMessage message, ProtoField field, String alias) {
        return message.fields().values().stream()
                .anyMatch(each -> alias.equals(each.name())
                        || (alias.equals(each.jsonName()) && !alias.equals(field.jsonName())));
    }

    /// `null` is a value only where any JSON can be.
    private static boolean isUnset(ProtoField field, JsonValue value) {
        return value instanceof JsonNull && !(field.type() instanceof MessageType(var name) && name.equals(ANY_VALUE));
    }

    private void writeField(ProtoField field, JsonValue value, CodedOutputStream out) throws IOException {
        if (field.type() instanceof MapType map) writeMap(field, map, value, out);
        else if (field.isRepeated()) writeItems(field, value, out);
        else if (field.hasPresence() || !isDefault(field.type(), value))
            writeTagged(field.number(), field.type(), value, out);
    }

    /// A number without presence is not written if it is 0, nor is an empty text. All of these consist of zeros.
    private boolean isDefault(FieldType type, JsonValue value) {
        for (byte each : bytesOf(out -> writeValue(type, value, out))) if (each != 0) return false;
        return true;
    }

    private void writeTagged(int number, FieldType type, JsonValue value, CodedOutputStream out) throws IOException {
        out.writeTag(number, type.encoding().number);
        writeValue(type, value, out);
        if (type instanceof GroupType) out.writeTag(number, WireFormat.WIRETYPE_END_GROUP);
    }

    private void writeItems(ProtoField field, JsonValue value, CodedOutputStream out) throws IOException {
        if (!(value instanceof JsonArray(var items)))
            throw path.malformed(JsonValues.print(value) + " is not an array");
        var encoding = field.type().encoding();
        if (encoding == Encoding.LENGTH || encoding == Encoding.GROUP) {
            for (var item : items) writeTagged(field.number(), field.type(), item, out);
        } else if (!items.isEmpty()) {
            out.writeByteArray(field.number(), bytesOf(packed -> {
                for (var item : items) writeValue(field.type(), item, packed);
            }));
        }
    }

    /// Each entry is a message with the fields 1 and 2.
    private void writeMap(ProtoField field, MapType map, JsonValue value, CodedOutputStream out) throws IOException {
        if (!(value instanceof JsonObject(var members)))
            throw path.malformed(JsonValues.print(value) + " is not an object");
        for (var member : members.entrySet()) {
            path.enter(member.getKey());
            out.writeByteArray(field.number(), bytesOf(entry -> {
                writeTagged(1, new ScalarType(map.key()), new JsonString(member.getKey()), entry);
                writeTagged(2, map.value(), member.getValue(), entry);
            }));
            path.leave();
        }
    }

    private void writeValue(FieldType type, JsonValue value, CodedOutputStream out) throws IOException {
        switch (type) {
            case ScalarType(var scalar) -> writeScalar(scalar, value, out);
            case EnumType(var name) -> out.writeEnumNoTag(numberOf(types.enumeration(name), value));
            case GroupType(var name) -> writeMessage(types.message(name), value, out);
            case MessageType(var name) ->
                out.writeByteArrayNoTag(bytesOf(inner -> writeMessage(types.message(name), value, inner)));
            case MapType _ -> throw path.malformed("a map cannot contain a map");
        }
    }

    private int numberOf(ProtoEnum type, JsonValue value) {
        if (value instanceof JsonNumber) return (int) whole(Scalar.INT32, value);
        for (var each : type.values().entrySet())
            if (new JsonString(each.getValue()).equals(value)) return each.getKey();
        throw path.malformed(JsonValues.print(value) + " is none of "
                + String.join(", ", type.values().values()));
    }

    private void writeScalar(Scalar scalar, JsonValue value, CodedOutputStream out) throws IOException {
        switch (scalar) {
            case DOUBLE -> out.writeDoubleNoTag(floating(scalar, value));
            case FLOAT -> out.writeFloatNoTag((float) floating(scalar, value));
            case INT32, INT64, UINT32, UINT64 -> out.writeInt64NoTag(whole(scalar, value));
            case SINT32, SINT64 -> out.writeSInt64NoTag(whole(scalar, value));
            case FIXED32, SFIXED32 -> out.writeFixed32NoTag((int) whole(scalar, value));
            case FIXED64, SFIXED64 -> out.writeFixed64NoTag(whole(scalar, value));
            case BOOL -> out.writeBoolNoTag(flag(value));
            case BYTES -> out.writeByteArrayNoTag(bytes(value));
            case STRING -> {
                if (!(value instanceof JsonString(var text))) throw mismatch(scalar, value);
                out.writeByteArrayNoTag(text.getBytes(UTF_8));
            }
        }
    }

    private long whole(Scalar scalar, JsonValue value) {
        int bits = scalar.name().endsWith("32") ? Integer.SIZE : Long.SIZE;
        var number = number(scalar, value);
        // the digits are counted first, because writing out 1e999999999 would take hours
        boolean isHuge = number.signum() != 0 && (long) number.precision() - number.scale() > MAX_WHOLE_DIGITS;
        if (isHuge || number.stripTrailingZeros().scale() > 0) throw mismatch(scalar, value);
        var whole = number.stripTrailingZeros().toBigInteger();
        boolean fits =
                scalar.isUnsigned() ? whole.signum() >= 0 && whole.bitLength() <= bits : whole.bitLength() < bits;
        if (!fits) throw mismatch(scalar, value);
        return whole.longValue();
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
        var number = number(scalar, value);
        double rounded = scalar == Scalar.FLOAT ? number.floatValue() : number.doubleValue();
        if (Double.isInfinite(rounded)) throw mismatch(scalar, value);
        return rounded;
    }

    /// The keys of maps are texts.
    private boolean flag(JsonValue value) {
        var known = Map.<JsonValue, Boolean>of(
                new JsonBoolean(true), true,
                new JsonBoolean(false), false,
                new JsonString("true"), true,
                new JsonString("false"), false);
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
