package io.millrace.node.token;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JacksonException;
import tools.jackson.core.JsonParser;
import tools.jackson.core.JsonToken;
import tools.jackson.core.ObjectReadContext;
import tools.jackson.core.json.JsonFactory;

/// A JSON object from the network, of which only texts, numbers, lists and objects matter.
///
/// @param members by name; whole numbers are `Long`, others `Double`
record JsonObject(Map<String, Object> members) {

    private static final JsonFactory FACTORY = new JsonFactory();

    /// @throws IllegalArgumentException when it is not exactly one object, or has a member twice
    static JsonObject parse(byte[] document) {
        try (var parser = FACTORY.createParser(ObjectReadContext.empty(), document)) {
            if (parser.nextToken() != JsonToken.START_OBJECT)
                throw new IllegalArgumentException("is not a JSON object");
            var object = readObject(parser);
            if (parser.nextToken() != null) throw new IllegalArgumentException("is more than one JSON object");
            return object;
        } catch (JacksonException e) {
            throw new IllegalArgumentException("is not JSON", e);
        }
    }

    private static JsonObject readObject(JsonParser parser) {
        var members = new HashMap<String, Object>();
        for (var name = parser.nextName(); name != null; name = parser.nextName()) {
            parser.nextToken();
            if (members.put(name, readValue(parser)) != null)
                throw new IllegalArgumentException("has the member '%s' twice".formatted(name));
        }
        return new JsonObject(members);
    }

    private static Object readValue(JsonParser parser) {
        return switch (parser.currentToken()) {
            case START_OBJECT -> readObject(parser);
            case START_ARRAY -> {
                var list = new ArrayList<Object>();
                while (parser.nextToken() != JsonToken.END_ARRAY) list.add(readValue(parser));
                yield list;
            }
            case VALUE_NUMBER_INT -> parser.getLongValue();
            case VALUE_NUMBER_FLOAT -> parser.getDoubleValue();
            case VALUE_STRING -> parser.getString();
            case VALUE_TRUE -> true;
            case VALUE_FALSE -> false;
            default -> Optional.empty(); // null
        };
    }

    boolean has(String name) {
        return members.containsKey(name);
    }

    /// Empty if it is not there, or no text.
    String text(String name) {
        return members.get(name) instanceof String text ? text : "";
    }

    /// Null if it is not there, or no number.
    @Nullable
    Double number(String name) {
        return members.get(name) instanceof Number number ? (Double) number.doubleValue() : null;
    }

    /// The texts of a list, or a single text.
    List<String> texts(String name) {
        return switch (members.get(name)) {
            case String text -> List.of(text);
            case List<?> list ->
                list.stream()
                        .filter(String.class::isInstance)
                        .map(String.class::cast)
                        .toList();
            case null, default -> List.of();
        };
    }

    List<JsonObject> objects(String name) {
        return members.get(name) instanceof List<?> list
                ? list.stream()
                        .filter(JsonObject.class::isInstance)
                        .map(JsonObject.class::cast)
                        .toList()
                : List.of();
    }
}
