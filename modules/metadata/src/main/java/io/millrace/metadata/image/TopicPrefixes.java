package io.millrace.metadata.image;

import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.List;
import java.util.SortedSet;
import java.util.TreeSet;

/// A set of prefixes of topic names. Immutable; finds those of a name without reading all.
///
/// [#of] is called for each batch of records while a disk quota is exceeded.
public final class TopicPrefixes {

    public static final TopicPrefixes NONE = new TopicPrefixes(List.of());

    private final SortedSet<String> all;

    /// Ascending, each once.
    private final int[] lengths;

    public TopicPrefixes(Collection<String> prefixes) {
        all = Collections.unmodifiableSortedSet(new TreeSet<>(prefixes));
        lengths = all.stream().mapToInt(String::length).distinct().sorted().toArray();
    }

    public SortedSet<String> all() {
        return all;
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
            if (!all.contains(prefix)) continue;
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
        return all.toString();
    }
}
