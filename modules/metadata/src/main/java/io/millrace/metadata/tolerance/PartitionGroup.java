package io.millrace.metadata.tolerance;

import java.util.Comparator;
import java.util.List;
import java.util.TreeSet;

/// Counts partitions, and keeps a few of their topics as examples.
final class PartitionGroup {

    private static final int MAX_EXAMPLES = 3;

    /// People know their own topics, so internal topics come last.
    private static final Comparator<String> EXAMPLE_ORDER =
            Comparator.comparing((String topic) -> topic.startsWith("_")).thenComparing(Comparator.naturalOrder());

    private final TreeSet<String> examples = new TreeSet<>(EXAMPLE_ORDER);
    private int count;

    void addPartitionOf(String topic) {
        count++;
        addExample(topic);
    }

    void addAll(PartitionGroup other) {
        count += other.count;
        other.examples.forEach(this::addExample);
    }

    int count() {
        return count;
    }

    List<String> examples() {
        return List.copyOf(examples);
    }

    private void addExample(String topic) {
        examples.add(topic);
        if (examples.size() > MAX_EXAMPLES) examples.removeLast();
    }
}
