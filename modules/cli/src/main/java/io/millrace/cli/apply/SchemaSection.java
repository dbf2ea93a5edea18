package io.millrace.cli.apply;

import static io.millrace.cli.apply.ExistingSchemas.path;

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
import io.millrace.model.owner.OwnedObject;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/// The list `schemas`. An entry is a version of a subject; versions are registered in the order of the file.
final class SchemaSection implements Section {

    private static final List<String> LEVELS = List.of(
            ExistingSchemas.DEFAULT_LEVEL,
            "none",
            "backward",
            "forward",
            "full",
            "backward_transitive",
            "forward_transitive",
            "full_transitive");
    private static final Map<String, String> TYPES_BY_EXTENSION =
            Map.of("avsc", "avro", "proto", "protobuf", "json", "json");

    /// @param address by which later entries refer to it, whichever number it gets; null without the field `version`
    /// @param schema  null if the entry only sets the level
    private record Wanted(
            Entry entry,
            String subject,
            @Nullable String address,
            @Nullable String level,
            @Nullable Schema schema) {}

    private record Schema(String type, String text, List<ExistingSchemas.Version> references) {}

    private final RegistryConnection registry;
    private final ExistingSchemas existing;
    private final List<Wanted> entries = new ArrayList<>();

    /// The numbers that the registry has for the addresses of entries. Registering adds to them.
    private final Map<String, Long> numbers = new HashMap<>();

    /// The addresses of entries that earlier steps register.
    private final Set<String> pending = new HashSet<>();

    /// The subjects that earlier steps add versions to.
    private final Set<String> changed = new HashSet<>();

    SchemaSection(AppliedFiles files, RegistryConnection registry) throws CommandException {
        this.registry = registry;
        this.existing = new ExistingSchemas(registry);
        for (var entry : files.entries("schemas")) {
            entry.allow(List.of("subject", "version", "file", "schema", "type", "references", "compatibility"));
            var subject = entry.required("subject");
            var level = entry.oneOf("compatibility", LEVELS);
            var number = entry.count("version", Integer.MAX_VALUE);
            boolean isOnlyLevel = level != null && !entry.has("file") && !entry.has("schema");
            var versionName = number == null ? null : subject + ":" + number;
            entries.add(new Wanted(entry, subject, versionName, level, isOnlyLevel ? null : read(entry)));
        }
    }

    private static Schema read(Entry entry) throws CommandException {
        if (entry.has("file") == entry.has("schema")) throw entry.invalid("a schema has either file or schema");
        var type = entry.oneOf("type", List.of("avro", "protobuf", "json"));
        if (type == null && entry.has("file"))
            type = TYPES_BY_EXTENSION.get(
                    entry.required("file").toLowerCase(Locale.ROOT).replaceFirst(".*\\.", ""));
        if (type == null) throw entry.invalid("the type is missing: avro, protobuf or json");
        var references = new ArrayList<ExistingSchemas.Version>();
        for (var reference : entry.texts("references")) {
            try {
                references.add(new ExistingSchemas.Version(NewSchema.parse(reference)));
            } catch (CommandException _) {
                throw entry.invalid("references", "'%s' is not NAME=SUBJECT:VERSION".formatted(reference));
            }
        }
        var text = entry.has("file") ? entry.fileText("file") : entry.required("schema");
        return new Schema(type.toUpperCase(Locale.ROOT), text, references);
    }

    /// A level holds from its entry on. A subject ends with the level of its last entry that has a level.
    @Override
    public void plan(Changes changes) throws Exception {
        declare(changes.claims());
        var last = new HashMap<String, Wanted>();
        for (var wanted : entries) last.put(wanted.subject(), wanted);
        var wantedLevels = new HashMap<String, String>();
        var plannedLevels = new HashMap<String, String>();
        for (var wanted : entries)
            changes.add(wanted.entry(), () -> {
                var subject = wanted.subject();
                if (wanted.level() != null) wantedLevels.put(subject, wanted.level());
                var missing = wanted.schema() == null || lookUp(wanted, wanted.schema()) ? null : wanted.schema();
                var level = wantedLevels.get(subject);
                var plan = Plan.of();
                if (level != null
                        && (missing != null || wanted.equals(last.get(subject)))
                        && !level.equals(plannedLevels.getOrDefault(subject, existing.levelOf(subject)))) {
                    plannedLevels.put(subject, level);
                    plan = Plan.of(setLevel(subject, level));
                }
                return missing == null
                        ? plan
                        : plan.then(registration(wanted, missing, plannedLevels.containsKey(subject)));
            });
    }

    /// An entry without a schema claims only a subject that exists.
    private void declare(Claims claims) throws CommandException {
        var subjects = new HashSet<>((List<?>) registry.get("/subjects"));
        for (var wanted : entries) {
            var subject = OwnedObject.subject(wanted.subject());
            boolean exists = subjects.contains(subject.name());
            if (exists || wanted.schema() != null) claims.declare(wanted.entry(), subject, exists, Set.of());
        }
    }

    private Step setLevel(String subject, String level) {
        return new Change(
                "set the compatibility of subject %s to %s".formatted(subject, level),
                needs(Operation.ALTER, subject),
                () -> {
                    if (level.equals(ExistingSchemas.DEFAULT_LEVEL))
                        registry.send("DELETE", path("/config/%s", subject), null);
                    else
                        registry.send(
                                "PUT",
                                path("/config/%s", subject),
                                Map.of("compatibility", level.toUpperCase(Locale.ROOT)));
                });
    }

    /// Returns whether the schema is registered, and notes its number.
    private boolean lookUp(Wanted wanted, Schema schema) throws CommandException {
        if (schema.references().stream().anyMatch(reference -> pending.contains(reference.address()))) return false;
        try {
            var number = existing.numberOf(wanted.subject(), body(schema));
            if (number != null && wanted.address() != null) numbers.put(wanted.address(), number);
            return number != null;
        } catch (CommandException e) {
            if (e.exitCode() == ExitCode.FAILED && needsEarlierSteps(schema)) return false;
            throw e;
        }
    }

    private Object body(Schema schema) {
        var references = schema.references().stream()
                .map(each -> Json.object(
                        "name", each.json().get("name"),
                        "subject", each.subject(),
                        "version", numbers.getOrDefault(each.address(), each.number())))
                .toList();
        return Json.object("schemaType", schema.type(), "schema", schema.text(), "references", references);
    }

    private boolean needsEarlierSteps(Schema schema) {
        return schema.references().stream().anyMatch(reference -> changed.contains(reference.subject()));
    }

    private Plan registration(Wanted wanted, Schema schema, boolean hasNewLevel) throws CommandException {
        var subject = wanted.subject();
        boolean isChecked = !needsEarlierSteps(schema);
        if (isChecked) {
            var result = (Map<?, ?>) registry.send(
                    "POST", path("/compatibility/subjects/%s/versions?verbose=true", subject), body(schema));
            boolean isCompatible = Boolean.TRUE.equals(result.get("is_compatible"));
            isChecked = !changed.contains(subject) && (isCompatible || !hasNewLevel);
            if (isChecked && !isCompatible)
                throw CommandException.failed(
                        "the schema does not fit subject %s: %s".formatted(subject, result.get("messages")), null);
        }
        changed.add(subject);
        if (wanted.address() != null) pending.add(wanted.address());
        var step = new Change("register a version of subject " + subject, needs(Operation.WRITE, subject), () -> {
            registry.send("POST", path("/subjects/%s/versions", subject), body(schema));
            if (wanted.address() != null)
                numbers.put(wanted.address(), Objects.requireNonNull(existing.numberOf(subject, body(schema))));
        });
        return new Plan(
                List.of(step),
                isChecked
                        ? List.of()
                        : List.of("a schema of %s depends on earlier steps, and is checked when it is registered"
                                .formatted(subject)));
    }

    /// Records of a deleted version can still be read. A version is deleted before the versions that it refers to.
    @Override
    public void prune(Changes changes) throws Exception {
        var kept = new HashSet<String>();
        for (var wanted : entries) {
            kept.add(OwnedObject.subject(wanted.subject()).name());
            if (wanted.schema() != null)
                for (var reference : wanted.schema().references()) kept.add(reference.subject());
        }
        var all = existing.all().reversed();
        var undeclared = new TreeSet<String>();
        for (var version : all)
            if (!kept.contains(version.subject()) && mayPrune(changes.claims(), version.subject()))
                undeclared.add(version.subject());
        changes.retainPermitted(
                undeclared,
                "subject",
                subject -> needs(Operation.ALTER, subject).getFirst());
        for (var version : all) if (!undeclared.contains(version.subject())) kept.add(version.subject());
        for (int before = -1; before < kept.size(); ) {
            before = kept.size();
            for (var version : all)
                if (kept.contains(version.subject()))
                    for (var reference : version.references()) kept.add(reference.subject());
        }
        for (var version : all) {
            var subject = version.subject();
            if (!kept.contains(subject))
                changes.prune(
                        List.of(OwnedObject.subject(subject)),
                        Plan.of(new Change(
                                "delete version %d of subject %s".formatted(version.number(), subject),
                                needs(Operation.ALTER, subject),
                                () -> registry.send(
                                        "DELETE", path("/subjects/%s/versions/", subject) + version.number(), null))));
        }
    }

    /// Applications register subjects themselves: those of Kafka Streams, and those of an owner's topics, stay.
    private static boolean mayPrune(Claims claims, String name) {
        var subject = OwnedObject.subject(name);
        var topic = OwnedObject.topicOfSubject(name);
        boolean isOfApplication = claims.ownerOf(subject).isEmpty()
                && (ExistingTopics.STREAMS.matcher(topic).matches()
                        || !claims.ownerOf(OwnedObject.topic(topic)).isEmpty());
        return !isOfApplication && claims.mayPrune("schemas", subject);
    }

    private static List<Permission> needs(Operation operation, String subject) {
        return List.of(Permission.onTopic(operation, OwnedObject.topicOfSubject(subject)));
    }

    @FunctionalInterface
    private interface Requests {
        void send() throws CommandException;
    }

    private record Change(String description, List<Permission> permissions, Requests requests) implements Step {

        @Override
        public void run(RequestSender kafka) throws IOException {
            try {
                requests.send();
            } catch (CommandException e) {
                throw new IOException("cannot %s: %s".formatted(description, e.getMessage()), e);
            }
        }
    }
}
