package io.millrace.client.cluster;

import java.util.List;
import org.apache.kafka.common.TopicPartitionInfo;
import org.apache.kafka.common.message.MetadataResponseData.MetadataResponsePartition;

/// Counts of partitions by their state.
///
/// @param total           all partitions
/// @param offline         without a leader
/// @param underReplicated with a replica that is not in sync
/// @param unreplicated    with a single replica, which is unavailable while its node is down
public record PartitionHealth(int total, long offline, long underReplicated, long unreplicated) {

    private static final PartitionHealth NONE = new PartitionHealth(0, 0, 0, 0);

    /// Counts the partitions that Kafka's admin client has described.
    public static PartitionHealth of(List<TopicPartitionInfo> partitions) {
        return partitions.stream()
                .map(partition -> ofPartition(
                        partition.leader() != null && !partition.leader().isEmpty(),
                        partition.replicas().size(),
                        partition.isr().size()))
                .reduce(NONE, PartitionHealth::plus);
    }

    /// Counts the partitions of a Metadata response.
    public static PartitionHealth ofMetadata(List<MetadataResponsePartition> partitions) {
        return partitions.stream()
                .map(partition -> ofPartition(
                        partition.leaderId() >= 0,
                        partition.replicaNodes().size(),
                        partition.isrNodes().size()))
                .reduce(NONE, PartitionHealth::plus);
    }

    private static PartitionHealth ofPartition(boolean hasLeader, int replicas, int inSync) {
        return new PartitionHealth(1, hasLeader ? 0 : 1, inSync < replicas ? 1 : 0, replicas == 1 ? 1 : 0);
    }

    private PartitionHealth plus(PartitionHealth other) {
        return new PartitionHealth(
                total + other.total,
                offline + other.offline,
                underReplicated + other.underReplicated,
                unreplicated + other.unreplicated);
    }
}
