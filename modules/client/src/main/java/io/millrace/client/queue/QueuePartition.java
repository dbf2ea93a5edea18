package io.millrace.client.queue;

import io.millrace.client.Call;
import io.millrace.client.RequestSender;
import io.millrace.client.UnansweredException;
import io.millrace.model.DeliveryCounts;
import io.millrace.wire.DeliveryCountsField;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Set;
import org.apache.kafka.common.message.DescribeShareGroupOffsetsRequestData;
import org.apache.kafka.common.message.DescribeShareGroupOffsetsRequestData.DescribeShareGroupOffsetsRequestGroup;
import org.apache.kafka.common.message.DescribeShareGroupOffsetsRequestData.DescribeShareGroupOffsetsRequestTopic;
import org.jspecify.annotations.Nullable;

/// How far a queue is in a partition.
///
/// @param counts null if the leader does not tell them
public record QueuePartition(
        String topic, int partition, @Nullable DeliveryCounts counts) {

    private static final int DESCRIBE_OFFSETS = 0;

    /// A leader may look through its log for a second.
    private static final Duration TIMEOUT = Duration.ofSeconds(5);

    /// The figures of this partition alone. Delayed records and dead letters are not counted by partition.
    public QueueCounts totals() {
        return QueueCounts.of(List.of(this), null, null);
    }

    /// Asks the leaders of a topic.
    ///
    /// @param silentNodes are not asked; gets the nodes that do not respond
    static List<QueuePartition> ask(RequestSender kafka, String group, QueueTopic topic, Set<Integer> silentNodes)
            throws InterruptedException {
        var counts = new HashMap<Integer, DeliveryCounts>();
        for (var leader : topic.byLeader().entrySet()) {
            if (silentNodes.contains(leader.getKey())) continue;
            var wanted = new DescribeShareGroupOffsetsRequestTopic()
                    .setTopicName(topic.name())
                    .setPartitions(leader.getValue());
            var request = new DescribeShareGroupOffsetsRequestData()
                    .setGroups(List.of(new DescribeShareGroupOffsetsRequestGroup()
                            .setGroupId(group)
                            .setTopics(List.of(wanted))));
            DeliveryCountsField.request(request);
            try {
                var response = kafka.send(leader.getKey(), Call.of(request).withVersion(DESCRIBE_OFFSETS), TIMEOUT);
                for (var answered : response.groups().getFirst().topics())
                    for (var partition : answered.partitions())
                        DeliveryCountsField.read(partition)
                                .ifPresent(known -> counts.put(partition.partitionIndex(), known));
            } catch (UnansweredException _) {
                silentNodes.add(leader.getKey());
            }
        }
        return topic.leaders().keySet().stream()
                .map(partition -> new QueuePartition(topic.name(), partition, counts.get(partition)))
                .toList();
    }
}
