package io.millrace.queue.retention;

import io.millrace.config.DeadLetterSettings;
import io.millrace.config.TopicPolicy;
import io.millrace.config.TopicSettings;
import io.millrace.metadata.image.ClusterImage;
import io.millrace.metadata.image.ConfigResource;
import io.millrace.metadata.image.DeadLetterSource;
import io.millrace.metadata.image.Topic;
import io.millrace.model.Promise;
import io.millrace.model.access.Operation;
import io.millrace.request.EffectiveConfig;
import io.millrace.request.RequestContext;
import io.millrace.wire.operation.Reply;
import io.millrace.wire.operation.TopicUseOperation;
import io.millrace.wire.operation.TopicUseOperation.TopicUse;
import java.util.Optional;
import java.util.stream.Stream;

/// Answers a [TopicUseOperation] about a topic that the user may describe, or about the dead-letter topic of the
/// group. The answer names no other group.
public record TopicUseHandler(EffectiveConfig configs) {

    public Promise<Reply<TopicUse>> answer(RequestContext context, TopicUseOperation.Question question) {
        var image = context.image();
        boolean mayKnow = context.access().allowsForTopic(Operation.DESCRIBE, question.topic())
                || sendsTo(image, question.group(), question.topic());
        return Promise.completed(mayKnow ? Reply.of(useOf(image, question.group(), question.topic())) : Reply.none());
    }

    private TopicUse useOf(ClusterImage image, String group, String name) {
        var topic = image.readableTopic(name)
                .flatMap(read -> image.topic(image.sourceId(read.id())))
                .orElse(null);
        if (topic == null) return TopicUse.MISSING;
        var settings = configs.topicValues(image, topic.name());
        var consumers = TopicPolicy.of(settings).consumers();
        boolean isAwaited = consumers.contains(group);
        return new TopicUse(
                isAwaited,
                !isAwaited && !consumers.isEmpty() && !consumers.contains(TopicSettings.ALL_CONSUMERS),
                deadLetterGroups(image, topic).anyMatch(other -> !other.equals(group)),
                settings.get(TopicSettings.RETENTION).toMillis());
    }

    /// The groups that have sent dead letters to a topic, or have chosen it for them.
    private static Stream<String> deadLetterGroups(ClusterImage image, Topic topic) {
        var past = image.provenance().deadLetterSources(topic.id()).all().stream()
                .map(DeadLetterSource::group)
                .filter(group -> !group.isEmpty());
        var future = image.configuredResources().stream()
                .filter(resource -> image.config(resource)
                        .getOrDefault(DeadLetterSettings.TOPIC.name(), "")
                        .strip()
                        .equals(topic.name()))
                .map(ConfigResource::name);
        return Stream.concat(past, future);
    }

    private boolean sendsTo(ClusterImage image, String group, String topic) {
        var chosen = image.config(ConfigResource.group(group)).get(DeadLetterSettings.TOPIC.name());
        return DeadLetterSettings.topicOf(group, chosen, configs.serverValues(image))
                .equals(Optional.of(topic));
    }
}
