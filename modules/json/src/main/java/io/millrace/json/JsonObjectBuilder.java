package io.millrace.json;

import io.millrace.json.JsonValue.JsonArray;
import io.millrace.json.JsonValue.JsonBoolean;
import io.millrace.json.JsonValue.JsonNumber;
import io.millrace.json.JsonValue.JsonObject;
import io.millrace.json.JsonValue.JsonString;
import java.util.LinkedHashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// Builds a [JsonObject]. Members without a value are left out, as Confluent's registry does it.
public final class JsonObjectBuilder {

    private final Map<String, JsonValue> members = new LinkedHashMap<>();

    public JsonObjectBuilder put(String name, @Nullable JsonValue value) {
        if (value != null) members.put(name, value);
        return this;
    }

    public JsonObjectBuilder put(String name, @Nullable String text) {
        if (text != null) members.put(name, new JsonString(text));
        return this;
    }

    public JsonObjectBuilder put(String name, int number) {
        members.put(name, JsonNumber.of(number));
        return this;
    }

    public JsonObjectBuilder put(String name, boolean value) {
        members.put(name, new JsonBoolean(value));
        return this;
    }

    /// Adds an array unless it is empty.
    public JsonObjectBuilder putUnlessEmpty(String name, JsonArray array) {
        if (!array.items().isEmpty()) members.put(name, array);
        return this;
    }

    /// Adds all members of `others`; they replace those with the same name.
    public JsonObjectBuilder putAll(JsonObject others) {
        members.putAll(others.members());
        return this;
    }

    /// Call it once: the object takes over the members.
    public JsonObject build() {
        return new JsonObject(members);
    }
}
