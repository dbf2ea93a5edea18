package io.millrace.cli.query;

import io.millrace.client.offset.OffsetBounds;
import io.millrace.client.offset.TopicPosition;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import org.apache.kafka.clients.consumer.Consumer;
import org.apache.kafka.common.TopicPartition;

/// Finds positions for the commands that read with Kafka's consumer, at its isolation level.
public record ConsumerPositions(Consumer<?, ?> consumer) {

    public OffsetBounds bounds(Set<TopicPartition> partitions) {
        return new OffsetBounds(consumer.beginningOffsets(partitions), consumer.endOffsets(partitions));
    }

    /// The offset of a position in each partition.
    public Map<TopicPartition, Long> resolve(TopicPosition position, Set<TopicPartition> partitions) {
        var bounds = bounds(partitions);
        var atTime = new HashMap<TopicPartition, Long>();
        if (position instanceof TopicPosition.Since(long timeMs)) {
            var times = partitions.stream().collect(Collectors.toMap(each -> each, _ -> timeMs));
            consumer.offsetsForTimes(times).forEach((partition, first) -> {
                if (first != null) atTime.put(partition, first.offset());
            });
        }
        return position.offsetsIn(partitions, bounds, atTime);
    }
}
