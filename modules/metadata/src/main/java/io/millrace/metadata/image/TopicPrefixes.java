package io.millrace.metadata.image;

import io.millrace.model.PersistentTreeMap;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Set;

/// A set of prefixes of topic names. Immutable; finds those of a name without reading all.
///
/// [#of] is called for each batch of records while a disk quota is exceeded.
public final class TopicPrefixes {

    public static final TopicPrefixes NONE = new TopicPrefixes(PersistentTreeMap.empty(), PersistentTreeMap.empty());

    private final PersistentTreeMap<String, Boolean> all;

    /// How many prefixes have each length.
    private final PersistentTreeMap<Integer, Integer> counts;

    /// Ascending, each once.
    private final int[] lengths;

    private TopicPrefixes(PersistentTreeMap<String, Boolean> all, PersistentTreeMap<Integer, Integer> counts) {
        this.all = all;
        this.counts = counts;
        this.lengths = counts.keySet().stream().mapToInt(Integer::intValue).toArray();
    }

    public static TopicPrefixes copyOf(Collection<String> prefixes) {
        var copy = NONE;
        for (var prefix : prefixes) copy = copy.with(prefix, true);
        return copy;
    }

    /// A set with this prefix, or without it.
    TopicPrefixes with(String prefix, boolean isMember) {
        if (all.containsKey(prefix) == isMember) return this;
        int length = prefix.length();
        int count = counts.getOrDefault(length, 0) + (isMember ? 1 : -1);
        return new TopicPrefixes(
                isMember ? all.with(prefix, true) : all.without(prefix),
                count == 0 ? counts.without(length) : counts.with(length, count));
    }

    /// In alphabetical order.
    public Set<String> all() {
        return all.keySet();
    }

    public boolean isEmpty() {
        return lengths.length == 0;
    }

    /// The prefixes with which the name begins, the shortest first.
    public List<String> of(String topic) {
        List<String> found = List.of();
        for (int length : lengths) {
            if (length > topic.length()) break;
            var prefix = topic.substring(0, length);
            if (!all.containsKey(prefix)) continue;
            if (found.isEmpty()) found = new ArrayList<>();
            found.add(prefix);
        }
        return found;
    }

    @Override
    public boolean equals(Object other) {
        return other instanceof TopicPrefixes prefixes && all.equals(prefixes.all);
    }

    @Override
    public int hashCode() {
        return all.hashCode();
    }

    @Override
    public String toString() {
        return all().toString();
    }
}
