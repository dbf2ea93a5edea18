package io.millrace.registry.protobuf;

import com.squareup.wire.Syntax;
import com.squareup.wire.schema.Field;
import com.squareup.wire.schema.internal.parser.EnumElement;
import com.squareup.wire.schema.internal.parser.ExtendElement;
import com.squareup.wire.schema.internal.parser.FieldElement;
import com.squareup.wire.schema.internal.parser.MessageElement;
import com.squareup.wire.schema.internal.parser.ProtoFileElement;
import com.squareup.wire.schema.internal.parser.RpcElement;
import com.squareup.wire.schema.internal.parser.ServiceElement;
import com.squareup.wire.schema.internal.parser.TypeElement;
import io.millrace.json.JsonObjectBuilder;
import io.millrace.json.JsonValue;
import io.millrace.json.JsonValue.JsonArray;
import io.millrace.json.JsonValue.JsonNumber;
import io.millrace.json.JsonValue.JsonObject;
import io.millrace.json.JsonValue.JsonString;
import io.millrace.registry.protobuf.FieldType.EnumType;
import io.millrace.registry.protobuf.FieldType.GroupType;
import io.millrace.registry.protobuf.FieldType.MapType;
import io.millrace.registry.protobuf.FieldType.MessageType;
import io.millrace.registry.protobuf.FieldType.ScalarType;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;
import kotlin.ranges.IntRange;
import org.jspecify.annotations.Nullable;

/// Builds the descriptor of a file, as the Protobuf compiler does it: with complete names of types, and a message
/// for the entries of each map.
final class DescriptorBuilder {

    private final ProtoTypes types;
    private final boolean isProto3;

    private DescriptorBuilder(ProtoTypes types, boolean isProto3) {
        this.types = types;
        this.isProto3 = isProto3;
    }

    /// @param types linked from `file`
    static JsonObject build(ProtoFileElement file, ProtoTypes types) {
        return new DescriptorBuilder(types, file.getSyntax() == Syntax.PROTO_3).file(file);
    }

    private JsonObject file(ProtoFileElement file) {
        String scope = file.getPackageName() == null ? "" : file.getPackageName();
        var imports = new ArrayList<>(file.getImports());
        var publicOnes = indexes(imports, file.getPublicImports());
        var weakOnes = indexes(imports, file.getWeakImports());
        return new JsonObjectBuilder()
                .put("name", "default")
                .put("package", file.getPackageName())
                .put("dependency", JsonArray.ofTexts(imports))
                .put("public_dependency", publicOnes)
                .put("weak_dependency", weakOnes)
                .put("message_type", messages(file.getTypes(), scope, List.of()))
                .put("enum_type", enums(file.getTypes()))
                .put("service", array(file.getServices(), service -> service(service, scope)))
                .put("extension", extensions(file.getExtendDeclarations(), scope))
                .put("options", Options.toDescriptor(file.getOptions(), "FileOptions"))
                .put("syntax", isProto3 ? "proto3" : null)
                .build();
    }

    /// Adds `more` to `imports`, and returns their positions.
    private static JsonArray indexes(List<String> imports, List<String> more) {
        var positions = new ArrayList<JsonValue>();
        for (var path : more) {
            positions.add(JsonNumber.of(imports.size()));
            imports.add(path);
        }
        return new JsonArray(positions);
    }

    private static <T> JsonArray array(List<T> elements, Function<T, JsonValue> convert) {
        return new JsonArray(elements.stream().map(convert).toList());
    }

    private JsonArray messages(List<TypeElement> elements, String scope, List<JsonValue> mapEntries) {
        var messages = new ArrayList<JsonValue>();
        for (var element : elements)
            if (element instanceof MessageElement message) messages.add(message(message, scope));
        messages.addAll(mapEntries);
        return new JsonArray(messages);
    }

    private static JsonArray enums(List<TypeElement> elements) {
        var enums = new ArrayList<JsonValue>();
        for (var element : elements) if (element instanceof EnumElement one) enums.add(enumeration(one));
        return new JsonArray(enums);
    }

    private JsonObject message(MessageElement message, String outer) {
        if (!message.getGroups().isEmpty()) {
            throw new IllegalArgumentException("a descriptor cannot be written for the groups of " + message.getName());
        }
        String scope = outer.isEmpty() ? message.getName() : outer + "." + message.getName();
        var fields = new ArrayList<JsonValue>();
        var oneofs = new ArrayList<JsonValue>();
        var mapEntries = new ArrayList<JsonValue>();
        for (var oneof : message.getOneOfs()) {
            for (var field : oneof.getFields()) {
                fields.add(field(field, scope, mapEntries)
                        .put("oneof_index", oneofs.size())
                        .build());
            }
            oneofs.add(named(oneof.getName()));
        }
        for (var field : message.getFields()) {
            var built = field(field, scope, mapEntries);
            if (isProto3 && field.getLabel() == Field.Label.OPTIONAL) {
                // The compiler puts such a field into a group of its own.
                built.put("oneof_index", oneofs.size()).put("proto3_optional", true);
                oneofs.add(named("_" + field.getName()));
            }
            fields.add(built.build());
        }
        var reserved = message.getReserveds().stream()
                .flatMap(one -> one.getValues().stream())
                .toList();
        var extensible = message.getExtensions().stream()
                .flatMap(one -> one.getValues().stream())
                .toList();
        return new JsonObjectBuilder()
                .put("name", message.getName())
                .put("field", new JsonArray(fields))
                .put("nested_type", messages(message.getNestedTypes(), scope, mapEntries))
                .put("enum_type", enums(message.getNestedTypes()))
                .put("extension_range", ranges(extensible, 1))
                .put("extension", extensions(message.getExtendDeclarations(), scope))
                .put("options", Options.toDescriptor(message.getOptions(), "MessageOptions"))
                .put("oneof_decl", new JsonArray(oneofs))
                .put("reserved_range", ranges(reserved, 1))
                .put("reserved_name", names(reserved))
                .build();
    }

    private static JsonObject named(String name) {
        return new JsonObjectBuilder().put("name", name).build();
    }

    /// @param mapEntries gets the message for the entries if the field is a map
    private JsonObjectBuilder field(FieldElement field, String scope, List<JsonValue> mapEntries) {
        var built = new JsonObjectBuilder()
                .put("name", field.getName())
                .put("number", field.getTag())
                .put("label", label(field.getLabel()))
                .put("default_value", field.getDefaultValue())
                .put("json_name", field.getJsonName())
                .put("options", Options.toDescriptor(field.getOptions(), "FieldOptions"));
        var type = types.type(field.getType(), scope);
        if (!(type instanceof MapType(var key, var value))) return putType(built, type);

        String entry = capitalize(field.getName()) + "Entry";
        mapEntries.add(mapEntry(entry, new ScalarType(key), value));
        return putType(built, new MessageType(scope + "." + entry)).put("label", "LABEL_REPEATED");
    }

    private static String label(Field.@Nullable Label label) {
        if (label == Field.Label.REPEATED) return "LABEL_REPEATED";
        return label == Field.Label.REQUIRED ? "LABEL_REQUIRED" : "LABEL_OPTIONAL";
    }

    private static JsonObjectBuilder putType(JsonObjectBuilder field, FieldType type) {
        return switch (type) {
            case ScalarType(var scalar) -> field.put("type", "TYPE_" + scalar);
            case EnumType(var name) -> field.put("type", "TYPE_ENUM").put("type_name", "." + name);
            case MessageType(var name) -> field.put("type", "TYPE_MESSAGE").put("type_name", "." + name);
            case GroupType _, MapType _ -> throw new IllegalArgumentException("a map cannot contain " + type);
        };
    }

    private static JsonObject mapEntry(String name, FieldType key, FieldType value) {
        var keyField =
                new JsonObjectBuilder().put("name", "key").put("number", 1).put("label", "LABEL_OPTIONAL");
        var valueField =
                new JsonObjectBuilder().put("name", "value").put("number", 2).put("label", "LABEL_OPTIONAL");
        return new JsonObjectBuilder()
                .put("name", name)
                .put(
                        "field",
                        new JsonArray(List.of(
                                putType(keyField, key).build(),
                                putType(valueField, value).build())))
                .put("options", new JsonObjectBuilder().put("map_entry", true).build())
                .build();
    }

    /// `line_items` becomes `LineItems`.
    private static String capitalize(String name) {
        var result = new StringBuilder();
        boolean isFirst = true;
        for (int i = 0; i < name.length(); i++) {
            char letter = name.charAt(i);
            if (letter != '_') result.append(isFirst ? Character.toUpperCase(letter) : letter);
            isFirst = letter == '_';
        }
        return result.toString();
    }

    private static JsonObject enumeration(EnumElement element) {
        var values = array(
                element.getConstants(),
                constant -> new JsonObjectBuilder()
                        .put("name", constant.getName())
                        .put("number", constant.getTag())
                        .put("options", Options.toDescriptor(constant.getOptions(), "EnumValueOptions"))
                        .build());
        var reserved = element.getReserveds().stream()
                .flatMap(one -> one.getValues().stream())
                .toList();
        return new JsonObjectBuilder()
                .put("name", element.getName())
                .put("value", values)
                .put("options", Options.toDescriptor(element.getOptions(), "EnumOptions"))
                .put("reserved_range", ranges(reserved, 0))
                .put("reserved_name", names(reserved))
                .build();
    }

    /// @param beyond how far the end of a range is beyond its last number
    private static JsonArray ranges(List<Object> values, int beyond) {
        var ranges = new ArrayList<JsonValue>();
        for (var value : values) {
            if (value instanceof Integer number) ranges.add(range(number, number + beyond));
            else if (value instanceof IntRange range) ranges.add(range(range.getFirst(), range.getLast() + beyond));
        }
        return new JsonArray(ranges);
    }

    private static JsonObject range(int start, int end) {
        return new JsonObjectBuilder().put("start", start).put("end", end).build();
    }

    private static JsonArray names(List<Object> values) {
        return new JsonArray(values.stream()
                .filter(String.class::isInstance)
                .<JsonValue>map(value -> new JsonString((String) value))
                .toList());
    }

    private JsonObject service(ServiceElement service, String scope) {
        return new JsonObjectBuilder()
                .put("name", service.getName())
                .put("method", array(service.getRpcs(), rpc -> method(rpc, scope)))
                .build();
    }

    private JsonObject method(RpcElement rpc, String scope) {
        return new JsonObjectBuilder()
                .put("name", rpc.getName())
                .put("input_type", nameOf(rpc.getRequestType(), scope))
                .put("output_type", nameOf(rpc.getResponseType(), scope))
                .put("client_streaming", rpc.getRequestStreaming())
                .put("server_streaming", rpc.getResponseStreaming())
                .build();
    }

    private JsonArray extensions(List<ExtendElement> elements, String scope) {
        var extensions = new ArrayList<JsonValue>();
        for (var element : elements) {
            for (var field : element.getFields()) {
                extensions.add(field(field, scope, new ArrayList<>())
                        .put("extendee", nameOf(element.getName(), scope))
                        .build());
            }
        }
        return new JsonArray(extensions);
    }

    private String nameOf(String message, String scope) {
        return types.type(message, scope) instanceof MessageType(var name) ? "." + name : message;
    }
}
