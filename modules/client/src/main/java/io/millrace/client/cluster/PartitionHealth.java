package io.millrace.client.cluster;

import java.util.List;
import org.apache.kafka.common.message.MetadataResponseData.MetadataResponsePartition;

/// Counts of partitions by their state.
///
/// @param total           all partitions
/// @param offline         without a leader
/// @param underReplicated with a replica that is not in sync
/// @param unreplicated    with a single replica, which is unavailable while its node is down
public record PartitionHealth(int total, long offline, long underReplicated, long unreplicated) {

    /// Counts the partitions of a Metadata response.
    public static PartitionHealth ofMetadata(List<MetadataResponsePartition> partitions) {
        long offline = 0;
        long underReplicated = 0;
        long unreplicated = 0;
        for (var partition : partitions) {
            int replicas = partition.replicaNodes().size();
            if (partition.leaderId() < 0) offline++;
            if (partition.isrNodes().size() < replicas) underReplicated++;
            if (replicas == 1) unreplicated++;
        }
        return new PartitionHealth(partitions.size(), offline, underReplicated, unreplicated);
    }
}
