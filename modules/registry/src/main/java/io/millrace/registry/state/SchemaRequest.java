package io.millrace.registry.state;

import io.millrace.json.JsonValue.JsonObject;
import java.util.List;

/// A schema in a request: to be registered, found or compared.
///
/// @param content as the client sent it. An empty text, and metadata or rules that are null, stand for those of
///     the latest version; a reference with the version -1 for the latest one
/// @param version 0 for the next one; -1 for the latest one, or else the next one, which the metadata then names
/// @param id      -1 for any; others are possible in the mode [RegistryMode#IMPORT] only
public record SchemaRequest(SchemaContent content, int version, int id, TagChanges tags) {

    /// Members of Confluent's requests, and of the responses that a client may send back. Without `schema`, they ask
    /// for the latest version with other metadata.
    private static final List<String> MEMBERS = List.of(
            "schema",
            "schemaType",
            "version",
            "id",
            "references",
            "metadata",
            "ruleSet",
            "schemaTagsToAdd",
            "schemaTagsToRemove",
            "propagateSchemaTags",
            "subject",
            "guid",
            "ts",
            "deleted",
            "schemaTags",
            "aliases",
            "associations",
            "maxId",
            "md5");

    /// @throws IllegalArgumentException if a member has the wrong type, or the request is itself a schema
    public static SchemaRequest parse(JsonObject request) {
        if (request.get("schema") == null
                && !MEMBERS.containsAll(request.members().keySet())) {
            throw new IllegalArgumentException("it has no field 'schema'. It needs the schema as a string: "
                    + "{\"schema\": \"{\\\"type\\\": ...}\"}. "
                    + "For a file: millrace schema register SUBJECT FILE, or millrace schema check SUBJECT FILE");
        }
        String text = request.string("schema");
        String type = request.string("schemaType");
        Integer version = request.integer("version");
        Integer id = request.integer("id");
        var content = new SchemaContent(
                type == null || type.isEmpty() ? "AVRO" : type,
                text == null ? "" : text,
                RecordCodec.decodeReferences(request),
                request.object("metadata"),
                request.object("ruleSet"));
        return new SchemaRequest(
                content, version == null ? 0 : version, id == null ? -1 : id, TagChanges.parse(request));
    }
}
