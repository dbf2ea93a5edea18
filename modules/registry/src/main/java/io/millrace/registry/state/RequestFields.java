package io.millrace.registry.state;

import io.millrace.json.JsonValue.JsonArray;
import io.millrace.json.JsonValue.JsonObject;
import io.millrace.json.JsonValue.JsonString;
import java.util.List;
import java.util.stream.Stream;

/// Checks the fields of a request that the registry acts on. Metadata and rules are only stored, and not checked.
///
/// Each method throws an [IllegalArgumentException] that names the field.
final class RequestFields {

    private RequestFields() {}

    /// The field may be missing or empty, and have upper or lower case.
    static void requireOneOf(JsonObject object, String name, String... allowed) {
        String value = object.string(name);
        if (value != null && !value.isEmpty() && Stream.of(allowed).noneMatch(value::equalsIgnoreCase)) {
            throw new IllegalArgumentException("\"" + name + "\" must be one of " + String.join(", ", allowed));
        }
    }

    /// The strings of an array; none if the field is missing or `null`.
    static List<String> texts(JsonObject object, String name) {
        var value = object.get(name);
        if (value == null || Attributes.isEmpty(value)) return List.of();
        if (value instanceof JsonArray(var items) && items.stream().allMatch(JsonString.class::isInstance)) {
            return items.stream().map(item -> ((JsonString) item).text()).toList();
        }
        throw new IllegalArgumentException("\"" + name + "\" is not an array of strings");
    }
}
