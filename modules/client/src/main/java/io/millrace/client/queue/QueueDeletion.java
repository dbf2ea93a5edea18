package io.millrace.client.queue;

import io.millrace.client.ClientException;
import io.millrace.client.CoordinatorRequests;
import io.millrace.client.Failure;
import io.millrace.client.RequestSender;
import io.millrace.config.DeadLetterSettings;
import io.millrace.config.GroupSettings;
import io.millrace.config.TopicSettings;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.apache.kafka.common.protocol.Errors;
import org.jspecify.annotations.Nullable;

/// Deletes a queue: its group with the settings, and the topics that it has for itself.
///
/// Other topics stay, but no longer keep records for the queue. A repeated deletion removes what an interrupted
/// deletion or creation has left of a queue with a topic of its own.
public final class QueueDeletion {

    private final RequestSender kafka;
    private final QueueParts parts;
    private final List<String> deletedTopics = new ArrayList<>();
    private final Map<String, ResourceConfig> keptTopics = new TreeMap<>();

    private QueueDeletion(RequestSender kafka, QueueParts parts) {
        this.kafka = kafka;
        this.parts = parts;
    }

    /// Finds out what would be deleted.
    ///
    /// @throws ClientException if there is no such queue, or it has workers
    public static QueueDeletion prepare(RequestSender kafka, String name) throws IOException, InterruptedException {
        var parts = QueueParts.find(kafka, name);
        boolean hasOwnTopic = parts.ownsAlone(ResourceConfig.ofTopic(kafka, name));
        // `retention.consumers` also names consumer groups
        if (parts.group() == null
                && !(hasOwnTopic && parts.config().ownNames().contains(GroupSettings.SHARE_ISOLATION.name())))
            throw new ClientException(new Failure.NoSuchQueue(name));
        if (!parts.workers().isEmpty()) throw parts.hasWorkers("deleted");
        var deletion = new QueueDeletion(kafka, parts);
        deletion.findTopics(hasOwnTopic);
        return deletion;
    }

    /// A dead-letter topic that somebody has chosen may serve other groups, too. The own topic is the last, since it
    /// shows that something is left to delete.
    private void findTopics(boolean hasOwnTopic) throws IOException, InterruptedException {
        var deadLetters = parts.deadLetterTopic().orElse(null);
        if (deadLetters != null && QueueTopic.find(kafka, deadLetters).exists()) {
            boolean isChosen =
                    !parts.config().isKnown() || parts.config().ownNames().contains(DeadLetterSettings.TOPIC.name());
            if (isChosen) keep(deadLetters);
            else deletedTopics.add(deadLetters);
        }
        for (var topic : parts.topics())
            keep(ResourceConfig.ofTopic(kafka, topic).source());
        if (hasOwnTopic) deletedTopics.add(parts.name());
        deletedTopics.forEach(keptTopics::remove);
    }

    private void keep(String topic) throws IOException, InterruptedException {
        keptTopics.put(topic, ResourceConfig.ofTopic(kafka, topic));
    }

    /// The topics that are deleted, with their records and views.
    public List<String> deletedTopics() {
        return List.copyOf(deletedTopics);
    }

    /// The topics of the queue that stay.
    public List<String> keptTopics() {
        return List.copyOf(keptTopics.keySet());
    }

    /// The group is the first: the cluster refuses that if a worker has joined meanwhile.
    public void run() throws IOException, InterruptedException {
        for (var topic : keptTopics.values()) topic.validate(kafka, withoutQueue(topic));
        var requests = new QueueRequests(kafka);
        if (parts.group() != null) {
            var code = new CoordinatorRequests(parts.name()).deleteGroup(kafka);
            if (code == Errors.NON_EMPTY_GROUP) throw parts.hasWorkers("deleted");
            QueueRequests.check(code.code(), null, "group " + parts.name());
        }
        for (var topic : keptTopics.values()) topic.alter(kafka, withoutQueue(topic));
        for (var topic : deletedTopics) requests.deleteTopic(topic);
        var defaults = new TreeMap<String, @Nullable String>();
        for (var setting : parts.config().ownNames()) defaults.put(setting, null);
        parts.config().alter(kafka, defaults);
    }

    private Map<String, String> withoutQueue(ResourceConfig topic) {
        var consumers = new ArrayList<>(topic.consumers());
        return consumers.remove(parts.name())
                ? Map.of(TopicSettings.RETENTION_CONSUMERS.name(), String.join(",", consumers))
                : Map.of();
    }
}
