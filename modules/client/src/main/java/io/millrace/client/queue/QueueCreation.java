package io.millrace.client.queue;

import io.millrace.client.ClientException;
import io.millrace.client.CoordinatorRequests;
import io.millrace.client.CoordinatorRequests.Committed;
import io.millrace.client.Failure;
import io.millrace.client.RequestSender;
import io.millrace.client.group.ShareGroupRequests;
import io.millrace.config.GroupSettings;
import io.millrace.config.TopicSettings;
import io.millrace.metadata.image.TopicNameRules;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import org.apache.kafka.common.errors.RetriableException;
import org.apache.kafka.common.message.CreateTopicsRequestData.CreatableTopic;
import org.apache.kafka.common.protocol.Errors;

/// Creates a queue: the settings of its group, its topic, its dead-letter topic, and the group itself.
///
/// Everything is checked before the first change. The settings come before the topic, so that a worker that waits
/// for the topic skips nothing. Each step leaves out what exists, so a repeated creation completes the queue.
public final class QueueCreation {

    /// Records of aborted transactions, such as those of a failed redrive, are no jobs.
    private static final Map<String, String> REQUIRED_GROUP_SETTINGS = Map.of(
            GroupSettings.SHARE_OFFSET_RESET.name(), "earliest",
            GroupSettings.SHARE_ISOLATION.name(), "read_committed");

    /// Without a pause, a short failure of something that the workers need would use up all retries.
    private static final long BACKOFF_MS = 1_000;

    /// For so long the nodes may take to learn of a new topic, and to elect its leaders.
    private static final Duration TIMEOUT = Duration.ofSeconds(20);

    private static final Duration RETRY_DELAY = Duration.ofMillis(50);

    /// @param isNew    false if the queue existed already
    /// @param warnings what the user should know, as parts of sentences
    public record Result(boolean isNew, List<String> warnings) {}

    private final RequestSender kafka;
    private final NewQueue wanted;
    private final QueueParts parts;
    private final QueueTopic topic;
    private final ResourceConfig topicConfig;
    private final List<String> warnings = new ArrayList<>();

    private QueueCreation(RequestSender kafka, NewQueue wanted) throws IOException, InterruptedException {
        this.kafka = kafka;
        this.wanted = wanted;
        this.parts = QueueParts.find(kafka, wanted.name());
        this.topic = QueueTopic.find(kafka, wanted.topicName());
        this.topicConfig = ResourceConfig.ofTopic(kafka, wanted.topicName());
    }

    /// @throws ClientException if a name is taken, a value is not allowed, or the client lacks a right
    public static Result create(RequestSender kafka, NewQueue wanted) throws IOException, InterruptedException {
        var problem = TopicNameRules.validate(wanted.name());
        if (problem.isPresent())
            throw new ClientException(
                    new Failure.OutOfRange("a queue is named like a topic: " + problem.get(), "choose another name"));
        return new QueueCreation(kafka, wanted).run();
    }

    /// Lets an existing queue read a further topic or view, from its first record.
    public static void addTopic(RequestSender kafka, String queue, String topic)
            throws IOException, InterruptedException {
        var creation = new QueueCreation(kafka, new NewQueue(queue, topic, null, null, QueueSettings.NONE));
        creation.begin(creation.awaitLeaders());
    }

    private Result run() throws IOException, InterruptedException {
        requireFreeNames();
        QueueLimits.check(kafka, parts.config(), wanted.settings());
        boolean isNew = !parts.begun().containsKey(topic.name());
        if (isNew) createParts();
        else requireSameSettings();
        var created = awaitLeaders();
        new DeadLetterTopicCreation(kafka, parts, wanted).run().ifPresent(warnings::add);
        begin(created);
        return new Result(isNew, warnings);
    }

    private void requireFreeNames() throws IOException, InterruptedException {
        var name = wanted.name();
        if (parts.group() == null && GroupListing.read(kafka).isOfOtherType(name))
            throw conflict(
                    "%s is the name of a consumer group".formatted(name),
                    "choose another name, or see: millrace group describe " + name);
        var others = parts.topics().stream()
                .filter(other -> !other.equals(topic.name()))
                .toList();
        if (!others.isEmpty() && !parts.begun().containsKey(topic.name()))
            throw conflict(
                    "queue %s exists, and reads %s".formatted(name, String.join(", ", others)),
                    "choose another name, or see: millrace queue describe " + name);
        if (!topic.exists() && (wanted.topic() != null || !topic.isMissing())) topic.requireLeaders();
        if (wanted.topic() == null && topic.exists() && !parts.owns(topicConfig))
            throw conflict(
                    "topic %s exists, and was not made for a queue".formatted(name),
                    "choose another name, or read the topic as it is with: millrace queue create %s --topic %s"
                            .formatted(name, name));
        boolean describesTopic = wanted.partitions() != null
                || wanted.replicas() != null
                || !wanted.settings().topicConfig().isEmpty();
        if (wanted.topic() != null && describesTopic)
            throw conflict(
                    "partitions, replicas, time to live and delay belong to topic %s and all its groups"
                            .formatted(topic.name()),
                    "leave them out; to change the topic, see: millrace topic alter --help");
        var partitions = wanted.partitions();
        if (topic.exists()
                && partitions != null
                && partitions != topic.leaders().size())
            throw conflict(
                    "topic %s exists with another number of partitions: %d"
                            .formatted(name, topic.leaders().size()),
                    "add partitions with: millrace topic alter %s --partitions N".formatted(name));
    }

    private void requireSameSettings() throws ClientException {
        var differences =
                new ArrayList<>(parts.config().differences(wanted.settings().groupConfig()));
        differences.addAll(topicConfig.differences(wanted.settings().topicConfig()));
        if (!differences.isEmpty())
            throw conflict(
                    "queue %s exists with other settings: %s".formatted(wanted.name(), String.join(", ", differences)),
                    "change them with: millrace queue alter " + wanted.name());
    }

    private void createParts() throws IOException, InterruptedException {
        var groupConfig = new TreeMap<>(REQUIRED_GROUP_SETTINGS);
        var backoff = GroupSettings.SHARE_BACKOFF.name();
        long backoffMs = Math.min(
                BACKOFF_MS, Objects.requireNonNullElse(wanted.settings().maxBackoffMs(), BACKOFF_MS));
        if (!parts.config().ownNames().contains(backoff)) groupConfig.put(backoff, Long.toString(backoffMs));
        groupConfig.putAll(wanted.settings().groupConfig(parts.config()));
        parts.config().validate(kafka, groupConfig);
        if (topic.exists()) {
            var source = topicConfig.source().equals(topic.name())
                    ? topicConfig
                    : ResourceConfig.ofTopic(kafka, topicConfig.source());
            var changes = changesOf(source);
            source.validate(kafka, changes);
            parts.config().alter(kafka, groupConfig);
            source.alter(kafka, changes);
        } else {
            var requests = new QueueRequests(kafka);
            requests.createTopic(newTopic(), true);
            parts.config().alter(kafka, groupConfig);
            requests.createTopic(newTopic(), false);
        }
    }

    /// A record stays until the queue has finished it, however long that takes and whatever the cluster's defaults are.
    private CreatableTopic newTopic() {
        var config = wanted.settings().topicConfig();
        config.put(TopicSettings.CLEANUP_POLICY.name(), "delete");
        config.put(TopicSettings.RETENTION_CONSUMERS.name(), wanted.name());
        config.put(TopicSettings.RETENTION.name(), Long.toString(QueueSettings.UNLIMITED));
        config.put(TopicSettings.RETENTION_BYTES.name(), Long.toString(QueueSettings.UNLIMITED));
        config.put(TopicSettings.DELIVERY_DELAY.name(), "on");
        return QueueRequests.newTopic(
                wanted.name(),
                Objects.requireNonNullElse(wanted.partitions(), QueueRequests.DEFAULT),
                Objects.requireNonNullElse(wanted.replicas(), QueueRequests.DEFAULT),
                config);
    }

    /// An existing topic that deletes what its groups have consumed must wait for this queue, too.
    private Map<String, String> changesOf(ResourceConfig source) {
        var changes = wanted.settings().topicConfig();
        var consumers = source.consumers();
        if (!consumers.isEmpty()
                && !consumers.contains(wanted.name())
                && !consumers.contains(TopicSettings.ALL_CONSUMERS))
            changes.put(TopicSettings.RETENTION_CONSUMERS.name(), String.join(",", consumers) + "," + wanted.name());
        if (!Objects.equals(source.number(TopicSettings.RETENTION), QueueSettings.UNLIMITED))
            warnings.add("the retention of topic %s also deletes records that the queue has not finished"
                    .formatted(source.name()));
        return changes;
    }

    private QueueTopic awaitLeaders() throws IOException, InterruptedException {
        long deadlineNs = System.nanoTime() + TIMEOUT.toNanos();
        while (true) {
            var found = QueueTopic.find(kafka, topic.name());
            if (found.hasLeaders()) return found;
            if (System.nanoTime() - deadlineNs >= 0) found.requireLeaders();
            Thread.sleep(RETRY_DELAY);
        }
    }

    /// Creates the group, with an offset in each partition that has none. No offset is before 0.
    private void begin(QueueTopic created) throws IOException, InterruptedException {
        var offsets = new TreeMap<Integer, Committed>();
        for (int partition : created.leaders().keySet()) offsets.put(partition, new Committed(0, ""));
        offsets.keySet().removeAll(parts.begun().getOrDefault(created.name(), Set.of()));
        var group = new ShareGroupRequests(kafka, new CoordinatorRequests(wanted.name()));
        long deadlineNs = System.nanoTime() + TIMEOUT.toNanos();
        while (!offsets.isEmpty()) {
            for (var result : group.setOffsets(created.name(), offsets).entrySet()) {
                var code = result.getValue();
                // workers have created the group, and begin at the first record because of its settings
                if (code == Errors.NONE || code == Errors.NON_EMPTY_GROUP) offsets.remove(result.getKey());
                else if (!(code.exception() instanceof RetriableException) || System.nanoTime() - deadlineNs >= 0)
                    throw group.coordinator().refusal(code, Optional.empty());
            }
            if (!offsets.isEmpty()) Thread.sleep(RETRY_DELAY);
        }
    }

    private static ClientException conflict(String detail, String advice) {
        return new ClientException(new Failure.Conflict(detail, advice));
    }
}
