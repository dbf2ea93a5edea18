package io.millrace.http.rest.route;

import org.jspecify.annotations.Nullable;
import tools.jackson.core.JacksonException;
import tools.jackson.core.JsonParser;
import tools.jackson.core.JsonToken;
import tools.jackson.core.ObjectReadContext;
import tools.jackson.core.json.JsonFactory;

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
public final class RequestJson {

    private static final JsonFactory FACTORY = new JsonFactory();

    /// Makes a value of the fields of the object.
    @FunctionalInterface
    public interface Content<T> {
        T read(RequestJson json) throws Problem;
    }

    private final JsonParser parser;
    private final String example;

    private RequestJson(JsonParser parser, String example) {
        this.parser = parser;
        this.example = example;
    }

    /// Reads a body with one object.
    ///
    /// @param example for the client, if the body is something else
    public static <T> T parse(byte[] body, String example, Content<T> content) throws Problem {
        try (var parser = FACTORY.createParser(ObjectReadContext.empty(), body)) {
            var json = new RequestJson(parser, example);
            if (parser.nextToken() != JsonToken.START_OBJECT) throw json.invalid("the body is no object");
            var value = content.read(json);
            if (parser.nextToken() != null) throw json.invalid("there is more after the object");
            return value;
        } catch (JacksonException e) {
            throw InvalidJson.of(e, example);
        }
    }

    /// Goes to the next field of the object, and returns its name; null at the end of the object.
    public @Nullable String nextField() {
        var name = parser.nextName();
        if (name != null) parser.nextToken();
        return name;
    }

    /// Enters the array that is the value of the field.
    public void startArray() throws Problem {
        if (parser.currentToken() != JsonToken.START_ARRAY) throw invalid(name() + " is no array");
    }

    /// Enters the next object of the array; false at its end.
    public boolean nextObject() throws Problem {
        var token = parser.nextToken();
        if (token == JsonToken.END_ARRAY) return false;
        if (token != JsonToken.START_OBJECT) throw invalid("an entry of the array is no object");
        return true;
    }

    /// Enters the object that is the value of the field.
    public void startObject() throws Problem {
        if (parser.currentToken() != JsonToken.START_OBJECT) throw invalid(name() + " is no object");
    }

    public boolean isNull() {
        return parser.currentToken() == JsonToken.VALUE_NULL;
    }

    public String text() throws Problem {
        if (parser.currentToken() == JsonToken.VALUE_STRING) return parser.getString();
        throw invalid(name() + " is no text");
    }

    /// The text of a string, a number or a boolean.
    public String scalar() throws Problem {
        return switch (parser.currentToken()) {
            case VALUE_STRING, VALUE_NUMBER_INT, VALUE_NUMBER_FLOAT, VALUE_TRUE, VALUE_FALSE -> parser.getString();
            default -> throw invalid(name() + " is neither text nor a number, true or false");
        };
    }

    public boolean flag() throws Problem {
        return switch (parser.currentToken()) {
            case VALUE_TRUE -> true;
            case VALUE_FALSE -> false;
            default -> throw invalid(name() + " is neither true nor false");
        };
    }

    /// A whole number that is not negative.
    public long number(long max) throws Problem {
        boolean isWhole = parser.currentToken() == JsonToken.VALUE_NUMBER_INT
                && parser.getNumberType() != JsonParser.NumberType.BIG_INTEGER;
        long value = isWhole ? parser.getLongValue() : -1;
        if (value >= 0 && value <= max) return value;
        throw invalid("%s is not a whole number from 0 to %d".formatted(name(), max));
    }

    public Problem unknownField() {
        return invalid("there is no field '%s' here".formatted(name()));
    }

    public Problem invalid(String detail) {
        return Problem.invalid(detail, example);
    }

    private String name() {
        return String.valueOf(parser.currentName());
    }
}
