package io.millrace.client.queue;

import io.millrace.client.ClientException;
import io.millrace.client.CoordinatorRequests;
import io.millrace.client.Failure;
import io.millrace.client.RequestSender;
import io.millrace.client.group.GroupDescription;
import io.millrace.client.group.ShareGroupRequests;
import io.millrace.config.ConfigValues;
import io.millrace.config.DeadLetterSettings;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/// What a queue consists of.
///
/// @param group  the share group; null if there is none
/// @param begun  the partitions in which the group has an offset, by topic
/// @param config the settings of the group
record QueueParts(
        String name, @Nullable GroupDescription group, Map<String, Set<Integer>> begun, ResourceConfig config) {

    /// Also finds what is left of a queue without its group.
    static QueueParts find(RequestSender kafka, String name) throws IOException, InterruptedException {
        var requests = new ShareGroupRequests(kafka, new CoordinatorRequests(name));
        var group = requests.describe().orElse(null);
        var begun = new TreeMap<String, Set<Integer>>();
        if (group != null) requests.progress().forEach((topic, partitions) -> begun.put(topic, partitions.keySet()));
        return new QueueParts(name, group, begun, ResourceConfig.ofGroup(kafka, name));
    }

    /// @throws ClientException if there is no share group of that name
    static QueueParts require(RequestSender kafka, String name) throws IOException, InterruptedException {
        var parts = find(kafka, name);
        if (parts.group() == null) throw new ClientException(new Failure.NoSuchQueue(name));
        return parts;
    }

    List<GroupDescription.Member> workers() {
        return group == null ? List.of() : group.members();
    }

    /// The topics and views that the group reads, as far as the client may see them.
    List<String> topics() {
        var topics = new TreeSet<>(begun.keySet());
        for (var worker : workers()) topics.addAll(worker.partitions().keySet());
        return List.copyOf(topics);
    }

    /// Empty if the group has none. It need not exist. If the settings are not known, it is the usual name.
    Optional<String> deadLetterTopic() {
        return DeadLetterSettings.topicOf(name, config.text(DeadLetterSettings.TOPIC), ConfigValues.of(Map.of()));
    }

    /// Whether a topic is the queue's own: it has the name of the queue, and keeps its records for the queue.
    boolean owns(ResourceConfig topic) {
        return topic.name().equals(name) && topic.consumers().contains(name);
    }

    /// Whether it also keeps its records for no other group.
    boolean ownsAlone(ResourceConfig topic) {
        return owns(topic) && topic.consumers().size() == 1;
    }

    /// @param change what the workers prevent, such as `deleted`
    ClientException hasWorkers(String change) {
        return new ClientException(new Failure.Conflict(
                "queue %s cannot be %s while it has workers".formatted(name, change),
                "stop them first; a worker that uses HTTP counts for about 20 seconds after its last request"));
    }
}
