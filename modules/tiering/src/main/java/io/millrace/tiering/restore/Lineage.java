package io.millrace.tiering.restore;

import io.millrace.metadata.image.Topic;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// The topics of one name that a [TopicRestore] joins. Usually that is a deleted topic, and the topic that running
/// clients have created in its place.
///
/// @param stored those that are taken from backups, the oldest first
/// @param live   the topic that exists now and follows them; null for none
record Lineage(List<TopicSource> stored, @Nullable Topic live) {

    static final Lineage NONE = new Lineage(List.of(), null);

    boolean isEmpty() {
        return stored.isEmpty() && live == null;
    }

    Topic first() {
        return stored.isEmpty()
                ? Objects.requireNonNull(live)
                : stored.getFirst().topic();
    }

    boolean hasDelays() {
        return stored.stream().anyMatch(TopicSource::hasDelays);
    }
}
