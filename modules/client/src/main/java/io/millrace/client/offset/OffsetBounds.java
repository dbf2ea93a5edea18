package io.millrace.client.offset;

import io.millrace.model.ConsumerLag;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import org.apache.kafka.common.TopicPartition;

/// The first and the end offset of partitions.
///
/// @param startOffsets the log start offset of each partition
/// @param endOffsets   one past the last offset of each partition
public record OffsetBounds(Map<TopicPartition, Long> startOffsets, Map<TopicPartition, Long> endOffsets) {

    /// The bounds of partitions of one topic, by their numbers.
    public static OffsetBounds of(String topic, Map<Integer, Long> startOffsets, Map<Integer, Long> endOffsets) {
        return new OffsetBounds(inTopic(topic, startOffsets), inTopic(topic, endOffsets));
    }

    /// Adds the topic to the numbers of partitions.
    public static Map<TopicPartition, Long> inTopic(String topic, Map<Integer, Long> offsets) {
        var found = new HashMap<TopicPartition, Long>();
        offsets.forEach((partition, offset) -> found.put(new TopicPartition(topic, partition), offset));
        return found;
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

    /// The number of offsets that a group has yet to read; empty if a bound of the partition is not known. Offsets
    /// before the start are deleted, and do not count.
    public Optional<Long> lag(TopicPartition partition, long committedOffset) {
        if (!startOffsets.containsKey(partition) || !endOffsets.containsKey(partition)) return Optional.empty();
        return Optional.of(ConsumerLag.fromPosition(committedOffset, startOffset(partition), endOffset(partition)));
    }
}
