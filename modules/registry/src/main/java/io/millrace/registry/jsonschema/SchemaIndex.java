package io.millrace.registry.jsonschema;

import io.millrace.json.JsonValue;
import io.millrace.json.JsonValue.JsonArray;
import io.millrace.json.JsonValue.JsonObject;
import io.millrace.json.JsonValue.JsonString;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// Finds what `$ref` means: a part of the same document, or of a referenced one.
final class SchemaIndex {

    /// A part of a document.
    ///
    /// @param document its position in the list of documents
    /// @param pointer  the path to the part: empty for all of it, or beginning with a slash
    record Location(int document, String pointer) {}

    private final List<JsonValue> documents;

    /// Documents by the names of their references and by their `$id`.
    private final Map<String, Location> documentNames = new LinkedHashMap<>();

    /// Parts of documents by their `$id` or `$anchor`.
    private final Map<String, Location> partNames = new HashMap<>();

    /// @param documents the schema itself, then those that it refers to
    /// @param references the names of the latter
    SchemaIndex(List<JsonValue> documents, List<String> references) {
        this.documents = documents;
        for (int i = 0; i < references.size(); i++) documentNames.put(references.get(i), new Location(i + 1, ""));
        for (int i = 0; i < documents.size(); i++) {
            if (documents.get(i) instanceof JsonObject object && object.get("$id") instanceof JsonString(var id)) {
                documentNames.putIfAbsent(withoutEnd(id), new Location(i, ""));
            }
            addNames(documents.get(i), i, new StringBuilder());
        }
    }

    /// @param pointer to `value`; it is the same again afterwards
    private void addNames(JsonValue value, int document, StringBuilder pointer) {
        int length = pointer.length();
        switch (value) {
            case JsonObject(var members) ->
                members.forEach((name, member) -> {
                    if (member instanceof JsonString(var text)) {
                        addName(name, text, document, pointer);
                    } else {
                        addNames(member, document, pointer.append('/').append(escape(name)));
                        pointer.setLength(length);
                    }
                });
            case JsonArray(var items) -> {
                for (int i = 0; i < items.size(); i++) {
                    addNames(items.get(i), document, pointer.append('/').append(i));
                    pointer.setLength(length);
                }
            }
            default -> {}
        }
    }

    private void addName(String keyword, String name, int document, StringBuilder pointer) {
        switch (keyword) {
            case "$id", "id" -> partNames.putIfAbsent(withoutEnd(name), new Location(document, pointer.toString()));
            case "$anchor" -> partNames.putIfAbsent(document + "#" + name, new Location(document, pointer.toString()));
            default -> {}
        }
    }

    private static String withoutEnd(String id) {
        return id.endsWith("#") ? id.substring(0, id.length() - 1) : id;
    }

    static String escape(String name) {
        return name.replace("~", "~0").replace("/", "~1");
    }

    /// Null if the reference leads nowhere.
    ///
    /// @param document that contains the reference
    @Nullable
    Location find(String reference, int document) {
        int hash = reference.indexOf('#');
        String name = hash < 0 ? reference : reference.substring(0, hash);
        String part = hash < 0 ? "" : reference.substring(hash + 1);
        var base = name.isEmpty() ? new Location(document, "") : findDocument(name);
        if (base == null) return null;
        if (!part.isEmpty() && !part.startsWith("/")) {
            var anchor = partNames.get(base.document + "#" + part);
            return anchor == null ? partNames.get("#" + part) : anchor;
        }
        var location = new Location(base.document, base.pointer + part);
        return at(documents.get(base.document), location.pointer) == null ? null : location;
    }

    /// A relative name stands for the document whose complete name ends with it, or the other way round.
    private @Nullable Location findDocument(String name) {
        var exact = documentNames.getOrDefault(name, partNames.get(name));
        if (exact != null) return exact;
        for (var known : documentNames.entrySet()) {
            if (known.getKey().endsWith("/" + name) || name.endsWith("/" + known.getKey())) return known.getValue();
        }
        return null;
    }

    /// The part of a document at a JSON pointer; null if there is none.
    static @Nullable JsonValue at(JsonValue document, String pointer) {
        JsonValue value = document;
        int start = 1;
        while (start <= pointer.length() && value != null) {
            int end = pointer.indexOf('/', start);
            if (end < 0) end = pointer.length();
            String name = pointer.substring(start, end).replace("~1", "/").replace("~0", "~");
            value = switch (value) {
                case JsonObject object -> object.get(name);
                case JsonArray(var items) -> {
                    int index = name.matches("[0-9]{1,9}") ? Integer.parseInt(name) : -1;
                    yield index >= 0 && index < items.size() ? items.get(index) : null;
                }
                default -> null;
            };
            start = end + 1;
        }
        return value;
    }
}
