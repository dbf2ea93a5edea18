package io.millrace.registry.protobuf;

import io.millrace.json.JsonValue;
import io.millrace.json.JsonValue.JsonArray;
import io.millrace.json.JsonValue.JsonBoolean;
import io.millrace.json.JsonValue.JsonNumber;
import io.millrace.json.JsonValue.JsonObject;
import io.millrace.json.JsonValue.JsonString;
import io.millrace.registry.protobuf.FieldType.EnumType;
import io.millrace.registry.protobuf.FieldType.MessageType;
import io.millrace.registry.protobuf.Scalar.Encoding;
import java.nio.charset.StandardCharsets;
import java.util.List;

/// Encodes the messages that descriptors consist of: their fields are texts, numbers, booleans, enums and
/// messages.
final class DescriptorEncoder {

    private final ProtoTypes types;
    private final ProtoOutput out = new ProtoOutput();

    private DescriptorEncoder(ProtoTypes types) {
        this.types = types;
    }

    /// Members that the message does not have are left out.
    static byte[] encode(ProtoTypes types, ProtoMessage message, JsonObject value) {
        var encoder = new DescriptorEncoder(types);
        for (var field : message.fields().values()) {
            var member = value.get(field.name());
            if (member == null) continue;
            var values = member instanceof JsonArray(var items) ? items : List.of(member);
            for (var one : values) encoder.write(field, one);
        }
        return encoder.out.toBytes();
    }

    private void write(ProtoField field, JsonValue value) {
        switch (value) {
            case JsonObject object
            when field.type() instanceof MessageType(var name) ->
                write(field, encode(types, types.message(name), object));
            case JsonString(var text)
            when field.type() instanceof EnumType(var name) -> write(field, numberOf(types.enumeration(name), text));
            case JsonString(var text) -> write(field, text.getBytes(StandardCharsets.UTF_8));
            case JsonNumber(var number) -> write(field, number.longValue());
            case JsonBoolean(var flag) -> write(field, flag ? 1 : 0);
            default -> throw new IllegalArgumentException(field.name() + " cannot be " + value);
        }
    }

    private static int numberOf(ProtoEnum type, String name) {
        for (var value : type.values().entrySet()) if (value.getValue().equals(name)) return value.getKey();
        throw new IllegalArgumentException(type.name() + " does not have " + name);
    }

    private void write(ProtoField field, long number) {
        out.writeTag(field.number(), Encoding.VARINT);
        out.writeVarint(number);
    }

    private void write(ProtoField field, byte[] value) {
        out.writeTag(field.number(), Encoding.LENGTH);
        out.writeWithLength(value);
    }
}
