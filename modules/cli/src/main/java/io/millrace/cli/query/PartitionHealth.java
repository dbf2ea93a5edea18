package io.millrace.cli.query;

import java.util.List;
import org.apache.kafka.common.TopicPartitionInfo;

/// Counts of partitions by their state.
///
/// @param total           all partitions
/// @param offline         without a leader
/// @param underReplicated with a replica that is not in sync
/// @param unreplicated    with a single replica, which is unavailable while its node is down
public record PartitionHealth(int total, long offline, long underReplicated, long unreplicated) {

    public static PartitionHealth of(List<TopicPartitionInfo> partitions) {
        return new PartitionHealth(
                partitions.size(),
                partitions.stream().filter(p -> !TopicQueries.hasLeader(p)).count(),
                partitions.stream()
                        .filter(p -> p.isr().size() < p.replicas().size())
                        .count(),
                partitions.stream().filter(p -> p.replicas().size() == 1).count());
    }
}
