package io.millrace.registry.state;

import io.millrace.json.JsonValue.JsonObject;
import io.millrace.registry.schema.SchemaReference;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// What a schema id stands for: schemas that are equal in all of this have the same id in all subjects of a
/// context.
///
/// @param type     the name of a [io.millrace.registry.schema.SchemaType], or of a type that is not supported
/// @param text     the canonical text
/// @param metadata tags and properties, as Confluent's registry stores them; null if there are none
/// @param ruleSet  rules that clients apply, as it stores them; null if there are none
public record SchemaContent(
        String type,
        String text,
        List<SchemaReference> references,
        @Nullable JsonObject metadata,
        @Nullable JsonObject ruleSet) {

    public SchemaContent {
        metadata = Attributes.withoutEmptyMembers(metadata);
        ruleSet = Attributes.completeRules(ruleSet);
    }

    SchemaContent withMetadata(JsonObject other) {
        return new SchemaContent(type, text, references, other, ruleSet);
    }

    /// Whether the other one differs at most in its metadata and rules.
    boolean isSameSchema(SchemaContent other) {
        return type.equals(other.type) && text.equals(other.text) && references.equals(other.references);
    }

    /// A property of the metadata; null if there is none.
    public @Nullable String property(String name) {
        return Attributes.property(metadata, name);
    }

    /// An id that is the same in all registries.
    public String guid() {
        return SchemaGuid.of(this);
    }
}
