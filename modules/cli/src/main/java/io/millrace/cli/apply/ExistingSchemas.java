package io.millrace.cli.apply;

import io.millrace.cli.command.CommandException;
import io.millrace.cli.command.ExitCode;
import io.millrace.cli.schema.RegistryConnection;
import io.millrace.model.owner.OwnedObject;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/// Reads the subjects of a registry.
record ExistingSchemas(RegistryConnection registry) {

    /// The compatibility of a subject without a level of its own.
    static final String DEFAULT_LEVEL = "default";

    /// A registered version, or a reference to it.
    record Version(Map<?, ?> json) {
        String subject() {
            return String.valueOf(json.get("subject"));
        }

        long number() {
            return Long.parseLong(String.valueOf(json.get("version")));
        }

        /// As in a reference: `SUBJECT:VERSION`.
        String address() {
            return subject() + ":" + number();
        }

        List<Version> references() {
            return json.get("references") instanceof List<?> list
                    ? list.stream().map(each -> new Version((Map<?, ?>) each)).toList()
                    : List.of();
        }
    }

    /// A version that today's level would refuse is between entries that turn the check off and on again.
    List<?> export(Selection selection) throws CommandException {
        var all = all().stream()
                .filter(version -> selection.includes(OwnedObject.subject(version.subject())))
                .toList();
        var referenced = all.stream()
                .flatMap(version -> version.references().stream())
                .map(Version::address)
                .collect(Collectors.toSet());
        var entries = new ArrayList<Object>();
        var bySubject = new HashMap<String, List<Version>>();
        for (var version : all) {
            var subject = version.subject();
            var earlier = bySubject.computeIfAbsent(subject, _ -> new ArrayList<>());
            var level = levelOf(subject);
            boolean fits = earlier.isEmpty() || fits(version, earlier);
            var references = version.references().stream()
                    .map(each -> each.json().get("name") + "=" + each.address())
                    .toList();
            if (!fits) entries.add(ClusterFile.entry("subject", subject, "compatibility", "none"));
            entries.add(ClusterFile.entry(
                    "subject",
                    subject,
                    "version",
                    referenced.contains(version.address()) ? version.number() : null,
                    "compatibility",
                    earlier.isEmpty() && !level.equals(DEFAULT_LEVEL) ? level : null,
                    "type",
                    Objects.toString(version.json().get("schemaType"), "avro").toLowerCase(Locale.ROOT),
                    "references",
                    references,
                    "schema",
                    version.json().get("schema")));
            if (!fits) entries.add(ClusterFile.entry("subject", subject, "compatibility", level));
            earlier.add(version);
        }
        return entries;
    }

    private boolean fits(Version version, List<Version> earlier) throws CommandException {
        var body = new HashMap<>(version.json());
        body.keySet().retainAll(Set.of("schema", "schemaType", "references"));
        boolean isTransitive = level(path("/config/%s?defaultToGlobal=true", version.subject()))
                .endsWith("transitive");
        for (var other : isTransitive ? earlier : List.of(earlier.getLast())) {
            var result = (Map<?, ?>) registry.send(
                    "POST", path("/compatibility/subjects/%s/versions/", version.subject()) + other.number(), body);
            if (!Boolean.TRUE.equals(result.get("is_compatible"))) return false;
        }
        return true;
    }

    /// All versions. Each version is after the earlier versions of its subject, and after what it refers to.
    List<Version> all() throws CommandException {
        var ordered = new ArrayList<Version>();
        var visited = new HashSet<String>();
        for (var subject : (List<?>) registry.get("/subjects"))
            visit(subject.toString(), Long.MAX_VALUE, visited, ordered);
        return ordered;
    }

    private void visit(String subject, long lastNumber, Set<String> visited, List<Version> ordered)
            throws CommandException {
        var path = path("/subjects/%s/versions", subject);
        for (var number : (List<?>) registry.get(path)) {
            if ((Long) number > lastNumber || !visited.add(path + "/" + number)) continue;
            var version = new Version((Map<?, ?>) registry.get(path + "/" + number));
            for (var reference : version.references()) visit(reference.subject(), reference.number(), visited, ordered);
            ordered.add(version);
        }
    }

    /// The version that has a schema; null if there is none.
    @Nullable
    Long numberOf(String subject, Object schema) throws CommandException {
        return find("POST", path("/subjects/%s", subject), schema) instanceof Map<?, ?> found
                ? new Version(found).number()
                : null;
    }

    String levelOf(String subject) throws CommandException {
        return level(path("/config/%s", subject));
    }

    private String level(String path) throws CommandException {
        return find("GET", path, null) instanceof Map<?, ?> config
                        && config.get("compatibilityLevel") instanceof String level
                ? level.toLowerCase(Locale.ROOT)
                : DEFAULT_LEVEL;
    }

    private @Nullable Object find(String method, String path, @Nullable Object body) throws CommandException {
        try {
            return registry.send(method, path, body);
        } catch (CommandException e) {
            if (e.exitCode() == ExitCode.NOT_FOUND) return null;
            throw e;
        }
    }

    static String path(String pattern, String subject) {
        return pattern.formatted(RegistryConnection.encode(subject));
    }
}
