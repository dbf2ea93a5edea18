package io.millrace.node.token;

import io.millrace.json.Json;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// The members of a token or a key. A member of the wrong type counts as missing.
///
/// @param members by name; whole numbers are `Long`, others `Double`
record JsonMembers(Map<?, ?> members) {

    /// @throws IllegalArgumentException when it is not exactly one object, or has a member twice
    static JsonMembers parse(byte[] document) {
        return new JsonMembers(Json.parseStrictObject(document));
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

    List<JsonMembers> objects(String name) {
        var objects = new ArrayList<JsonMembers>();
        if (members.get(name) instanceof List<?> list)
            for (var item : list) if (item instanceof Map<?, ?> object) objects.add(new JsonMembers(object));
        return objects;
    }
}
