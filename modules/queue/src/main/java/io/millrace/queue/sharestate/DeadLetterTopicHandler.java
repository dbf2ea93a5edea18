package io.millrace.queue.sharestate;

import io.millrace.config.TopicSettings;
import io.millrace.metadata.command.ConfigCommand.ConfigEntry;
import io.millrace.model.Promise;
import io.millrace.model.access.Operation;
import io.millrace.request.RequestContext;
import io.millrace.wire.operation.DeadLetterTopicOperation;
import io.millrace.wire.operation.Done;
import io.millrace.wire.operation.Reply;
import java.util.List;
import org.apache.kafka.common.protocol.Errors;

/// Answers a [DeadLetterTopicOperation]. A dead-letter topic that exists keeps its retention.
public record DeadLetterTopicHandler(DeadLetterTopics topics) {

    public Promise<Reply<Done>> answer(RequestContext context, DeadLetterTopicOperation.Creation creation) {
        var group = creation.group();
        if (group.isEmpty()) return Promise.completed(Reply.refused(Errors.INVALID_GROUP_ID, ""));
        var consumed = context.image().shareableTopic(creation.consumed());
        if (consumed.isEmpty()) return Promise.completed(Reply.refused(Errors.UNKNOWN_TOPIC_OR_PARTITION, ""));

        var retention = new ConfigEntry(TopicSettings.RETENTION.name(), Long.toString(creation.retentionMs()));
        // a mere reader gets the topic that its first rejection would create
        boolean mayChoose = context.access().allowsForGroup(Operation.ALTER_CONFIGS, group);
        return topics.find(context.shard(), group, consumed.get(), mayChoose ? List.of(retention) : List.of())
                .map(target -> target instanceof DeadLetterTopics.Target.Refused(var code, var reason)
                        ? Reply.refused(code, reason)
                        : Reply.of(new Done()));
    }
}
