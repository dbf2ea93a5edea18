package io.millrace.registry.state;

import io.millrace.registry.schema.ParseResult.Invalid;
import io.millrace.registry.schema.ParseResult.Parsed;
import io.millrace.registry.schema.ParsedSchema;
import io.millrace.registry.state.Decision.Accepted;
import io.millrace.registry.state.Decision.Refused;
import io.millrace.registry.state.LookupRules.Candidate;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;

/// Checks a schema against earlier versions of its subject.
public final class CompatibilityRules {

    /// More reasons are cut off: a response is for people.
    private static final int MAX_REASONS = 50;

    /// A request compares at most this much text.
    private static final long MAX_COMPARED_CHARACTERS = 100_000_000;

    /// A comparison counts as at least this many characters.
    private static final int MIN_COMPARED_CHARACTERS = 20_000;

    private final RegistryState state;
    private final SchemaParser parser;
    private final LookupRules lookup;
    private final SchemaWork work;

    CompatibilityRules(RegistryState state, SchemaParser parser, LookupRules lookup, SchemaWork work) {
        this.state = state;
        this.parser = parser;
        this.lookup = lookup;
        this.work = work;
    }

    /// Why the schema could not be registered after `earlier`; the result is empty if it could.
    ///
    /// @param earlier versions of the subject, in ascending order
    public Decision<List<String>> check(
            String subject, SchemaRequest request, boolean isNormalized, List<SchemaVersion> earlier) {
        var config = state.configInScope(subject);
        var content = lookup.withInherited(subject, request.content(), config);
        return switch (lookup.prepareNew(
                subject, content, isNormalized || config.isNormalized(), config.validatesNewSchemas())) {
            case Refused<Candidate> refused -> refused.cast();
            case Accepted<Candidate>(var _, var candidate) ->
                new Accepted<>(List.of(), violations(candidate, earlier, config));
        };
    }

    /// The reasons of the latest version that is not compatible; empty if all are that have to be.
    List<String> violations(Candidate added, List<SchemaVersion> earlier, RegistryConfig config) {
        var misused = config.validatesFields() ? ReservedFields.violations(added, earlier) : List.<String>of();
        if (!misused.isEmpty()) return misused;
        var level = config.compatibilityLevel();
        if (!level.readsOldData() && !level.isReadByOldSchemas()) return List.of();
        long compared = 0;
        for (var version : earlier.reversed()) {
            if (!isInSameGroup(added, version, config)) continue;
            int characters =
                    added.content().text().length() + version.content().text().length();
            compared += Math.max(MIN_COMPARED_CHARACTERS, characters);
            if (compared > MAX_COMPARED_CHARACTERS) {
                return List.of(
                        "Version " + version.version() + " and earlier ones were not compared, because all are too "
                                + "large together. Delete old versions, or use a level that is not transitive.");
            }
            var reasons = violations(added, version, config);
            if (!reasons.isEmpty() || !level.isTransitive()) return reasons;
        }
        return List.of();
    }

    private static boolean isInSameGroup(Candidate added, SchemaVersion version, RegistryConfig config) {
        String group = config.compatibilityGroup();
        return group == null
                || Objects.equals(
                        added.content().property(group), version.content().property(group));
    }

    private List<String> violations(Candidate added, SchemaVersion version, RegistryConfig config) {
        String name = "version " + version.version();
        if (!added.content().type().equals(version.content().type())) {
            return List.of("The type is " + added.content().type() + ", and " + name + " has the type "
                    + version.content().type() + ".");
        }
        return switch (parser.parse(version)) {
            case Invalid(var reason) -> List.of("Cannot be compared with " + name + ": " + reason);
            case Parsed(var old) -> {
                var reasons = new ArrayList<String>();
                var level = config.compatibilityLevel();
                if (level.readsOldData()) {
                    var heading = "The new schema cannot read data of " + name;
                    addObstacles(reasons, asReader(added.schema(), config), old, heading);
                }
                if (level.isReadByOldSchemas()) {
                    addObstacles(
                            reasons,
                            asReader(old, config),
                            added.schema(),
                            "Readers with " + name + " cannot read new data");
                }
                yield reasons;
            }
        };
    }

    private static ParsedSchema asReader(ParsedSchema schema, RegistryConfig config) {
        return config.isLenient() ? schema.asLenientReader() : schema;
    }

    private void addObstacles(List<String> reasons, ParsedSchema reader, ParsedSchema writer, String what) {
        for (var obstacle : work.obstaclesToRead(reader, writer)) {
            if (reasons.size() == MAX_REASONS) return;
            reasons.add(what + ": " + obstacle);
        }
    }
}
