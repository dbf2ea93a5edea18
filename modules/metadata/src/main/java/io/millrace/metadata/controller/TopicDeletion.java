package io.millrace.metadata.controller;

import io.millrace.metadata.command.ControllerResponse.DeletedTopic;
import io.millrace.metadata.command.ControllerResponse.TopicsDeleted;
import io.millrace.metadata.command.TopicCommand.DeleteTopics;
import io.millrace.metadata.command.TopicCommand.TopicRef;
import io.millrace.metadata.image.ClusterImage;
import io.millrace.metadata.image.MetadataRecord;
import io.millrace.metadata.image.MetadataRecord.TopicDeleted;
import io.millrace.metadata.image.MetadataRecord.ViewDeleted;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.protocol.Errors;

/// Decides the deletion of topics and views by name or id, with Kafka's error codes and messages.
final class TopicDeletion {

    private TopicDeletion() {}

    static ControllerResult delete(ClusterImage image, DeleteTopics command) {
        var records = new ArrayList<MetadataRecord>();
        var results = new ArrayList<DeletedTopic>();
        var duplicates = DuplicateItems.find(command.topics());
        var deleted = new HashSet<Uuid>();
        for (var ref : command.topics()) {
            if (duplicates.contains(ref)) continue;
            var result = delete(image, ref, deleted);
            if (result.code() == Errors.NONE) {
                deleted.add(result.id());
                var view = image.view(result.id());
                if (view.isEmpty()) records.add(new TopicDeleted(result.id()));
                // the deletion of its source has deleted the view already
                else if (!deleted.contains(view.get().source())) records.add(new ViewDeleted(result.id()));
            }
            results.add(result);
        }
        for (var ref : duplicates) {
            results.add(
                    switch (ref) {
                        case TopicRef.ByName(var name) ->
                            new DeletedTopic(name, Uuid.ZERO_UUID, Errors.INVALID_REQUEST, "Duplicate topic name.");
                        case TopicRef.ById(var id) ->
                            new DeletedTopic(null, id, Errors.INVALID_REQUEST, "Duplicate topic id.");
                    });
        }
        return new ControllerResult(records, new TopicsDeleted(List.copyOf(results)));
    }

    private static DeletedTopic delete(ClusterImage image, TopicRef ref, Set<Uuid> deleted) {
        var topic = switch (ref) {
            case TopicRef.ByName(var name) -> image.readableTopic(name).orElse(null);
            case TopicRef.ById(var id) -> image.readableTopic(id).orElse(null);
        };
        if (topic != null && deleted.contains(topic.id()))
            return new DeletedTopic(
                    topic.name(),
                    topic.id(),
                    Errors.INVALID_REQUEST,
                    "The provided topic name maps to an ID that was already supplied.");
        if (topic != null) return new DeletedTopic(topic.name(), topic.id(), Errors.NONE, null);
        return switch (ref) {
            case TopicRef.ByName(var name) ->
                new DeletedTopic(
                        name,
                        Uuid.ZERO_UUID,
                        Errors.UNKNOWN_TOPIC_OR_PARTITION,
                        Errors.UNKNOWN_TOPIC_OR_PARTITION.message());
            case TopicRef.ById(var id)
            when id.equals(Uuid.ZERO_UUID) ->
                new DeletedTopic(null, id, Errors.INVALID_REQUEST, "Neither topic name nor id were specified.");
            case TopicRef.ById(var id) ->
                new DeletedTopic(null, id, Errors.UNKNOWN_TOPIC_ID, Errors.UNKNOWN_TOPIC_ID.message());
        };
    }
}
