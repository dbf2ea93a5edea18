package io.millrace.json;

import java.io.StringWriter;
import java.math.BigDecimal;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JsonGenerator;

/// Reads and writes JSON, as maps, lists, strings, numbers, booleans and nulls. Documents are written on one line.
public final class Json {

    private Json() {}

    /// A JSON object whose fields keep the given order.
    ///
    /// @param namesAndValues name, value, name, value, ...
    public static Map<String, @Nullable Object> object(@Nullable Object... namesAndValues) {
        var object = new LinkedHashMap<String, @Nullable Object>();
        for (int i = 0; i < namesAndValues.length; i += 2) {
            object.put(String.valueOf(namesAndValues[i]), namesAndValues[i + 1]);
        }
        return object;
    }

    /// A JSON array with an element for each of `items`.
    public static <T> List<?> array(Collection<T> items, Function<T, ?> element) {
        return items.stream().map(element).toList();
    }

    /// The document of a tree of maps, lists and single values.
    public static String toJson(@Nullable Object tree) {
        var text = new StringWriter();
        try (var generator = JsonStreams.generator(text)) {
            writeValue(generator, tree);
        }
        return text.toString();
    }

    /// Parses one UTF-8 document. Whole numbers become `Long`, others `Double`.
    ///
    /// @throws IllegalArgumentException if it is not exactly one JSON document
    public static @Nullable Object parse(byte[] document) {
        return unwrap(JsonValues.parse(() -> JsonStreams.parser(document)));
    }

    private static @Nullable Object unwrap(JsonValue value) {
        return switch (value) {
            case JsonValue.JsonObject(var members) -> {
                var object = object();
                members.forEach((name, member) -> object.put(name, unwrap(member)));
                yield object;
            }
            case JsonValue.JsonArray(var items) ->
                items.stream().<@Nullable Object>map(Json::unwrap).toList();
            case JsonValue.JsonString(var text) -> text;
            case JsonValue.JsonNumber(var number) when number.scale() == 0 -> Long.valueOf(number.toString());
            case JsonValue.JsonNumber(var number) -> number.doubleValue();
            case JsonValue.JsonBoolean(var flag) -> flag;
            case JsonValue.JsonNull _ -> null;
        };
    }

    private static void writeValue(JsonGenerator generator, @Nullable Object tree) {
        switch (tree) {
            case null -> generator.writeNull();
            case String text -> generator.writeString(text);
            case Boolean flag -> generator.writeBoolean(flag);
            case Integer number -> generator.writeNumber(number);
            case Byte number -> generator.writeNumber(number.shortValue());
            case Short number -> generator.writeNumber(number);
            case Long number -> generator.writeNumber(number);
            case Double number -> generator.writeNumber(number);
            case BigDecimal number -> generator.writeNumber(number);
            case Map<?, ?> object -> {
                generator.writeStartObject();
                object.forEach((name, value) -> {
                    generator.writeName(String.valueOf(name));
                    writeValue(generator, value);
                });
                generator.writeEndObject();
            }
            case Iterable<?> list -> {
                generator.writeStartArray();
                list.forEach(item -> writeValue(generator, item));
                generator.writeEndArray();
            }
            default -> throw new IllegalArgumentException("cannot be written as JSON: " + tree.getClass());
        }
    }
}
