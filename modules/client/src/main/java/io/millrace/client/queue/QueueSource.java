package io.millrace.client.queue;

import io.millrace.client.ClientException;
import io.millrace.client.Failure;
import io.millrace.client.RequestSender;
import io.millrace.client.plan.Permission;
import io.millrace.client.plan.PermissionCheck;
import io.millrace.client.topic.TopicSpec;
import io.millrace.config.TopicSettings;
import io.millrace.model.access.Operation;
import io.millrace.wire.FirstUse;
import io.millrace.wire.operation.OtherReadersOperation;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Optional;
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
        /// Somebody else may need the records, so the topic becomes the queue's own, but keeps finished jobs.
        SHARE,
        /// The queue reads the topic as it is: somebody has chosen its retention since the queue was created,
        /// or the user may not change it.
        READ,
        /// It is no such topic, or belongs to the queue or to somebody else already.
        NONE;

        /// The claim to a topic whose retention nobody has chosen.
        ///
        /// @param others    empty if the cluster does not tell
        /// @param isCreated whether the queue exists. Others may have committed offsets since its creation
        static Claim of(Optional<OtherReadersOperation.Answer> others, boolean isCreated) {
            if (others.isEmpty()) return SHARE;
            if (others.get().hasConsumerGroups() || others.get().hasQueues()) return isCreated ? SHARE : NONE;
            return others.get().mayHaveConsumers() ? SHARE : TAKE_OVER;
        }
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
        var name = parts.name();
        if (parts.owns(config)) return Claim.NONE;
        boolean isCreated = parts.isConfigured() && parts.begun().containsKey(name);
        if (QueueRetention.isChosen(config)) return isCreated ? Claim.READ : Claim.NONE;
        var claim = Claim.of(QueueParts.otherReaders(kafka, name, name), isCreated);
        return claim == Claim.SHARE && !isAllowed(kafka, Operation.ALTER_CONFIGS, name) ? Claim.READ : claim;
    }

    static boolean isAllowed(RequestSender kafka, Operation operation, String topic)
            throws IOException, InterruptedException {
        return PermissionCheck.missing(kafka, List.of(Permission.onTopic(operation, topic)))
                .isEmpty();
    }

    /// Whether the topic with the name of a queue stands in for its own topic, and lacks the settings of one.
    static boolean isSharedBy(RequestSender kafka, QueueParts parts) throws IOException, InterruptedException {
        return FirstUse.hasCreated(QueueTopic.find(kafka, parts.name()).id())
                && claim(kafka, parts, parts.ownTopic(kafka)) != Claim.NONE;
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
