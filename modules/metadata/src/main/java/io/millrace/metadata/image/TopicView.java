package io.millrace.metadata.image;

import io.millrace.config.ViewSettings;
import io.millrace.model.filter.HeaderFilter;
import java.util.Map;
import org.apache.kafka.common.Uuid;

/// A view: the records of a topic that match a filter, as a topic of their own that can only be read. It has no
/// logs, and no settings but its definition.
///
/// @param id     random, and different from that of every topic
/// @param source the id of the topic that has the records. It exists as long as the view
public record TopicView(String name, Uuid id, Uuid source, HeaderFilter filter) {

    /// The view as a topic, with the partitions of its source.
    Topic asTopic(ClusterImage image) {
        var shown = source(image);
        return new Topic(name, id, shown.partitions(), shown.splits());
    }

    /// The topic that has the records.
    public Topic source(ClusterImage image) {
        return image.topic(source).orElseThrow();
    }

    /// The definition as settings by name, as a client has given them to create the view.
    public Map<String, String> settings(ClusterImage image) {
        return Map.of(
                ViewSettings.SOURCE.name(), source(image).name(),
                ViewSettings.FILTER.name(), filter.text());
    }
}
