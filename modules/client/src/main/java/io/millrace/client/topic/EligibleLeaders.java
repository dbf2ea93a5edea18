package io.millrace.client.topic;

import io.millrace.client.Call;
import io.millrace.client.RequestSender;
import java.io.IOException;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.UnsupportedVersionException;
import org.apache.kafka.common.message.DescribeTopicPartitionsRequestData;

/// Asks for the eligible leader replicas (ELR): replicas outside the ISR that have all acknowledged records.
public final class EligibleLeaders {

    private EligibleLeaders() {}

    /// The nodes with such a replica, for the partitions of these topics. Empty if the cluster is too old to tell.
    public static Map<TopicPartition, List<Integer>> of(RequestSender kafka, Collection<String> topics)
            throws IOException, InterruptedException {
        var request = new DescribeTopicPartitionsRequestData();
        for (var topic : topics)
            request.topics().add(new DescribeTopicPartitionsRequestData.TopicRequest().setName(topic));
        var eligible = new HashMap<TopicPartition, List<Integer>>();
        try {
            while (true) {
                var page = kafka.send(Call.of(request));
                for (var topic : page.topics())
                    for (var partition : topic.partitions())
                        eligible.put(
                                new TopicPartition(topic.name(), partition.partitionIndex()),
                                Objects.requireNonNullElse(partition.eligibleLeaderReplicas(), List.of()));
                var next = page.nextCursor();
                if (next == null) return eligible;
                request.setCursor(new DescribeTopicPartitionsRequestData.Cursor()
                        .setTopicName(next.topicName())
                        .setPartitionIndex(next.partitionIndex()));
            }
        } catch (UnsupportedVersionException _) {
            return Map.of();
        }
    }
}
