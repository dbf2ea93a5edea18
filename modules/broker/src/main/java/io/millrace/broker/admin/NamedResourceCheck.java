package io.millrace.broker.admin;

import io.millrace.config.DeadLetterSettings;
import io.millrace.config.GroupSettings;
import io.millrace.config.TopicSettings;
import io.millrace.metadata.command.ConfigCommand.ConfigEntry;
import io.millrace.metadata.image.ConfigResource;
import io.millrace.model.access.Operation;
import io.millrace.model.access.ResourceType;
import io.millrace.request.EffectiveConfig;
import io.millrace.request.RequestContext;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.apache.kafka.common.protocol.Errors;

/// Checks that a client has a right for the resources that its new settings name: the broker will use them on its
/// behalf. Names that a setting has already are not checked again.
final class NamedResourceCheck {

    /// The error for a client that lacks a right.
    record Refusal(Errors code, String message) {}

    private final EffectiveConfig configs;

    NamedResourceCheck(EffectiveConfig configs) {
        this.configs = configs;
    }

    /// Empty if the client has all rights.
    ///
    /// @param settings the values that the request sets or appends
    Optional<Refusal> check(RequestContext context, ConfigResource resource, List<ConfigEntry> settings) {
        var before = context.image().config(resource);
        return settings.stream()
                .flatMap(setting -> check(context, resource, setting, before.getOrDefault(setting.name(), "")).stream())
                .findFirst();
    }

    private Optional<Refusal> check(
            RequestContext context, ConfigResource resource, ConfigEntry setting, String before) {
        var value = setting.value();
        if (value == null) return Optional.empty();
        var kind = resource.kind();
        if (kind == ConfigResource.Kind.TOPIC && setting.name().equals(TopicSettings.RETENTION_CONSUMERS.name()))
            return checkConsumers(context, value, before);
        if (kind == ConfigResource.Kind.GROUP && setting.name().equals(DeadLetterSettings.TOPIC.name()))
            return checkDeadLetterTopic(context, resource.name(), value.strip(), before.strip());
        if (kind == ConfigResource.Kind.GROUP && setting.name().equals(GroupSettings.QUEUE_TOPICS.name()))
            return checkQueueTopics(context, value, before);
        return Optional.empty();
    }

    /// A queue keeps the records of these topics, and may get them as dead letters.
    private static Optional<Refusal> checkQueueTopics(RequestContext context, String value, String before) {
        var known = items(before).toList();
        return items(value)
                .filter(topic -> !known.contains(topic) && !context.access().allowsForTopic(Operation.READ, topic))
                .findFirst()
                .map(topic -> new Refusal(
                        Errors.TOPIC_AUTHORIZATION_FAILED,
                        context.missingRight(Operation.READ, ResourceType.TOPIC, topic)
                                .message()));
    }

    /// What is deleted shows how far a group is.
    private static Optional<Refusal> checkConsumers(RequestContext context, String value, String before) {
        var known = items(before).toList();
        return items(value)
                .filter(group -> !group.equals(TopicSettings.ALL_CONSUMERS) && !known.contains(group))
                .filter(group -> !context.access().allowsForGroup(Operation.DESCRIBE, group))
                .findFirst()
                .map(group -> new Refusal(
                        Errors.GROUP_AUTHORIZATION_FAILED,
                        context.missingRight(Operation.DESCRIBE, ResourceType.GROUP, group)
                                .message()));
    }

    private static Stream<String> items(String list) {
        return Arrays.stream(list.split(",", -1)).map(String::trim).filter(item -> !item.isEmpty());
    }

    /// The default topic of a group belongs to those who may change the settings of that group. So a tenant can
    /// choose any name that has its own prefix after `dlq.`.
    private Optional<Refusal> checkDeadLetterTopic(RequestContext context, String group, String topic, String before) {
        var access = context.access();
        if (topic.isEmpty() || topic.equals(before) || access.allowsForTopic(Operation.WRITE, topic))
            return Optional.empty();
        var server = configs.serverValues(context.image());
        boolean isOwn = topic.equals(DeadLetterSettings.defaultTopic(group, server))
                || DeadLetterSettings.defaultGroup(topic, server)
                        .filter(owner -> access.allowsForGroup(Operation.ALTER_CONFIGS, owner))
                        .isPresent();
        if (isOwn) return Optional.empty();
        var right = context.missingRight(Operation.WRITE, ResourceType.TOPIC, topic);
        return Optional.of(new Refusal(Errors.TOPIC_AUTHORIZATION_FAILED, right.message()));
    }
}
