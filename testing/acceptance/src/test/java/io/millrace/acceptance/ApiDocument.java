package io.millrace.acceptance;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.MissingNode;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.TreeSet;

/// Compares responses with the node's own description of its API, `openapi.json`. Other than for clients, a field that
/// is not described is an error.
record ApiDocument(JsonNode document) {

    /// What contradicts the description; empty if nothing does.
    ///
    /// @param path below `/api/v1`, without parameters
    List<String> findErrors(String method, String path, int status, String contentType, JsonNode body) {
        var operation = operation(path).path(method.toLowerCase(Locale.ROOT));
        if (operation.isMissingNode()) return List.of("%s %s is not described".formatted(method, path));
        var response = resolve(operation.path("responses").path(Integer.toString(status)));
        if (response.isMissingNode())
            return List.of("status %d of %s %s is not described".formatted(status, method, path));
        var content = response.path("content").path(contentType.split(";", 2)[0]);
        if (content.isMissingNode()) return List.of("the type %s is not described".formatted(contentType));
        var errors = new ArrayList<String>();
        compare(content.path("schema"), body, "", errors);
        return errors;
    }

    /// The name of a request; empty if it is not described.
    String operationId(String method, String path) {
        return operation(path)
                .path(method.toLowerCase(Locale.ROOT))
                .path("operationId")
                .asText();
    }

    /// The names of all requests, sorted.
    Set<String> operationIds() {
        return new TreeSet<>(document.path("paths").findValuesAsText("operationId"));
    }

    private JsonNode operation(String path) {
        var parts = path.split("/", -1);
        for (var candidate : document.path("paths").properties()) {
            var pattern = candidate.getKey().split("/", -1);
            boolean matches = pattern.length == parts.length;
            for (int i = 0; matches && i < parts.length; i++)
                matches = pattern[i].startsWith("{") || pattern[i].equals(parts[i]);
            if (matches) return candidate.getValue();
        }
        return MissingNode.getInstance();
    }

    private JsonNode resolve(JsonNode node) {
        var reference = node.path("$ref").asText();
        return reference.isEmpty() ? node : document.at(reference.substring(1));
    }

    private void compare(JsonNode unresolved, JsonNode value, String place, List<String> errors) {
        var schema = resolve(unresolved);
        if (schema.has("oneOf")) {
            compareWithOne(schema.path("oneOf"), value, place, errors);
            return;
        }
        if (!hasType(schema.path("type"), value)) {
            errors.add("%s is %s, not %s".formatted(place, value, schema.path("type")));
            return;
        }
        boolean isKnown =
                !schema.has("enum") || schema.path("enum").valueStream().anyMatch(value::equals);
        if (!isKnown) errors.add("%s is %s, not one of %s".formatted(place, value, schema.path("enum")));
        for (int i = 0; value.isArray() && schema.has("items") && i < value.size(); i++)
            compare(schema.path("items"), value.get(i), place + "/" + i, errors);
        if (value.isObject() && (schema.has("allOf") || schema.has("properties") || schema.has("additionalProperties")))
            compareFields(schema, value, place, errors);
    }

    private void compareWithOne(JsonNode schemas, JsonNode value, String place, List<String> errors) {
        var last = new ArrayList<String>();
        for (var schema : schemas) {
            last.clear();
            compare(schema, value, place, last);
            if (last.isEmpty()) return;
        }
        errors.addAll(last);
    }

    private static boolean hasType(JsonNode types, JsonNode value) {
        if (types.isMissingNode()) return true;
        if (types.isArray()) return types.valueStream().anyMatch(type -> hasType(type, value));
        return switch (types.asText()) {
            case "object" -> value.isObject();
            case "array" -> value.isArray();
            case "string" -> value.isTextual();
            case "integer" -> value.isIntegralNumber();
            case "number" -> value.isNumber();
            case "boolean" -> value.isBoolean();
            case "null" -> value.isNull();
            default -> throw new AssertionError("unknown type " + types);
        };
    }

    private void compareFields(JsonNode schema, JsonNode value, String place, List<String> errors) {
        var parts = new ArrayList<JsonNode>(List.of(schema));
        for (var part : schema.path("allOf")) parts.add(resolve(part));
        Set<String> unknown = new HashSet<>();
        value.fieldNames().forEachRemaining(unknown::add);
        for (var part : parts) {
            for (var name : part.path("required"))
                if (!value.has(name.asText())) errors.add("%s has no %s".formatted(place, name));
            for (var property : part.path("properties").properties()) {
                if (!unknown.remove(property.getKey())) continue;
                compare(property.getValue(), value.path(property.getKey()), place + "/" + property.getKey(), errors);
            }
        }
        var others = schema.path("additionalProperties");
        for (var name : unknown) {
            if (others.isObject()) compare(others, value.path(name), place + "/" + name, errors);
            else if (!others.asBoolean()) errors.add("%s/%s is not described".formatted(place, name));
        }
    }
}
