package io.millrace.cli.apply;

import io.millrace.cli.command.CommandException;
import io.millrace.cli.command.ExitCode;
import io.millrace.cli.schema.NewSchema;
import io.millrace.cli.schema.RegistryConnection;
import io.millrace.client.RequestSender;
import io.millrace.client.plan.Permission;
import io.millrace.client.plan.Plan;
import io.millrace.client.plan.Step;
import io.millrace.json.Json;
import io.millrace.model.access.Operation;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// The list `schemas`. An entry is a version of a subject; versions are registered in the order of the file.
final class SchemaSection implements Section {

    private static final List<String> LEVELS = List.of(
            "none", "backward", "forward", "full", "backward_transitive", "forward_transitive", "full_transitive");
    private static final Map<String, String> TYPES_BY_EXTENSION =
            Map.of("avsc", "avro", "proto", "protobuf", "json", "json");

    /// @param body       of the request that registers it
    /// @param referenced the subjects that it refers to
    private record Version(
            Entry entry, String subject, @Nullable String level, Object body, List<String> referenced) {}

    private final RegistryConnection registry;
    private final List<Version> versions = new ArrayList<>();

    /// The subjects that earlier steps change.
    private final Set<String> changed = new HashSet<>();

    SchemaSection(Entry top, RegistryConnection registry) throws CommandException {
        this.registry = registry;
        for (var entry : top.entries("schemas")) versions.add(read(entry));
    }

    private static Version read(Entry entry) throws CommandException {
        entry.allow(List.of("subject", "file", "schema", "type", "references", "compatibility"));
        if (entry.has("file") == entry.has("schema")) throw entry.invalid("a schema has either file or schema");
        var type = entry.oneOf("type", List.of("avro", "protobuf", "json"));
        if (type == null && entry.has("file"))
            type = TYPES_BY_EXTENSION.get(
                    entry.required("file").toLowerCase(Locale.ROOT).replaceFirst(".*\\.", ""));
        if (type == null) throw entry.invalid("the type is missing: avro, protobuf or json");
        var references = new ArrayList<Map<String, @Nullable Object>>();
        for (var reference : entry.texts("references")) {
            try {
                references.add(NewSchema.parse(reference));
            } catch (CommandException _) {
                throw entry.invalid("references", "'%s' is not NAME=SUBJECT:VERSION".formatted(reference));
            }
        }
        var body = Json.object(
                "schemaType",
                type.toUpperCase(Locale.ROOT),
                "schema",
                entry.has("file") ? entry.fileText("file") : entry.required("schema"),
                "references",
                references);
        return new Version(
                entry,
                entry.required("subject"),
                entry.oneOf("compatibility", LEVELS),
                body,
                references.stream()
                        .map(reference -> String.valueOf(reference.get("subject")))
                        .toList());
    }

    /// A level holds from its entry on. A subject ends with the level of its last entry that has a level.
    @Override
    public void plan(Changes changes) throws Exception {
        var last = new HashMap<String, Version>();
        for (var version : versions) last.put(version.subject(), version);
        var wantedLevels = new HashMap<String, String>();
        var plannedLevels = new HashMap<String, String>();
        for (var version : versions)
            changes.add(version.entry(), () -> {
                var subject = version.subject();
                if (version.level() != null) wantedLevels.put(subject, version.level());
                boolean isNew = !isRegistered(version);
                var level = wantedLevels.get(subject);
                var plan = Plan.of();
                if (level != null
                        && (isNew || version.equals(last.get(subject)))
                        && !level.equals(plannedLevels.getOrDefault(subject, levelOf(registry, subject)))) {
                    plannedLevels.put(subject, level);
                    plan = Plan.of(new Request(
                            "set the compatibility of subject %s to %s".formatted(subject, level),
                            needs(Operation.ALTER, subject),
                            registry,
                            "PUT",
                            path("/config/%s", subject),
                            Map.of("compatibility", level.toUpperCase(Locale.ROOT))));
                }
                return isNew ? plan.then(registration(version, plannedLevels.containsKey(subject))) : plan;
            });
    }

    private boolean isRegistered(Version version) throws CommandException {
        try {
            return find(registry, "POST", path("/subjects/%s", version.subject()), version.body()) != null;
        } catch (CommandException e) {
            if (e.exitCode() == ExitCode.FAILED && needsEarlierSteps(version)) return false;
            throw e;
        }
    }

    private boolean needsEarlierSteps(Version version) {
        return !Collections.disjoint(changed, version.referenced());
    }

    private Plan registration(Version version, boolean hasNewLevel) throws CommandException {
        var subject = version.subject();
        boolean isChecked = !needsEarlierSteps(version);
        if (isChecked) {
            var result = (Map<?, ?>) registry.send(
                    "POST", path("/compatibility/subjects/%s/versions?verbose=true", subject), version.body());
            boolean isCompatible = Boolean.TRUE.equals(result.get("is_compatible"));
            isChecked = !changed.contains(subject) && (isCompatible || !hasNewLevel);
            if (isChecked && !isCompatible)
                throw new CommandException(
                        ExitCode.FAILED,
                        "the schema does not fit subject %s: %s".formatted(subject, result.get("messages")),
                        null);
        }
        changed.add(subject);
        var step = new Request(
                "register a version of subject " + subject,
                needs(Operation.WRITE, subject),
                registry,
                "POST",
                path("/subjects/%s/versions", subject),
                version.body());
        return new Plan(
                List.of(step),
                isChecked
                        ? List.of()
                        : List.of("a schema of %s depends on earlier steps, and is checked when it is registered"
                                .formatted(subject)));
    }

    /// Records of a deleted subject can still be read. A subject is deleted before the subjects that it refers to.
    @Override
    public void prune(Changes changes) throws Exception {
        var kept = new HashSet<String>();
        for (var version : versions) {
            kept.add(version.subject());
            kept.addAll(version.referenced());
        }
        var registered = registered(registry).reversed();
        for (var version : registered)
            if (kept.contains(subjectOf(version)))
                for (var reference : referencesOf(version)) kept.add(subjectOf(reference));
        for (var subject : registered.reversed().stream()
                .map(SchemaSection::subjectOf)
                .distinct()
                .toList()
                .reversed())
            if (!kept.contains(subject))
                changes.add(Plan.of(new Request(
                        "delete subject " + subject,
                        needs(Operation.ALTER, subject),
                        registry,
                        "DELETE",
                        path("/subjects/%s", subject),
                        null)));
    }

    static List<?> export(RegistryConnection registry) throws CommandException {
        var entries = new ArrayList<Object>();
        var seen = new HashSet<String>();
        for (var version : registered(registry)) {
            var subject = subjectOf(version);
            var references = referencesOf(version).stream()
                    .map(each -> "%s=%s:%s".formatted(each.get("name"), each.get("subject"), each.get("version")))
                    .toList();
            var level = seen.add(subject) ? levelOf(registry, subject) : "";
            entries.add(ClusterFile.entry(
                    "subject",
                    subject,
                    "compatibility",
                    level.isEmpty() ? null : level,
                    "type",
                    Objects.toString(version.get("schemaType"), "avro").toLowerCase(Locale.ROOT),
                    "references",
                    references,
                    "schema",
                    version.get("schema")));
        }
        return entries;
    }

    /// All versions. Each version is after the earlier versions of its subject, and after what it refers to.
    private static List<Map<?, ?>> registered(RegistryConnection registry) throws CommandException {
        var ordered = new ArrayList<Map<?, ?>>();
        var visited = new HashSet<String>();
        for (var subject : (List<?>) registry.get("/subjects"))
            visit(registry, subject.toString(), Long.MAX_VALUE, visited, ordered);
        return ordered;
    }

    private static void visit(
            RegistryConnection registry, String subject, long lastVersion, Set<String> visited, List<Map<?, ?>> ordered)
            throws CommandException {
        var path = path("/subjects/%s/versions", subject);
        for (var number : (List<?>) registry.get(path)) {
            if ((Long) number > lastVersion || !visited.add(path + "/" + number)) continue;
            var version = (Map<?, ?>) registry.get(path + "/" + number);
            for (var reference : referencesOf(version))
                if (reference.get("version") instanceof Long referenced)
                    visit(registry, subjectOf(reference), referenced, visited, ordered);
            ordered.add(version);
        }
    }

    private static String subjectOf(Map<?, ?> version) {
        return String.valueOf(version.get("subject"));
    }

    private static List<Map<?, ?>> referencesOf(Map<?, ?> version) {
        return version.get("references") instanceof List<?> list
                ? list.stream().<Map<?, ?>>map(each -> (Map<?, ?>) each).toList()
                : List.of();
    }

    /// Empty if the subject has no level of its own.
    private static String levelOf(RegistryConnection registry, String subject) throws CommandException {
        return find(registry, "GET", path("/config/%s", subject), null) instanceof Map<?, ?> config
                        && config.get("compatibilityLevel") instanceof String level
                ? level.toLowerCase(Locale.ROOT)
                : "";
    }

    private static @Nullable Object find(RegistryConnection registry, String method, String path, @Nullable Object body)
            throws CommandException {
        try {
            return registry.send(method, path, body);
        } catch (CommandException e) {
            if (e.exitCode() == ExitCode.NOT_FOUND) return null;
            throw e;
        }
    }

    private static String path(String pattern, String subject) {
        return pattern.formatted(RegistryConnection.encode(subject));
    }

    /// The ACLs of a topic hold for its subjects, in every context.
    private static List<Permission> needs(Operation operation, String subject) {
        return List.of(Permission.onTopic(operation, subject.replaceAll("^:[^:]*:|(?<=.)-(key|value)$", "")));
    }

    private record Request(
            String description,
            List<Permission> permissions,
            RegistryConnection registry,
            String method,
            String path,
            @Nullable Object body)
            implements Step {

        @Override
        public void run(RequestSender kafka) throws IOException {
            try {
                registry.send(method, path, body);
            } catch (CommandException e) {
                throw new IOException("cannot %s: %s".formatted(description, e.getMessage()), e);
            }
        }
    }
}
