package io.millrace.registry.jsonschema;

import io.millrace.json.JsonValue;
import io.millrace.json.JsonValue.JsonArray;
import io.millrace.json.JsonValue.JsonBoolean;
import io.millrace.json.JsonValue.JsonObject;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// A part of a schema that is a schema itself.
///
/// @param value    an object, or a boolean: `true` allows everything, and `false` nothing
/// @param location where it is, such as `#/properties/price`
record Subschema(JsonValue value, String location) {

    /// Null if there is no such keyword.
    @Nullable
    JsonValue keyword(String name) {
        return value instanceof JsonObject object ? object.get(name) : null;
    }

    /// The schema of a keyword; null if there is none.
    @Nullable
    Subschema child(String keyword) {
        var child = keyword(keyword);
        return child instanceof JsonObject || child instanceof JsonBoolean
                ? new Subschema(child, location + "/" + keyword)
                : null;
    }

    /// The members of a keyword such as `properties`.
    Map<String, JsonValue> members(String keyword) {
        return keyword(keyword) instanceof JsonObject(var members) ? members : Map.of();
    }

    /// The schema of a member of a keyword such as `properties`; null if there is none.
    @Nullable
    Subschema member(String keyword, String name) {
        var member = members(keyword).get(name);
        return member == null ? null : new Subschema(member, location + "/" + keyword + "/" + SchemaIndex.escape(name));
    }

    /// The schemas in a list such as `anyOf`.
    List<Subschema> items(String keyword) {
        var schemas = new ArrayList<Subschema>();
        if (keyword(keyword) instanceof JsonArray(var items)) {
            for (int i = 0; i < items.size(); i++) {
                schemas.add(new Subschema(items.get(i), location + "/" + keyword + "/" + i));
            }
        }
        return schemas;
    }

    boolean allowsNothing() {
        return value.equals(new JsonBoolean(false));
    }
}
