package io.millrace.registry.state;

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
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.function.IntPredicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// All subjects with their versions and settings. Only [#apply] changes it.
///
/// Subjects are named as in [SubjectName#normalize]. One thread at a time may change it, and none may read it
/// meanwhile: others read a [#copy].
public final class RegistryState {

    private PersistentMap<String, PersistentMap<Integer, SchemaVersion>> subjects = PersistentMap.empty();
    private PersistentMap<String, SchemaIds> idsByContext = PersistentMap.empty();

    /// The names are keys and values.
    private PersistentMap<String, String> contexts = PersistentMap.empty();

    private PersistentMap<String, RegistryConfig> configs = PersistentMap.empty();
    private PersistentMap<String, RegistryMode> modes = PersistentMap.empty();
    private PersistentMap<String, Association> associations = PersistentMap.empty();
    private UsedIds usedIds = UsedIds.NONE;
    private long sizeBytes;

    /// The same state, which later records do not change. It takes no time, because both share their contents.
    public RegistryState copy() {
        var copy = new RegistryState();
        copy.subjects = subjects;
        copy.idsByContext = idsByContext;
        copy.contexts = contexts;
        copy.configs = configs;
        copy.modes = modes;
        copy.associations = associations;
        copy.usedIds = usedIds;
        copy.sizeBytes = sizeBytes;
        return copy;
    }

    /// Applies the next record of the topic.
    ///
    /// @return why the record has no effect; empty if it has one, or is not meant to have one
    public String apply(RegistryRecord change) {
        switch (change) {
            case SchemaChange(var subject, var version, var schema) -> {
                if (schema != null
                        && !ids(subject).isFreeFor(schema.id(), schema.content().text())) {
                    return "version " + version + " of the subject '" + subject + "' has the id " + schema.id()
                            + " of another schema";
                }
                if (schema == null) remove(subject, version);
                else put(schema);
            }
            case ConfigChange(var subject, var config) -> configs = changed(configs, subject, config);
            case ModeChange(var subject, var mode) -> modes = changed(modes, subject, mode);
            case ContextChange(var context, var exists) ->
                contexts = changed(contexts, context, exists ? context : null);
            case AssociationChange(var key, var association) -> associations = changed(associations, key, association);
            case SubjectDeletion(var subject, var lastVersion) -> {
                for (var schema : versions(subject).values())
                    if (schema.version() <= lastVersion) put(schema.asDeleted());
            }
            case DeletedVersionsClearance(var scope) ->
                versionsWithin(scope).stream()
                        .filter(SchemaVersion::isDeleted)
                        .forEach(schema -> remove(schema.subject(), schema.version()));
            case HighestId highest -> usedIds = usedIds.with(highest);
            case IdGap gap -> usedIds = usedIds.with(gap);
            case Ignored(var problem) -> {
                return problem;
            }
        }
        return "";
    }

    private void put(SchemaVersion schema) {
        remove(schema.subject(), schema.version());
        subjects = subjects.with(schema.subject(), versions(schema.subject()).with(schema.version(), schema));
        idsByContext = idsByContext.with(
                contextOf(schema.subject()), ids(schema.subject()).with(schema));
        usedIds = usedIds.with(contextOf(schema.subject()), schema.id());
        sizeBytes += schema.sizeBytes();
    }

    private void remove(String subject, int version) {
        var removed = versions(subject).get(version);
        if (removed == null) return;
        var others = versions(subject).without(version);
        subjects = others.isEmpty() ? subjects.without(subject) : subjects.with(subject, others);
        idsByContext = idsByContext.with(contextOf(subject), ids(subject).without(removed));
        sizeBytes -= removed.sizeBytes();
    }

    private static String contextOf(String subject) {
        return SubjectName.parse(subject).context();
    }

    /// About how much memory all versions and settings take.
    public long sizeBytes() {
        return sizeBytes;
    }

    /// @param value null if the subject has none any more
    private <T> PersistentMap<String, T> changed(PersistentMap<String, T> map, String subject, @Nullable T value) {
        var before = map.get(subject);
        if (before != null) sizeBytes -= MemorySize.ofSetting(subject, before);
        if (value == null) return map.without(subject);
        sizeBytes += MemorySize.ofSetting(subject, value);
        return map.with(subject, value);
    }

    /// The ids of the context of a subject; none if it has no schemas.
    SchemaIds ids(String subject) {
        var ids = idsByContext.get(contextOf(subject));
        return ids == null ? SchemaIds.NONE : ids;
    }

    /// The versions of a subject, also deleted ones; none if there is no such subject.
    public PersistentMap<Integer, SchemaVersion> versions(String subject) {
        var versions = subjects.get(subject);
        return versions == null ? PersistentMap.empty() : versions;
    }

    /// The versions of a subject that are not deleted, in ascending order.
    public List<SchemaVersion> activeVersions(String subject) {
        return versions(subject).values().stream()
                .filter(schema -> !schema.isDeleted())
                .toList();
    }

    /// The latest version that is not deleted; null if there is none.
    public @Nullable SchemaVersion latest(String subject) {
        return versions(subject).findLast(schema -> !schema.isDeleted());
    }

    /// Null if there is no such version, or it is deleted and `includesDeleted` is false.
    ///
    /// @param version -1 for the latest one that is not deleted
    public @Nullable SchemaVersion version(String subject, int version, boolean includesDeleted) {
        if (version == -1) return latest(subject);
        var schema = versions(subject).get(version);
        return schema == null || (schema.isDeleted() && !includesDeleted) ? null : schema;
    }

    /// All versions of a subject, a context or, if `scope` is empty, of everything.
    Collection<SchemaVersion> versionsWithin(String scope) {
        if (!SubjectName.parse(scope).name().isEmpty()) return versions(scope).values();
        var found = new ArrayList<SchemaVersion>();
        for (var subject : subjects.keys())
            if (SubjectName.isWithin(scope, subject))
                found.addAll(versions(subject).values());
        return found;
    }

    /// Whether a subject, a context or, if `scope` is empty, anything has versions.
    public boolean hasVersions(String scope, boolean includesDeleted) {
        return versionsWithin(scope).stream().anyMatch(schema -> includesDeleted || !schema.isDeleted());
    }

    /// All versions, also deleted ones, by subject and version.
    ///
    /// @param prefix of the subjects; may begin with a context, or with [SubjectName#ALL_CONTEXTS]
    public List<SchemaVersion> versionsWithPrefix(String prefix) {
        var found = new ArrayList<SchemaVersion>();
        for (var subject : subjects.keys())
            if (SubjectName.hasPrefix(subject, prefix))
                found.addAll(versions(subject).values());
        return found;
    }

    /// The names under which a subject without a context may be found: in the default context, then in the others.
    public List<String> candidates(String subject) {
        var candidates = new ArrayList<String>();
        candidates.add(subject);
        var name = SubjectName.parse(subject);
        if (name.isInDefaultContext()) {
            for (var context : contexts.values()) candidates.add(new SubjectName(context, name.name()).text());
        }
        return candidates;
    }

    /// A version with this id, which may be deleted; null if there is none.
    ///
    /// @param subject where to look: one that uses the id, or a context. A subject without a context is looked up
    ///     in all contexts, and if it does not use the id, the default context counts.
    public @Nullable SchemaVersion versionWithId(int id, String subject) {
        var name = SubjectName.parse(subject);
        if (name.name().isEmpty())
            return versionsWithId(id, subject).findFirst().orElse(null);
        for (var candidate : candidates(subject)) {
            var found = versionsWithId(id, candidate)
                    .filter(schema -> schema.subject().equals(candidate))
                    .findFirst();
            if (found.isPresent()) return found.get();
        }
        return name.isInDefaultContext() ? versionWithId(id, "") : null;
    }

    /// The versions whose schema has a [SchemaGuid], also deleted ones; those of the default context first.
    public List<SchemaVersion> versionsWithGuid(String guid) {
        return scopesWithIds()
                .flatMap(scope -> ids(scope).idsOfGuid(guid).stream().flatMap(id -> versionsWithId(id, scope)))
                .toList();
    }

    /// The versions that have this id in any context, also deleted ones; those of the default context first.
    public List<SchemaVersion> versionsInAllContexts(int id) {
        return scopesWithIds().flatMap(scope -> versionsWithId(id, scope)).toList();
    }

    private Stream<String> scopesWithIds() {
        return idsByContext.keys().stream().map(context -> new SubjectName(context, "").text());
    }

    /// All versions that have the same id in the same context, also deleted ones, by subject and version.
    public List<SchemaVersion> versionsWithIdOf(SchemaVersion schema) {
        return versionsWithId(schema.id(), schema.subject()).toList();
    }

    private Stream<SchemaVersion> versionsWithId(int id, String subject) {
        return ids(subject).versionsOf(id).stream()
                .flatMap(key -> Stream.ofNullable(versions(key.subject()).get(key.version())));
    }

    /// The highest id of the context of `subject`; 0 if there is none.
    public int highestId(String subject) {
        return usedIds.highest(contextOf(subject));
    }

    /// The id of the next new schema in the context of `subject`.
    int nextId(String subject) {
        return usedIds.next(contextOf(subject));
    }

    /// Whether any schema has ever got an id.
    public boolean hasUsedIds() {
        return !usedIds.highest().isEmpty();
    }

    /// The records without which compaction would free ids.
    public List<HighestId> endangeredIds() {
        return usedIds.unstored()
                .filter(highest -> !Objects.requireNonNullElse(idsByContext.get(highest.context()), SchemaIds.NONE)
                        .isInUse(highest.id()))
                .toList();
    }

    /// See [UsedIds#nextGap].
    public Optional<IdGap> nextIdGap(String history, int seconds) {
        return usedIds.nextGap(history, seconds);
    }

    /// The versions whose schemas refer to some versions of a subject.
    public List<SchemaVersion> referrers(String subject, IntPredicate version, boolean includesDeleted) {
        var found = new ArrayList<SchemaVersion>();
        for (var schema : versionsWithin("")) {
            if (schema.isDeleted() && !includesDeleted) continue;
            for (var reference : schema.content().references()) {
                if (version.test(reference.version())
                        && SubjectName.parse(schema.subject())
                                .resolve(reference.subject())
                                .equals(subject)) {
                    found.add(schema);
                    break;
                }
            }
        }
        return found;
    }

    /// The associations of all topics.
    public List<Association> associations() {
        return associations.values();
    }

    /// The associations that lead to a subject.
    public List<Association> associationsOf(String subject) {
        return associations().stream()
                .filter(each -> each.subject().equals(subject))
                .toList();
    }

    /// The aliases, by the subjects that they stand for.
    public Map<String, List<String>> aliases() {
        var aliases = new HashMap<String, List<String>>();
        for (var name : configs.keys()) {
            String target = storedConfig(name).alias();
            if (target != null) {
                aliases.computeIfAbsent(SubjectName.parse(name).resolve(target), _ -> new ArrayList<>())
                        .add(name);
            }
        }
        return aliases;
    }

    /// The contexts that schemas were registered in, without the default one.
    public List<String> contexts() {
        return contexts.values();
    }

    /// The settings of exactly this subject, context or, if it is empty, of everything; null if there are none.
    public @Nullable RegistryConfig config(String subject) {
        var config = configs.get(subject);
        if (config != null) return RegistryConfig.DEFAULT.with(config);
        return hasDefaults(subject) ? RegistryConfig.DEFAULT : null;
    }

    /// As [#config], without what applies if nothing is set.
    RegistryConfig storedConfig(String subject) {
        var config = configs.get(subject);
        return config == null ? RegistryConfig.EMPTY : config;
    }

    /// The settings that apply to a subject.
    public RegistryConfig configInScope(String subject) {
        var own = subject.isEmpty() ? null : configs.get(subject);
        if (own != null) {
            var global = configs.get("");
            var complete = RegistryConfig.DEFAULT.with(own);
            return global == null ? complete : complete.completedWith(global);
        }
        for (var scope : widerScopes(subject)) {
            var config = configs.get(scope);
            if (config != null) return RegistryConfig.DEFAULT.with(config);
        }
        return RegistryConfig.DEFAULT;
    }

    /// The mode of exactly this subject, context or, if it is empty, of everything; null if there is none.
    public @Nullable RegistryMode mode(String subject) {
        var mode = modes.get(subject);
        return mode == null && hasDefaults(subject) ? RegistryMode.READWRITE : mode;
    }

    /// The mode that applies to a subject.
    public RegistryMode modeInScope(String subject) {
        var own = modes.get(subject);
        if (own != null) return own;
        for (var scope : widerScopes(subject)) {
            var mode = modes.get(scope);
            if (mode != null) return mode;
        }
        return RegistryMode.READWRITE;
    }

    /// Tells people why a subject cannot be changed.
    String describeReadOnly(String subject) {
        return "Subject '" + subject + "' is read-only: its mode is " + modeInScope(subject) + ".";
    }

    /// The subjects of a context that have a mode of their own.
    List<String> subjectsWithMode(String context) {
        return modes.keys().stream()
                .filter(subject -> SubjectName.hasPrefix(subject, context))
                .toList();
    }

    private static boolean hasDefaults(String subject) {
        return subject.isEmpty() || SubjectName.parse(subject).context().equals(SubjectName.GLOBAL_CONTEXT);
    }

    /// Whose settings apply to a subject that has none: those of its context, then those of the global context. In
    /// the default context, the settings of everything take the place of its own.
    private static List<String> widerScopes(String subject) {
        return List.of(
                new SubjectName(SubjectName.parse(subject).context(), "").text(),
                new SubjectName(SubjectName.GLOBAL_CONTEXT, "").text());
    }
}
