package io.millrace.registry;

import io.millrace.json.JsonValue;
import io.millrace.registry.rest.ReferenceRights;
import io.millrace.registry.rest.RegistryAccess;
import io.millrace.registry.rest.RegistryAccess.Action;
import io.millrace.registry.rest.RegistryApi;
import io.millrace.registry.rest.RegistryReply;
import io.millrace.registry.rest.RegistryRequest;
import io.millrace.registry.schema.DecodedRecord;
import io.millrace.registry.schema.DecodedRecord.Mismatch;
import io.millrace.registry.schema.EncodedRecord;
import io.millrace.registry.schema.EncodedRecord.Encoded;
import io.millrace.registry.schema.ParseResult;
import io.millrace.registry.schema.ParseResult.Invalid;
import io.millrace.registry.schema.ParseResult.Parsed;
import io.millrace.registry.state.OtherKeys;
import io.millrace.registry.state.RecentSchemas;
import io.millrace.registry.state.RecordCodec;
import io.millrace.registry.state.RegistryRules;
import io.millrace.registry.state.RegistryState;
import io.millrace.registry.state.SchemaWork;
import io.millrace.registry.state.SubjectName;
import io.millrace.registry.state.TopicRecord;
import java.nio.ByteBuffer;

/// A schema registry, whose state is what the records of the topic `_schemas` say.
///
/// The caller passes each record of the topic to [#apply], in order. To handle a request that changes something,
/// it
///
/// 1. applies all records up to the end of the topic,
/// 2. calls [#handle], and appends the records of the reply, all or none,
/// 3. waits until they are committed, applies them, and sends the response.
///
/// Two writers at the same time would give one id to two schemas. So the append in step 2 must fail if the topic has
/// got other records since step 1.
///
/// It belongs to one thread at a time. As requests can take long, other threads handle them with a [#copy].
public final class SchemaRegistry {

    /// Confluent's wire format: this byte, the schema id as a big-endian int, then the payload.
    private static final byte MAGIC = 0;

    /// The length of the magic byte and the schema id before the payload.
    private static final int PREFIX_BYTES = 5;

    private final String clusterId;
    private final String version;
    private final RegistryState state;
    private final RegistryRules rules;
    private OtherKeys otherKeys;

    /// An empty registry.
    ///
    /// @param clusterId of the Kafka cluster, for clients that ask
    /// @param version   of the product, for clients that ask
    public SchemaRegistry(String clusterId, String version) {
        this(clusterId, version, new RegistryState(), OtherKeys.NONE, new RecentSchemas());
    }

    private SchemaRegistry(
            String clusterId, String version, RegistryState state, OtherKeys otherKeys, SchemaWork work) {
        this.clusterId = clusterId;
        this.version = version;
        this.state = state;
        this.otherKeys = otherKeys;
        rules = new RegistryRules(state, work);
    }

    /// A registry with the same state, which later records do not change. It takes hardly any time.
    ///
    /// @param work parses and compares schemas for the copy
    public SchemaRegistry copy(SchemaWork work) {
        return new SchemaRegistry(clusterId, version, state.copy(), otherKeys, work);
    }

    /// Applies the next record of the topic.
    ///
    /// @return why the record has no effect, for the log; empty if all is well
    public String apply(TopicRecord topicRecord) {
        var change = RecordCodec.decode(topicRecord);
        otherKeys = otherKeys.with(topicRecord, change);
        return state.apply(change);
    }

    /// Answers a request to the REST API. The state changes only when the records of the reply are applied.
    ///
    /// @param access what the sender may do
    public RegistryReply handle(RegistryRequest request, RegistryAccess access) {
        var reply = new RegistryApi(rules, clusterId, version).handle(request, access);
        return reply.withRecords(otherKeys.addDeletions(reply.records()));
    }

    /// About how much memory the schemas and settings take.
    public long sizeBytes() {
        return state.sizeBytes();
    }

    /// Whether a key or value begins like one with a schema id. Others can begin like that by chance.
    public static boolean hasSchemaId(ByteBuffer data) {
        return data.remaining() >= PREFIX_BYTES && data.get(data.position()) == MAGIC;
    }

    /// The schema id of a key or value for which [#hasSchemaId] is true.
    public static int schemaId(ByteBuffer data) {
        return data.getInt(data.position() + 1);
    }

    /// What follows the schema id.
    public static byte[] payload(ByteBuffer data) {
        var payload = new byte[data.remaining() - PREFIX_BYTES];
        data.get(data.position() + PREFIX_BYTES, payload);
        return payload;
    }

    /// Whether a subject has versions, also deleted ones.
    public boolean hasSubject(String subject) {
        return !state.versions(subject).isEmpty();
    }

    /// The schema with an id, if records of `subject` may have it: a subject that exists has to have the schema; for
    /// one that does not exist, any will do.
    public ParseResult schemaForRecords(String subject, int id) {
        var schema = state.versionWithId(id, "");
        if (schema == null) return new Invalid("there is no schema with the id " + id);
        if (!hasSubject(subject)) return rules.parse(schema);
        for (var version : state.versionsWithIdOf(schema)) {
            if (version.subject().equals(subject)) return rules.parse(version);
        }
        return new Invalid("the schema with the id " + id + " does not belong to the subject '" + subject + "'");
    }

    /// The schema with an id, if a client may read any subject that has it, and all that it refers to.
    public ParseResult schemaForReader(int id, RegistryAccess access) {
        var schema = state.versionWithId(id, "");
        var missing = new Invalid("there is no schema with the id " + id);
        if (schema == null) return missing;
        boolean isReadable = state.versionsWithIdOf(schema).stream()
                .anyMatch(version -> access.allows(Action.READ, version.subject()));
        return isReadable
                        && ReferenceRights.findForbidden(state, access, schema).isEmpty()
                ? rules.parse(schema)
                : missing;
    }

    /// Decodes a key or value that begins with a schema id, and checks that it matches the schema.
    public DecodedRecord decode(byte[] bytes) {
        var data = ByteBuffer.wrap(bytes);
        if (!hasSchemaId(data)) return new Mismatch("", "does not begin with a schema id");
        int id = schemaId(data);
        var schema = state.versionWithId(id, "");
        if (schema == null) return new Mismatch("", "there is no schema with the id " + id);
        return switch (rules.parse(schema)) {
            case Invalid(var reason) -> new Mismatch("", "the schema with the id " + id + " is invalid: " + reason);
            case Parsed(var parsed) -> parsed.decode(payload(data));
        };
    }

    /// Encodes JSON by the latest version of a subject, with the schema id before it.
    public EncodedRecord encode(String subject, JsonValue value) {
        var latest = state.latest(SubjectName.normalize(subject));
        if (latest == null) return new Mismatch("", "the subject '" + subject + "' has no schema");
        return switch (rules.parse(latest)) {
            case Invalid(var reason) -> new Mismatch("", "the schema is invalid: " + reason);
            case Parsed(var schema) ->
                switch (schema.encode(value)) {
                    case Encoded(var payload) -> new Encoded(withSchemaId(latest.id(), payload));
                    case Mismatch mismatch -> mismatch;
                };
        };
    }

    private static ByteBuffer withSchemaId(int id, ByteBuffer payload) {
        return ByteBuffer.allocate(PREFIX_BYTES + payload.remaining())
                .put(MAGIC)
                .putInt(id)
                .put(payload)
                .flip();
    }
}
