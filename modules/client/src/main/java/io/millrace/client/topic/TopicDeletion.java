package io.millrace.client.topic;

import io.millrace.client.plan.Plan;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Stream;

/// Deletes topics. Their views go with them.
///
/// @param views the other views of the topics, by name
public record TopicDeletion(List<String> topics, SortedMap<String, ViewDefinition> views) {

    public static TopicDeletion of(List<String> topics, SortedMap<String, ViewDefinition> allViews) {
        var views = new TreeMap<>(allViews);
        views.entrySet()
                .removeIf(view -> topics.contains(view.getKey())
                        || !topics.contains(view.getValue().source()));
        return new TopicDeletion(topics, views);
    }

    public Plan plan() {
        var warnings = views.keySet().stream()
                .map("view %s is deleted with its source"::formatted)
                .toList();
        return new Plan(List.of(step()), warnings);
    }

    /// The only step of the plan.
    public DeleteTopics step() {
        return new DeleteTopics(topics);
    }

    public Map<String, List<String>> toJson() {
        return Map.of(
                "deleted",
                Stream.concat(topics.stream(), views.keySet().stream()).toList());
    }
}
