package io.millrace.metadata.image;

import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeSet;

/// The difference between two images, so that listeners process only what changed.
///
/// A topic that was deleted and created again under the same name is in both lists: deleted with its old id,
/// created with its new one.
///
/// @param created      new topics
/// @param changed      topics with new or changed partitions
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

    /// Compares every topic if any changed; topics that both images share compare fast.
    static ImageDelta between(ClusterImage earlier, ClusterImage later) {
        var created = new ArrayList<Topic>();
        var changed = new ArrayList<ChangedTopic>();
        var deleted = new ArrayList<Topic>();
        if (earlier.topicsImage() != later.topicsImage()) {
            for (var now : later.topics()) {
                var before = earlier.topic(now.id()).orElse(null);
                if (before == null) created.add(now);
                else if (!before.equals(now)) addChange(before, now, changed);
            }
            for (var before : earlier.topics()) {
                if (later.topic(before.id()).isEmpty()) deleted.add(before);
            }
        }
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
        return image.views().stream()
                .filter(view -> other.view(view.id()).isEmpty())
                .toList();
    }

    private static void addChange(Topic before, Topic now, List<ChangedTopic> changed) {
        var partitions = new ArrayList<Integer>();
        for (int i = 0; i < now.partitions().size(); i++) {
            if (i >= before.partitions().size()
                    || !before.partitions().get(i).equals(now.partitions().get(i))) partitions.add(i);
        }
        if (!partitions.isEmpty()) changed.add(new ChangedTopic(before, now, List.copyOf(partitions)));
    }

    private static Collection<ConfigResource> configs(ClusterImage earlier, ClusterImage later) {
        var changed = new TreeSet<ConfigResource>();
        addDifferences(earlier.configMaps(), later.configMaps(), changed);
        addDifferences(later.configMaps(), earlier.configMaps(), changed);
        changed.removeIf(resource -> resource.kind() == ConfigResource.Kind.TOPIC
                && later.topic(resource.name()).isEmpty());
        return List.copyOf(changed);
    }

    /// Adds the resources in `configs` whose settings are different, or missing, in `otherConfigs`.
    private static void addDifferences(
            Map<ConfigResource, Map<String, String>> configs,
            Map<ConfigResource, Map<String, String>> otherConfigs,
            Collection<ConfigResource> changed) {
        configs.forEach((resource, settings) -> {
            if (!Objects.equals(settings, otherConfigs.get(resource))) changed.add(resource);
        });
    }
}
