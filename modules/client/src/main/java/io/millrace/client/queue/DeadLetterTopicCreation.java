package io.millrace.client.queue;

import io.millrace.client.RequestSender;
import io.millrace.config.DeadLetterSettings;
import io.millrace.config.TopicSettings;
import java.io.IOException;
import java.time.Duration;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;

/// Creates the dead-letter topic of a new queue, unless that is better left to the cluster.
///
/// With access control, a topic that a user creates needs ACLs of its own, and a tenant may not create it at all.
/// If the cluster creates it, with the first dead letter, the rights for the queue are enough.
record DeadLetterTopicCreation(RequestSender kafka, QueueParts parts, NewQueue wanted) {

    /// Long enough for somebody who is on holiday.
    private static final long RETENTION_MS = Duration.ofDays(30).toMillis();

    /// A dead letter is larger than its record, by the headers that tell where it is from.
    private static final int MAX_HEADER_BYTES = 64 << 10;

    /// Returns a warning for the user.
    Optional<String> run() throws IOException, InterruptedException {
        var name = parts.deadLetterTopic().orElse(null);
        if (name == null) return Optional.of("the settings of group %s turn dead letters off".formatted(parts.name()));
        var retention = wanted.settings().deadLetterConfig();
        if (QueueTopic.find(kafka, name).exists()) {
            var present = ResourceConfig.ofTopic(kafka, name);
            if (present.differences(retention).isEmpty()) return Optional.empty();
            return Optional.of(
                    "%s exists with another retention; change it with: millrace queue alter %s --keep-dead TIME"
                            .formatted(name, parts.name()));
        }
        var requests = new QueueRequests(kafka);
        boolean isAutomatic = !"false".equals(ResourceConfig.ofAnyNode(kafka).text(DeadLetterSettings.AUTO_CREATE));
        if (isAutomatic && requests.hasAccessControl())
            return Optional.of(
                    ("the cluster creates %s with the first dead letter, so that the rights for the queue apply to it."
                                    + " It gets the cluster's default retention; change that then with: millrace queue alter %s --keep-dead TIME")
                            .formatted(name, parts.name()));
        int replicas = Objects.requireNonNullElse(wanted.replicas(), QueueRequests.DEFAULT);
        requests.createTopic(QueueRequests.newTopic(name, 1, replicas, config(retention)), false);
        return Optional.empty();
    }

    private Map<String, String> config(Map<String, String> retention) throws IOException, InterruptedException {
        var config = new TreeMap<>(retention);
        config.putIfAbsent(TopicSettings.RETENTION.name(), Long.toString(RETENTION_MS));
        config.put(TopicSettings.CLEANUP_POLICY.name(), "delete");
        config.put(TopicSettings.DEAD_LETTER_QUEUE.name(), "true");
        var source = ResourceConfig.ofTopic(kafka, wanted.topicName()).source();
        var maxBytes = ResourceConfig.ofTopic(kafka, source).number(TopicSettings.MAX_MESSAGE_BYTES);
        if (maxBytes != null)
            config.put(
                    TopicSettings.MAX_MESSAGE_BYTES.name(),
                    Long.toString(Math.min(Integer.MAX_VALUE, maxBytes + MAX_HEADER_BYTES)));
        return config;
    }
}
