package io.millrace.cli.query;

import java.util.Map;
import java.util.Set;
import org.apache.kafka.common.TopicPartition;

/// The first and the end offset of partitions.
///
/// @param startOffsets the log start offset of each partition
/// @param endOffsets   one past the last offset of each partition
public record OffsetBounds(Map<TopicPartition, Long> startOffsets, Map<TopicPartition, Long> endOffsets) {

    public static OffsetBounds of(Set<TopicPartition> partitions, OffsetLookup lookup) throws Exception {
        return new OffsetBounds(lookup.earliest(partitions), lookup.latest(partitions));
    }

    /// 0 if it is not known.
    public long startOffset(TopicPartition partition) {
        return startOffsets.getOrDefault(partition, 0L);
    }

    /// At least the first offset.
    public long endOffset(TopicPartition partition) {
        return Math.max(startOffset(partition), endOffsets.getOrDefault(partition, 0L));
    }

    /// `offset`, limited to the range from the first offset of the partition to its end.
    public long clamp(TopicPartition partition, long offset) {
        return Math.clamp(offset, startOffset(partition), endOffset(partition));
    }
}
