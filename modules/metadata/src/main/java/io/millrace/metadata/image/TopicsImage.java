package io.millrace.metadata.image;

import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.apache.kafka.common.Uuid;

/// The topics of an image by name and by id, their views, and the ids of recently deleted topics. Immutable.
///
/// Unchanged topics are shared between images: a change copies the list of partitions of its topic, and a bucket
/// of each map.
final class TopicsImage {

    /// The number of deleted topic ids to keep. They tell a node that was down during the deletion which data to
    /// delete.
    static final int MAX_DELETED_IDS = 10_000;

    static final TopicsImage NONE = new TopicsImage(
            BucketMap.empty(),
            BucketMap.empty(),
            new Totals(PartitionCounts.NONE, 0),
            List.of(),
            ViewsImage.NONE,
            Provenance.NONE);

    /// What would otherwise take a look at every partition.
    ///
    /// @param hashSum see [ImageHash]
    record Totals(PartitionCounts counts, long hashSum) {}

    private final BucketMap<Uuid, Topic> byId;
    private final BucketMap<String, Topic> byName;
    private final Totals totals;

    private final List<Uuid> deletedIds;
    private final ViewsImage views;
    private final Provenance provenance;

    private TopicsImage(
            BucketMap<Uuid, Topic> byId,
            BucketMap<String, Topic> byName,
            Totals totals,
            List<Uuid> deletedIds,
            ViewsImage views,
            Provenance provenance) {
        this.byId = byId;
        this.byName = byName;
        this.totals = totals;
        this.deletedIds = deletedIds;
        this.views = views;
        this.provenance = provenance;
    }

    /// A copy with `changed` topics added or replaced by id, and `deleted` topics removed.
    ///
    /// @param newDeletedIds the ids to add to [#deletedIds], oldest first; may include topics that this image does
    ///                      not contain
    TopicsImage with(Collection<Topic> changed, Collection<Topic> deleted, List<Uuid> newDeletedIds, Totals newTotals) {
        var ids = new LinkedHashMap<Uuid, Topic>();
        var names = new LinkedHashMap<String, Topic>();
        for (var topic : changed) {
            ids.put(topic.id(), topic);
            names.put(topic.name(), topic);
        }
        var newById = byId.with(deleted.stream().map(Topic::id).toList(), ids);
        var newByName = byName.with(deleted.stream().map(Topic::name).toList(), names);
        return new TopicsImage(newById, newByName, newTotals, withDeletedIds(newDeletedIds), views, provenance);
    }

    /// A copy with other views and another provenance.
    TopicsImage with(ViewsImage newViews, Provenance newProvenance) {
        return new TopicsImage(byId, byName, totals, deletedIds, newViews, newProvenance);
    }

    /// See [ClusterImage#sharing].
    TopicsImage sharing(TopicsImage other) {
        return new TopicsImage(
                byId.sharing(other.byId), byName.sharing(other.byName), totals, deletedIds, views, provenance);
    }

    BucketMap<Uuid, Topic> byId() {
        return byId;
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
