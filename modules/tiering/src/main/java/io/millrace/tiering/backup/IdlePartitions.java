package io.millrace.tiering.backup;

import io.millrace.metadata.image.Topic;
import io.millrace.model.PartitionId;
import io.millrace.model.Task;
import io.millrace.wire.PrivateTag;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeMap;
import java.util.stream.IntStream;
import org.apache.kafka.common.message.ListOffsetsRequestData;
import org.apache.kafka.common.message.ListOffsetsRequestData.ListOffsetsPartition;
import org.apache.kafka.common.message.ListOffsetsRequestData.ListOffsetsTopic;
import org.apache.kafka.common.message.ListOffsetsResponseData;
import org.apache.kafka.common.message.ListOffsetsResponseData.ListOffsetsPartitionResponse;
import org.apache.kafka.common.requests.ListOffsetsRequest;

/// Finds the partitions from which no consumer has got records for some time. Belongs to one event loop.
final class IdlePartitions {

    /// The first with tagged fields.
    private static final int LIST_OFFSETS_VERSION = 6;

    private IdlePartitions() {}

    /// Consumers may read from any in-sync replica, so a partition is idle only if all these replicas say so.
    static Task<List<PartitionId>> find(ClusterClient cluster, Topic topic, Duration time) {
        var byNode = new TreeMap<Integer, List<Integer>>();
        int count = topic.partitions().size();
        for (int index = 0; index < count; index++)
            for (int node : topic.partitions().get(index).inSync())
                byNode.computeIfAbsent(node, _ -> new ArrayList<>()).add(index);
        var idleReplicas = new int[count];
        var asked = new ArrayList<Task<?>>();
        byNode.forEach((node, indexes) -> asked.add(cluster.ask(
                        node, LIST_OFFSETS_VERSION, request(topic, indexes), ListOffsetsResponseData.class)
                .onSuccess(response -> {
                    for (var each : response.topics())
                        for (var partition : each.partitions())
                            if (isIdle(partition, time)) idleReplicas[partition.partitionIndex()]++;
                })));
        return Task.allOf(asked)
                .map(_ -> IntStream.range(0, count)
                        .filter(index -> idleReplicas[index]
                                == topic.partitions().get(index).inSync().size())
                        .mapToObj(index -> new PartitionId(topic.id(), index))
                        .toList());
    }

    private static ListOffsetsRequestData request(Topic topic, List<Integer> indexes) {
        var partitions = indexes.stream()
                .map(index -> new ListOffsetsPartition()
                        .setPartitionIndex(index)
                        .setTimestamp(ListOffsetsRequest.LATEST_TIMESTAMP))
                .toList();
        return PrivateTag.UNREAD_TIME.add(new ListOffsetsRequestData()
                .setReplicaId(ListOffsetsRequest.CONSUMER_REPLICA_ID)
                .setTopics(List.of(new ListOffsetsTopic().setName(topic.name()).setPartitions(partitions))));
    }

    /// Older releases send no time.
    private static boolean isIdle(ListOffsetsPartitionResponse partition, Duration time) {
        return PrivateTag.UNREAD_TIME
                .find(partition, Long.BYTES)
                .filter(field -> field.getLong() >= time.toNanos())
                .isPresent();
    }
}
