package io.millrace.queue.sharestate;

import io.millrace.config.TopicSettings;
import io.millrace.metadata.controller.ConfigCommand.ConfigEntry;
import io.millrace.model.Promise;
import io.millrace.model.access.Operation;
import io.millrace.request.ApiHandler;
import io.millrace.request.RequestContext;
import io.millrace.wire.DeadLetterTopicField;
import java.util.List;
import org.apache.kafka.common.message.AlterShareGroupOffsetsRequestData;
import org.apache.kafka.common.message.AlterShareGroupOffsetsResponseData;
import org.apache.kafka.common.protocol.Errors;

/// Answers an AlterShareGroupOffsets with a [DeadLetterTopicField]. A dead-letter topic that exists keeps its
/// retention.
///
/// @param others handles all other requests
public record DeadLetterTopicHandler(
        ApiHandler<AlterShareGroupOffsetsRequestData, AlterShareGroupOffsetsResponseData> others,
        DeadLetterTopics topics)
        implements ApiHandler<AlterShareGroupOffsetsRequestData, AlterShareGroupOffsetsResponseData> {

    @Override
    public Promise<AlterShareGroupOffsetsResponseData> handle(
            RequestContext context, AlterShareGroupOffsetsRequestData request) {
        var retentionMs = DeadLetterTopicField.retentionMs(request).orElse(null);
        if (retentionMs == null) return others.handle(context, request);
        if (request.groupId().isEmpty()) return Promise.completed(response(context, Errors.INVALID_GROUP_ID));
        var name = request.topics().stream()
                .map(topic -> topic.topicName())
                .filter(topic -> context.access().allowsForTopic(Operation.READ, topic))
                .findFirst();
        if (name.isEmpty()) return Promise.completed(response(context, Errors.TOPIC_AUTHORIZATION_FAILED));
        var consumed = context.image().shareableTopic(name.get());
        if (consumed.isEmpty()) return Promise.completed(response(context, Errors.UNKNOWN_TOPIC_OR_PARTITION));
        var retention = new ConfigEntry(TopicSettings.RETENTION.name(), retentionMs.toString());
        // a mere reader gets the topic that its first rejection would create
        boolean mayChoose = context.access().allowsForGroup(Operation.ALTER_CONFIGS, request.groupId());
        return topics.find(
                        context.shard(), request.groupId(), consumed.get(), mayChoose ? List.of(retention) : List.of())
                .map(target -> target instanceof DeadLetterTopics.Target.Refused(var code, var reason)
                        ? response(context, code).setErrorMessage(reason)
                        : response(context, Errors.NONE));
    }

    private static AlterShareGroupOffsetsResponseData response(RequestContext context, Errors code) {
        return new AlterShareGroupOffsetsResponseData()
                .setErrorCode(context.countError(code).code());
    }
}
