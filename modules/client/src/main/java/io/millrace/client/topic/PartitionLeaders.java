package io.millrace.client.topic;

import io.millrace.client.ClientException;
import io.millrace.client.Failure;
import io.millrace.client.KafkaSession;
import io.millrace.client.RequestSender;
import io.millrace.client.Subject;
import io.millrace.metadata.image.ClusterImage;
import io.millrace.metadata.image.PartitionState;
import io.millrace.metadata.image.ReservedTopics;
import io.millrace.metadata.image.Topic;
import io.millrace.model.access.Operation;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Collectors;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.protocol.Errors;

/// Which nodes to ask for the partitions of a topic.
public final class PartitionLeaders {

    private PartitionLeaders() {}

    /// The partitions by their leader, in the given order. Those without a leader are left out.
    public static Map<Integer, List<Integer>> group(KafkaSession kafka, String topic, Collection<Integer> partitions) {
        return group(kafka.image(), topic, partitions);
    }

    private static Map<Integer, List<Integer>> group(ClusterImage image, String topic, Collection<Integer> partitions) {
        var byLeader = new TreeMap<Integer, List<Integer>>();
        var found = image.readableTopic(topic);
        for (int partition : partitions) {
            int leader = found.flatMap(one -> one.partition(partition))
                    .map(PartitionState::leader)
                    .orElse(PartitionState.NO_LEADER);
            if (leader != PartitionState.NO_LEADER)
                byLeader.computeIfAbsent(leader, _ -> new ArrayList<>()).add(partition);
        }
        return byLeader;
    }

    /// The same for any client. Outside a node, that takes a request.
    public static Map<Integer, List<Integer>> group(RequestSender kafka, String topic, Collection<Integer> partitions)
            throws IOException, InterruptedException {
        var image = kafka.localImage();
        if (image.isPresent()) return group(image.get(), topic, partitions);
        return TopicMetadata.find(kafka, topic, false).partitions().stream()
                .filter(each -> each.leaderId() >= 0 && partitions.contains(each.partitionIndex()))
                .collect(Collectors.groupingBy(
                        each -> each.leaderId(),
                        Collectors.mapping(each -> each.partitionIndex(), Collectors.toList())));
    }

    /// Partitions of any topics by their leader.
    ///
    /// @throws ClientException if a topic cannot be described, or a partition has no leader
    public static SortedMap<Integer, List<TopicPartition>> requireLeaders(
            RequestSender kafka, List<TopicPartition> partitions) throws IOException, InterruptedException {
        var topics = TopicMetadata.findAll(
                kafka, PartitionOffsets.byTopic(partitions).keySet());
        for (var topic : topics) ClientException.check(topic.errorCode(), null, Subject.topic(topic.name()));
        var states = TopicMetadata.partitions(topics);
        var byLeader = new TreeMap<Integer, List<TopicPartition>>();
        for (var partition : partitions) {
            var state = states.get(partition);
            if (state == null || !TopicMetadata.hasLeader(state))
                throw ClientException.refused(
                        Errors.LEADER_NOT_AVAILABLE,
                        Optional.empty(),
                        Subject.partition(partition.topic(), partition.partition()));
            byLeader.computeIfAbsent(state.leaderId(), _ -> new ArrayList<>()).add(partition);
        }
        return byLeader;
    }

    /// Throws a temporary failure if `code` says that the node does not lead the partition, or does not know it
    /// yet. The next [#requireLeaders] then finds the leader, or reports that the topic is deleted.
    public static void checkLeadership(Errors code, TopicPartition partition) throws ClientException {
        if (code == Errors.NOT_LEADER_OR_FOLLOWER
                || code == Errors.REPLICA_NOT_AVAILABLE
                || code == Errors.BROKER_NOT_AVAILABLE
                || code == Errors.UNKNOWN_TOPIC_OR_PARTITION)
            throw ClientException.refused(
                    Errors.LEADER_NOT_AVAILABLE,
                    Optional.empty(),
                    Subject.partition(partition.topic(), partition.partition()));
    }

    public static boolean exists(RequestSender kafka, String topic) throws IOException, InterruptedException {
        var image = kafka.localImage();
        return image.isPresent()
                ? image.get().readableTopic(topic).isPresent()
                : !TopicMetadata.require(kafka, topic).partitions().isEmpty();
    }

    /// Whether positions in the topic `earlier` are valid in `current`, as after the restore of deleted records.
    public static boolean keepsOffsets(Uuid earlier, Uuid current) {
        return ReservedTopics.continues(current, earlier);
    }

    /// Whether the name belongs to a topic with another id now.
    public static boolean isReplaced(KafkaSession kafka, String topic, Uuid id) {
        return kafka.image()
                .readableTopic(topic)
                .filter(found -> !found.id().equals(id))
                .isPresent();
    }

    /// The topic.
    ///
    /// @throws ClientException when there is none, or the client may not know of it
    public static Topic require(KafkaSession kafka, String topic) throws IOException, InterruptedException {
        var found = kafka.image().readableTopic(topic);
        if (found.isPresent() && kafka.allows(Operation.DESCRIBE, topic)) return found.get();
        throw missing(kafka, topic);
    }

    /// @throws ClientException when the topic has no such partition, or the client may not know of the topic
    public static void requirePartition(KafkaSession kafka, Topic topic, int partition)
            throws IOException, InterruptedException {
        if (topic.partition(partition).isPresent()) return;
        TopicMetadata.require(kafka, topic.name());
        throw new ClientException(
                new Failure.NoSuchPartition(topic.name(), topic.partitions().size()));
    }

    /// Why the client cannot use what the metadata does not have. A client without rights is not told that.
    public static ClientException missing(RequestSender kafka, String topic) throws IOException, InterruptedException {
        var code = Errors.forCode(TopicMetadata.find(kafka, topic, false).errorCode());
        return TopicMetadata.refusal(
                kafka,
                code == Errors.NONE ? Errors.UNKNOWN_TOPIC_OR_PARTITION : code,
                topic,
                Subject.topic(topic),
                Operation.READ);
    }
}
