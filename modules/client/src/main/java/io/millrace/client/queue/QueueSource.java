package io.millrace.client.queue;

import io.millrace.client.ClientException;
import io.millrace.client.Failure;
import io.millrace.client.RequestSender;
import io.millrace.client.topic.TopicSpec;
import io.millrace.config.TopicSettings;
import io.millrace.wire.FirstUse;
import java.io.IOException;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// The topic or view that a new queue is to read, as it is before the creation.
///
/// @param config    of the topic that has the records; may be unknown
/// @param isPlanned whether an earlier step creates it
/// @param maxBytes  the size limit of its records; null if it is not known
record QueueSource(
        QueueTopic topic,
        ResourceConfig config,
        boolean isPlanned,
        Claim claim,
        @Nullable Long maxBytes) {

    /// What a queue may do with a topic that the first use of its name has created.
    enum Claim {
        /// Nobody else has read the topic, so it becomes the queue's own.
        TAKE_OVER,
        /// Somebody else may need the records, so the queue reads them and deletes none.
        SHARE,
        /// It is no such topic, or belongs to the queue or to somebody else already.
        NONE
    }

    /// @param planned the topics that earlier steps create, by name
    static QueueSource find(RequestSender kafka, QueueParts parts, NewQueue wanted, Map<String, TopicSpec> planned)
            throws IOException, InterruptedException {
        var name = wanted.topicName();
        var topic = QueueTopic.find(kafka, name);
        boolean isPlanned = planned.containsKey(name);
        if (!topic.exists() && !isPlanned && (wanted.topic() != null || !topic.isMissing())) topic.requireLeaders();
        var config = configOf(kafka, name, planned);
        if (!config.source().equals(name)) config = configOf(kafka, config.source(), planned);
        if (topic.exists() && wanted.topic() == null) config.requireKnown(kafka);
        if (wanted.topic() != null && !config.isKnown() && !planned.containsKey(config.name()))
            requireRecordsAreKept(kafka, parts, isPlanned ? config.name() : name, config);
        var claim =
                wanted.topic() == null && FirstUse.hasCreated(topic.id()) ? claim(kafka, parts, config) : Claim.NONE;
        var maxBytes = config.number(TopicSettings.MAX_MESSAGE_BYTES);
        if (maxBytes == null) maxBytes = ResourceConfig.ofAnyNode(kafka).number("message.max.bytes");
        return new QueueSource(topic, config, isPlanned, claim, maxBytes);
    }

    private static Claim claim(RequestSender kafka, QueueParts parts, ResourceConfig config)
            throws IOException, InterruptedException {
        if (config.ownNames().stream().noneMatch(own -> own.startsWith("retention.") || own.startsWith("cleanup."))) {
            var others =
                    QueueParts.otherReaders(kafka, parts.name(), parts.name()).orElse(null);
            if (others != null && !others.hasConsumerGroups() && !others.hasQueues())
                return others.mayHaveConsumers() ? Claim.SHARE : Claim.TAKE_OVER;
        }
        // a creation can be repeated after the other readers have committed offsets, or have set a retention
        boolean isCreated = parts.isConfigured() && parts.begun().containsKey(parts.name());
        return isCreated && !parts.owns(config) ? Claim.SHARE : Claim.NONE;
    }

    /// Whether the topic with the name of a queue stands in for its own topic, see [Claim#SHARE].
    static boolean isSharedBy(RequestSender kafka, QueueParts parts) throws IOException, InterruptedException {
        return FirstUse.hasCreated(QueueTopic.find(kafka, parts.name()).id())
                && claim(kafka, parts, parts.ownTopic(kafka)) == Claim.SHARE;
    }

    boolean isUnclaimed() {
        return claim == Claim.TAKE_OVER;
    }

    boolean isShared() {
        return claim == Claim.SHARE;
    }

    private static ResourceConfig configOf(RequestSender kafka, String topic, Map<String, TopicSpec> planned)
            throws IOException, InterruptedException {
        var spec = planned.get(topic);
        return spec == null ? ResourceConfig.ofTopic(kafka, topic) : ResourceConfig.of(spec);
    }

    /// Settings that the user may not see can make the topic delete the records of the queue.
    private static void requireRecordsAreKept(
            RequestSender kafka, QueueParts parts, String topic, ResourceConfig config)
            throws IOException, InterruptedException {
        var use = parts.useOf(kafka, topic);
        if (use.isEmpty()) config.requireKnown(kafka);
        else if (use.get().isIgnored())
            throw new ClientException(
                    new Failure.Conflict(
                            "%s deletes records that its other groups have finished, so queue %s would lose them"
                                    .formatted(topic, parts.name()),
                            "let an administrator create the queue, or add it to the setting retention.consumers of the topic"));
    }

    boolean exists() {
        return isPlanned || topic.exists();
    }
}
