package io.millrace.client.topic;

import io.millrace.client.FieldNames;
import io.millrace.client.RequestSender;
import io.millrace.client.plan.Plan;
import io.millrace.client.plan.Step;
import java.io.IOException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Deletes topics. Their views go with them.
///
/// @param views  the other views of the topics, by name
/// @param erased the names whose deleted topics are then erased from the object store
public record TopicDeletion(DeleteTopics step, SortedMap<String, ViewDefinition> views, List<String> erased) {

    /// @param allViews those of the cluster
    public static TopicDeletion of(DeleteTopics step, SortedMap<String, ViewDefinition> allViews, List<String> erased) {
        var views = new TreeMap<>(allViews);
        views.entrySet()
                .removeIf(view -> step.ids().containsKey(view.getKey())
                        || !step.ids().containsKey(view.getValue().source()));
        return new TopicDeletion(step, views, erased);
    }

    public Plan plan() {
        var steps = new ArrayList<Step>();
        if (!step.ids().isEmpty()) steps.add(step);
        if (!erased.isEmpty()) steps.add(new EraseTopics(erased));
        var warnings = views.keySet().stream()
                .map("view %s is deleted with its source"::formatted)
                .toList();
        return new Plan(steps, warnings);
    }

    /// Runs the [#plan], which has passed its check.
    ///
    /// @param acceptsNoUndo whether the user has accepted that the deletion may be permanent
    /// @return see [DeleteTopics#run(RequestSender, Consumer)]
    public SortedMap<String, Instant> run(RequestSender kafka, boolean acceptsNoUndo, Consumer<String> warnings)
            throws IOException, InterruptedException {
        if (erased.isEmpty()) return (acceptsNoUndo ? step : step.ifUndoable()).run(kafka, warnings);
        if (!step.ids().isEmpty()) step.run(kafka);
        new EraseTopics(erased).run(kafka);
        return new TreeMap<>();
    }

    /// @param keptUntil the result of [#run]
    public Map<String, @Nullable Object> toJson(FieldNames names, SortedMap<String, Instant> keptUntil) {
        var kept = keptUntil.entrySet().stream()
                .map(each -> names.object()
                        .put("topic", each.getKey())
                        .put("until_ms", each.getValue().toEpochMilli())
                        .values())
                .toList();
        return names.object()
                .put(
                        "deleted",
                        Stream.concat(step.topics().stream(), views.keySet().stream())
                                .toList())
                .put("kept_in_store", kept)
                .put("erased", erased)
                .values();
    }
}
