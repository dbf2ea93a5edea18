package io.millrace.cli.query;

import io.millrace.cli.command.AdminCommand;
import io.millrace.client.offset.OffsetBounds;
import io.millrace.client.offset.TopicPosition;
import java.util.Comparator;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.OffsetSpec;
import org.apache.kafka.clients.consumer.Consumer;
import org.apache.kafka.common.TopicPartition;

/// Looks up offsets of partitions: the first, the end, or by timestamp.
public interface OffsetLookup {

    /// Orders partitions by topic name, then by number.
    Comparator<TopicPartition> PARTITION_ORDER =
            Comparator.comparing(TopicPartition::topic).thenComparingInt(TopicPartition::partition);

    Map<TopicPartition, Long> earliest(Set<TopicPartition> partitions) throws Exception;

    Map<TopicPartition, Long> latest(Set<TopicPartition> partitions) throws Exception;

    /// The first offset whose timestamp is `timestampMs` or later. Partitions without such a record are missing.
    Map<TopicPartition, Long> sinceTimestamp(Set<TopicPartition> partitions, long timestampMs) throws Exception;

    default OffsetBounds bounds(Set<TopicPartition> partitions) throws Exception {
        return new OffsetBounds(earliest(partitions), latest(partitions));
    }

    /// The offset of a position in each partition, in the order of the partitions.
    default Map<TopicPartition, Long> resolve(TopicPosition position, Set<TopicPartition> partitions) throws Exception {
        var bounds = bounds(partitions);
        Map<TopicPartition, Long> offsetsAtTime = position instanceof TopicPosition.Since(long timestampMs)
                ? sinceTimestamp(partitions, timestampMs)
                : Map.of();
        var found = new TreeMap<TopicPartition, Long>(PARTITION_ORDER);
        for (var partition : partitions) found.put(partition, position.offsetIn(partition, bounds, offsetsAtTime));
        return found;
    }

    /// Uses a consumer.
    static OffsetLookup of(Consumer<?, ?> consumer) {
        return new OffsetLookup() {
            @Override
            public Map<TopicPartition, Long> earliest(Set<TopicPartition> partitions) {
                return consumer.beginningOffsets(partitions);
            }

            @Override
            public Map<TopicPartition, Long> latest(Set<TopicPartition> partitions) {
                return consumer.endOffsets(partitions);
            }

            @Override
            public Map<TopicPartition, Long> sinceTimestamp(Set<TopicPartition> partitions, long timestampMs) {
                var timestamps = partitions.stream().collect(Collectors.toMap(p -> p, _ -> timestampMs));
                var found = new HashMap<TopicPartition, Long>();
                consumer.offsetsForTimes(timestamps).forEach((partition, first) -> {
                    if (first != null) found.put(partition, first.offset());
                });
                return found;
            }
        };
    }

    /// Uses an admin client.
    static OffsetLookup of(Admin admin) {
        return new OffsetLookup() {
            @Override
            public Map<TopicPartition, Long> earliest(Set<TopicPartition> partitions) throws Exception {
                return listOffsets(partitions, OffsetSpec.earliest());
            }

            @Override
            public Map<TopicPartition, Long> latest(Set<TopicPartition> partitions) throws Exception {
                return listOffsets(partitions, OffsetSpec.latest());
            }

            @Override
            public Map<TopicPartition, Long> sinceTimestamp(Set<TopicPartition> partitions, long timestampMs)
                    throws Exception {
                return listOffsets(partitions, OffsetSpec.forTimestamp(timestampMs));
            }

            private Map<TopicPartition, Long> listOffsets(Set<TopicPartition> partitions, OffsetSpec spec)
                    throws Exception {
                var specs = partitions.stream().collect(Collectors.toMap(p -> p, _ -> spec));
                var found = new HashMap<TopicPartition, Long>();
                var responses = admin.listOffsets(specs);
                for (var partition : partitions) {
                    long offset = AdminCommand.await(responses.partitionResult(partition))
                            .offset();
                    if (offset >= 0) found.put(partition, offset);
                }
                return found;
            }
        };
    }
}
