package io.millrace.json;

import java.io.StringWriter;
import java.math.BigDecimal;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JacksonException;
import tools.jackson.core.JsonGenerator;
import tools.jackson.core.JsonParser;
import tools.jackson.core.JsonToken;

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
        try (var parser = JsonStreams.parser(document)) {
            parser.nextToken();
            var tree = readValue(parser);
            if (parser.nextToken() != null) throw new IllegalArgumentException("more than one JSON document");
            return tree;
        } catch (JacksonException e) {
            throw new IllegalArgumentException("not JSON: " + e.getOriginalMessage(), e);
        }
    }

    private static Map<String, @Nullable Object> readObject(JsonParser parser) {
        var object = new LinkedHashMap<String, @Nullable Object>();
        for (var name = parser.nextName(); name != null; name = parser.nextName()) {
            parser.nextToken();
            object.put(name, readValue(parser));
        }
        return object;
    }

    private static @Nullable Object readValue(JsonParser parser) {
        return switch (parser.currentToken()) {
            case START_OBJECT -> readObject(parser);
            case START_ARRAY -> {
                List<@Nullable Object> list = new ArrayList<>();
                while (parser.nextToken() != JsonToken.END_ARRAY) list.add(readValue(parser));
                yield list;
            }
            case VALUE_STRING -> parser.getString();
            case VALUE_NUMBER_INT -> parser.getLongValue();
            case VALUE_NUMBER_FLOAT -> parser.getDoubleValue();
            case VALUE_TRUE -> true;
            case VALUE_FALSE -> false;
            case VALUE_NULL -> null;
            case null, default -> throw new IllegalArgumentException("not JSON: it is empty");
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
