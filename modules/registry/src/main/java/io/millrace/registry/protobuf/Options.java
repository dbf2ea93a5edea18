package io.millrace.registry.protobuf;

import com.squareup.wire.schema.internal.parser.OptionElement;
import com.squareup.wire.schema.internal.parser.OptionElement.Kind;
import com.squareup.wire.schema.internal.parser.OptionElement.OptionPrimitive;
import io.millrace.json.JsonObjectBuilder;
import io.millrace.json.JsonValue;
import io.millrace.json.JsonValue.JsonArray;
import io.millrace.json.JsonValue.JsonBoolean;
import io.millrace.json.JsonValue.JsonNumber;
import io.millrace.json.JsonValue.JsonObject;
import io.millrace.json.JsonValue.JsonString;
import io.millrace.json.JsonValues;
import io.millrace.registry.protobuf.FieldType.EnumType;
import io.millrace.registry.protobuf.FieldType.MessageType;
import java.math.BigDecimal;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// Converts options between `.proto` files and descriptors. Only those in [DescriptorFormat] are converted.
final class Options {

    /// In files, Confluent's options have names such as `(confluent.field_meta)`.
    private static final String CONFLUENT = "confluent";

    private Options() {}

    /// @param type the name of the message for the options, such as `FieldOptions`
    /// @return null if there are none
    static @Nullable JsonObject toDescriptor(List<OptionElement> options, String type) {
        var fields = typeNamed(type).fields().values();
        var members = new LinkedHashMap<String, JsonValue>();
        for (var option : options) {
            String name = option.getName().replace(CONFLUENT + ".", CONFLUENT + "_");
            if (fields.stream().anyMatch(field -> field.name().equals(name))) {
                // Parts of the same option may be set one by one.
                members.merge(name, toJson(option.getKind(), option.getValue()), Options::merge);
            }
        }
        return members.isEmpty() ? null : new JsonObject(members);
    }

    private static ProtoMessage typeNamed(String name) {
        return DescriptorFormat.types().message("google.protobuf." + name);
    }

    private static JsonValue merge(JsonValue first, JsonValue second) {
        return first instanceof JsonObject one && second instanceof JsonObject other
                ? new JsonObjectBuilder().putAll(one).putAll(other).build()
                : second;
    }

    private static JsonValue toJson(Kind kind, Object value) {
        return switch (value) {
            case OptionElement part -> new JsonObject(Map.of(part.getName(), toJson(part.getKind(), part.getValue())));
            case OptionPrimitive part -> toJson(part.getKind(), part.getValue());
            case Map<?, ?> map -> {
                var members = new LinkedHashMap<String, JsonValue>();
                map.forEach((name, member) -> members.put(String.valueOf(name), toJson(Kind.STRING, member)));
                yield new JsonObject(members);
            }
            case List<?> list -> {
                var items = new ArrayList<JsonValue>();
                for (Object item : list) items.add(toJson(Kind.STRING, item));
                yield new JsonArray(items);
            }
            default -> {
                String text = value.toString();
                yield switch (kind) {
                    case BOOLEAN -> new JsonBoolean(text.equals("true"));
                    case NUMBER -> new JsonNumber(new BigDecimal(text));
                    default -> new JsonString(text);
                };
            }
        };
    }

    /// As in a file: `name = value` for each option.
    static List<String> print(@Nullable JsonObject options, String type) {
        if (options == null) return List.of();
        var printed = new ArrayList<String>();
        for (var field : typeNamed(type).fields().values()) {
            var value = options.get(field.name());
            if (value == null) continue;
            String name = field.name().startsWith(CONFLUENT)
                    ? "(" + CONFLUENT + "." + field.name().substring(CONFLUENT.length() + 1) + ")"
                    : field.name();
            printed.add(name + " = " + print(value, field.type()));
        }
        return printed;
    }

    private static String print(JsonValue value, FieldType type) {
        return switch (value) {
            case JsonString(var text) when type instanceof EnumType -> text;
            case JsonString(var text) -> DescriptorPrinter.quote(text);
            case JsonArray(var items) ->
                "["
                        + String.join(
                                ", ",
                                items.stream().map(item -> print(item, type)).toList()) + "]";
            case JsonObject object
            when type instanceof MessageType(var name) -> {
                var parts = new ArrayList<String>();
                for (var field : DescriptorFormat.types().message(name).fields().values()) {
                    var part = object.get(field.name());
                    boolean isEmpty = part == null || (part instanceof JsonArray(var items) && items.isEmpty());
                    if (part != null && !isEmpty) parts.add(field.name() + ": " + print(part, field.type()));
                }
                yield "{" + String.join(", ", parts) + "}";
            }
            default -> JsonValues.print(value);
        };
    }
}
