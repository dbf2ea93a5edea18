package io.millrace.cli;

import io.millrace.json.Json;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// Parses the JSON output of a command, and reads its fields.
public final class JsonTree {

    private JsonTree() {}

    public static Map<?, ?> object(String json) {
        return (Map<?, ?>) Objects.requireNonNull(parse(json));
    }

    /// The object called `name`.
    static Map<?, ?> object(Map<?, ?> in, String name) {
        return (Map<?, ?>) Objects.requireNonNull(in.get(name), name);
    }

    /// The objects in the list called `name`.
    public static List<Map<?, ?>> objects(Map<?, ?> in, String name) {
        var objects = new ArrayList<Map<?, ?>>();
        for (var item : (List<?>) Objects.requireNonNull(in.get(name), name)) objects.add((Map<?, ?>) item);
        return objects;
    }

    /// The list called `name`.
    static List<?> list(Map<?, ?> in, String name) {
        return (List<?>) Objects.requireNonNull(in.get(name), name);
    }

    /// The number called `name`.
    static long number(Map<?, ?> in, String name) {
        return (Long) Objects.requireNonNull(in.get(name), name);
    }

    static @Nullable Object parse(String json) {
        return Json.parse(json.getBytes(StandardCharsets.UTF_8));
    }
}
