package io.millrace.registry.state;

import io.millrace.json.JsonObjectBuilder;
import io.millrace.json.JsonValue;
import io.millrace.json.JsonValue.JsonArray;
import io.millrace.json.JsonValue.JsonObject;
import io.millrace.json.JsonValue.JsonString;
import io.millrace.json.JsonValues;
import io.millrace.registry.schema.SchemaReference;
import io.millrace.registry.state.RegistryRecord.AssociationChange;
import io.millrace.registry.state.RegistryRecord.ConfigChange;
import io.millrace.registry.state.RegistryRecord.ContextChange;
import io.millrace.registry.state.RegistryRecord.DeletedVersionsClearance;
import io.millrace.registry.state.RegistryRecord.HighestId;
import io.millrace.registry.state.RegistryRecord.IdGap;
import io.millrace.registry.state.RegistryRecord.Ignored;
import io.millrace.registry.state.RegistryRecord.ModeChange;
import io.millrace.registry.state.RegistryRecord.SchemaChange;
import io.millrace.registry.state.RegistryRecord.SubjectDeletion;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// The format of the topic `_schemas`, which is that of Confluent's Schema Registry.
///
/// Keys are compared as bytes by compaction. So they have the same members in the same order as Confluent's.
public final class RecordCodec {

    /// The only tenant of a registry that is no cloud service.
    private static final String TENANT = "default";

    private RecordCodec() {}

    /// @param change anything but [Ignored], which is never written
    public static TopicRecord encode(RegistryRecord change) {
        return new TopicRecord(encodeKey(change), encodeValue(change));
    }

    /// The key of the record for a change; not for [Ignored].
    static String encodeKey(RegistryRecord change) {
        return switch (change) {
            case SchemaChange(var subject, var version, var _) ->
                printKey(key("SCHEMA", subject).put("version", version), 1);
            case ConfigChange(var subject, var _) -> printKey(key("CONFIG", subject), 0);
            case ModeChange(var subject, var _) -> printKey(key("MODE", subject), 0);
            case ContextChange(var context, var _) ->
                printKey(key("CONTEXT", "").putAll(contextNames(context)), 0);
            case AssociationChange(var key, var _) -> key;
            case SubjectDeletion(var subject, var _) -> printKey(key("DELETE_SUBJECT", subject), 0);
            case DeletedVersionsClearance(var scope) -> printKey(key("CLEAR_SUBJECT", scope), 0);
            case HighestId(var context, var _) ->
                printKey(key("NOOP", "").put("ids", "highest").put("context", context), 0);
            case IdGap _ -> printKey(key("NOOP", "").put("ids", "gap"), 0);
            case Ignored _ -> throw withoutEffect();
        };
    }

    private static String printKey(JsonObjectBuilder key, int magic) {
        return print(key.put("magic", magic));
    }

    /// Null deletes the key.
    private static @Nullable String encodeValue(RegistryRecord change) {
        return switch (change) {
            case SchemaChange(var _, var _, var schema) -> schema == null ? null : print(encode(schema));
            case ConfigChange(var subject, var config) ->
                config == null ? null : print(value(subject).putAll(config.fields()));
            case ModeChange(var subject, var mode) ->
                mode == null ? null : print(value(subject).put("mode", mode.name()));
            case ContextChange(var context, var exists) -> exists ? JsonValues.print(contextNames(context)) : null;
            case AssociationChange(var _, var association) ->
                association == null ? null : JsonValues.print(association.fields());
            case SubjectDeletion(var subject, var lastVersion) ->
                print(value(subject).put("version", lastVersion));
            case DeletedVersionsClearance(var scope) -> print(value(scope));
            case HighestId(var _, int id) -> print(value("").put("id", id));
            case IdGap(int end, var history, int seconds) ->
                print(value("").put("end", end).put("history", history).put("seconds", seconds));
            case Ignored _ -> throw withoutEffect();
        };
    }

    private static IllegalArgumentException withoutEffect() {
        return new IllegalArgumentException("a record without effect is not written");
    }

    private static JsonObject contextNames(String context) {
        return new JsonObjectBuilder()
                .put("tenant", TENANT)
                .put("context", context)
                .build();
    }

    private static JsonObjectBuilder key(String type, String subject) {
        var key = new JsonObjectBuilder().put("keytype", type);
        return subject.isEmpty() ? key : key.put("subject", subject);
    }

    private static JsonObjectBuilder value(String subject) {
        return subject.isEmpty() ? new JsonObjectBuilder() : new JsonObjectBuilder().put("subject", subject);
    }

    private static JsonObjectBuilder encode(SchemaVersion schema) {
        var content = schema.content();
        return new JsonObjectBuilder()
                .put("subject", schema.subject())
                .put("version", schema.version())
                .put("id", schema.id())
                .put(
                        "md5",
                        content.storedGuid() == null ? null : new JsonString(SchemaGuid.toMd5(content.storedGuid())))
                .put("schemaType", content.type())
                .putUnlessEmpty("references", encodeReferences(content.references()))
                .put("metadata", content.metadata())
                .put("ruleSet", content.ruleSet())
                .put("schema", content.text())
                .put("deleted", schema.isDeleted());
    }

    /// As in records, requests and responses.
    public static JsonArray encodeReferences(List<SchemaReference> references) {
        return new JsonArray(references.stream()
                .<JsonValue>map(reference -> new JsonObjectBuilder()
                        .put("name", reference.name())
                        .put("subject", reference.subject())
                        .put("version", reference.version())
                        .build())
                .toList());
    }

    private static String print(JsonObjectBuilder object) {
        return JsonValues.print(object.build());
    }

    /// Reads any record, also those of other versions and of damaged topics: they are [Ignored].
    public static RegistryRecord decode(TopicRecord topicRecord) {
        try {
            var key = JsonValues.parseObject(topicRecord.key());
            var value = topicRecord.value() == null ? null : JsonValues.parseObject(topicRecord.value());
            return text(key, "keytype").equals("ASSOC")
                    ? decodeAssociation(topicRecord.key(), value)
                    : decode(key, value);
        } catch (IllegalArgumentException e) {
            return new Ignored("the record with the key " + topicRecord.key() + " is invalid: " + e.getMessage());
        }
    }

    private static RegistryRecord decode(JsonObject key, @Nullable JsonObject value) {
        String type = text(key, "keytype");
        if (type.equals("CONTEXT")) return new ContextChange(required(key, "context"), value != null);
        String subject = SubjectName.normalize(text(key, "subject"));
        return switch (type) {
            case "SCHEMA" -> {
                int version = number(key, "version");
                yield new SchemaChange(subject, version, value == null ? null : decodeSchema(subject, version, value));
            }
            case "CONFIG" -> new ConfigChange(subject, value == null ? null : RegistryConfig.of(value));
            case "MODE" -> new ModeChange(subject, value == null ? null : decodeMode(value));
            case "DELETE_SUBJECT" ->
                value == null ? new Ignored("") : new SubjectDeletion(subject, number(value, "version"));
            case "CLEAR_SUBJECT" -> value == null ? new Ignored("") : new DeletedVersionsClearance(subject);
            case "NOOP" -> value == null ? new Ignored("") : decodeIds(key, value);
            default -> new Ignored("records of the type " + type + " are not supported");
        };
    }

    /// Only Millrace has these records. They have the type that other readers of the topic skip.
    private static RegistryRecord decodeIds(JsonObject key, JsonObject value) {
        return switch (text(key, "ids")) {
            case "highest" -> new HighestId(required(key, "context"), number(value, "id"));
            case "gap" -> new IdGap(number(value, "end"), required(value, "history"), number(value, "seconds"));
            default -> new Ignored("");
        };
    }

    private static AssociationChange decodeAssociation(String key, @Nullable JsonObject value) {
        if (value == null) return new AssociationChange(key, null);
        required(value, "subject");
        required(value, "resourceName");
        return new AssociationChange(key, new Association(key, value));
    }

    private static SchemaVersion decodeSchema(String subject, int version, JsonObject value) {
        String type = text(value, "schemaType");
        var content = new SchemaContent(
                type.isEmpty() ? "AVRO" : type,
                required(value, "schema"),
                decodeReferences(value),
                value.object("metadata"),
                value.object("ruleSet"));
        var withGuid = SchemaGuid.storedIn(value).map(content::withGuid).orElse(content);
        return new SchemaVersion(
                subject, version, number(value, "id"), withGuid, Boolean.TRUE.equals(value.flag("deleted")));
    }

    /// The member `references` of a record or request.
    ///
    /// @throws IllegalArgumentException if one is incomplete
    static List<SchemaReference> decodeReferences(JsonObject object) {
        return object.objects("references").stream()
                .map(reference -> new SchemaReference(
                        required(reference, "name"), required(reference, "subject"), number(reference, "version")))
                .toList();
    }

    private static RegistryMode decodeMode(JsonObject value) {
        String name = required(value, "mode");
        var mode = RegistryMode.named(name);
        if (mode == null) throw new IllegalArgumentException("there is no mode " + name);
        return mode;
    }

    private static String text(JsonObject object, String name) {
        String text = object.string(name);
        return text == null ? "" : text;
    }

    static String required(JsonObject object, String name) {
        String text = object.string(name);
        if (text == null) throw new IllegalArgumentException("\"" + name + "\" is missing");
        return text;
    }

    private static int number(JsonObject object, String name) {
        Integer number = object.integer(name);
        if (number == null) throw new IllegalArgumentException("\"" + name + "\" is missing");
        return number;
    }
}
