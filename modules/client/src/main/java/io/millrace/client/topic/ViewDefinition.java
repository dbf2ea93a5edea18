package io.millrace.client.topic;

import io.millrace.client.RequestSender;
import io.millrace.client.config.Setting;
import io.millrace.config.ViewSettings;
import io.millrace.model.filter.HeaderFilter;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// What a view shows.
///
/// @param source the topic that has the records
/// @param filter which of them the view shows
public record ViewDefinition(String source, String filter) {

    public ViewDefinition {
        filter = HeaderFilter.withPlainSpaces(filter);
    }

    /// All views, by name. Views whose settings the user may not see are left out.
    public static SortedMap<String, ViewDefinition> all(RequestSender kafka) throws IOException, InterruptedException {
        return among(kafka, TopicMetadata.names(kafka));
    }

    /// Null if the topic is not known to be a view.
    public static @Nullable ViewDefinition find(RequestSender kafka, String topic)
            throws IOException, InterruptedException {
        return among(kafka, List.of(topic)).get(topic);
    }

    /// Those of the topics that are known to be views.
    public static SortedMap<String, ViewDefinition> among(RequestSender kafka, List<String> topics)
            throws IOException, InterruptedException {
        var views = new TreeMap<String, ViewDefinition>();
        Setting.ofTopics(kafka, topics, List.of(ViewSettings.SOURCE.name(), ViewSettings.FILTER.name()))
                .forEach((topic, settings) -> in(settings).ifPresent(view -> views.put(topic, view)));
        return views;
    }

    /// Empty if these are not the settings of a view.
    public static Optional<ViewDefinition> in(List<Setting> settings) {
        var source = Setting.valueIn(settings, ViewSettings.SOURCE);
        return source.isEmpty()
                ? Optional.empty()
                : Optional.of(new ViewDefinition(source, Setting.valueIn(settings, ViewSettings.FILTER)));
    }

    /// The topic to create for this view.
    public TopicSpec named(String name) {
        var settings = new TreeMap<>(Map.of(ViewSettings.SOURCE.name(), source, ViewSettings.FILTER.name(), filter));
        return new TopicSpec(name, null, null, settings);
    }
}
