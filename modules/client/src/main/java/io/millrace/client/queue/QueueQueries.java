package io.millrace.client.queue;

import io.millrace.client.BatchedQueries;
import io.millrace.client.ClientException;
import io.millrace.client.RequestSender;
import io.millrace.client.UnansweredException;
import io.millrace.client.deadletter.DeadLetterCount;
import io.millrace.client.deadletter.RedriveProgress;
import io.millrace.client.queue.QueueRetention.Keeping;
import io.millrace.client.topic.DelayedRecordQueries;
import io.millrace.client.topic.OffsetLookup;
import io.millrace.client.topic.TopicMetadata;
import io.millrace.config.DeadLetterSettings;
import io.millrace.config.GroupSettings;
import io.millrace.config.ViewSettings;
import io.millrace.wire.operation.OtherReadersOperation;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.protocol.Errors;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Lists and describes queues. Every share group is a queue.
///
/// A figure that the client may not see, or that a node does not tell, is unknown and fails nothing. An instance
/// serves one command or request: it does not wait again for what has not responded.
public final class QueueQueries {

    private static final Logger LOG = LoggerFactory.getLogger(QueueQueries.class);

    /// After this time, the remaining queues of a list have only their names.
    private static final Duration MAX_LIST_TIME = Duration.ofSeconds(30);

    /// @param silentNodes the nodes whose queues are missing
    public record Listing(List<QueueDescription> queues, List<Integer> silentNodes) {}

    /// A queue whose delayed records are not counted yet.
    private record Summary(QueueDescription queue, List<ResourceConfig> topics) {

        static Summary unknown(String name) {
            return new Summary(QueueDescription.unknown(name), List.of());
        }
    }

    private final RequestSender kafka;

    /// Shared by the threads of a list.
    private final Set<Integer> silentNodes;

    private boolean areDelaysAvailable = true;

    public QueueQueries(RequestSender kafka) {
        this(kafka, ConcurrentHashMap.newKeySet());
    }

    private QueueQueries(RequestSender kafka, Set<Integer> silentNodes) {
        this.kafka = kafka;
        this.silentNodes = silentNodes;
    }

    /// The queues that the client may see, by name.
    public Listing list() throws IOException, InterruptedException {
        var groups = GroupListing.read(kafka);
        return new Listing(summarize(groups.shareGroups()), groups.silentNodes());
    }

    /// These queues without their settings.
    public List<QueueDescription> summarize(List<String> names) throws IOException, InterruptedException {
        long deadlineNs = System.nanoTime() + MAX_LIST_TIME.toNanos();
        var summaries = BatchedQueries.run(
                kafka,
                names,
                (batched, name) -> System.nanoTime() - deadlineNs < 0
                        ? new QueueQueries(batched, silentNodes).summary(name)
                        : Summary.unknown(name));
        var queues = new ArrayList<QueueDescription>();
        // a request about delayed records has one topic, and the first failure spares the other queues its timeout
        for (var summary : summaries)
            queues.add(summary.queue()
                    .withDelayed(System.nanoTime() - deadlineNs < 0 ? countDelayed(summary.topics()) : null));
        return queues;
    }

    private Summary summary(String name) throws IOException, InterruptedException {
        try {
            var parts = QueueParts.require(
                    kafka, name, DeadLetterSettings.TOPIC, GroupSettings.SHARE_ISOLATION, GroupSettings.SHARE_PAUSED);
            var topics = new ArrayList<ResourceConfig>();
            for (var topic : parts.topics()) topics.add(ResourceConfig.ofTopic(kafka, topic, ViewSettings.SOURCE));
            var partitions = partitions(parts);
            var counts = QueueCounts.of(partitions, null, countDeadLetters(parts));
            var deadLetters = parts.deadLetterTopic().orElse(null);
            var queue = new QueueDescription(
                    name,
                    parts.isPaused(),
                    deadLetters,
                    QueueSettings.NONE,
                    parts.workers(),
                    partitions,
                    counts,
                    List.of());
            return new Summary(queue, topics);
        } catch (ClientException | UnansweredException e) {
            LOG.debug("queue {} is not described", name, e);
            return Summary.unknown(name);
        }
    }

    /// @throws ClientException if there is no such queue, or the client may not describe its group
    public QueueDescription describe(String name) throws IOException, InterruptedException {
        var parts = QueueParts.require(kafka, name);
        var topics = new ArrayList<ResourceConfig>();
        for (var topic : parts.topics()) topics.add(ResourceConfig.ofTopic(kafka, topic));
        var deadLetters = DeadLetterTopic.find(kafka, parts);
        var sources = new ArrayList<ResourceConfig>();
        for (var topic : topics) sources.add(sourceOf(topic));
        var topicConfig = sources.size() == 1 ? sources.getFirst() : ResourceConfig.NONE;
        var settings = QueueSettings.of(parts.config(), topicConfig, deadLetters.retentionMs());
        var partitions = partitions(parts);
        var counts = QueueCounts.of(partitions, countDelayed(topics), countDeadLetters(parts));
        return new QueueDescription(
                name,
                parts.isPaused(),
                deadLetters.name(),
                settings,
                parts.workers(),
                partitions,
                counts,
                warnings(parts, sources));
    }

    /// @param sources have the records of the queue's topics, in their order
    private List<String> warnings(QueueParts parts, List<ResourceConfig> sources)
            throws IOException, InterruptedException {
        if (!parts.config().isKnown()) return List.of();
        var keeping = GroupSettings.isQueue(parts.config().ownNames()) ? Keeping.in(kafka) : Keeping.NO_QUEUE;
        var warnings = new LinkedHashSet<String>();
        for (int i = 0; i < sources.size(); i++)
            if (sources.get(i).isKnown())
                warnings.addAll(
                        QueueRetention.warnings(parts.name(), parts.topics().get(i), sources.get(i), keeping));
        return List.copyOf(warnings);
    }

    private ResourceConfig sourceOf(ResourceConfig topic) throws IOException, InterruptedException {
        return topic.source().equals(topic.name()) ? topic : ResourceConfig.ofTopic(kafka, topic.source());
    }

    /// The names of the queues that the client may see.
    ///
    /// @throws ClientException if a node does not list its groups
    public List<String> names() throws IOException, InterruptedException {
        var groups = GroupListing.read(kafka);
        if (groups.silentNodes().isEmpty()) return groups.shareGroups();
        throw ClientException.refused(Errors.COORDINATOR_NOT_AVAILABLE, Optional.empty(), "the list of queues");
    }

    /// What would create a queue again, with its first topic. Empty if no queue of this name was created: a share
    /// group that only its workers have made has no definition.
    public Optional<NewQueue> definition(String name) throws IOException, InterruptedException {
        return definition(name, false);
    }

    /// The same, also with the settings that follow a default.
    public Optional<NewQueue> definitionWithDefaults(String name) throws IOException, InterruptedException {
        return definition(name, true);
    }

    private Optional<NewQueue> definition(String name, boolean withDefaults) throws IOException, InterruptedException {
        var parts = QueueParts.find(kafka, name);
        parts.config().requireKnown(kafka);
        if (!parts.isConfigured() || parts.topics().isEmpty()) return Optional.empty();
        var topic = parts.topics().contains(name) ? name : parts.topics().getFirst();
        var config = topic.equals(name) ? parts.sourceOf(kafka, topic) : ResourceConfig.NONE;
        var deadRetentionMs = DeadLetterTopic.find(kafka, parts).retentionMs();
        var settings = withDefaults
                ? QueueSettings.of(parts.config(), config, deadRetentionMs)
                : QueueSettings.chosen(parts.config(), config, deadRetentionMs);
        if (!parts.hasMade(config)) return Optional.of(new NewQueue(name, topic, null, null, settings.withoutTopic()));
        var partitions = TopicMetadata.require(kafka, name).partitions();
        int replicas = partitions.getFirst().replicaNodes().size();
        return Optional.of(new NewQueue(
                name, null, partitions.size(), replicas, settings, QueueRetention.keepsFinishedJobs(name, config)));
    }

    /// Whether the topic of a queue's name was created by its first use, and lacks the settings of a queue.
    public boolean sharesTopicOfItsName(String name) throws IOException, InterruptedException {
        return QueueSource.isSharedBy(kafka, QueueParts.find(kafka, name));
    }

    /// Whether a queue other than `known` may read a topic or its views, also a queue that is hidden from the
    /// user.
    public boolean mayHaveOtherQueues(String topic, String known) throws IOException, InterruptedException {
        return QueueParts.otherReaders(kafka, topic, known)
                .map(OtherReadersOperation.Answer::hasQueues)
                .orElse(true);
    }

    /// The topics and views that a queue reads.
    public List<String> topics(String name) throws IOException, InterruptedException {
        return QueueParts.find(kafka, name).topics();
    }

    /// What holds a share group up.
    public List<QueueStall> stalls(String group) throws IOException, InterruptedException {
        return QueueStall.of(partitions(group));
    }

    /// How far a share group is in each partition.
    public List<QueuePartition> partitions(String group) throws IOException, InterruptedException {
        return partitions(QueueParts.find(kafka, group));
    }

    /// The name of the topic with the dead letters of a queue.
    ///
    /// @throws ClientException if there is no such topic
    public String deadLetterTopic(String name) throws IOException, InterruptedException {
        return DeadLetterTopic.find(kafka, QueueParts.require(kafka, name)).require();
    }

    List<QueuePartition> partitions(QueueParts parts) throws IOException, InterruptedException {
        var partitions = new ArrayList<QueuePartition>();
        for (var topic : parts.topics())
            partitions.addAll(QueuePartition.ask(kafka, parts.name(), QueueTopic.find(kafka, topic), silentNodes));
        return partitions;
    }

    /// Nobody counts which delayed records a view will show, so that is known only if its source has none.
    private @Nullable Long countDelayed(List<ResourceConfig> topics) throws IOException, InterruptedException {
        if (topics.isEmpty() || !areDelaysAvailable) return null;
        long sum = 0;
        try {
            for (var topic : topics) {
                long records = DelayedRecordQueries.of(kafka)
                        .count(topic.source(), Uuid.ZERO_UUID)
                        .records();
                if (records > 0 && !topic.source().equals(topic.name())) return null;
                sum += records;
            }
            return sum;
        } catch (ClientException | UnansweredException e) {
            LOG.debug("delayed records are not counted", e);
            areDelaysAvailable =
                    e instanceof ClientException refused && !refused.failure().isTemporary();
            return null;
        }
    }

    private @Nullable Long countDeadLetters(QueueParts parts) throws IOException, InterruptedException {
        var name = parts.deadLetterTopic().orElse(null);
        if (name == null) return 0L;
        var topic = QueueTopic.find(kafka, name);
        boolean isMissing = topic.isMissing()
                || (!topic.exists() && DeadLetterTopic.find(kafka, parts).isMissing());
        if (isMissing && parts.config().isKnown()) return 0L;
        if (!Collections.disjoint(silentNodes, topic.leaders().values())) return null;
        try {
            var firsts = topic.offsets(kafka, OffsetLookup.EARLIEST);
            var ends = topic.offsets(kafka, OffsetLookup.LATEST);
            return firsts.equals(ends)
                    ? Long.valueOf(0)
                    : DeadLetterCount.of(firsts, ends, RedriveProgress.read(kafka, name, ends.keySet(), false))
                            .waiting();
        } catch (ClientException | UnansweredException e) {
            LOG.debug("the dead letters in {} are not counted", name, e);
            return null;
        }
    }
}
