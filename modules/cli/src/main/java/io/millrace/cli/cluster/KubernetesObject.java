package io.millrace.cli.cluster;

import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// A JSON object from the [KubernetesApi], which leaves out empty fields.
record KubernetesObject(Map<?, ?> fields) {

    /// The value of a nested field; null if it is missing.
    @Nullable
    Object at(String... path) {
        Object value = fields;
        for (var name : path) value = value instanceof Map<?, ?> object ? object.get(name) : null;
        return value;
    }

    /// Empty if the field is missing.
    String text(String... path) {
        var value = at(path);
        return value == null ? "" : value.toString();
    }

    /// The objects of an array; empty if the field is missing.
    List<KubernetesObject> list(String... path) {
        if (!(at(path) instanceof List<?> items)) return List.of();
        return items.stream()
                .filter(Map.class::isInstance)
                .map(item -> new KubernetesObject((Map<?, ?>) item))
                .toList();
    }
}
