package io.millrace.registry.rest;

import io.millrace.json.JsonObjectBuilder;
import io.millrace.json.JsonValue;
import io.millrace.json.JsonValue.JsonArray;
import io.millrace.json.JsonValue.JsonNumber;
import io.millrace.json.JsonValue.JsonObject;
import io.millrace.registry.schema.ParseResult.Invalid;
import io.millrace.registry.schema.ParseResult.Parsed;
import io.millrace.registry.schema.SchemaEntity;
import io.millrace.registry.schema.SchemaReference;
import io.millrace.registry.state.Decision;
import io.millrace.registry.state.Decision.Accepted;
import io.millrace.registry.state.Decision.Refused;
import io.millrace.registry.state.RecordCodec;
import io.millrace.registry.state.RegistryError;
import io.millrace.registry.state.RegistryRules;
import io.millrace.registry.state.SchemaVersion;
import io.millrace.registry.state.SubjectName;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.function.Function;

/// Schemas in responses.
final class SchemaJson {

    private SchemaJson() {}

    /// A version of a subject with all that is known about it.
    static JsonObject ofVersion(SchemaVersion schema, String text, Call call) {
        return new JsonObjectBuilder()
                .put("subject", schema.subject())
                .put("version", schema.version())
                .put("id", schema.id())
                .putAll(ofContent(schema, text, call))
                .build();
    }

    /// What the id of a schema stands for.
    static JsonObject ofContent(SchemaVersion schema, String text, Call call) {
        var content = schema.content();
        return new JsonObjectBuilder()
                .put("guid", content.guid())
                .put("schemaType", content.type())
                .putUnlessEmpty("references", RecordCodec.encodeReferences(references(schema, call)))
                .put("metadata", content.metadata())
                .put("ruleSet", content.ruleSet())
                .put("schema", text)
                .build();
    }

    private static List<SchemaReference> references(SchemaVersion schema, Call call) {
        var references = schema.content().references();
        if (!call.parameter("referenceFormat").equalsIgnoreCase("qualified")) return references;
        var subject = SubjectName.parse(schema.subject());
        return references.stream()
                .map(each -> new SchemaReference(each.name(), subject.resolve(each.subject()), each.version()))
                .toList();
    }

    /// The response that `render` makes of the [#text], with the tags that the parameter `findTags` asks for.
    static RegistryReply reply(
            RegistryRules rules, SchemaVersion schema, Call call, Function<String, JsonObject> render) {
        return RegistryReply.after(text(rules, schema, call), text -> {
            var body = new JsonObjectBuilder().putAll(render.apply(text));
            if (call.parameter("findTags").isEmpty()) return RegistryReply.of(body.build());
            return RegistryReply.of(
                    rules.tags().find(schema),
                    tags -> body.putUnlessEmpty("schemaTags", ofTags(tags, call.values("findTags")))
                            .build());
        });
    }

    /// @param wanted `*` stands for all tags
    private static JsonArray ofTags(Map<SchemaEntity, List<String>> tagged, List<String> wanted) {
        var entries = new ArrayList<JsonValue>();
        tagged.forEach((entity, tags) -> {
            var found = wanted.contains("*")
                    ? tags
                    : tags.stream().filter(wanted::contains).toList();
            if (found.isEmpty()) return;
            var name = new JsonObjectBuilder()
                    .put("entityPath", entity.path())
                    .put("entityType", entity.kind().name().toLowerCase(Locale.ROOT));
            entries.add(new JsonObjectBuilder()
                    .put("schemaEntity", name.build())
                    .put("tags", JsonArray.ofTexts(found))
                    .build());
        });
        return new JsonArray(entries);
    }

    static JsonArray ofNumbers(List<Integer> numbers) {
        return new JsonArray(numbers.stream().<JsonValue>map(JsonNumber::of).toList());
    }

    /// The text of a schema in the format of the parameter `format`; as it is stored if that is empty.
    static Decision<String> text(RegistryRules rules, SchemaVersion schema, Call call) {
        var format = call.parameter("format").toLowerCase(Locale.ROOT);
        if (format.isBlank()) return new Accepted<>(List.of(), schema.content().text());
        var forbidden = call.rights().findForbidden(schema);
        if (forbidden.isPresent())
            return new Refused<>(
                    RegistryError.FORBIDDEN,
                    "Resolving the schema needs permission to read the subject '" + forbidden.get()
                            + "', which it refers to.");
        return switch (rules.parse(schema)) {
            case Invalid(var reason) -> new Refused<>(RegistryError.INVALID_SCHEMA, reason);
            case Parsed(var parsed) -> new Accepted<>(List.of(), parsed.formattedText(format));
        };
    }
}
