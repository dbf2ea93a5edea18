package io.millrace.json;

import io.millrace.json.JsonValue.JsonArray;
import io.millrace.json.JsonValue.JsonBoolean;
import io.millrace.json.JsonValue.JsonNull;
import io.millrace.json.JsonValue.JsonNumber;
import io.millrace.json.JsonValue.JsonObject;
import io.millrace.json.JsonValue.JsonString;
import java.math.BigDecimal;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.TreeMap;
import java.util.function.Supplier;
import tools.jackson.core.JacksonException;
import tools.jackson.core.JsonGenerator;
import tools.jackson.core.JsonParser;
import tools.jackson.core.JsonToken;
import tools.jackson.core.ObjectReadContext;
import tools.jackson.core.ObjectWriteContext;
import tools.jackson.core.StreamReadConstraints;
import tools.jackson.core.json.JsonFactory;
import tools.jackson.core.json.JsonReadFeature;
import tools.jackson.core.json.JsonWriteFeature;

/// Parses JSON into values, and prints them.
public final class JsonValues {

    /// Deeper documents are refused, because most code that reads schemas is recursive.
    public static final int MAX_DEPTH = 300;

    /// Numbers with more zeros are refused: `1e999999999` is short, but computing with it takes gigabytes. The
    /// largest `double` has 308.
    private static final int MAX_EXPONENT = 400;

    /// The parser keeps a name that repeats only once. An object with more members is a map with names of its own.
    private static final int MAX_SHARED_NAMES = 100;

    private static final JsonFactory FACTORY = JsonFactory.builder()
            .streamReadConstraints(
                    StreamReadConstraints.builder().maxNestingDepth(MAX_DEPTH).build())
            .disable(JsonWriteFeature.ESCAPE_FORWARD_SLASHES)
            .build();

    private static final JsonFactory WITH_COMMENTS =
            FACTORY.rebuild().enable(JsonReadFeature.ALLOW_JAVA_COMMENTS).build();

    private JsonValues() {}

    /// Parses exactly one document. Of members with the same name, the last one counts.
    ///
    /// @throws IllegalArgumentException if `text` is not JSON, nested too deeply, or has an extreme number
    public static JsonValue parse(String text) {
        return parse(text, TreeBudget.UNLIMITED);
    }

    /// The same within a budget.
    public static JsonValue parse(String text, TreeBudget budget) {
        return parse(() -> FACTORY.createParser(ObjectReadContext.empty(), text), budget);
    }

    static JsonValue parse(Supplier<JsonParser> source) {
        return parse(source, TreeBudget.UNLIMITED);
    }

    private static JsonValue parse(Supplier<JsonParser> source, TreeBudget budget) {
        try (var parser = source.get()) {
            if (parser.nextToken() == null) throw new IllegalArgumentException("the JSON document is empty");
            var value = read(parser, budget);
            if (parser.nextToken() != null) throw new IllegalArgumentException("there is text after the JSON document");
            return value;
        } catch (JacksonException e) {
            throw new IllegalArgumentException("not JSON: " + e.getOriginalMessage(), e);
        }
    }

    /// As [#parse], for a file that people write: it may have comments as in Java.
    public static JsonValue parseCommented(String text) {
        return parse(() -> WITH_COMMENTS.createParser(ObjectReadContext.empty(), text));
    }

    /// A document that [#parseCommented] accepts, without the comments after its value.
    public static String withoutTrailingComments(String text) {
        try (var parser = WITH_COMMENTS.createParser(ObjectReadContext.empty(), text)) {
            parser.nextToken();
            parser.skipChildren().finishToken();
            return text.substring(
                    0, (int) Math.min(text.length(), parser.currentLocation().getCharOffset()));
        }
    }

    /// Parses a document that is an object.
    ///
    /// @throws IllegalArgumentException as [#parse], or if it is something else
    public static JsonObject parseObject(String text) {
        if (parse(text) instanceof JsonObject object) return object;
        throw new IllegalArgumentException("the JSON document is not an object");
    }

    /// The document on one line, without blanks.
    public static String print(JsonValue value) {
        return print(value, TreeBudget.UNLIMITED);
    }

    /// The same within a budget.
    public static String print(JsonValue value, TreeBudget budget) {
        var text = new ChunkedText(budget);
        try (var generator = FACTORY.createGenerator(ObjectWriteContext.empty(), text)) {
            write(generator, value);
        }
        return text.join();
    }

    /// The same value with the members of all objects in alphabetical order.
    public static JsonValue sorted(JsonValue value) {
        return switch (value) {
            case JsonObject(var members) -> {
                var sorted = new TreeMap<String, JsonValue>();
                members.forEach((name, member) -> sorted.put(name, sorted(member)));
                yield new JsonObject(sorted);
            }
            case JsonArray(var items) ->
                new JsonArray(items.stream().map(JsonValues::sorted).toList());
            case JsonString _, JsonNumber _, JsonBoolean _, JsonNull _ -> value;
        };
    }

    private static JsonValue read(JsonParser parser, TreeBudget budget) {
        return budget.counted(readUncounted(parser, budget));
    }

    private static JsonValue readUncounted(JsonParser parser, TreeBudget budget) {
        return switch (parser.currentToken()) {
            case START_OBJECT -> {
                var members = new LinkedHashMap<String, JsonValue>();
                for (var name = parser.nextName(); name != null; name = parser.nextName()) {
                    parser.nextToken();
                    if (members.size() >= MAX_SHARED_NAMES) budget.count(TreeBudget.sizeBytes(name));
                    members.put(name, read(parser, budget));
                }
                yield new JsonObject(members);
            }
            case START_ARRAY -> {
                var items = new ArrayList<JsonValue>();
                while (parser.nextToken() != JsonToken.END_ARRAY) items.add(read(parser, budget));
                yield new JsonArray(items);
            }
            case VALUE_STRING -> new JsonString(parser.getString());
            case VALUE_NUMBER_INT, VALUE_NUMBER_FLOAT -> new JsonNumber(readNumber(parser));
            case VALUE_TRUE -> new JsonBoolean(true);
            case VALUE_FALSE -> new JsonBoolean(false);
            case VALUE_NULL -> new JsonNull();
            case null, default -> throw new IllegalArgumentException("not JSON: it ends too early");
        };
    }

    static BigDecimal readNumber(JsonParser parser) {
        var number = parser.getDecimalValue();
        if (number.scale() > MAX_EXPONENT || number.scale() < -MAX_EXPONENT) {
            throw new IllegalArgumentException("the exponent of the number " + number + " is too large");
        }
        return number;
    }

    /// A `BigDecimal` keeps its text once it was printed, which would double the size of a tree of numbers.
    private static BigDecimal unshared(BigDecimal number) {
        return number.scaleByPowerOfTen(0);
    }

    private static void write(JsonGenerator generator, JsonValue value) {
        switch (value) {
            case JsonObject(var members) -> {
                generator.writeStartObject();
                members.forEach((name, member) -> {
                    generator.writeName(name);
                    write(generator, member);
                });
                generator.writeEndObject();
            }
            case JsonArray(var items) -> {
                generator.writeStartArray();
                for (var item : items) write(generator, item);
                generator.writeEndArray();
            }
            case JsonString(var text) -> generator.writeString(text);
            case JsonNumber(var number) -> generator.writeNumber(unshared(number));
            case JsonBoolean(var flag) -> generator.writeBoolean(flag);
            case JsonNull _ -> generator.writeNull();
        }
    }
}
