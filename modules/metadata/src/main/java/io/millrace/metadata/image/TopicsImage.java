package io.millrace.metadata.image;

import io.millrace.model.PersistentTreeMap;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Optional;
import org.apache.kafka.common.Uuid;

/// The topics of an image by name and by id, their views, and the ids of recently deleted topics. Immutable.
///
/// Unchanged topics are shared between images: a change copies the list of partitions of its topic, and a bucket
/// of each map.
final class TopicsImage {

    static final TopicsImage NONE = new TopicsImage(
            new Indexes(BucketMap.empty(), BucketMap.empty(), TopicNameRules.emptyNameIndex()),
            new Totals(PartitionCounts.NONE, 0),
            Tombstones.NONE,
            ViewsImage.NONE,
            Provenance.NONE);

    /// @param collidable the names for which [TopicNameRules#canCollide] is true
    private record Indexes(
            BucketMap<Uuid, Topic> byId,
            BucketMap<String, Topic> byName,
            PersistentTreeMap<String, Boolean> collidable) {}

    /// What would otherwise take a look at every partition.
    ///
    /// @param hashSum see [ImageHash]
    record Totals(PartitionCounts counts, long hashSum) {}

    private final Indexes indexes;
    private final Totals totals;

    private final Tombstones tombstones;
    private final ViewsImage views;
    private final Provenance provenance;

    private TopicsImage(
            Indexes indexes, Totals totals, Tombstones tombstones, ViewsImage views, Provenance provenance) {
        this.indexes = indexes;
        this.totals = totals;
        this.tombstones = tombstones;
        this.views = views;
        this.provenance = provenance;
    }

    /// A copy with `changed` topics added or replaced by id, and `deleted` topics removed.
    ///
    /// @param newDeletedIds the ids to add to [#tombstones], oldest first; may include topics that this image does
    ///                      not contain
    TopicsImage with(Collection<Topic> changed, Collection<Topic> deleted, List<Uuid> newDeletedIds, Totals newTotals) {
        var ids = new LinkedHashMap<Uuid, Topic>();
        var names = new LinkedHashMap<String, Topic>();
        var collidable = indexes.collidable();
        for (var topic : deleted) collidable = collidable.without(topic.name());
        for (var topic : changed) {
            if (TopicNameRules.canCollide(topic.name())) collidable = collidable.with(topic.name(), true);
            ids.put(topic.id(), topic);
            names.put(topic.name(), topic);
        }
        var newById = indexes.byId().with(deleted.stream().map(Topic::id).toList(), ids);
        var newByName = indexes.byName().with(deleted.stream().map(Topic::name).toList(), names);
        var newTombstones = tombstones;
        for (var id : newDeletedIds) newTombstones = newTombstones.with(id);
        return new TopicsImage(
                new Indexes(newById, newByName, collidable), newTotals, newTombstones, views, provenance);
    }

    /// A copy with other views and another provenance.
    TopicsImage with(ViewsImage newViews, Provenance newProvenance) {
        return new TopicsImage(indexes, totals, tombstones, newViews, newProvenance);
    }

    /// See [ClusterImage#sharing].
    TopicsImage sharing(TopicsImage other) {
        var shared = new Indexes(
                byId().sharing(other.byId()), indexes.byName().sharing(other.indexes.byName()), indexes.collidable());
        return new TopicsImage(shared, totals, tombstones, views, provenance);
    }

    BucketMap<Uuid, Topic> byId() {
        return indexes.byId();
    }

    Totals totals() {
        return totals;
    }

    Provenance provenance() {
        return provenance;
    }

    ViewsImage views() {
        return views;
    }

    Tombstones tombstones() {
        return tombstones;
    }

    /// See [ClusterImage#findCollision].
    Optional<String> findCollision(String name) {
        return TopicNameRules.findCollision(indexes.collidable(), name).or(() -> views.findCollision(name));
    }

    Optional<Topic> findByName(String name) {
        return Optional.ofNullable(indexes.byName().get(name));
    }

    Optional<Topic> findById(Uuid id) {
        return Optional.ofNullable(indexes.byId().get(id));
    }

    Collection<Topic> all() {
        return indexes.byId().values();
    }
}
