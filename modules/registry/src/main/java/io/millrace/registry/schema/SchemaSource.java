package io.millrace.registry.schema;

import java.util.Map;

/// A schema before parsing, with all schemas that it needs.
///
/// @param text       as the client sent it, or as it was stored
/// @param referenced the texts of the schemas that it refers to, directly or not, by the name of the reference;
///     each comes after those that it needs itself
/// @param isNew      whether names and default values must be valid; those of registered schemas are accepted as
///     they are
public record SchemaSource(String text, Map<String, String> referenced, boolean isNew) {

    /// How long all texts are together.
    public long characters() {
        long characters = text.length();
        for (var other : referenced.values()) characters += other.length();
        return characters;
    }
}
