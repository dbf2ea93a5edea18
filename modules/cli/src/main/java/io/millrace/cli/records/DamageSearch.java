package io.millrace.cli.records;

import java.time.Duration;
import java.util.List;
import java.util.OptionalLong;
import java.util.Set;
import org.apache.kafka.clients.consumer.Consumer;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.TopicPartition;

/// Finds the first readable offset after a corrupt record. Kafka has no request for that, so it tries to fetch at
/// later offsets.
final class DamageSearch {

    private static final Duration POLL_TIMEOUT = Duration.ofMillis(250);

    private final Consumer<byte[], byte[]> consumer;
    private final TopicPartition partition;
    private final long deadlineNs;

    /// @param consumer has no group, and is used only here
    /// @param timeout  for the whole search
    DamageSearch(Consumer<byte[], byte[]> consumer, TopicPartition partition, Duration timeout) {
        this.consumer = consumer;
        this.partition = partition;
        this.deadlineNs = System.nanoTime() + timeout.toNanos();
    }

    /// The first readable offset after `damaged`; empty if the search fails or times out.
    OptionalLong firstReadableAfter(long damaged) {
        try {
            consumer.assign(List.of(partition));
            long end = consumer.endOffsets(Set.of(partition)).getOrDefault(partition, damaged + 1);
            return OptionalLong.of(firstReadableAfter(damaged, end));
        } catch (KafkaException _) {
            // The error message is useful without it.
            return OptionalLong.empty();
        }
    }

    /// Exponential search for a readable offset, then binary search for the first one. Readable records between
    /// two corrupt ranges may be missed; the message of [UnreadableOffsets] mentions that.
    private long firstReadableAfter(long damaged, long end) {
        long unreadable = damaged;
        long step = 1;
        long readable = Math.min(end, damaged + step);
        while (readable < end && !isReadable(readable)) {
            unreadable = readable;
            step *= 2;
            readable = Math.min(end, damaged + step);
        }
        while (readable - unreadable > 1) {
            long middle = unreadable + (readable - unreadable) / 2;
            if (isReadable(middle)) readable = middle;
            else unreadable = middle;
        }
        return Math.max(readable, damaged + 1);
    }

    private boolean isReadable(long offset) {
        consumer.seek(partition, offset);
        while (System.nanoTime() - deadlineNs < 0) {
            try {
                if (!consumer.poll(POLL_TIMEOUT).isEmpty() || consumer.position(partition) > offset) return true;
            } catch (KafkaException e) {
                if (UnreadableOffsets.partitionOf(e).isEmpty()) throw e;
                return false;
            }
        }
        throw new KafkaException("timed out searching for the end of the corrupt records");
    }
}
