package io.millrace.registry;

import io.millrace.json.JsonValue;
import io.millrace.registry.rest.ReferenceRights;
import io.millrace.registry.rest.RegistryAccess;
import io.millrace.registry.rest.RegistryApi;
import io.millrace.registry.rest.RegistryReply;
import io.millrace.registry.rest.RegistryRequest;
import io.millrace.registry.schema.DecodedRecord.Mismatch;
import io.millrace.registry.schema.EncodedRecord;
import io.millrace.registry.schema.EncodedRecord.Encoded;
import io.millrace.registry.schema.FramedPayload;
import io.millrace.registry.schema.ParseResult.Invalid;
import io.millrace.registry.schema.ParseResult.Parsed;
import io.millrace.registry.schema.ParsedSchema;
import io.millrace.registry.schema.SchemaId;
import io.millrace.registry.state.OtherKeys;
import io.millrace.registry.state.RecentSchemas;
import io.millrace.registry.state.RecordCodec;
import io.millrace.registry.state.RegistryRecord;
import io.millrace.registry.state.RegistryRules;
import io.millrace.registry.state.RegistryState;
import io.millrace.registry.state.SchemaVersion;
import io.millrace.registry.state.SchemaWork;
import io.millrace.registry.state.SubjectName;
import io.millrace.registry.state.TopicRecord;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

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

    private final String clusterId;
    private final String version;
    private final RegistryState state;
    private final RegistryRules rules;
    private final SchemaWork work;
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
        this.work = work;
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
        if (reply.records().isEmpty()) return reply;
        var after = state.copy();
        reply.records().forEach(change -> after.apply(RecordCodec.decode(change)));
        return prepend(after.endangeredIds(), reply.withRecords(otherKeys.addDeletions(reply.records())));
    }

    /// Like [#handle], for a topic that may have lost records: new schemas skip the ids that those may have had.
    ///
    /// @param history differs after each loss
    /// @param seconds the time, on a clock that all clusters share
    public RegistryReply handleAfterLoss(RegistryRequest request, RegistryAccess access, String history, int seconds) {
        var gap = state.nextIdGap(history, seconds).stream().toList();
        var skipped = copy(work);
        gap.forEach(skipped.state::apply);
        var reply = skipped.handle(request, access);
        return reply.records().isEmpty() ? reply : prepend(gap, reply);
    }

    private static RegistryReply prepend(List<? extends RegistryRecord> changes, RegistryReply reply) {
        return reply.withRecords(Stream.concat(changes.stream().map(RecordCodec::encode), reply.records().stream())
                .toList());
    }

    /// Whether any schema has ever got an id.
    public boolean hasUsedIds() {
        return state.hasUsedIds();
    }

    /// About how much memory the schemas and settings take.
    public long sizeBytes() {
        return state.sizeBytes();
    }

    /// Whether a subject has versions, also deleted ones, in any context.
    public boolean hasSubject(String subject) {
        return state.candidates(subject).stream()
                .anyMatch(name -> !state.versions(name).isEmpty());
    }

    /// The schemas that a new record may have. If the topic has a subject, they have to belong to it.
    public SchemaAnswer schemasForRecords(SchemaQuery query) {
        var versions = closestVersions(query);
        if (!versions.isEmpty()
                && !query.isOwn(versions.getFirst().subject())
                && hasSubject(query.subject())
                && !substitutes(query).contains(versions.getFirst().subject())) {
            return new SchemaAnswer.Missing("the schema with the id %s does not belong to the subject '%s'"
                    .formatted(query.id(), query.subject()));
        }
        return parse(query, versions);
    }

    /// The schemas that a stored record may have, as far as a client may read them and all that they refer to.
    public SchemaAnswer schemasForReader(SchemaQuery query, RegistryAccess access) {
        var rights = new ReferenceRights(state, access);
        var readable = closestVersions(query).stream()
                .flatMap(schema -> rights.findReadable(state.versionsWithIdOf(schema)).stream())
                .filter(schema -> rights.findForbidden(schema).isEmpty());
        return parse(query, readable.toList());
    }

    private List<SchemaVersion> closestVersions(SchemaQuery query) {
        var versions = switch (query.id()) {
            case SchemaId.Numeric(var number) -> state.versionsInAllContexts(number);
            case SchemaId.Guid guid -> state.versionsWithGuid(guid.toString());
        };
        var closest = query.closest(versions, SchemaVersion::subject);
        if (closest.isEmpty() || query.isOwn(closest.getFirst().subject())) return closest;
        var substitutes = substitutes(query);
        var chosen = versions.stream()
                .filter(schema -> substitutes.contains(schema.subject()))
                .toList();
        return chosen.isEmpty() ? closest : query.closest(chosen, SchemaVersion::subject);
    }

    /// The subjects that serializers use in place of the topic's own, because of an alias or an association.
    private List<String> substitutes(SchemaQuery query) {
        var subjects = new ArrayList<String>();
        var config = state.config(query.subject());
        String alias = config == null ? null : config.alias();
        if (alias != null) subjects.add(SubjectName.normalize(alias));
        for (var association : state.associations()) {
            if (association.text("resourceName").equals(query.topic())
                    && association.text("associationType").equals(query.part().word()))
                subjects.add(association.subject());
        }
        return subjects;
    }

    private SchemaAnswer parse(SchemaQuery query, List<SchemaVersion> versions) {
        var schemas = new ArrayList<ParsedSchema>();
        String problem = "there is no schema with the id " + query.id();
        boolean isFirstDefault = false;
        for (var version : versions) {
            switch (rules.parse(version)) {
                case Parsed(var schema) -> {
                    schemas.add(schema);
                    isFirstDefault |=
                            SubjectName.parse(version.subject()).context().equals(SubjectName.DEFAULT_CONTEXT);
                }
                case Invalid(var reason) -> problem = reason;
            }
        }
        return schemas.isEmpty() ? new SchemaAnswer.Missing(problem) : new SchemaAnswer.Found(schemas, isFirstDefault);
    }

    /// Encodes JSON by the latest version of a subject, with the schema id before it.
    public EncodedRecord encode(String subject, JsonValue value) {
        var latest = state.latest(SubjectName.normalize(subject));
        if (latest == null) return new Mismatch("", "the subject '" + subject + "' has no schema");
        return switch (rules.parse(latest)) {
            case Invalid(var reason) -> new Mismatch("", "the schema is invalid: " + reason);
            case Parsed(var schema) ->
                switch (schema.encode(value)) {
                    case Encoded(var payload) -> new Encoded(FramedPayload.withPrefix(latest.id(), payload));
                    case Mismatch mismatch -> mismatch;
                };
        };
    }

    /// Whether exactly this subject has a version that is not deleted.
    public boolean hasActiveVersion(String subject) {
        return state.latest(subject) != null;
    }
}
