package io.millrace.metadata.image;

import java.util.ArrayList;
import java.util.List;
import java.util.TreeSet;

/// Where the records of a dead-letter topic are from.
///
/// Invariant: a node writes a dead letter only when its sources are committed here. Sources are never removed
/// while the topic exists.
///
/// @param isAutomatic       whether the cluster has created the topic, with its first source. Other topics may
///                          have records from before
/// @param scannedPartitions the partitions of such another topic whose earlier records were searched for sources
public record DeadLetterSources(boolean isAutomatic, List<DeadLetterSource> all, List<Integer> scannedPartitions) {

    /// Those of all other topics.
    public static final DeadLetterSources NONE = new DeadLetterSources(false, List.of(), List.of());

    /// Those of a topic that the cluster is creating.
    public static final DeadLetterSources AUTOMATIC = new DeadLetterSources(true, List.of(), List.of());

    /// A reader needs a right for each source. Dead letters of further sources wait.
    public static final int MAX_SOURCES = 1_000;

    public DeadLetterSources {
        all = List.copyOf(all);
        scannedPartitions = List.copyOf(scannedPartitions);
    }

    /// With these sources too; equal to this if it has them all. A topic that exists in `image` replaces the
    /// deleted topic of the same name.
    public DeadLetterSources with(List<DeadLetterSource> sources, ClusterImage image) {
        var changed = new ArrayList<>(all);
        for (var source : sources) {
            if (changed.stream().noneMatch(source::hasSameNames)) changed.add(source);
            else if (image.topic(source.topicId()).isPresent())
                changed.replaceAll(known -> known.hasSameNames(source) ? source : known);
        }
        return new DeadLetterSources(isAutomatic, changed, scannedPartitions);
    }

    public DeadLetterSources withScanned(int partition) {
        var scanned = new TreeSet<>(scannedPartitions);
        scanned.add(partition);
        return new DeadLetterSources(isAutomatic, all, List.copyOf(scanned));
    }

    /// Whether a partition may have dead letters whose sources are not listed.
    public boolean needsScan(int partition) {
        return !isAutomatic && !scannedPartitions.contains(partition);
    }

    /// The topics for whose disk quotas the dead-letter topic counts. A header cannot put it on another tenant's
    /// account.
    public List<String> chargedTopics() {
        return all.stream()
                .filter(source -> source.kind() != DeadLetterSource.Kind.CLAIMED)
                .map(DeadLetterSource::topic)
                .distinct()
                .toList();
    }
}
