package io.millrace.metadata.image;

import io.millrace.config.ConfigValues;
import io.millrace.config.GroupSettings;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.apache.kafka.common.Uuid;

/// Which queues read which topics, by the settings of their groups. Immutable.
public final class Queues {

    /// A queue that reads a topic.
    ///
    /// @param topicId that of the topic, or of the view through which the queue reads it
    public record Reader(String group, Uuid topicId) {}

    private final List<String> recorded;
    private final Map<Uuid, List<Reader>> bySource = new HashMap<>();

    Queues(ClusterImage image) {
        this.recorded = image.configuredResources().stream()
                .filter(resource -> resource.kind() == ConfigResource.Kind.GROUP)
                .filter(group -> image.config(group).keySet().stream().anyMatch(GroupSettings::isOfOneCluster))
                .map(ConfigResource::name)
                .sorted()
                .toList();
        for (var group : recorded)
            for (var name : topicsOf(image, group))
                image.readableTopic(name)
                        .ifPresent(topic -> bySource.computeIfAbsent(image.sourceId(topic.id()), _ -> new ArrayList<>())
                                .add(new Reader(group, topic.id())));
        bySource.replaceAll((_, readers) -> List.copyOf(readers));
    }

    /// The topics and views that are recorded for a group. They need not exist.
    public static List<String> topicsOf(ClusterImage image, String group) {
        return ConfigValues.of(image.config(ConfigResource.group(group))).get(GroupSettings.QUEUE_TOPICS);
    }

    /// The queues that read a topic or its views, by name.
    public List<Reader> readersOf(Uuid topicId) {
        return bySource.getOrDefault(topicId, List.of());
    }

    /// Whether a queue reads any topic.
    public boolean hasReaders() {
        return !bySource.isEmpty();
    }

    /// The groups for which topics or offsets are recorded, by name. They need not exist.
    public List<String> recorded() {
        return recorded;
    }
}
