package io.millrace.client.queue;

import io.millrace.client.ClientException;
import io.millrace.client.Failure;
import io.millrace.client.RequestSender;
import io.millrace.client.config.ChangeSettings;
import io.millrace.client.plan.Plan;
import io.millrace.config.GroupSettings;
import java.io.IOException;
import java.util.Map;
import java.util.Objects;

/// Changes the settings of a queue.
public final class QueueChanges {

    private QueueChanges() {}

    /// Has no steps if nothing differs.
    public static Plan plan(RequestSender kafka, String name, QueueSettings wanted)
            throws IOException, InterruptedException {
        var parts = QueueParts.require(kafka, name);
        QueueLimits.check(kafka, parts.config(), wanted);
        var topic = wanted.topicConfig().isEmpty() ? ResourceConfig.NONE : ownTopic(kafka, parts);
        // the cluster checks a shorter delay against the order that the queue has now
        return changeGroup(parts.config(), wanted)
                .then(topic.change(wanted.topicConfig()))
                .then(wanted.deadRetentionMs() == null ? Plan.of() : keepDeadLetters(kafka, parts, wanted));
    }

    /// A group that only its workers have made gets its backoff as an own setting, and with that the limits of a queue.
    private static Plan changeGroup(ResourceConfig group, QueueSettings wanted) {
        var config = wanted.groupConfig(group);
        var plan = group.change(config);
        var backoff = group.text(GroupSettings.SHARE_BACKOFF);
        if (plan.steps().isEmpty() || backoff == null || group.ownNames().contains(GroupSettings.SHARE_BACKOFF.name()))
            return plan;
        config.putIfAbsent(GroupSettings.SHARE_BACKOFF.name(), backoff);
        return Plan.of(ChangeSettings.ofGroup(group.name(), config));
    }

    private static ResourceConfig ownTopic(RequestSender kafka, QueueParts parts)
            throws IOException, InterruptedException {
        var topic = parts.ownTopic(kafka);
        if (parts.owns(topic)) return topic;
        if (parts.topics().contains(parts.name()) && QueueSource.isSharedBy(kafka, parts)) return topic;
        throw new ClientException(new Failure.Conflict(
                "time to live and delay belong to a topic, and queue %s has none of its own".formatted(parts.name()),
                "change them for all groups of the topic with: millrace config set delivery.ttl.ms=MS --topic TOPIC"));
    }

    private static Plan keepDeadLetters(RequestSender kafka, QueueParts parts, QueueSettings wanted)
            throws IOException, InterruptedException {
        parts.config().requireKnown(kafka);
        var topic = DeadLetterTopic.find(kafka, parts);
        if (Objects.equals(topic.retentionMs(), wanted.deadRetentionMs())) return Plan.of();
        if (!topic.isMissing() || parts.topics().isEmpty())
            return Plan.of(ChangeSettings.ofTopic(topic.require(), wanted.deadLetterConfig()));
        var queue = new NewQueue(parts.name(), parts.topics().getFirst(), null, null, wanted);
        var source = QueueSource.find(kafka, parts, queue, Map.of());
        return topic.creation(queue, source.maxBytes(), DeadLetterTopic.isCreatedByCluster(kafka));
    }
}
