package io.millrace.client.queue;

import io.millrace.client.ClientException;
import io.millrace.client.CoordinatorRequests;
import io.millrace.client.CoordinatorRequests.Committed;
import io.millrace.client.Failure;
import io.millrace.client.RequestSender;
import io.millrace.client.group.ShareGroupRequests;
import io.millrace.client.topic.DelayedRecordQueries;
import io.millrace.client.topic.OffsetLookup;
import java.io.IOException;
import java.util.TreeMap;
import org.apache.kafka.common.Uuid;
import org.jspecify.annotations.Nullable;

/// Changes the settings of a queue, and purges it.
public final class QueueChanges {

    /// What a purge has dropped.
    ///
    /// @param records those that were not finished; null if their number is not known
    /// @param delayed those that were not due
    public record Purged(@Nullable Long records, long delayed) {}

    private QueueChanges() {}

    /// Checks all changes, then makes them.
    public static void alter(RequestSender kafka, String name, QueueSettings wanted)
            throws IOException, InterruptedException {
        var parts = QueueParts.require(kafka, name);
        QueueLimits.check(kafka, parts.config(), wanted);
        var topic = wanted.topicConfig().isEmpty() ? ResourceConfig.NONE : ownTopic(kafka, parts);
        var deadLetters = wanted.deadLetterConfig().isEmpty() ? ResourceConfig.NONE : deadLetterTopic(kafka, parts);
        topic.validate(kafka, wanted.topicConfig());
        deadLetters.validate(kafka, wanted.deadLetterConfig());
        parts.config().alter(kafka, wanted.groupConfig(parts.config()));
        topic.alter(kafka, wanted.topicConfig());
        deadLetters.alter(kafka, wanted.deadLetterConfig());
    }

    private static ResourceConfig ownTopic(RequestSender kafka, QueueParts parts)
            throws IOException, InterruptedException {
        var topic = ResourceConfig.ofTopic(kafka, parts.name());
        if (parts.owns(topic)) return topic;
        throw new ClientException(new Failure.Conflict(
                "time to live and delay belong to a topic, and queue %s has none of its own".formatted(parts.name()),
                "change them for all groups of the topic with: millrace config set delivery.ttl.ms=MS --topic TOPIC"));
    }

    private static ResourceConfig deadLetterTopic(RequestSender kafka, QueueParts parts)
            throws IOException, InterruptedException {
        return ResourceConfig.ofTopic(kafka, new QueueQueries(kafka).deadLetterTopic(parts.name()));
    }

    /// Drops all records that the queue has not finished. Its dead letters stay.
    ///
    /// The records of a topic that the queue has for itself are deleted, with the delayed records. In other topics
    /// the group skips them, for which it must have no workers. Their delayed records stay.
    public static Purged purge(RequestSender kafka, String name) throws IOException, InterruptedException {
        var parts = QueueParts.require(kafka, name);
        boolean hasOwnTopic = parts.ownsAlone(ResourceConfig.ofTopic(kafka, name));
        var shared = parts.topics().stream()
                .filter(topic -> !hasOwnTopic || !topic.equals(name))
                .toList();
        if (!shared.isEmpty() && !parts.workers().isEmpty())
            throw parts.hasWorkers("purged of records that other groups may need");
        // delayed records first: one that becomes due meanwhile is deleted with the others
        long delayed = hasOwnTopic ? DelayedRecordQueries.of(kafka).purge(name, Uuid.ZERO_UUID) : 0;
        var records = QueueCounts.unfinished(new QueueQueries(kafka).partitions(parts));
        for (var topic : shared) skip(kafka, name, QueueTopic.find(kafka, topic));
        if (hasOwnTopic) new QueueRequests(kafka).deleteRecords(QueueTopic.find(kafka, name));
        return new Purged(records, delayed);
    }

    private static void skip(RequestSender kafka, String name, QueueTopic topic)
            throws IOException, InterruptedException {
        var ends = new TreeMap<Integer, Committed>();
        topic.offsets(kafka, OffsetLookup.LATEST)
                .forEach((partition, end) -> ends.put(partition, new Committed(end, "")));
        var group = new ShareGroupRequests(kafka, new CoordinatorRequests(name));
        for (var code : group.setOffsets(topic.name(), ends).values())
            QueueRequests.check(code.code(), null, "group " + name);
    }
}
