package io.millrace.metadata.image;

import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeSet;
import java.util.stream.Stream;

/// The difference between two images, so that listeners process only what changed.
///
/// A topic that was deleted and created again under the same name is in both lists: deleted with its old id,
/// created with its new one.
///
/// @param created      new topics
/// @param changed      topics with new or changed partitions or splits
/// @param deleted      deleted topics, in their last state
/// @param createdViews new views
/// @param deletedViews deleted views, also those that were deleted with their source
/// @param configs      resources whose settings changed, except deleted topics
/// @param nodesChanged whether any node was added, removed or changed
/// @param levelChanged whether the feature level of the cluster was raised
public record ImageDelta(
        List<Topic> created,
        List<ChangedTopic> changed,
        List<Topic> deleted,
        List<TopicView> createdViews,
        List<TopicView> deletedViews,
        Collection<ConfigResource> configs,
        boolean nodesChanged,
        boolean levelChanged) {

    /// @param partitions numbers of the new or changed partitions, in ascending order
    public record ChangedTopic(Topic before, Topic now, List<Integer> partitions) {}

    /// Whether nothing in this delta has changed. Users, ACLs, quotas, links and remote logs are not part of it.
    public boolean isEmpty() {
        return !nodesChanged
                && !levelChanged
                && Stream.of(created, changed, deleted, createdViews, deletedViews, configs)
                        .allMatch(Collection::isEmpty);
    }

    /// Compares only the topics and settings that the images do not share.
    static ImageDelta between(ClusterImage earlier, ClusterImage later) {
        var created = new ArrayList<Topic>();
        var changed = new ArrayList<ChangedTopic>();
        var deleted = new ArrayList<Topic>();
        var earlierTopics = earlier.topicsImage().byId();
        var laterTopics = later.topicsImage().byId();
        laterTopics.forEachNotIn(earlierTopics, (id, now) -> {
            var before = earlierTopics.get(id);
            if (before == null) created.add(now);
            else addChange(before, now, changed);
        });
        earlierTopics.forEachNotIn(laterTopics, (id, before) -> {
            if (!laterTopics.containsKey(id)) deleted.add(before);
        });
        return new ImageDelta(
                List.copyOf(created),
                List.copyOf(changed),
                List.copyOf(deleted),
                missingViews(later, earlier),
                missingViews(earlier, later),
                configs(earlier, later),
                !earlier.nodeMap().equals(later.nodeMap()),
                earlier.level() != later.level());
    }

    /// The views of `image` that `other` does not have.
    private static List<TopicView> missingViews(ClusterImage image, ClusterImage other) {
        return image.topicsImage().views().missingIn(other.topicsImage().views());
    }

    private static void addChange(Topic before, Topic now, List<ChangedTopic> changed) {
        var partitions = new ArrayList<Integer>();
        for (int i = 0; i < now.partitions().size(); i++) {
            // unlike a call of equals, this does not load a shared state from memory
            if (i >= before.partitions().size()
                    || !Objects.equals(
                            before.partitions().get(i), now.partitions().get(i))) partitions.add(i);
        }
        if (!partitions.isEmpty() || !before.splits().equals(now.splits()))
            changed.add(new ChangedTopic(before, now, List.copyOf(partitions)));
    }

    static Collection<ConfigResource> configs(ClusterImage earlier, ClusterImage later) {
        var changed = new TreeSet<ConfigResource>();
        addDifferences(earlier.configMaps(), later.configMaps(), changed);
        addDifferences(later.configMaps(), earlier.configMaps(), changed);
        changed.removeIf(resource -> resource.kind() == ConfigResource.Kind.TOPIC
                && later.topic(resource.name()).isEmpty());
        return List.copyOf(changed);
    }

    /// Adds the resources in `configs` whose settings are different, or missing, in `otherConfigs`.
    private static void addDifferences(
            BucketMap<ConfigResource, Map<String, String>> configs,
            BucketMap<ConfigResource, Map<String, String>> otherConfigs,
            Collection<ConfigResource> changed) {
        configs.forEachNotIn(otherConfigs, (resource, settings) -> {
            if (!Objects.equals(settings, otherConfigs.get(resource))) changed.add(resource);
        });
    }
}
