package io.millrace.registry.protobuf;

import io.millrace.json.JsonValue.JsonArray;
import io.millrace.json.JsonValue.JsonNumber;
import io.millrace.json.JsonValue.JsonObject;
import io.millrace.json.JsonValue.JsonString;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeSet;

/// Writes a descriptor as a `.proto` file, with its fields in the order of their numbers.
///
/// The order of messages stays as it is, because a record names its message by its position.
final class DescriptorPrinter {

    private final boolean isProto3;
    private final StringBuilder text = new StringBuilder();

    private DescriptorPrinter(boolean isProto3) {
        this.isProto3 = isProto3;
    }

    static String print(JsonObject file) {
        boolean isProto3 = string(file, "syntax").equals("proto3");
        var printer = new DescriptorPrinter(isProto3);
        printer.printFile(file);
        return printer.text.toString();
    }

    private static String string(JsonObject object, String name) {
        String text = object.string(name);
        return text == null ? "" : text;
    }

    private static int number(JsonObject object, String name) {
        Integer number = object.integer(name);
        return number == null ? 0 : number;
    }

    private static List<String> strings(JsonObject object, String name) {
        var strings = new ArrayList<String>();
        if (object.get(name) instanceof JsonArray(var items)) {
            for (var item : items) if (item instanceof JsonString(var one)) strings.add(one);
        }
        return strings;
    }

    private void printFile(JsonObject file) {
        line("syntax = \"" + (isProto3 ? "proto3" : "proto2") + "\";");
        if (!string(file, "package").isEmpty()) line("package " + string(file, "package") + ";");
        printImports(file);
        for (var option : Options.print(file.object("options"), "FileOptions")) line("option " + option + ";");
        for (var message : file.objects("message_type")) printMessage(message);
        for (var one : file.objects("enum_type")) printEnum(one);
        printExtensions(file);
        for (var service : file.objects("service")) printService(service);
    }

    private void line(String content) {
        text.append(content).append('\n');
    }

    private void printImports(JsonObject file) {
        var paths = strings(file, "dependency");
        var lines = new TreeSet<String>();
        for (int i = 0; i < paths.size(); i++) {
            var position = JsonNumber.of(i);
            boolean isPublic =
                    file.get("public_dependency") instanceof JsonArray(var items) && items.contains(position);
            boolean isWeak = file.get("weak_dependency") instanceof JsonArray(var items) && items.contains(position);
            lines.add("import " + (isPublic ? "public " : isWeak ? "weak " : "") + quote(paths.get(i)) + ";");
        }
        lines.forEach(this::line);
    }

    /// A file has no escapes for Unicode, unlike JSON.
    static String quote(String value) {
        var quoted = new StringBuilder("\"");
        for (int i = 0; i < value.length(); i++) {
            char next = value.charAt(i);
            if (next < ' ') quoted.append("\\x%02x".formatted((int) next));
            else quoted.append(next == '"' || next == '\\' ? "\\" : "").append(next);
        }
        return quoted.append('"').toString();
    }

    private void printMessage(JsonObject message) {
        line("message " + string(message, "name") + " {");
        for (var option : Options.print(message.object("options"), "MessageOptions")) line("option " + option + ";");
        var nested = message.objects("nested_type");
        var maps = trailingMapEntries(nested);
        var fields = new ArrayList<>(message.objects("field"));
        fields.sort(Comparator.comparingInt(field -> number(field, "number")));
        for (var field : fields) if (!isInOneof(field)) printField(field, maps);
        var oneofs = message.objects("oneof_decl");
        for (int i = 0; i < oneofs.size(); i++) {
            int index = i;
            var members = fields.stream()
                    .filter(field -> isInOneof(field) && number(field, "oneof_index") == index)
                    .toList();
            if (members.isEmpty()) continue;
            line("oneof " + string(oneofs.get(i), "name") + " {");
            for (var field : members) printField(field, maps);
            line("}");
        }
        for (var one : nested) if (!maps.containsKey(string(one, "name"))) printMessage(one);
        for (var one : message.objects("enum_type")) printEnum(one);
        printRanges("reserved", message.objects("reserved_range"), 1);
        for (var name : strings(message, "reserved_name")) line("reserved " + quote(name) + ";");
        printRanges("extensions", message.objects("extension_range"), 1);
        printExtensions(message);
        line("}");
    }

    private static boolean isInOneof(JsonObject field) {
        return field.get("oneof_index") != null && !Boolean.TRUE.equals(field.flag("proto3_optional"));
    }

    /// The messages for entries of maps, by name. They can be left out only if they come last: else the positions
    /// of others would change.
    private static Map<String, JsonObject> trailingMapEntries(List<JsonObject> messages) {
        var entries = new HashMap<String, JsonObject>();
        for (var message : messages) {
            var options = message.object("options");
            boolean isEntry = options != null && Boolean.TRUE.equals(options.flag("map_entry"));
            if (!isEntry && !entries.isEmpty()) return Map.of();
            if (isEntry) entries.put(string(message, "name"), message);
        }
        return entries;
    }

    private void printField(JsonObject field, Map<String, JsonObject> maps) {
        String type = typeOf(field);
        var entry = maps.get(type.substring(type.lastIndexOf('.') + 1));
        String label = label(field);
        if (entry != null) {
            var parts = entry.objects("field");
            type = "map<" + typeOf(parts.get(0)) + ", " + typeOf(parts.get(1)) + ">";
            label = "";
        }
        var options = new ArrayList<>(Options.print(field.object("options"), "FieldOptions"));
        String defaultValue = field.string("default_value");
        if (defaultValue != null) {
            boolean isText = type.equals("string") || type.equals("bytes");
            options.add("default = " + (isText ? quote(defaultValue) : defaultValue));
        }
        String jsonName = string(field, "json_name");
        if (!jsonName.isEmpty() && !jsonName.equals(jsonNameOf(string(field, "name")))) {
            options.add("json_name = " + quote(jsonName));
        }
        line(label + type + " " + string(field, "name") + " = " + number(field, "number")
                + (options.isEmpty() ? "" : " [" + String.join(", ", options) + "]") + ";");
    }

    /// What the compiler makes of a name: `line_items` becomes `lineItems`.
    private static String jsonNameOf(String name) {
        var result = new StringBuilder();
        boolean isUpper = false;
        for (int i = 0; i < name.length(); i++) {
            char letter = name.charAt(i);
            if (letter != '_') result.append(isUpper ? Character.toUpperCase(letter) : letter);
            isUpper = letter == '_';
        }
        return result.toString();
    }

    private static String typeOf(JsonObject field) {
        String name = string(field, "type_name");
        String type = string(field, "type");
        if (type.equals("TYPE_GROUP")) throw new IllegalArgumentException("groups are not supported in descriptors");
        return name.isEmpty() ? type.replace("TYPE_", "").toLowerCase(Locale.ROOT) : name;
    }

    private String label(JsonObject field) {
        return switch (string(field, "label")) {
            case "LABEL_REPEATED" -> "repeated ";
            case "LABEL_REQUIRED" -> "required ";
            default -> {
                boolean isOptional = isProto3 ? Boolean.TRUE.equals(field.flag("proto3_optional")) : !isInOneof(field);
                yield isOptional ? "optional " : "";
            }
        };
    }

    private void printEnum(JsonObject one) {
        line("enum " + string(one, "name") + " {");
        for (var option : Options.print(one.object("options"), "EnumOptions")) line("option " + option + ";");
        for (var value : one.objects("value")) {
            var options = Options.print(value.object("options"), "EnumValueOptions");
            line(string(value, "name") + " = " + number(value, "number")
                    + (options.isEmpty() ? "" : " [" + String.join(", ", options) + "]") + ";");
        }
        printRanges("reserved", one.objects("reserved_range"), 0);
        for (var name : strings(one, "reserved_name")) line("reserved " + quote(name) + ";");
        line("}");
    }

    /// @param beyond how far the end of a range is beyond its last number
    private void printRanges(String keyword, List<JsonObject> ranges, int beyond) {
        for (var range : ranges) {
            int first = number(range, "start");
            int last = number(range, "end") - beyond;
            line(keyword + " " + first + (last == first ? "" : " to " + last) + ";");
        }
    }

    private void printExtensions(JsonObject scope) {
        for (var extension : scope.objects("extension")) {
            line("extend " + string(extension, "extendee") + " {");
            printField(extension, Map.of());
            line("}");
        }
    }

    private void printService(JsonObject service) {
        line("service " + string(service, "name") + " {");
        for (var method : service.objects("method")) {
            line("rpc " + string(method, "name") + " (" + streamed(method, "client_streaming")
                    + string(method, "input_type") + ") returns (" + streamed(method, "server_streaming")
                    + string(method, "output_type") + ");");
        }
        line("}");
    }

    private static String streamed(JsonObject method, String name) {
        return Boolean.TRUE.equals(method.flag(name)) ? "stream " : "";
    }
}
