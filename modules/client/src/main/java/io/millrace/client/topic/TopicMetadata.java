package io.millrace.client.topic;

import io.millrace.client.Call;
import io.millrace.client.ClientException;
import io.millrace.client.Failure;
import io.millrace.client.RequestSender;
import io.millrace.client.Subject;
import io.millrace.model.access.MissingRight;
import io.millrace.model.access.Operation;
import io.millrace.model.access.ResourceType;
import io.millrace.model.record.HonouredHeaders;
import io.millrace.wire.PrivateTag;
import io.millrace.wire.ReplicaCounts;
import io.millrace.wire.TopicOverviewField;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.message.MetadataRequestData;
import org.apache.kafka.common.message.MetadataRequestData.MetadataRequestTopic;
import org.apache.kafka.common.message.MetadataResponseData.MetadataResponsePartition;
import org.apache.kafka.common.message.MetadataResponseData.MetadataResponseTopic;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.MetadataRequest;

/// Asks for topics with their partitions. A response has only what the client may know.
public final class TopicMetadata {

    private static final Duration TIMEOUT = Duration.ofSeconds(10);

    private TopicMetadata() {}

    /// All topics that the client may describe, by name.
    public static List<MetadataResponseTopic> all(RequestSender kafka) throws IOException, InterruptedException {
        return sorted(ask(kafka, new MetadataRequestData().setTopics(null)));
    }

    /// The same without most healthy partitions: see [TopicOverviewField].
    public static List<MetadataResponseTopic> overview(RequestSender kafka) throws IOException, InterruptedException {
        return sorted(ask(kafka, TopicOverviewField.request()));
    }

    /// The names of all topics that the client may describe, sorted.
    public static List<String> names(RequestSender kafka) throws IOException, InterruptedException {
        return overview(kafka).stream().map(MetadataResponseTopic::name).toList();
    }

    /// Those of the topics that exist and that the client may describe, by name.
    public static List<MetadataResponseTopic> among(RequestSender kafka, List<String> names)
            throws IOException, InterruptedException {
        return among(kafka, names, new MetadataRequestData());
    }

    /// The same for [TopicKeys].
    public static List<MetadataResponseTopic> withSplits(RequestSender kafka, List<String> names)
            throws IOException, InterruptedException {
        return among(kafka, names, PrivateTag.SPLITS.add(new MetadataRequestData()));
    }

    /// Whether a topic gets its records from another cluster. False if the node is too old to tell.
    static boolean isCopy(RequestSender kafka, String topic) throws IOException, InterruptedException {
        return among(kafka, List.of(topic), PrivateTag.COPIED_TOPIC.add(new MetadataRequestData())).stream()
                .anyMatch(PrivateTag.COPIED_TOPIC::isIn);
    }

    /// The delivery headers that have an effect in a topic. Empty if the topic is missing or hidden, or if the
    /// node is too old to tell.
    public static Optional<HonouredHeaders> honouredHeaders(RequestSender kafka, String topic)
            throws IOException, InterruptedException {
        return among(kafka, List.of(topic), PrivateTag.HONOURED_HEADERS.add(new MetadataRequestData())).stream()
                .flatMap(found -> PrivateTag.HONOURED_HEADERS.find(found, 1).stream())
                .map(field -> HonouredHeaders.ofBits(field.get()))
                .findFirst();
    }

    private static List<MetadataResponseTopic> among(
            RequestSender kafka, List<String> names, MetadataRequestData request)
            throws IOException, InterruptedException {
        request.setAllowAutoTopicCreation(false);
        for (var name : names) request.topics().add(new MetadataRequestTopic().setName(name));
        return sorted(ask(kafka, request)).stream()
                .filter(topic -> topic.errorCode() == Errors.NONE.code())
                .toList();
    }

    /// Topics of an [#overview] with all their partitions, in any order. Deleted topics may be missing.
    public static List<MetadataResponseTopic> complete(RequestSender kafka, List<MetadataResponseTopic> topics)
            throws IOException, InterruptedException {
        var complete = new ArrayList<MetadataResponseTopic>();
        var shortened = new ArrayList<String>();
        for (var topic : topics) {
            if (topic.partitions().size() == TopicOverviewField.partitionCount(topic)) complete.add(topic);
            else shortened.add(topic.name());
        }
        if (!shortened.isEmpty()) complete.addAll(among(kafka, shortened));
        return complete;
    }

    /// How many partitions each node leads and holds.
    public static ReplicaCounts countReplicas(RequestSender kafka) throws IOException, InterruptedException {
        return ReplicaCounts.of(
                kafka.send(Call.of(PrivateTag.REPLICA_COUNTS.add(TopicOverviewField.request())), TIMEOUT));
    }

    private static List<MetadataResponseTopic> sorted(List<MetadataResponseTopic> topics) {
        return topics.stream()
                .sorted(Comparator.comparing(MetadataResponseTopic::name))
                .toList();
    }

    /// The partitions of topics, in the order of the topics.
    public static Map<TopicPartition, MetadataResponsePartition> partitions(List<MetadataResponseTopic> topics) {
        var partitions = new LinkedHashMap<TopicPartition, MetadataResponsePartition>();
        for (var topic : topics)
            for (var each : topic.partitions())
                partitions.put(new TopicPartition(topic.name(), each.partitionIndex()), each);
        return partitions;
    }

    public static boolean hasLeader(MetadataResponsePartition partition) {
        return partition.leaderId() >= 0;
    }

    /// The topics by name, with their partitions in order. A topic that cannot be described has the reason in its
    /// error code.
    public static List<MetadataResponseTopic> findAll(RequestSender kafka, Collection<String> names)
            throws IOException, InterruptedException {
        var request = new MetadataRequestData()
                .setAllowAutoTopicCreation(false)
                .setTopics(MetadataRequest.convertToMetadataRequestTopic(Set.copyOf(names)));
        var topics = sorted(List.copyOf(kafka.send(Call.of(request)).topics()));
        for (var topic : topics)
            topic.setPartitions(topic.partitions().stream()
                    .sorted(Comparator.comparingInt(MetadataResponsePartition::partitionIndex))
                    .toList());
        return topics;
    }

    /// The number of replicas of the first partition.
    public static int replicationFactor(MetadataResponseTopic topic) {
        return topic.partitions().isEmpty()
                ? 0
                : topic.partitions().getFirst().replicaNodes().size();
    }

    /// The topic, or the reason why there is none in its error code.
    ///
    /// @param mayCreate whether the cluster may create the topic, if it does that at the first use
    public static MetadataResponseTopic find(RequestSender kafka, String topic, boolean mayCreate)
            throws IOException, InterruptedException {
        var request = new MetadataRequestData()
                .setAllowAutoTopicCreation(mayCreate)
                .setTopics(List.of(new MetadataRequestTopic().setName(topic)));
        return ask(kafka, PrivateTag.SPLITS.add(request)).getFirst();
    }

    /// The topic.
    ///
    /// @throws ClientException when there is none, or the client may not know of it
    public static MetadataResponseTopic require(RequestSender kafka, String topic)
            throws IOException, InterruptedException {
        var found = find(kafka, topic, false);
        var code = Errors.forCode(found.errorCode());
        if (code == Errors.NONE) return found;
        throw refusal(kafka, code, topic, Subject.topic(topic), Operation.DESCRIBE);
    }

    /// What an error in a response about a topic stands for.
    ///
    /// @param needed the right that the client lacks if that is the problem: most responses do not say it
    public static ClientException refusal(
            RequestSender kafka, Errors code, String topic, Subject what, Operation needed)
            throws InterruptedException {
        if (code != Errors.TOPIC_AUTHORIZATION_FAILED) return ClientException.refused(code, Optional.empty(), what);
        var right = new MissingRight(kafka.user(), needed, ResourceType.TOPIC, topic);
        return new ClientException(Failure.Refused.lacking(right, what));
    }

    private static List<MetadataResponseTopic> ask(RequestSender kafka, MetadataRequestData request)
            throws IOException, InterruptedException {
        var response = kafka.send(Call.of(request), TIMEOUT);
        return List.copyOf(response.topics());
    }
}
