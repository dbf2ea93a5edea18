package io.millrace.client.group;

import io.millrace.client.activity.NodeSurvey;
import io.millrace.client.group.GroupDescription.Member;
import io.millrace.client.offset.OffsetBounds;
import io.millrace.client.operation.ActivityOperation;
import io.millrace.client.topic.PartitionOffsets;
import io.millrace.model.activity.ClientQuery;
import java.io.IOException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.apache.kafka.common.TopicPartition;

/// Finds where the members of a group have begun to read. That is the position of the group until it commits.
public final class StartPositions {

    private StartPositions() {}

    /// The position in each of `partitions` that has a member. It is 0 if no node tells the user of a fetch by
    /// that member. The result is empty if no node knows the question.
    public static Map<TopicPartition, Long> find(NodeSurvey nodes, List<Member> members, Set<TopicPartition> partitions)
            throws IOException, InterruptedException {
        var topics = PartitionOffsets.byTopic(partitions).keySet().stream()
                .limit(ClientQuery.MAX_TOPICS)
                .toList();
        if (topics.isEmpty() || members.isEmpty()) return Map.of();
        var answers = nodes.askAll(ActivityOperation.READERS, new ClientQuery("", topics, ""));
        if (answers.isEmpty()) return Map.of();
        var readers = answers.stream().flatMap(List::stream).toList();
        var positions = new HashMap<TopicPartition, Long>();
        for (var member : members) {
            // a fetch names no group: of the clients that look alike, the client that has begun earliest counts
            var firsts = new HashMap<TopicPartition, Long>();
            for (var reader : readers) {
                var who = reader.identity();
                if (!who.clientId().equals(member.clientId()) || !who.address().equals(member.host())) continue;
                for (var topic : reader.firstOffsets().entrySet())
                    OffsetBounds.inTopic(topic.getKey(), topic.getValue())
                            .forEach((partition, offset) -> firsts.merge(partition, offset, Math::min));
            }
            for (var partition : PartitionOffsets.flatten(member.partitions()))
                if (partitions.contains(partition) && topics.contains(partition.topic()))
                    positions.put(partition, firsts.getOrDefault(partition, 0L));
        }
        return positions;
    }
}
