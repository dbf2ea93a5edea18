package io.millrace.metadata.image;

import io.millrace.model.InsertionOrdered;
import io.millrace.model.access.Client;
import java.util.LinkedHashMap;
import java.util.Map;
import org.apache.kafka.common.Uuid;

/// Whose records dead-letter topics and views have. Rights and disk quotas are derived from it. Only nodes write
/// it, so it can be trusted, unlike headers and settings.
///
/// @param deadLetterTopics by the id of the dead-letter topic
/// @param viewCreators     by the id of the view. Views of administrators have no entry, nor have views from
///                         before [ClusterLevel#PROVENANCE]
public record Provenance(Map<Uuid, DeadLetterSources> deadLetterTopics, Map<Uuid, Client> viewCreators) {

    static final Provenance NONE = new Provenance(Map.of(), Map.of());

    public Provenance {
        deadLetterTopics = InsertionOrdered.copyOf(deadLetterTopics);
        viewCreators = InsertionOrdered.copyOf(viewCreators);
    }

    /// [DeadLetterSources#NONE] if the topic has no dead letters of share groups.
    public DeadLetterSources deadLetterSources(Uuid topic) {
        return deadLetterTopics.getOrDefault(topic, DeadLetterSources.NONE);
    }

    Provenance with(Uuid topic, DeadLetterSources sources) {
        var changed = new LinkedHashMap<>(deadLetterTopics);
        changed.put(topic, sources);
        return new Provenance(changed, viewCreators);
    }

    Provenance with(Uuid view, Client creator) {
        var changed = new LinkedHashMap<>(viewCreators);
        changed.put(view, creator);
        return new Provenance(deadLetterTopics, changed);
    }

    /// Without a topic or a view that was deleted.
    Provenance without(Uuid id) {
        if (!deadLetterTopics.containsKey(id) && !viewCreators.containsKey(id)) return this;
        var topics = new LinkedHashMap<>(deadLetterTopics);
        var creators = new LinkedHashMap<>(viewCreators);
        topics.remove(id);
        creators.remove(id);
        return new Provenance(topics, creators);
    }
}
