package io.millrace.client.topic;

import io.millrace.client.Call;
import io.millrace.client.ClientException;
import io.millrace.client.Failure;
import io.millrace.client.RequestSender;
import io.millrace.client.Subject;
import io.millrace.client.plan.BatchStep;
import io.millrace.client.plan.Effect;
import io.millrace.client.plan.Permission;
import io.millrace.client.plan.Step;
import io.millrace.model.access.Operation;
import io.millrace.model.access.ResourceType;
import io.millrace.wire.PrivateTag;
import java.io.IOException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Consumer;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.message.DeleteTopicsRequestData;
import org.apache.kafka.common.message.DeleteTopicsRequestData.DeleteTopicState;
import org.apache.kafka.common.message.DeleteTopicsResponseData.DeletableTopicResult;
import org.apache.kafka.common.message.MetadataResponseData.MetadataResponseTopic;
import org.apache.kafka.common.protocol.Errors;

/// Deletes topics with their records and views, with one request. A new topic of the same name stays.
///
/// @param ids         by name. A topic that the user may not describe has `Uuid.ZERO_UUID`, and is deleted by name
/// @param needsUpload see [Step#ifUndoable]
public record DeleteTopics(Map<String, Uuid> ids, boolean needsUpload) implements BatchStep {

    /// Deletes these topics or views.
    public static DeleteTopics of(List<MetadataResponseTopic> topics) {
        var ids = new LinkedHashMap<String, Uuid>();
        for (var topic : topics) ids.put(topic.name(), topic.topicId());
        return new DeleteTopics(ids, false);
    }

    /// Deletes the topics or views that have these names now.
    ///
    /// @throws ClientException if one does not exist
    public static DeleteTopics find(RequestSender kafka, List<String> names) throws IOException, InterruptedException {
        var topics = new ArrayList<MetadataResponseTopic>();
        for (var name : names) {
            var topic = TopicMetadata.find(kafka, name, false);
            if (topic.errorCode() != Errors.TOPIC_AUTHORIZATION_FAILED.code()
                    && topic.topicId().equals(Uuid.ZERO_UUID))
                ClientException.check(topic.errorCode(), null, Subject.topic(name));
            topics.add(topic);
        }
        return of(topics);
    }

    /// The permission to delete in the cluster holds for every topic.
    public static Permission permission(String topic) {
        return new Permission(Operation.DELETE, ResourceType.TOPIC, topic, true);
    }

    /// The names.
    public List<String> topics() {
        return List.copyOf(ids.keySet());
    }

    @Override
    public List<String> descriptions() {
        return BatchStep.lines("delete topic ", topics());
    }

    @Override
    public List<Permission> permissions() {
        return topics().stream().map(DeleteTopics::permission).toList();
    }

    @Override
    public List<Effect> effects() {
        return topics().stream().<Effect>map(Effect.TopicDeleted::new).toList();
    }

    @Override
    public DeleteTopics ifUndoable() {
        return new DeleteTopics(ids, true);
    }

    @Override
    public void run(RequestSender kafka) throws IOException, InterruptedException {
        run(kafka, _ -> {});
    }

    /// The same, with a warning for each topic that was deleted although its backup is incomplete.
    ///
    /// @return until when the object store keeps the records, for the topics that it keeps
    public SortedMap<String, Instant> run(RequestSender kafka, Consumer<String> warnings)
            throws IOException, InterruptedException {
        var left = new LinkedHashMap<>(ids);
        var names = new HashMap<Uuid, String>();
        ids.forEach((name, id) -> names.put(id, name));
        var keptUntil = new TreeMap<String, Instant>();
        var timeout = DeletionTimeout.of(kafka, topics(), kafka.timeout());
        // a quota may allow only a part of the request
        while (!left.isEmpty()) {
            var results = new LinkedHashMap<String, DeletableTopicResult>();
            for (var result : kafka.send(Call.of(request(left, kafka.timeoutMs())), timeout)
                    .responses())
                results.put(result.name() == null ? names.getOrDefault(result.topicId(), "") : result.name(), result);
            boolean hasProgress = false;
            for (var each : results.entrySet()) {
                if (each.getValue().errorCode() != Errors.NONE.code()) continue;
                hasProgress |= left.remove(each.getKey()) != null;
                PrivateTag.BACKUP_PROBLEM
                        .findText(each.getValue())
                        .map(problem -> "a restore of %s may be incomplete: %s".formatted(each.getKey(), problem))
                        .ifPresent(warnings);
                PrivateTag.KEPT_UNTIL
                        .find(each.getValue(), Long.BYTES)
                        .ifPresent(until -> keptUntil.put(each.getKey(), Instant.ofEpochMilli(until.getLong())));
            }
            for (var each : results.entrySet())
                if (!hasProgress || each.getValue().errorCode() != Errors.THROTTLING_QUOTA_EXCEEDED.code())
                    check(each.getKey(), each.getValue());
            if (!hasProgress) throw new IOException("the response to the deletion lacks " + left.keySet());
        }
        return keptUntil;
    }

    private DeleteTopicsRequestData request(Map<String, Uuid> topics, int timeoutMs) {
        var request = PrivateTag.BACKUP_PROBLEM.add(new DeleteTopicsRequestData().setTimeoutMs(timeoutMs));
        topics.forEach((name, id) -> request.topics()
                .add(new DeleteTopicState().setTopicId(id).setName(id.equals(Uuid.ZERO_UUID) ? name : null)));
        return needsUpload ? PrivateTag.IF_UNDOABLE.add(request) : request;
    }

    private static void check(String topic, DeletableTopicResult result) throws ClientException {
        if (PrivateTag.IF_UNDOABLE.isIn(result))
            throw new ClientException(
                    new Failure.NotUndoable(topic, "topic %s was not deleted".formatted(topic), result.errorMessage()));
        if (result.errorCode() == Errors.UNKNOWN_TOPIC_ID.code())
            throw new ClientException(new Failure.Conflict(
                    "topic %s has been deleted meanwhile; a new topic of that name was not touched".formatted(topic),
                    "if there is a new topic, and it is meant too, repeat the deletion"));
        ClientException.check(result.errorCode(), result.errorMessage(), Subject.topic(topic));
    }
}
