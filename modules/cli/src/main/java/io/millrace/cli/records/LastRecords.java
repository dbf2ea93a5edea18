package io.millrace.cli.records;

import io.millrace.client.offset.OffsetBounds;
import io.millrace.client.topic.PartitionOffsets;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import org.apache.kafka.clients.consumer.Consumer;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.TopicPartition;

/// Finds the offsets at which the last records of partitions begin, for `consume --from -10`.
///
/// Not every offset has a record that a consumer gets: transaction markers, compaction, delayed records and views
/// leave gaps. So this reads ranges of offsets from the end towards the beginning, each twice as long as the one
/// before, until it has enough records.
final class LastRecords {

    /// The records are read twice. Of more than this, the offsets are counted instead.
    static final int MAX_COUNT = 10_000;

    private static final Duration POLL_TIMEOUT = Duration.ofMillis(250);

    private final Consumer<byte[], byte[]> consumer;
    private final long deadlineNs;
    private boolean hasTimedOut;

    /// @param consumer has no group
    /// @param timeout  for the whole search; then there are fewer records after the offsets that are returned
    LastRecords(Consumer<byte[], byte[]> consumer, Duration timeout) {
        this.consumer = consumer;
        this.deadlineNs = System.nanoTime() + timeout.toNanos();
    }

    /// @param count of records in each partition, at most [#MAX_COUNT]
    Map<TopicPartition, Long> find(Set<TopicPartition> partitions, OffsetBounds bounds, int count) {
        var searches = new TreeMap<TopicPartition, Search>(PartitionOffsets.ORDER);
        for (var partition : partitions)
            searches.put(partition, new Search(bounds.startOffset(partition), bounds.endOffset(partition), count));
        var open = new TreeMap<>(searches);
        open.values().removeIf(Search::isDone);
        consumer.assign(open.keySet());
        open.forEach((partition, search) -> consumer.seek(partition, search.first));
        while (!open.isEmpty() && System.nanoTime() - deadlineNs < 0) {
            poll(open);
            for (var partition : List.copyOf(open.keySet())) {
                var search = open.get(partition);
                if (search == null || consumer.position(partition) < search.end) continue;
                search.startNextRange();
                if (search.isDone()) open.remove(partition);
                else consumer.seek(partition, search.first);
            }
            consumer.assign(open.keySet());
        }
        hasTimedOut = !open.isEmpty();
        consumer.unsubscribe();
        var found = new TreeMap<TopicPartition, Long>(PartitionOffsets.ORDER);
        searches.forEach((partition, search) -> found.put(partition, search.found));
        return found;
    }

    /// Whether [#find] has run out of time, so that there may be more records than it has found.
    boolean hasTimedOut() {
        return hasTimedOut;
    }

    /// Ends the search in a partition with a corrupt record. It is reported if it is among those to print.
    private void poll(Map<TopicPartition, Search> open) {
        try {
            for (var record : consumer.poll(POLL_TIMEOUT)) {
                var search = open.get(new TopicPartition(record.topic(), record.partition()));
                if (search != null) search.add(record.offset());
            }
        } catch (KafkaException e) {
            open.remove(UnreadableOffsets.partitionOf(e).orElseThrow(() -> e));
        }
    }

    /// The search in one partition. It reads the offsets from `first` to `end`, exclusive.
    private static final class Search {

        private final long start;
        private long first;
        private long end;

        /// How many records are missing before this range.
        private int missing;

        /// Of the last records in the range, as many as are missing.
        private final ArrayDeque<Long> offsets = new ArrayDeque<>();

        private long found;

        Search(long start, long end, int count) {
            this.start = start;
            this.first = Math.max(start, end - count);
            this.end = end;
            this.missing = count;
            this.found = first;
        }

        boolean isDone() {
            return missing == 0 || start == end;
        }

        void add(long offset) {
            if (offset >= end) return;
            if (offsets.size() == missing) offsets.remove();
            offsets.add(offset);
        }

        void startNextRange() {
            if (!offsets.isEmpty()) found = offsets.getFirst();
            missing -= offsets.size();
            offsets.clear();
            long length = end - first;
            end = first;
            first = Math.max(start, end - 2 * length);
        }
    }
}
