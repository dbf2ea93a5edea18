package io.millrace.client.topic;

import io.millrace.client.ClientException;
import io.millrace.client.Failure;
import io.millrace.client.FieldNames;
import io.millrace.client.RequestSender;
import io.millrace.client.plan.Plan;
import io.millrace.client.plan.Step;
import io.millrace.client.storage.StorageRequests;
import io.millrace.metadata.image.TopicNameRules;
import java.io.IOException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Deletes topics. Their views go with them.
///
/// @param views  the other views of the topics, by name
/// @param erased the names whose deleted topics are then erased from the object store
/// @param notErased the names that were to be erased, in a cluster without an object store
public record TopicDeletion(
        DeleteTopics step, SortedMap<String, ViewDefinition> views, List<String> erased, List<String> notErased) {

    /// @throws ClientException if a topic cannot be erased
    public static TopicDeletion of(RequestSender kafka, DeleteTopics step, List<String> erased)
            throws IOException, InterruptedException {
        var allViews = ViewDefinition.all(kafka);
        for (var name : erased) {
            var view = allViews.get(name);
            if (view != null && !erased.contains(view.source()))
                throw conflict(
                        "%s is a view, and cannot be erased: its records are in %s".formatted(name, view.source()),
                        "delete the view without erasing it, or erase its source");
            if (name.equals(TopicNameRules.SCHEMAS))
                throw conflict(
                        name + " cannot be erased: the backups keep its schemas until the history ends",
                        "delete the schemas that you do not need: millrace schema delete");
        }
        var views = new TreeMap<>(allViews);
        views.entrySet()
                .removeIf(view -> step.ids().containsKey(view.getKey())
                        || !step.ids().containsKey(view.getValue().source()));
        var topics = erased.stream().filter(name -> !allViews.containsKey(name)).toList();
        return !topics.isEmpty() && new StorageRequests(kafka).lacksStore(topics.getFirst())
                ? new TopicDeletion(step, views, List.of(), topics)
                : new TopicDeletion(step, views, topics, List.of());
    }

    /// Only erases the deleted topics that had these names. A topic that has such a name now stays.
    ///
    /// @param ifExists whether to leave out a name of which the store keeps no topic, instead of refusing it
    public static TopicDeletion ofDeleted(RequestSender kafka, List<String> names, boolean ifExists)
            throws IOException, InterruptedException {
        var erased = new ArrayList<String>();
        for (var name : new LinkedHashSet<>(names)) {
            if (EraseTopics.wasDeleted(kafka, name)) erased.add(name);
            else if (!ifExists)
                throw conflict(notInStore(name), "check the name, and the store: millrace storage status");
        }
        return new TopicDeletion(DeleteTopics.of(List.of()), new TreeMap<>(), erased, List.of());
    }

    private static String notInStore(String name) {
        return "nothing of %s was erased: the cluster knows no deleted topic of that name in an object store"
                .formatted(name);
    }

    private static ClientException conflict(String detail, String advice) {
        return new ClientException(new Failure.Conflict(detail, advice));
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
    public Result run(RequestSender kafka, boolean acceptsNoUndo) throws IOException, InterruptedException {
        var deleted =
                Stream.concat(step.topics().stream(), views.keySet().stream()).toList();
        var warnings = new ArrayList<String>();
        for (var name : notErased) warnings.add(notInStore(name));
        if (erased.isEmpty() && !deleted.isEmpty()) {
            var keptUntil = (acceptsNoUndo ? step : step.ifUndoable()).run(kafka, warnings::add);
            return new Result(deleted, keptUntil, List.of(), warnings);
        }
        if (!deleted.isEmpty()) step.run(kafka);
        var found = erase(kafka);
        for (var name : erased) if (!found.contains(name)) warnings.add(notInStore(name));
        return new Result(deleted, new TreeMap<>(), found, warnings);
    }

    /// After a failure the user must not repeat the deletion: a client may have created the topic again.
    private List<String> erase(RequestSender kafka) throws IOException, InterruptedException {
        try {
            return new EraseTopics(erased).erase(kafka);
        } catch (IOException e) {
            if (step.ids().isEmpty()) throw e;
            throw conflict(
                    "the deletion is done, but not the erasure: " + e.getMessage(),
                    "finish it with --erase-only, or erase_only=true, which leaves a new topic of that name alone");
        }
    }

    /// What a deletion has done.
    ///
    /// @param deleted   the topics and their views
    /// @param keptUntil until when the object store keeps the records, for the topics that were saved whole
    /// @param erased    the names of which the store has no deleted topic any more
    public record Result(
            List<String> deleted, SortedMap<String, Instant> keptUntil, List<String> erased, List<String> warnings) {

        public Map<String, @Nullable Object> toJson(FieldNames names) {
            var kept = keptUntil.entrySet().stream()
                    .map(each -> names.object()
                            .put("topic", each.getKey())
                            .put("until_ms", each.getValue().toEpochMilli())
                            .values())
                    .toList();
            return names.object()
                    .put("deleted", deleted)
                    .put("kept_in_store", kept)
                    .put("erased", erased)
                    .put("warnings", warnings)
                    .values();
        }
    }
}
