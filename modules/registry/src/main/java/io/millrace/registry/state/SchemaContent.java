package io.millrace.registry.state;

import io.millrace.json.JsonValue.JsonArray;
import io.millrace.json.JsonValue.JsonObject;
import io.millrace.json.JsonValue.JsonString;
import io.millrace.registry.schema.SchemaReference;
import java.util.List;
import java.util.UUID;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// What a schema id stands for: schemas that are equal in all of this have the same id in all subjects of a
/// context.
///
/// @param type     the name of a [io.millrace.registry.schema.SchemaType], or of a type that is not supported
/// @param text     the canonical text
/// @param metadata tags and properties, as Confluent's registry stores them; null if there are none
/// @param ruleSet  rules that clients apply, as it stores them; null if there are none
/// @param storedGuid the GUID from another registry, if it does not follow from the rest: that registry computes
///                   it before it encrypts metadata
public record SchemaContent(
        String type,
        String text,
        List<SchemaReference> references,
        @Nullable JsonObject metadata,
        @Nullable JsonObject ruleSet,
        @Nullable UUID storedGuid) {

    public SchemaContent {
        metadata = Attributes.withoutEmptyMembers(metadata);
        ruleSet = Attributes.completeRules(ruleSet);
    }

    /// With the GUID that follows from the contents.
    public SchemaContent(
            String type,
            String text,
            List<SchemaReference> references,
            @Nullable JsonObject metadata,
            @Nullable JsonObject ruleSet) {
        this(type, text, references, metadata, ruleSet, null);
    }

    SchemaContent withGuid(UUID guid) {
        return guid.toString().equals(guid())
                ? this
                : new SchemaContent(type, text, references, metadata, ruleSet, guid);
    }

    SchemaContent withMetadata(JsonObject other) {
        return new SchemaContent(type, text, references, other, ruleSet);
    }

    SchemaContent withText(String other) {
        return new SchemaContent(type, other, references, metadata, ruleSet);
    }

    /// With the type, text and references of `latest` if it has no text of its own.
    SchemaContent orSchemaOf(@Nullable SchemaVersion latest) {
        if (latest == null || !text.isBlank()) return this;
        var written = latest.content();
        return new SchemaContent(written.type, written.text, written.references, metadata, ruleSet);
    }

    /// Whether it has a rule of a type such as `ENCRYPT`.
    public boolean hasRule(String ruleType) {
        var wanted = new JsonString(ruleType);
        return ruleSet != null
                && ruleSet.members().values().stream()
                        .flatMap(list -> list instanceof JsonArray(var rules) ? rules.stream() : Stream.empty())
                        .anyMatch(rule -> rule instanceof JsonObject fields && wanted.equals(fields.get("type")));
    }

    /// Whether the other one differs at most in its metadata and rules.
    boolean isSameSchema(SchemaContent other) {
        return type.equals(other.type) && text.equals(other.text) && references.equals(other.references);
    }

    /// A property of the metadata; null if there is none.
    public @Nullable String property(String name) {
        return Attributes.property(metadata, name);
    }

    /// Records may have either GUID: earlier releases have given out the computed GUID.
    List<String> guids() {
        return storedGuid == null ? List.of(guid()) : List.of(guid(), SchemaGuid.of(this));
    }

    SchemaContent withoutStoredGuid() {
        return storedGuid == null ? this : withText(text);
    }

    /// An id that is the same in all registries.
    public String guid() {
        return storedGuid == null ? SchemaGuid.of(this) : storedGuid.toString();
    }
}
