package io.millrace.client.queue;

import static io.millrace.wire.operation.OtherReadersOperation.OTHER_READERS;
import static io.millrace.wire.operation.TopicUseOperation.TOPIC_USE;

import io.millrace.client.Call;
import io.millrace.client.ClientException;
import io.millrace.client.CoordinatorRequests;
import io.millrace.client.Failure;
import io.millrace.client.NodeRequests;
import io.millrace.client.RequestSender;
import io.millrace.client.Retries;
import io.millrace.client.Subject;
import io.millrace.client.UnansweredException;
import io.millrace.client.group.GroupDescription;
import io.millrace.client.group.ShareGroupRequests;
import io.millrace.client.plan.Permission;
import io.millrace.client.plan.PermissionCheck;
import io.millrace.config.ConfigKey;
import io.millrace.config.ConfigValues;
import io.millrace.config.DeadLetterSettings;
import io.millrace.config.GroupSettings;
import io.millrace.config.TopicSettings;
import io.millrace.model.access.Operation;
import io.millrace.wire.operation.OtherReadersOperation;
import io.millrace.wire.operation.TopicUseOperation;
import io.millrace.wire.operation.TopicUseOperation.TopicUse;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import org.apache.kafka.common.message.DescribeShareGroupOffsetsRequestData;
import org.apache.kafka.common.message.DescribeShareGroupOffsetsRequestData.DescribeShareGroupOffsetsRequestGroup;
import org.apache.kafka.common.protocol.Errors;
import org.jspecify.annotations.Nullable;

/// What a queue consists of.
///
/// @param group  the share group; null if there is none
/// @param begun  the partitions in which the group has an offset, by topic
/// @param config the settings of the group
record QueueParts(
        String name, @Nullable GroupDescription group, Map<String, Set<Integer>> begun, ResourceConfig config) {

    /// Also finds what is left of a queue without its group.
    ///
    /// @param keys the wanted settings of the group; none for all
    static QueueParts find(RequestSender kafka, String name, ConfigKey<?>... keys)
            throws IOException, InterruptedException {
        var requests = new ShareGroupRequests(kafka, new CoordinatorRequests(name));
        var group = requests.describe().orElse(null);
        return new QueueParts(
                name, group, group == null ? Map.of() : begun(kafka, name), ResourceConfig.ofGroup(kafka, name, keys));
    }

    /// A partition whose progress cannot be read counts as begun: to begin again would repeat its finished
    /// records.
    static Map<String, Set<Integer>> begun(RequestSender kafka, String name) throws IOException, InterruptedException {
        var wanted =
                new DescribeShareGroupOffsetsRequestGroup().setGroupId(name).setTopics(null);
        var call = Call.of(new DescribeShareGroupOffsetsRequestData().setGroups(List.of(wanted)));
        var response = new CoordinatorRequests(name)
                .send(
                        kafka,
                        call,
                        each -> Errors.forCode(each.groups().getFirst().errorCode()));
        var group = response.groups().getFirst();
        ClientException.check(group.errorCode(), group.errorMessage(), Subject.group(name));
        var begun = new TreeMap<String, Set<Integer>>();
        for (var topic : group.topics())
            for (var partition : topic.partitions())
                if (partition.startOffset() >= 0 || partition.errorCode() != Errors.NONE.code())
                    begun.computeIfAbsent(topic.topicName(), _ -> new TreeSet<>())
                            .add(partition.partitionIndex());
        return begun;
    }

    /// @throws ClientException if there is no share group of that name
    static QueueParts require(RequestSender kafka, String name, ConfigKey<?>... keys)
            throws IOException, InterruptedException {
        var parts = find(kafka, name, keys);
        if (parts.group() == null) throw new ClientException(new Failure.NoSuchQueue(name));
        return parts;
    }

    /// Whether a creation has given the group its settings.
    boolean isConfigured() {
        return config.ownNames().contains(GroupSettings.SHARE_ISOLATION.name());
    }

    /// Null if the client may not see the settings of the group.
    @Nullable
    Boolean isPaused() {
        return config.isKnown() ? Boolean.valueOf(config.text(GroupSettings.SHARE_PAUSED)) : null;
    }

    /// What a topic is to the queue; empty if the cluster does not tell.
    Optional<TopicUse> useOf(RequestSender kafka, String topic) throws IOException, InterruptedException {
        var request = TOPIC_USE.request(new TopicUseOperation.Question(name, topic));
        return TOPIC_USE.readResponse(kafka.send(Call.of(request)));
    }

    /// Whether other groups read a topic; empty if the cluster does not tell.
    static Optional<OtherReadersOperation.Answer> otherReaders(RequestSender kafka, String topic, String queue)
            throws IOException, InterruptedException {
        var call = Call.of(OTHER_READERS.request(new OtherReadersOperation.Question(topic, queue)));
        return Retries.run(kafka, () -> {
            var all = new OtherReadersOperation.Answer(false, false, false, 0, 0);
            for (int node : NodeRequests.unfencedNodes(kafka)) {
                var answer = OTHER_READERS.readResponse(kafka.send(node, call, kafka.timeout()));
                if (answer.isEmpty()) return answer;
                all = all.plus(answer.get());
            }
            if (all.answered() != all.coordinators())
                throw new UnansweredException("not all group coordinators say who reads " + topic);
            return Optional.of(all);
        });
    }

    /// The settings of a topic, or of the source of a view. They are unknown only if the topic is known not to
    /// keep its records for the queue.
    ResourceConfig sourceOf(RequestSender kafka, String topic) throws IOException, InterruptedException {
        var source = ResourceConfig.ofTopic(kafka, topic);
        if (!source.source().equals(topic)) source = ResourceConfig.ofTopic(kafka, source.source());
        if (!source.isKnown() && useOf(kafka, topic).map(TopicUse::isAwaited).orElse(true)) source.requireKnown(kafka);
        return source;
    }

    /// The settings of the topic with the name of the queue, for [#owns].
    ResourceConfig ownTopic(RequestSender kafka) throws IOException, InterruptedException {
        return QueueTopic.find(kafka, name).exists() ? sourceOf(kafka, name) : ResourceConfig.NONE;
    }

    /// The cluster lists only the topics that the user may describe. A queue without any may have a hidden topic.
    void requireVisibleTopics(RequestSender kafka) throws IOException, InterruptedException {
        if (topics().isEmpty()) PermissionCheck.require(kafka, List.of(Permission.onTopic(Operation.DESCRIBE, name)));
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
        return (topic.name().equals(name) && topic.consumers().contains(name))
                || QueueRetention.keepsFinishedJobs(name, topic);
    }

    /// Whether it also has the settings that a creation gives it. Otherwise it may be a shared topic of that name.
    boolean hasMade(ResourceConfig topic) {
        return owns(topic)
                && topic.ownNames()
                        .containsAll(List.of(TopicSettings.DELIVERY_DELAY.name(), TopicSettings.CLEANUP_POLICY.name()));
    }

    /// Whether it also keeps its records for nobody else. Only then may the queue delete them.
    boolean ownsAlone(ResourceConfig topic) {
        return owns(topic) && topic.consumers().size() == 1;
    }

    /// @param change what the workers prevent, such as `deleted`
    static ClientException hasWorkers(String name, String change) {
        return new ClientException(new Failure.Conflict(
                "queue %s cannot be %s while it has workers".formatted(name, change),
                "stop them first; a worker counts while it holds a job, and over HTTP for about 20 seconds"
                        + " after its last request"));
    }
}
