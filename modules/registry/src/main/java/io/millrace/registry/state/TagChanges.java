package io.millrace.registry.state;

import io.millrace.json.JsonValue.JsonObject;
import io.millrace.registry.schema.SchemaEntity;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// What a request asks to do with the tags in its schema.
///
/// @param propagates whether the schema gets the tags of the latest version
public record TagChanges(
        Map<SchemaEntity, List<String>> added, Map<SchemaEntity, List<String>> removed, boolean propagates) {

    /// @throws IllegalArgumentException if an entry is incomplete
    static TagChanges parse(JsonObject request) {
        return new TagChanges(
                parse(request, "schemaTagsToAdd"),
                parse(request, "schemaTagsToRemove"),
                Boolean.TRUE.equals(request.flag("propagateSchemaTags")));
    }

    private static Map<SchemaEntity, List<String>> parse(JsonObject request, String member) {
        var tags = new LinkedHashMap<SchemaEntity, List<String>>();
        for (var entry : request.objects(member)) {
            var names = RequestFields.texts(entry, "tags");
            if (names.contains("")) throw new IllegalArgumentException("a tag is empty");
            tags.computeIfAbsent(parseEntity(entry.object("schemaEntity")), _ -> new ArrayList<>())
                    .addAll(names);
        }
        return tags;
    }

    private static SchemaEntity parseEntity(@Nullable JsonObject entity) {
        if (entity == null) throw new IllegalArgumentException("\"schemaEntity\" is missing");
        RequestFields.requireOneOf(entity, "entityType", "sr_record", "sr_field");
        boolean isField = RecordCodec.required(entity, "entityType").equalsIgnoreCase("sr_field");
        return new SchemaEntity(
                isField ? SchemaEntity.Kind.SR_FIELD : SchemaEntity.Kind.SR_RECORD,
                RecordCodec.required(entity, "entityPath"));
    }

    /// Whether the request leaves the tags as they are written.
    public boolean isEmpty() {
        return !namesTags() && !propagates;
    }

    boolean namesTags() {
        return !added.isEmpty() || !removed.isEmpty();
    }
}
