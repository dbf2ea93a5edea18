package io.millrace.client.queue;

import io.millrace.client.ClientException;
import io.millrace.client.Failure;
import io.millrace.client.RequestSender;
import io.millrace.client.config.ChangeSettings;
import io.millrace.client.group.DeleteGroup;
import io.millrace.client.plan.Plan;
import io.millrace.client.plan.Step;
import io.millrace.client.topic.DeleteTopics;
import io.millrace.config.DeadLetterSettings;
import io.millrace.config.GroupSettings;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/// Deletes a queue: the topics that it has for itself, and its group with the settings. Other topics stay, but no
/// longer keep records for the queue. Only its [progress][RememberProgress] in them is left.
///
/// The group is the last. Until then no finished record is delivered again, and a repeated deletion finds the rest.
///
/// @param deletedTopics are deleted with their records and views
/// @param keptTopics    the topics of the queue that stay
public record QueueDeletion(Plan plan, List<String> deletedTopics, List<String> keptTopics) {

    /// @throws ClientException if there is no such queue, or it has workers
    public static QueueDeletion prepare(RequestSender kafka, String name) throws IOException, InterruptedException {
        var parts = QueueParts.find(kafka, name);
        // an interrupted creation leaves settings without a group
        if (parts.group() == null
                && (!parts.isConfigured() || GroupListing.read(kafka).isOfOtherType(name)))
            throw new ClientException(new Failure.NoSuchQueue(name));
        if (!parts.workers().isEmpty()) throw QueueParts.hasWorkers(name, "deleted");
        parts.config().requireKnown(kafka);
        parts.requireVisibleTopics(kafka);
        var topics = new ArrayList<ResourceConfig>();
        for (var topic : parts.topics()) topics.add(parts.sourceOf(kafka, topic));
        var deleted = new ArrayList<String>();
        var deadLetters = DeadLetterTopic.find(kafka, parts);
        if (deadLetters.name() != null && !deadLetters.isMissing()) {
            topics.add(ResourceConfig.ofTopic(kafka, deadLetters.name()));
            if (isOnlyUser(kafka, parts, deadLetters)) deleted.add(deadLetters.name());
        }
        var own = parts.ownTopic(kafka);
        if (parts.ownsAlone(own) && parts.hasMade(own)) deleted.add(name);
        var remaining = new ArrayList<String>();
        for (int i = 0; i < parts.topics().size(); i++)
            if (parts.isConfigured() && !deleted.contains(topics.get(i).name()))
                remaining.add(parts.topics().get(i));
        return of(parts, topics, DeleteTopics.find(kafka, deleted), RememberProgress.plan(kafka, name, remaining));
    }

    /// A dead-letter topic that somebody has chosen may serve other applications, too.
    private static boolean isOnlyUser(RequestSender kafka, QueueParts parts, DeadLetterTopic deadLetters)
            throws IOException, InterruptedException {
        var use = deadLetters.use();
        boolean isChosen = parts.config().ownNames().contains(DeadLetterSettings.TOPIC.name());
        if (isChosen || use == null || use.hasOtherDeadLetters() || use.isIgnored()) return false;
        return QueueParts.otherReaders(kafka, deadLetters.require(), parts.name())
                .filter(others -> !others.hasQueues())
                .isPresent();
    }

    private static QueueDeletion of(
            QueueParts parts, List<ResourceConfig> topics, DeleteTopics deletion, Plan remembering) {
        var deleted = deletion.topics();
        var name = parts.name();
        var steps = new ArrayList<Step>(List.of(new RequireNoWorkers(name)));
        steps.addAll(remembering.steps());
        var kept = new TreeSet<String>();
        for (var topic : topics)
            if (!deleted.contains(topic.name())
                    && kept.add(topic.name())
                    && topic.consumers().contains(name)) steps.add(new ChangeConsumers(topic.name(), name, false));
        if (!deleted.isEmpty()) steps.add(deletion);
        var defaults = new TreeMap<String, @Nullable String>();
        for (var setting : parts.config().ownNames()) defaults.put(setting, null);
        defaults.remove(GroupSettings.QUEUE_RESUME.name());
        if (!defaults.isEmpty()) steps.add(ChangeSettings.ofGroup(name, defaults));
        if (parts.group() != null) steps.add(new DeleteGroup(name));
        return new QueueDeletion(new Plan(steps, remembering.warnings()), deleted, List.copyOf(kept));
    }

    /// A worker may join while the user is asked for confirmation.
    private record RequireNoWorkers(String queue) implements Step {

        @Override
        public String description() {
            return "make sure that queue %s has no workers".formatted(queue);
        }

        @Override
        public void run(RequestSender kafka) throws IOException, InterruptedException {
            if (!QueueParts.find(kafka, queue).workers().isEmpty()) throw QueueParts.hasWorkers(queue, "deleted");
        }
    }
}
