package io.millrace.json;

import java.util.ArrayList;
import java.util.List;
import java.util.OptionalLong;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JacksonException;
import tools.jackson.core.JsonParser;
import tools.jackson.core.JsonToken;

/// Reads a request body that is a JSON object, field by field:
///
/// ```java
/// for (var name = json.nextField(); name != null; name = json.nextField()) {
///     switch (name) {
///         case "topic" -> topic = json.text();
///         default -> throw json.unknownField();
///     }
/// }
/// ```
///
/// @param <E> what the caller throws for an invalid body
public final class JsonFields<E extends Exception> {

    /// Makes a value of the fields of the object.
    @FunctionalInterface
    public interface Content<T, E extends Exception> {
        T read(JsonFields<E> json) throws E;
    }

    private final JsonParser parser;
    private final Function<String, E> refusal;

    private JsonFields(JsonParser parser, Function<String, E> refusal) {
        this.parser = parser;
        this.refusal = refusal;
    }

    /// Reads a body with one object.
    ///
    /// @param refusal makes the exception from what is wrong with the body
    public static <T, E extends Exception> T parse(byte[] body, Function<String, E> refusal, Content<T, E> content)
            throws E {
        try (var parser = JsonStreams.parser(body)) {
            var json = new JsonFields<>(parser, refusal);
            if (parser.nextToken() != JsonToken.START_OBJECT) throw json.invalid("the body is no object");
            var value = content.read(json);
            if (parser.nextToken() != null) throw json.invalid("there is more after the object");
            return value;
        } catch (JacksonException e) {
            throw refusal.apply(JsonStreams.describe(e));
        }
    }

    /// Goes to the next field of the object, and returns its name; null at the end of the object.
    public @Nullable String nextField() {
        var name = parser.nextName();
        if (name != null) parser.nextToken();
        return name;
    }

    /// Enters the array that is the value of the field.
    public void startArray() throws E {
        if (parser.currentToken() != JsonToken.START_ARRAY) throw invalid(name() + " is no array");
    }

    /// Enters the next object of the array; false at its end.
    public boolean nextObject() throws E {
        var token = parser.nextToken();
        if (token == JsonToken.END_ARRAY) return false;
        if (token != JsonToken.START_OBJECT) throw invalid("an entry of the array is no object");
        return true;
    }

    /// Enters the object that is the value of the field.
    public void startObject() throws E {
        if (parser.currentToken() != JsonToken.START_OBJECT) throw invalid(name() + " is no object");
    }

    /// Whether the value of the field is `null`.
    public boolean isNull() {
        return parser.currentToken() == JsonToken.VALUE_NULL;
    }

    /// The value of the field, which must be a string.
    public String text() throws E {
        if (parser.currentToken() == JsonToken.VALUE_STRING) return parser.getString();
        throw invalid(name() + " is no text");
    }

    /// The value of the field, which must be an array of at most `maxCount` strings.
    public List<String> texts(int maxCount) throws E {
        var name = name();
        startArray();
        var texts = new ArrayList<String>();
        for (var token = parser.nextToken(); token != JsonToken.END_ARRAY; token = parser.nextToken()) {
            if (token != JsonToken.VALUE_STRING) throw invalid("an entry of %s is no text".formatted(name));
            if (texts.size() == maxCount) throw invalid("%s has more than %d entries".formatted(name, maxCount));
            texts.add(parser.getString());
        }
        return texts;
    }

    /// The text of a string, a number or a boolean.
    public String scalar() throws E {
        return switch (parser.currentToken()) {
            case VALUE_STRING, VALUE_NUMBER_INT, VALUE_NUMBER_FLOAT, VALUE_TRUE, VALUE_FALSE -> parser.getString();
            default -> throw invalid(name() + " is neither text nor a number, true or false");
        };
    }

    /// As [#scalar], but a whole number has only its digits: `2000` for `2000.0` and `2e3`.
    public String setting() throws E {
        var number = wholeNumber();
        return number.isPresent() ? Long.toString(number.getAsLong()) : scalar();
    }

    /// The value of the field, which must be `true` or `false`.
    public boolean flag() throws E {
        return switch (parser.currentToken()) {
            case VALUE_TRUE -> true;
            case VALUE_FALSE -> false;
            default -> throw invalid(name() + " is neither true nor false");
        };
    }

    /// As [#flag], but also in quotes, in upper or lower case.
    public boolean flagOrItsText() throws E {
        var text = scalar();
        if (text.equalsIgnoreCase("true")) return true;
        if (text.equalsIgnoreCase("false")) return false;
        return flag();
    }

    /// A whole number that is not negative.
    public long number(long max) throws E {
        return number(0, max);
    }

    /// A whole number in a range.
    public long number(long min, long max) throws E {
        var number = wholeNumber();
        if (number.isPresent() && number.getAsLong() >= min && number.getAsLong() <= max) return number.getAsLong();
        throw invalid("%s is not a whole number from %d to %d".formatted(name(), min, max));
    }

    /// Empty unless the value of the field is a number that a `long` holds. Many languages write a computed number
    /// as `2000.0` or `3.6e6`.
    private OptionalLong wholeNumber() {
        if (!parser.currentToken().isNumeric()) return OptionalLong.empty();
        try {
            return OptionalLong.of(parser.getDecimalValue().longValueExact());
        } catch (ArithmeticException | NumberFormatException _) {
            return OptionalLong.empty();
        }
    }

    /// Whether the value of the field is a string.
    public boolean isText() {
        return parser.currentToken() == JsonToken.VALUE_STRING;
    }

    /// The refusal of the current field.
    public E unknownField() {
        return invalid("there is no field '%s' here".formatted(name()));
    }

    /// A refusal of the body for a reason that the caller has found.
    public E invalid(String detail) {
        return refusal.apply(detail);
    }

    /// The name of the current field.
    public String name() {
        return String.valueOf(parser.currentName());
    }
}
