package io.millrace.metadata.image;

import java.util.Collection;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.apache.kafka.common.Uuid;

/// The views of an image by name and by id. Immutable; a change copies the maps.
final class ViewsImage {

    static final ViewsImage NONE = new ViewsImage(Map.of());

    private final Map<Uuid, TopicView> byId;
    private final Map<String, TopicView> byName = new LinkedHashMap<>();

    private ViewsImage(Map<Uuid, TopicView> byId) {
        this.byId = Collections.unmodifiableMap(byId);
        for (var view : byId.values()) byName.put(view.name(), view);
    }

    ViewsImage with(TopicView view) {
        var changed = new LinkedHashMap<>(byId);
        changed.put(view.id(), view);
        return new ViewsImage(changed);
    }

    ViewsImage without(Uuid id) {
        var changed = new LinkedHashMap<>(byId);
        changed.remove(id);
        return new ViewsImage(changed);
    }

    /// Without the views of a topic.
    ViewsImage withoutSource(Uuid topic) {
        if (ofSource(topic).isEmpty()) return this;
        var changed = new LinkedHashMap<>(byId);
        changed.values().removeIf(view -> view.source().equals(topic));
        return new ViewsImage(changed);
    }

    Optional<TopicView> find(String name) {
        return Optional.ofNullable(byName.get(name));
    }

    Optional<TopicView> find(Uuid id) {
        return Optional.ofNullable(byId.get(id));
    }

    List<TopicView> ofSource(Uuid topic) {
        if (byId.isEmpty()) return List.of();
        return byId.values().stream()
                .filter(view -> view.source().equals(topic))
                .toList();
    }

    Collection<TopicView> all() {
        return byId.values();
    }
}
