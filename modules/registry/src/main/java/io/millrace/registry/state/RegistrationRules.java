package io.millrace.registry.state;

import io.millrace.registry.state.Decision.Accepted;
import io.millrace.registry.state.Decision.Refused;
import io.millrace.registry.state.LookupRules.Candidate;
import io.millrace.registry.state.RegistryRecord.ContextChange;
import io.millrace.registry.state.RegistryRecord.SchemaChange;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/// Registers schemas, and assigns versions and ids.
public final class RegistrationRules {

    /// Clients cannot choose a higher id, so that some are left for the schemas that are registered later.
    private static final int MAX_CHOSEN_ID = 2_000_000_000;

    private final RegistryState state;
    private final LookupRules lookup;
    private final CompatibilityRules compatibility;

    RegistrationRules(RegistryState state, LookupRules lookup, CompatibilityRules compatibility) {
        this.state = state;
        this.lookup = lookup;
        this.compatibility = compatibility;
    }

    /// Registers a schema as the next version of a subject, unless a version has it already.
    ///
    /// @param isNormalized whether to store the schema in its normalized form
    /// @param isForced     whether to register it even if it is not compatible
    public Decision<SchemaVersion> register(
            String subject, SchemaRequest request, boolean isNormalized, boolean isForced) {
        var config = state.configInScope(subject);
        boolean isImport = state.modeInScope(subject) == RegistryMode.IMPORT;
        boolean normalizes = !isImport && (isNormalized || config.isNormalized());

        // An unchanged schema is found first: that is allowed in any mode, and the usual request of a producer.
        if ((request.version() == -1 || !config.hasAttributes())
                && !request.content().text().isBlank()) {
            switch (lookup.prepare(subject, request.content(), normalizes, false)) {
                case Refused<Candidate> refused -> {
                    return refused.cast();
                }
                case Accepted<Candidate>(var _, var candidate) -> {
                    var existing = request.version() == -1 && !isImport
                            ? lookup.findLatest(subject, candidate, config)
                            : lookup.find(subject, candidate, false);
                    if (existing != null && isWanted(existing, request)) return new Accepted<>(List.of(), existing);
                }
            }
        }
        String obstacle = obstacleInMode(subject, request);
        if (!obstacle.isEmpty()) return new Refused<>(RegistryError.OPERATION_NOT_PERMITTED, obstacle);

        var complete = isImport ? request.content() : complete(subject, request, config);
        return switch (lookup.prepareNew(subject, complete, normalizes, !isImport && config.validatesNewSchemas())) {
            case Refused<Candidate> refused -> refused.cast();
            case Accepted<Candidate>(var _, var candidate) -> {
                var existing = lookup.find(subject, candidate, false);
                if (existing != null && isWanted(existing, request)) yield new Accepted<>(List.of(), existing);
                var violations = isImport || isForced
                        ? List.<String>of()
                        : compatibility.violations(candidate, state.activeVersions(subject), config);
                yield violations.isEmpty()
                        ? findDangling(subject, candidate.content())
                                .orElseGet(() -> add(subject, request, candidate.content()))
                        : incompatible(subject, config, violations);
            }
        };
    }

    /// The parser skips a reference whose name it has seen. But each reference gives the right to read its
    /// version, so none may lead to a version that is yet to come.
    private Optional<Decision<SchemaVersion>> findDangling(String subject, SchemaContent content) {
        for (var reference : content.references()) {
            String target = SubjectName.parse(subject).resolve(reference.subject());
            if (state.version(target, reference.version(), true) == null) {
                return Optional.of(
                        new Refused<>(RegistryError.INVALID_SCHEMA, SchemaParser.describeMissing(reference, target)));
            }
        }
        return Optional.empty();
    }

    private static Refused<SchemaVersion> incompatible(String subject, RegistryConfig config, List<String> violations) {
        return new Refused<>(
                RegistryError.INCOMPATIBLE_SCHEMA,
                "The schema is not compatible with the subject '" + subject + "', whose level is "
                        + config.compatibilityLevel() + ". " + String.join("; ", violations));
    }

    private static boolean isWanted(SchemaVersion existing, SchemaRequest request) {
        return (request.id() < 0 || request.id() == existing.id())
                && (request.version() <= 0 || request.version() == existing.version());
    }

    /// Why the mode of the subject does not allow the request; empty if it does.
    private String obstacleInMode(String subject, SchemaRequest request) {
        var mode = state.modeInScope(subject);
        if (mode.isReadOnly()) return state.describeReadOnly(subject);
        if (request.id() >= 0 && mode != RegistryMode.IMPORT) {
            return "The id of a schema can be chosen in the mode IMPORT only. Subject '" + subject + "' has the mode "
                    + mode + ".";
        }
        if (request.id() < 0 && mode == RegistryMode.IMPORT) {
            return "Subject '" + subject + "' has the mode IMPORT, in which each schema needs an id.";
        }
        if (request.id() > MAX_CHOSEN_ID) return "The highest id that can be chosen is " + MAX_CHOSEN_ID + ".";
        return "";
    }

    /// Adds what the request leaves out: text, metadata and rules of the latest version, and those of the
    /// settings.
    private SchemaContent complete(String subject, SchemaRequest request, RegistryConfig config) {
        var content = lookup.withInherited(subject, request.content().orSchemaOf(state.latest(subject)), config);
        boolean namesVersion = request.version() != 0 || Attributes.hasVersion(content.metadata());
        return namesVersion
                ? content.withMetadata(Attributes.withVersion(content.metadata(), nextVersion(subject)))
                : content;
    }

    /// One more than the highest version so far, also if it is deleted.
    private int nextVersion(String subject) {
        var last = state.versions(subject).last();
        return last == null ? 1 : last.version() + 1;
    }

    private Decision<SchemaVersion> add(String subject, SchemaRequest request, SchemaContent content) {
        if (state.latest(subject) != null
                && state.associationsOf(subject).stream().anyMatch(Association::isFrozen)) {
            return new Refused<>(
                    RegistryError.ASSOCIATION_FROZEN,
                    "Subject '" + subject + "' gets no new versions, because its association is frozen.");
        }
        int next = nextVersion(subject);
        int version = request.version() > 0 ? request.version() : next;
        if (version != next && state.modeInScope(subject) != RegistryMode.IMPORT) {
            return new Refused<>(
                    RegistryError.INVALID_SCHEMA,
                    "The next version of the subject '" + subject + "' is " + next + ", and not " + version + ".");
        }
        var ids = state.ids(subject);
        Integer known = ids.idOf(content);
        int id = request.id() >= 0 ? request.id() : known != null ? known : state.nextId(subject);
        if (!ids.isFreeFor(id, content)) {
            return new Refused<>(RegistryError.OPERATION_NOT_PERMITTED, "The id " + id + " belongs to another schema.");
        }
        var schema = new SchemaVersion(subject, version, id, content, false);
        var changes = new ArrayList<RegistryRecord>();
        addContext(changes, SubjectName.parse(subject).context());
        addReplaced(changes, schema);
        changes.add(new SchemaChange(subject, version, schema));
        return new Accepted<>(changes, schema);
    }

    private void addContext(List<RegistryRecord> changes, String context) {
        if (!context.equals(SubjectName.DEFAULT_CONTEXT) && !state.contexts().contains(context)) {
            changes.add(new ContextChange(context, true));
        }
    }

    /// Deleted versions with the same schema have no use any more, unless others refer to them.
    private void addReplaced(List<RegistryRecord> changes, SchemaVersion schema) {
        for (var old : state.versions(schema.subject()).values()) {
            if (old.version() < schema.version()
                    && old.isDeleted()
                    && old.id() == schema.id()
                    && state.referrers(old.subject(), version -> version == old.version(), true)
                            .isEmpty()) {
                changes.add(new SchemaChange(old.subject(), old.version(), null));
            }
        }
    }
}
