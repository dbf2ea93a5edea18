package io.millrace.registry.rest;

import io.millrace.json.JsonValue.JsonArray;
import io.millrace.json.JsonValue.JsonNumber;
import io.millrace.registry.state.Decision.Accepted;
import io.millrace.registry.state.Decision.Refused;
import io.millrace.registry.state.RegistryError;
import io.millrace.registry.state.RegistryRules;
import io.millrace.registry.state.RegistryState;
import io.millrace.registry.state.SchemaRequest;
import io.millrace.registry.state.SchemaVersion;
import io.millrace.registry.state.SubjectName;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/// `/subjects`: the subjects and their versions.
final class SubjectRoutes {

    private final RegistryRules rules;
    private final RegistryState state;

    SubjectRoutes(RegistryRules rules) {
        this.rules = rules;
        state = rules.state();
    }

    List<Route> routes() {
        return List.of(
                Route.of("GET", "subjects", this::list),
                Route.ofSchema(rules, "POST", "subjects/{subject}", this::lookUp)
                        .servingReferences(),
                Route.of("DELETE", "subjects/{subject}", this::deleteSubject),
                Route.of("GET", "subjects/{subject}/metadata", this::getLatestWithMetadata),
                Route.of("GET", "subjects/{subject}/versions", this::listVersions),
                Route.ofSchema(rules, "POST", "subjects/{subject}/versions", this::register)
                        .registering(),
                Route.of("GET", "subjects/{subject}/versions/{version}", this::getVersion)
                        .servingReferences(),
                Route.of("DELETE", "subjects/{subject}/versions/{version}", this::deleteVersion),
                Route.of("GET", "subjects/{subject}/versions/{version}/schema", this::getText)
                        .servingReferences(),
                Route.of("GET", "subjects/{subject}/versions/{version}/referencedby", this::listReferrers));
    }

    /// The subject in the path, or the one that it is an alias of.
    static String subject(Call call, RegistryState state) {
        String subject = call.subject();
        var config = state.config(subject);
        String alias = config == null ? null : config.alias();
        return alias == null ? subject : SubjectName.parse(subject).resolve(alias);
    }

    private RegistryReply list(Call call) {
        // Confluent's Python client sends the prefix as the subject.
        String name = call.parameter("subject").isEmpty() || call.parameters().containsKey("subjectPrefix")
                ? "subjectPrefix"
                : "subject";
        String prefix = call.parameters().containsKey(name) || !call.context().equals(".")
                ? call.qualify(call.parameter(name))
                : SubjectName.ALL_CONTEXTS;
        var deleted = new LinkedHashSet<String>();
        var active = new LinkedHashSet<String>();
        for (var schema : state.versionsWithPrefix(prefix)) {
            if (call.mayRead(schema)) (schema.isDeleted() ? deleted : active).add(schema.subject());
        }
        var subjects = new TreeSet<String>();
        if (call.flag("deletedOnly")) {
            subjects.addAll(deleted);
            subjects.removeAll(active);
        } else {
            subjects.addAll(active);
            if (call.flag("deleted")) subjects.addAll(deleted);
        }
        return RegistryReply.of(JsonArray.ofTexts(call.page(List.copyOf(subjects))));
    }

    private RegistryReply lookUp(Call call, SchemaRequest request) {
        var found = rules.lookup().find(subject(call, state), request, call.flag("normalize"), call.flag("deleted"));
        return switch (found) {
            case Refused<SchemaVersion>(var error, var message) -> RegistryReply.refusal(error, message);
            case Accepted<SchemaVersion>(var _, var schema) -> reply(schema, call);
        };
    }

    private RegistryReply reply(SchemaVersion schema, Call call) {
        if (!call.rights().mayRead(schema))
            return RegistryReply.forbidden(RegistryAccess.Action.READ, schema.subject());
        return render(schema, call);
    }

    private RegistryReply render(SchemaVersion schema, Call call) {
        return SchemaJson.reply(rules, schema, call, text -> SchemaJson.ofVersion(schema, text, call));
    }

    /// The latest version whose metadata has all the properties in the parameters `key` and `value`.
    private RegistryReply getLatestWithMetadata(Call call) {
        String subject = subject(call, state);
        var keys = call.values("key");
        var values = call.values("value");
        for (var schema : state.versions(subject).values().reversed()) {
            boolean hasAll = !schema.isDeleted() || call.flag("deleted");
            for (int i = 0; i < Math.min(keys.size(), values.size()); i++) {
                hasAll &= values.get(i).equals(schema.content().property(keys.get(i)));
            }
            if (hasAll && schema.content().metadata() != null) return reply(schema, call);
        }
        return state.hasVersions(subject, call.flag("deleted"))
                ? RegistryReply.refusal(RegistryError.SCHEMA_NOT_FOUND, "No version has this metadata.")
                : subjectNotFound(subject);
    }

    private RegistryReply deleteSubject(Call call) {
        return RegistryReply.of(
                rules.deletion().deleteSubject(subject(call, state), call.flag("permanent")), SchemaJson::ofNumbers);
    }

    private RegistryReply listVersions(Call call) {
        String subject = subject(call, state);
        boolean includesDeleted = call.flag("deleted") || call.flag("deletedOnly") || call.flag("deletedAsNegative");
        var versions = new ArrayList<Integer>();
        for (var schema : state.versions(subject).values()) {
            if (schema.isDeleted() ? !includesDeleted : call.flag("deletedOnly")) continue;
            versions.add(schema.isDeleted() && call.flag("deletedAsNegative") ? -schema.version() : schema.version());
        }
        return state.hasVersions(subject, includesDeleted)
                ? RegistryReply.of(SchemaJson.ofNumbers(call.page(versions)))
                : subjectNotFound(subject);
    }

    private RegistryReply register(Call call, SchemaRequest request) {
        String subject = subject(call, state);
        if (!SubjectName.parse(subject).isValid()) {
            return RegistryReply.refusal(
                    RegistryError.INVALID_SUBJECT, "'" + subject + "' is not a valid name for a subject.");
        }
        var decision = rules.registration().register(subject, request, call.flag("normalize"), call.flag("force"));
        if (decision instanceof Refused<SchemaVersion>(var error, var _)
                && error == RegistryError.INCOMPATIBLE_SCHEMA) {
            // the reasons name the fields of the earlier versions
            var forbidden = call.rights().findForbiddenInAny(state.activeVersions(subject));
            if (forbidden.isPresent())
                return RegistryReply.refusal(
                        error,
                        "The schema is not compatible with '%s'. Only users who may read the subject '%s' are told why."
                                .formatted(subject, forbidden.get()));
        }
        return RegistryReply.after(decision, schema -> render(schema, call));
    }

    private RegistryReply getVersion(Call call) {
        var schema = version(call);
        return schema == null ? versionNotFound(call) : reply(schema, call);
    }

    private RegistryReply getText(Call call) {
        var schema = version(call);
        if (schema == null) return versionNotFound(call);
        if (!call.rights().mayRead(schema))
            return RegistryReply.forbidden(RegistryAccess.Action.READ, schema.subject());
        return switch (SchemaJson.text(rules, schema, call)) {
            case Refused<String>(var error, var message) -> RegistryReply.refusal(error, message);
            case Accepted<String>(var _, var text) -> RegistryReply.ofText(text);
        };
    }

    private RegistryReply deleteVersion(Call call) {
        if (call.version() == 0) return versionNotFound(call);
        return RegistryReply.of(
                rules.deletion().deleteVersion(subject(call, state), call.version(), call.flag("permanent")),
                version -> JsonNumber.of(version));
    }

    /// The ids of the schemas that refer to a version.
    private RegistryReply listReferrers(Call call) {
        var schema = version(call);
        if (schema == null) return versionNotFound(call);
        var ids =
                state.referrers(schema.subject(), version -> version == schema.version(), call.flag("deleted")).stream()
                        .map(SchemaVersion::id)
                        .distinct()
                        .sorted()
                        .toList();
        return RegistryReply.of(SchemaJson.ofNumbers(call.page(ids)));
    }

    /// The version in the path, also if only another context has the subject; null if there is none.
    private @Nullable SchemaVersion version(Call call) {
        if (call.version() == 0) return null;
        for (var subject : state.candidates(subject(call, state))) {
            var schema = state.version(subject, call.version(), call.flag("deleted"));
            if (schema != null) return schema;
        }
        return null;
    }

    private RegistryReply versionNotFound(Call call) {
        String subject = subject(call, state);
        String version = call.variable("version");
        if (call.version() == 0) {
            return RegistryReply.refusal(
                    RegistryError.INVALID_VERSION,
                    "'" + version + "' is not a version. Use a number from 1 to 2147483647, or 'latest'.");
        }
        return state.hasVersions(subject, call.flag("deleted"))
                ? RegistryReply.refusal(RegistryError.VERSION_NOT_FOUND, "Version " + version + " not found.")
                : subjectNotFound(subject);
    }

    private static RegistryReply subjectNotFound(String subject) {
        return RegistryReply.refusal(RegistryError.SUBJECT_NOT_FOUND, "Subject '" + subject + "' not found.");
    }
}
