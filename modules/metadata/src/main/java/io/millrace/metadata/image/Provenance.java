package io.millrace.metadata.image;

import io.millrace.model.PersistentTreeMap;
import io.millrace.model.access.Client;
import org.apache.kafka.common.Uuid;

/// Whose records dead-letter topics and views have. Rights and disk quotas are derived from it. Only nodes write
/// it, so it can be trusted, unlike headers and settings.
///
/// @param deadLetterTopics by the id of the dead-letter topic
/// @param viewCreators     by the id of the view. Views of administrators have no entry, nor have views from
///                         before [ClusterLevel#PROVENANCE]
public record Provenance(
        PersistentTreeMap<Uuid, DeadLetterSources> deadLetterTopics, PersistentTreeMap<Uuid, Client> viewCreators) {

    static final Provenance NONE = new Provenance(PersistentTreeMap.empty(), PersistentTreeMap.empty());

    /// [DeadLetterSources#NONE] if the topic has no dead letters of share groups.
    public DeadLetterSources deadLetterSources(Uuid topic) {
        return deadLetterTopics.getOrDefault(topic, DeadLetterSources.NONE);
    }

    Provenance with(Uuid topic, DeadLetterSources sources) {
        return new Provenance(deadLetterTopics.with(topic, sources), viewCreators);
    }

    Provenance with(Uuid view, Client creator) {
        return new Provenance(deadLetterTopics, viewCreators.with(view, creator));
    }

    /// Without a topic or a view that was deleted.
    Provenance without(Uuid id) {
        if (!deadLetterTopics.containsKey(id) && !viewCreators.containsKey(id)) return this;
        return new Provenance(deadLetterTopics.without(id), viewCreators.without(id));
    }
}
