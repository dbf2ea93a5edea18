package io.millrace.client.share;

import io.millrace.metadata.image.ClusterImage;
import io.millrace.metadata.image.PartitionState;
import io.millrace.metadata.image.Topic;
import io.millrace.model.PartitionId;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.message.ShareGroupHeartbeatResponseData;

/// The partitions that the coordinator has given to a member. Only these have state in the group: a fetch from
/// another partition could skip its first records.
///
/// @param partitions their numbers, by the id of their topic
record Assignment(Map<Uuid, List<Integer>> partitions) {

    static final Assignment NONE = new Assignment(Map.of());

    static Assignment of(ShareGroupHeartbeatResponseData.Assignment assigned) {
        var partitions = new LinkedHashMap<Uuid, List<Integer>>();
        for (var topic : assigned.topicPartitions()) partitions.put(topic.topicId(), List.copyOf(topic.partitions()));
        return new Assignment(partitions);
    }

    /// How many partitions of a topic are assigned.
    int countOf(Topic topic) {
        return partitions.getOrDefault(topic.id(), List.of()).size();
    }

    /// The partitions by their leader. Those without a leader are left out.
    ///
    /// @param turn says which partition is the first; with each further turn it is the next partition
    Map<Integer, List<PartitionId>> byLeader(ClusterImage image, int turn) {
        var all = new ArrayList<PartitionId>();
        partitions.forEach((topicId, indexes) -> indexes.forEach(index -> all.add(new PartitionId(topicId, index))));
        Collections.rotate(all, -turn);
        var byLeader = new LinkedHashMap<Integer, List<PartitionId>>();
        for (var partition : all) {
            int leader = leaderOf(image, partition);
            if (leader != PartitionState.NO_LEADER)
                byLeader.computeIfAbsent(leader, _ -> new ArrayList<>()).add(partition);
        }
        return byLeader;
    }

    /// [PartitionState#NO_LEADER] also if there is no such partition.
    static int leaderOf(ClusterImage image, PartitionId partition) {
        return image.topic(image.sourceId(partition.topicId()))
                .flatMap(topic -> topic.partition(partition.index()))
                .map(PartitionState::leader)
                .orElse(PartitionState.NO_LEADER);
    }
}
