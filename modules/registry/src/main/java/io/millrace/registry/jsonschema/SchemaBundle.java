package io.millrace.registry.jsonschema;

import io.millrace.json.JsonValue;
import io.millrace.json.JsonValue.JsonArray;
import io.millrace.json.JsonValue.JsonObject;
import io.millrace.json.JsonValue.JsonString;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;

/// A schema and all that it refers to as one document, in which each `$ref` is a path within it.
///
/// So nothing is ever fetched from another place, and comparing and validating understand a reference in the same
/// way.
final class SchemaBundle {

    /// Their values are data and no schemas, even if they look like some.
    private static final Set<String> DATA = Set.of("const", "enum", "default", "examples");

    /// Their members have names that the author chose, and are schemas.
    private static final Set<String> MAPS =
            Set.of("properties", "patternProperties", "definitions", "$defs", "dependentSchemas", "dependencies");

    private final SchemaIndex index;
    private final String definitions;

    private SchemaBundle(SchemaIndex index, String definitions) {
        this.index = index;
        this.definitions = definitions;
    }

    /// @param referenced by the names of the references
    /// @throws IllegalArgumentException if a `$ref` leads nowhere
    static JsonValue join(JsonValue schema, Map<String, JsonValue> referenced) {
        var documents = new ArrayList<JsonValue>();
        documents.add(schema);
        documents.addAll(referenced.values());
        // The newer drafts have another name for the place of definitions.
        boolean isNew = schema instanceof JsonObject object
                && object.get("$schema") instanceof JsonString(var version)
                && version.contains("/draft/20");
        var bundle = new SchemaBundle(
                new SchemaIndex(documents, List.copyOf(referenced.keySet())), isNew ? "$defs" : "definitions");
        return bundle.join(documents);
    }

    private JsonValue join(List<JsonValue> documents) {
        var main = rewrite(documents.getFirst(), 0);
        if (documents.size() == 1 || !(main instanceof JsonObject(var members))) return main;
        var joined = new LinkedHashMap<>(members);
        var all = new LinkedHashMap<String, JsonValue>();
        if (joined.get(definitions) instanceof JsonObject(var own)) all.putAll(own);
        for (int i = 1; i < documents.size(); i++) {
            all.put(nameOf(i), rewrite(documents.get(i), i));
        }
        joined.put(definitions, new JsonObject(all));
        return new JsonObject(joined);
    }

    private static String nameOf(int document) {
        return "reference-" + document;
    }

    private JsonValue rewrite(JsonValue schema, int document) {
        return switch (schema) {
            case JsonObject(var members) -> {
                var rewritten = new LinkedHashMap<String, JsonValue>();
                members.forEach((name, value) -> {
                    if (name.equals("$ref") && value instanceof JsonString(var reference)) {
                        if (!isMetaSchema(reference)) rewritten.put(name, new JsonString(resolve(reference, document)));
                    } else if (!isName(name, value)) {
                        rewritten.put(name, rewriteMember(name, value, document));
                    }
                });
                yield new JsonObject(rewritten);
            }
            case JsonArray(var items) ->
                new JsonArray(
                        items.stream().map(item -> rewrite(item, document)).toList());
            default -> schema;
        };
    }

    /// Whether it names the document or its draft. The bundle has one draft, and no references between documents.
    private static boolean isName(String name, JsonValue value) {
        return value instanceof JsonString && (name.equals("$id") || name.equals("id") || name.equals("$schema"));
    }

    private JsonValue rewriteMember(String name, JsonValue value, int document) {
        if (DATA.contains(name)) return value;
        if (!MAPS.contains(name) || !(value instanceof JsonObject(var members))) return rewrite(value, document);
        var rewritten = new LinkedHashMap<String, JsonValue>();
        members.forEach((key, schema) -> rewritten.put(key, rewrite(schema, document)));
        return new JsonObject(rewritten);
    }

    /// Data that has to be a schema itself is not checked.
    private static boolean isMetaSchema(String reference) {
        return reference.startsWith("http://json-schema.org/") || reference.startsWith("https://json-schema.org/");
    }

    private String resolve(String reference, int document) {
        var target = index.find(reference, document);
        if (target == null) {
            throw new IllegalArgumentException("\"$ref\": \"" + reference
                    + "\" leads nowhere; if it is another schema, add a reference with this name");
        }
        return "#" + (target.document() == 0 ? "" : "/" + definitions + "/" + nameOf(target.document()))
                + target.pointer();
    }

    /// The part of a bundle that a `$ref` in it means.
    static JsonValue follow(JsonValue bundle, String reference) {
        return Objects.requireNonNull(SchemaIndex.at(bundle, reference.substring(1)), reference);
    }
}
