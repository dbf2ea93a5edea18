package io.millrace.queue.retention;

import io.millrace.config.DeadLetterSettings;
import io.millrace.config.TopicSettings;
import io.millrace.metadata.image.ClusterImage;
import io.millrace.metadata.image.ConfigResource;
import io.millrace.metadata.image.DeadLetterSource;
import io.millrace.metadata.image.Topic;
import io.millrace.model.Promise;
import io.millrace.model.access.Operation;
import io.millrace.request.ApiHandler;
import io.millrace.request.EffectiveConfig;
import io.millrace.request.RequestContext;
import io.millrace.wire.TopicUseField;
import io.millrace.wire.TopicUseField.TopicUse;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.apache.kafka.common.message.DescribeShareGroupOffsetsRequestData;
import org.apache.kafka.common.message.DescribeShareGroupOffsetsResponseData;
import org.apache.kafka.common.message.DescribeShareGroupOffsetsResponseData.DescribeShareGroupOffsetsResponseGroup;

/// Answers a DescribeShareGroupOffsets with a [TopicUseField]: about a topic that the user may describe, or about the
/// dead-letter topic of the group. The answer names no other group.
///
/// @param others handles all other requests
public record TopicUseHandler(
        ApiHandler<DescribeShareGroupOffsetsRequestData, DescribeShareGroupOffsetsResponseData> others,
        EffectiveConfig configs)
        implements ApiHandler<DescribeShareGroupOffsetsRequestData, DescribeShareGroupOffsetsResponseData> {

    @Override
    public Promise<DescribeShareGroupOffsetsResponseData> handle(
            RequestContext context, DescribeShareGroupOffsetsRequestData request) {
        var topic = TopicUseField.topicOf(request).orElse(null);
        if (topic == null || request.groups().size() != 1) return others.handle(context, request);
        var group = request.groups().getFirst().groupId();
        var answer = new DescribeShareGroupOffsetsResponseGroup().setGroupId(group);
        if (context.access().allowsForTopic(Operation.DESCRIBE, topic) || sendsTo(context.image(), group, topic))
            TopicUseField.write(useOf(context.image(), group, topic), answer);
        return Promise.completed(new DescribeShareGroupOffsetsResponseData().setGroups(List.of(answer)));
    }

    private TopicUse useOf(ClusterImage image, String group, String name) {
        var topic = image.readableTopic(name)
                .flatMap(read -> image.topic(image.sourceId(read.id())))
                .orElse(null);
        if (topic == null) return TopicUse.MISSING;
        var settings = configs.topicValues(image, topic.name());
        var consumers = settings.get(TopicSettings.RETENTION_CONSUMERS);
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
