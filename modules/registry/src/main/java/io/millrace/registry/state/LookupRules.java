package io.millrace.registry.state;

import io.millrace.registry.protobuf.ProtobufSchema;
import io.millrace.registry.schema.ParseResult;
import io.millrace.registry.schema.ParseResult.Invalid;
import io.millrace.registry.schema.ParseResult.Parsed;
import io.millrace.registry.schema.ParsedSchema;
import io.millrace.registry.schema.SchemaReference;
import io.millrace.registry.schema.SchemaType;
import io.millrace.registry.state.Decision.Accepted;
import io.millrace.registry.state.Decision.Refused;
import java.util.List;
import java.util.Objects;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/// Finds the version that has the schema of a request.
public final class LookupRules {

    /// Schemas that are written differently can mean the same. Finding that out takes parsing, so only this many
    /// of the latest versions are compared by meaning, and older ones by their text.
    private static final int MAX_COMPARED_BY_MEANING = 100;

    /// A schema of a request, in the form in which it would be stored.
    record Candidate(SchemaContent content, ParsedSchema schema) {}

    private final RegistryState state;
    private final SchemaParser parser;

    LookupRules(RegistryState state, SchemaParser parser) {
        this.state = state;
        this.parser = parser;
    }

    /// Finds the schema in a subject, or in the subject of that name in another context.
    ///
    /// @param isNormalized whether to compare the schema in its normalized form
    public Decision<SchemaVersion> find(
            String subject, SchemaRequest request, boolean isNormalized, boolean includesDeleted) {
        for (var name : state.candidates(subject)) {
            if (!state.hasVersions(name, true)) continue;
            var config = state.configInScope(name);
            var result = prepare(name, request.content(), isNormalized || config.isNormalized(), false);
            if (!(result instanceof Accepted<Candidate>(var _, var candidate))) {
                // What the schema refers to may be missing in another context.
                if (!name.equals(subject)) continue;
                return ((Refused<Candidate>) result).cast();
            }
            var found = find(name, candidate, includesDeleted);
            if (found == null) {
                var inherited = new Candidate(withInherited(name, candidate.content, config), candidate.schema);
                found = find(name, inherited, includesDeleted);
                boolean normalizes = isNormalized || config.isNormalized();
                Predicate<ParsedSchema> resembles = stored -> candidate.schema.resembles(stored, normalizes);
                if (found == null) found = find(name, candidate, includesDeleted, resembles);
                if (found == null) found = find(name, inherited, includesDeleted, resembles);
            }
            if (found != null) return new Accepted<>(List.of(), found);
        }
        return state.hasVersions(subject, includesDeleted)
                ? new Refused<>(RegistryError.SCHEMA_NOT_FOUND, "Subject '" + subject + "' does not have this schema.")
                : new Refused<>(RegistryError.SUBJECT_NOT_FOUND, "Subject '" + subject + "' not found.");
    }

    /// With the metadata and rules that a new version gets: those of the latest version, unless the request has some,
    /// and those of the settings.
    SchemaContent withInherited(String subject, SchemaContent sent, RegistryConfig config) {
        var latest = state.latest(subject);
        var metadata =
                sent.metadata() == null && latest != null ? latest.content().metadata() : sent.metadata();
        var ruleSet =
                sent.ruleSet() == null && latest != null ? latest.content().ruleSet() : sent.ruleSet();
        return new SchemaContent(
                sent.type(), sent.text(), sent.references(), config.metadata(metadata), config.ruleSet(ruleSet));
    }

    /// Parses a schema that may become a version. If the subject has it already, today's rules for new schemas do
    /// not apply: producers and builds send an unchanged schema again and again.
    Decision<Candidate> prepareNew(String subject, SchemaContent sent, boolean isNormalized, boolean validates) {
        var checked = prepare(subject, sent, isNormalized, validates);
        if (!validates || checked instanceof Accepted) return checked;
        var unchecked = prepare(subject, sent, isNormalized, false);
        boolean isStored = unchecked instanceof Accepted<Candidate>(var _, var candidate)
                && state.activeVersions(subject).stream()
                        .map(SchemaVersion::content)
                        .anyMatch(candidate.content::isSameSchema);
        return isStored ? unchecked : checked;
    }

    /// Parses the schema of a request.
    ///
    /// @param isNew whether it is going to be registered, and has to be valid in all details
    Decision<Candidate> prepare(String subject, SchemaContent sent, boolean isNormalized, boolean isNew) {
        if (sent.text().isBlank()) return new Refused<>(RegistryError.INVALID_SCHEMA, "The schema is empty.");
        var tooLarge =
                SchemaType.named(sent.type()) == SchemaType.PROTOBUF ? ProtobufSchema.sizeProblem(sent.text()) : "";
        if (!tooLarge.isEmpty()) return new Refused<>(RegistryError.INVALID_SCHEMA, tooLarge);
        var references = sent.references().stream()
                .map(reference -> withVersion(subject, reference))
                .toList();
        if (isNormalized) {
            references =
                    references.stream().distinct().sorted(LookupRules::compare).toList();
        }
        return switch (parser.parse(subject, sent.type(), sent.text(), references, isNew)) {
            case Invalid(var reason) -> new Refused<>(RegistryError.INVALID_SCHEMA, reason);
            case Parsed(var schema) -> {
                String text = isNormalized ? schema.normalizedText() : schema.canonicalText();
                var content = new SchemaContent(sent.type(), text, references, sent.metadata(), sent.ruleSet());
                yield new Accepted<>(List.of(), new Candidate(content, schema));
            }
        };
    }

    private static int compare(SchemaReference one, SchemaReference other) {
        int bySubject = one.subject().compareTo(other.subject());
        return bySubject != 0 ? bySubject : Integer.compare(one.version(), other.version());
    }

    private SchemaReference withVersion(String subject, SchemaReference reference) {
        if (reference.version() != -1) return reference;
        var latest = state.latest(SubjectName.parse(subject).resolve(reference.subject()));
        return latest == null
                ? reference
                : new SchemaReference(reference.name(), reference.subject(), latest.version());
    }

    /// The latest version that has this schema; null if there is none.
    @Nullable
    SchemaVersion find(String subject, Candidate wanted, boolean includesDeleted) {
        return find(subject, wanted, includesDeleted, wanted.schema::isEquivalentTo);
    }

    private @Nullable SchemaVersion find(
            String subject, Candidate wanted, boolean includesDeleted, Predicate<ParsedSchema> matches) {
        var versions = state.versions(subject).values().reversed().stream()
                .filter(schema -> includesDeleted || !schema.isDeleted())
                .toList();
        for (var schema : versions) if (schema.content().equals(wanted.content)) return schema;
        for (var schema : versions.subList(0, Math.min(versions.size(), MAX_COMPARED_BY_MEANING))) {
            if (isSameMeaning(wanted, schema, matches)) return schema;
        }
        return null;
    }

    /// The latest version if a new version with this schema would be the same; otherwise null.
    @Nullable
    SchemaVersion findLatest(String subject, Candidate wanted, RegistryConfig config) {
        var latest = state.latest(subject);
        var inherited = new Candidate(withInherited(subject, wanted.content, config), wanted.schema);
        return latest != null && isSameMeaning(inherited, latest, wanted.schema::isEquivalentTo) ? latest : null;
    }

    /// A client may send a schema with everything that the registered one refers to written out.
    private boolean isSameMeaning(Candidate wanted, SchemaVersion found, Predicate<ParsedSchema> matches) {
        var content = found.content();
        boolean hasSameReferences = wanted.content.references().isEmpty()
                || wanted.content.references().equals(content.references());
        return hasSameReferences
                && wanted.content.type().equals(content.type())
                && Attributes.isSameMetadata(wanted.content.metadata(), found)
                && Objects.equals(wanted.content.ruleSet(), content.ruleSet())
                && parser.parse(found) instanceof ParseResult.Parsed(var schema)
                && matches.test(schema);
    }
}
