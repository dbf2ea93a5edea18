package io.millrace.metadata.image;

import java.util.Collection;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.apache.kafka.common.Uuid;

/// The topics of an image by name and by id, their views, and the ids of recently deleted topics. Immutable.
///
/// Unchanged topics are shared between images: a change copies the two maps and the partitions of one topic, not
/// everything.
final class TopicsImage {

    /// The number of deleted topic ids to keep. They tell a node that was down during the deletion which data to
    /// delete.
    static final int MAX_DELETED_IDS = 10_000;

    static final TopicsImage NONE = new TopicsImage(Map.of(), Map.of(), List.of(), ViewsImage.NONE, Provenance.NONE);

    private final Map<Uuid, Topic> byId;
    private final Map<String, Topic> byName;

    private final List<Uuid> deletedIds;
    private final ViewsImage views;
    private final Provenance provenance;

    private TopicsImage(
            Map<Uuid, Topic> byId,
            Map<String, Topic> byName,
            List<Uuid> deletedIds,
            ViewsImage views,
            Provenance provenance) {
        this.byId = byId;
        this.byName = byName;
        this.deletedIds = deletedIds;
        this.views = views;
        this.provenance = provenance;
    }

    /// A copy with `changed` topics added or replaced by id, and `deleted` topics removed.
    ///
    /// @param newDeletedIds the ids to add to [#deletedIds], oldest first; may include topics that this image does
    ///                      not contain
    TopicsImage with(Collection<Topic> changed, Collection<Topic> deleted, List<Uuid> newDeletedIds) {
        var ids = new LinkedHashMap<>(byId);
        var names = new LinkedHashMap<>(byName);
        for (var topic : deleted) {
            ids.remove(topic.id());
            names.remove(topic.name());
        }
        for (var topic : changed) {
            ids.put(topic.id(), topic);
            names.put(topic.name(), topic);
        }
        return new TopicsImage(
                Collections.unmodifiableMap(ids),
                Collections.unmodifiableMap(names),
                withDeletedIds(newDeletedIds),
                views,
                provenance);
    }

    /// A copy with other views and another provenance.
    TopicsImage with(ViewsImage newViews, Provenance newProvenance) {
        return new TopicsImage(byId, byName, deletedIds, newViews, newProvenance);
    }

    Provenance provenance() {
        return provenance;
    }

    ViewsImage views() {
        return views;
    }

    private List<Uuid> withDeletedIds(List<Uuid> newDeletedIds) {
        if (newDeletedIds.isEmpty()) return deletedIds;
        return Stream.concat(deletedIds.stream(), newDeletedIds.stream())
                .skip(Math.max(0, deletedIds.size() + newDeletedIds.size() - MAX_DELETED_IDS))
                .toList();
    }

    /// The ids of recently deleted topics, oldest first.
    List<Uuid> deletedIds() {
        return deletedIds;
    }

    Optional<Topic> findByName(String name) {
        return Optional.ofNullable(byName.get(name));
    }

    Optional<Topic> findById(Uuid id) {
        return Optional.ofNullable(byId.get(id));
    }

    Collection<Topic> all() {
        return byId.values();
    }
}
