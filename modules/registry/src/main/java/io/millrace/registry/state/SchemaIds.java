package io.millrace.registry.state;

import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// The schema ids of one context. Immutable.
final class SchemaIds {

    static final SchemaIds NONE = new SchemaIds(PersistentMap.empty(), PersistentMap.empty());

    /// A version of a subject, without its contents.
    ///
    /// @param subject with its context
    record VersionKey(String subject, int version) implements Comparable<VersionKey> {

        static VersionKey of(SchemaVersion schema) {
            return new VersionKey(schema.subject(), schema.version());
        }

        @Override
        public int compareTo(VersionKey other) {
            int bySubject = subject.compareTo(other.subject);
            return bySubject != 0 ? bySubject : Integer.compare(version, other.version);
        }
    }

    /// What an id stands for.
    ///
    /// @param text     of the schema; no other one can have the id
    /// @param contents mostly one; imported versions can differ in their metadata
    /// @param versions that have the id, never empty
    private record Usage(String text, List<SchemaContent> contents, PersistentMap<VersionKey, VersionKey> versions) {}

    /// The id that schemas with these contents get. If others have stored two ids for the same contents, the last one
    /// counts, as in Confluent's registry.
    private record KnownContent(SchemaContent content, int id) {}

    private final PersistentMap<Integer, Usage> usages;

    /// By the [SchemaGuid]. Mostly one each.
    private final PersistentMap<String, List<KnownContent>> contents;

    private SchemaIds(PersistentMap<Integer, Usage> usages, PersistentMap<String, List<KnownContent>> contents) {
        this.usages = usages;
        this.contents = contents;
    }

    /// Whether a stored version with this id and text fits to the others. Other registries do not compare more.
    boolean isFreeFor(int id, String text) {
        var usage = usages.get(id);
        return usage == null || usage.text.equals(text);
    }

    /// Whether a new version can have the id: it is free, or stands for the same schema already.
    boolean isFreeFor(int id, SchemaContent content) {
        var usage = usages.get(id);
        return usage == null || usage.contents.stream().anyMatch(content::isSameSchema);
    }

    SchemaIds with(SchemaVersion schema) {
        var content = schema.content();
        var key = VersionKey.of(schema);
        var usage = usages.get(schema.id());
        var changed = usage == null
                ? new Usage(
                        content.text(),
                        List.of(content),
                        PersistentMap.<VersionKey, VersionKey>empty().with(key, key))
                : new Usage(
                        usage.text,
                        usage.contents.contains(content) ? usage.contents : plus(usage.contents, content),
                        usage.versions.with(key, key));
        return new SchemaIds(usages.with(schema.id(), changed), withContent(schema));
    }

    private PersistentMap<String, List<KnownContent>> withContent(SchemaVersion schema) {

        var added = new KnownContent(schema.content(), schema.id());
        var changed = contents;
        for (var guid : schema.content().guids())
            changed = changed.with(guid, plus(without(changed.get(guid), added), added));
        return changed;
    }

    private static List<KnownContent> without(@Nullable List<KnownContent> known, KnownContent removed) {
        return known == null
                ? List.of()
                : known.stream().filter(other -> !other.equals(removed)).toList();
    }

    private static <T> List<T> plus(List<T> items, T added) {
        var all = new ArrayList<>(items);
        all.add(added);
        return List.copyOf(all);
    }

    SchemaIds without(SchemaVersion schema) {
        var usage = usages.get(schema.id());
        if (usage == null) return this;
        var versions = usage.versions.without(VersionKey.of(schema));
        if (!versions.isEmpty())
            return new SchemaIds(usages.with(schema.id(), new Usage(usage.text, usage.contents, versions)), contents);
        var remaining = contents;
        for (var content : usage.contents) {
            for (var guid : content.guids()) {
                var others = without(remaining.get(guid), new KnownContent(content, schema.id()));
                remaining = others.isEmpty() ? remaining.without(guid) : remaining.with(guid, others);
            }
        }
        return new SchemaIds(usages.without(schema.id()), remaining);
    }

    /// Null if no version has exactly these contents.
    @Nullable
    Integer idOf(SchemaContent content) {
        var known = contents.get(content.guid());
        if (known == null) return null;
        for (var each : known.reversed())
            if (each.content.withoutStoredGuid().equals(content.withoutStoredGuid())) return each.id;
        return null;
    }

    /// The ids of the schema with a [SchemaGuid], the latest first.
    List<Integer> idsOfGuid(String guid) {
        var known = contents.get(guid);
        return known == null
                ? List.of()
                : known.reversed().stream().map(KnownContent::id).toList();
    }

    boolean isInUse(int id) {
        return usages.get(id) != null;
    }

    /// The versions with this id, also deleted ones, by subject and version.
    List<VersionKey> versionsOf(int id) {
        var usage = usages.get(id);
        return usage == null ? List.of() : usage.versions.values();
    }
}
