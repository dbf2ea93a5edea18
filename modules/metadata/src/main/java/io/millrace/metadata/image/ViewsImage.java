package io.millrace.metadata.image;

import io.millrace.model.PersistentTreeMap;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import org.apache.kafka.common.Uuid;

/// The views of an image by name, by id and by source. Immutable.
final class ViewsImage {

    static final ViewsImage NONE =
            new ViewsImage(PersistentTreeMap.empty(), TopicNameRules.emptyNameIndex(), SecondaryIndex.empty());

    private final PersistentTreeMap<Uuid, TopicView> byId;
    private final PersistentTreeMap<String, TopicView> byName;
    private final SecondaryIndex<Uuid> bySource;

    private ViewsImage(
            PersistentTreeMap<Uuid, TopicView> byId,
            PersistentTreeMap<String, TopicView> byName,
            SecondaryIndex<Uuid> bySource) {
        this.byId = byId;
        this.byName = byName;
        this.bySource = bySource;
    }

    /// @param view its name and its id are new
    ViewsImage with(TopicView view) {
        return new ViewsImage(
                byId.with(view.id(), view), byName.with(view.name(), view), bySource.with(view.source(), view.id()));
    }

    ViewsImage without(TopicView view) {
        return new ViewsImage(
                byId.without(view.id()), byName.without(view.name()), bySource.without(view.source(), view.id()));
    }

    /// The views whose ids `other` does not have.
    List<TopicView> missingIn(ViewsImage other) {
        return byId.changedKeys(other.byId).stream()
                .filter(id -> !other.byId.containsKey(id))
                .map(id -> find(id).orElseThrow())
                .toList();
    }

    /// See [ClusterImage#findCollision].
    Optional<String> findCollision(String name) {
        return TopicNameRules.findCollision(byName, name);
    }

    Optional<TopicView> find(String name) {
        return Optional.ofNullable(byName.get(name));
    }

    Optional<TopicView> find(Uuid id) {
        return Optional.ofNullable(byId.get(id));
    }

    List<TopicView> ofSource(Uuid topic) {
        if (byId.isEmpty()) return List.of();
        return bySource.of(topic).stream()
                .map(id -> find(id).orElseThrow())
                .sorted(Comparator.comparing(TopicView::name))
                .toList();
    }

    Collection<TopicView> all() {
        return byName.values();
    }
}
