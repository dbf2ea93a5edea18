package io.millrace.queue.delay;

import io.millrace.metadata.image.ClusterImage;
import io.millrace.metadata.image.Topic;
import io.millrace.model.record.DueTime;
import io.millrace.model.record.LogRecord;
import io.millrace.wire.Partitioner;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.IntStream;

/// Decides in which other partitions the cancellations apply that were written to one partition.
///
/// A producer that chooses partitions itself may use one key for unrelated records. So a cancellation leaves its
/// partition only if it says so, or if the topic is known to be partitioned by key.
///
/// @param isByKey whether the topic declares a partitioner, or has grown in key order
record CancellationScope(Topic topic, int partition, boolean isByKey) {

    static CancellationScope of(ClusterImage image, Topic topic, int partition) {

        return new CancellationScope(
                topic,
                partition,
                image.ownPolicy(topic.name()).partitioner().isPresent()
                        || !topic.splits().isEmpty());
    }

    /// The cancellations among these records, by each other partition in which they apply.
    Map<Integer, List<LogRecord>> elsewhere(List<LogRecord> records) {
        var byPartition = new TreeMap<Integer, List<LogRecord>>();
        for (var record : records) {
            if (!DueTime.isCancellation(record)) continue;
            for (int other : partitionsOf(record))
                if (other != partition)
                    byPartition.computeIfAbsent(other, _ -> new ArrayList<>()).add(record);
        }
        return byPartition;
    }

    private Collection<Integer> partitionsOf(LogRecord cancellation) {
        return switch (DueTime.cancelScope(cancellation)) {
            case DueTime.WHOLE_TOPIC ->
                IntStream.range(0, topic.partitions().size()).boxed().toList();
            case DueTime.OWN_PARTITION -> List.of();
            case DueTime.BY_KEY -> partitionsOf(Objects.requireNonNull(cancellation.key()));
            default -> isByKey ? partitionsOf(Objects.requireNonNull(cancellation.key())) : List.of();
        };
    }

    /// Where the usual partitioners put a key, now and before each split; none if this partition is not among
    /// them.
    private Set<Integer> partitionsOf(ByteBuffer key) {
        var found = new TreeSet<Integer>();
        for (var partitioner : Partitioner.values()) {
            found.add(partitioner.partitionOf(key, topic.partitions().size()));
            for (var growth : topic.splits().growths()) {
                found.add(partitioner.partitionOf(key, growth.from()));
                found.add(partitioner.partitionOf(key, growth.to()));
            }
        }
        found.removeIf(this::mayHaveLaterRecords);
        return found.contains(partition) ? found : Set.of();
    }

    /// The producer may have noticed the growth while its cancellation was on the way to the parent.
    private boolean mayHaveLaterRecords(int other) {
        return topic.splits().before(other).stream().anyMatch(split -> split.parent() == partition && split.isOpen());
    }
}
