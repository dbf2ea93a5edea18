package io.millrace.faults;

import io.millrace.checker.Event;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.TimeoutException;
import org.apache.kafka.common.serialization.ByteArrayDeserializer;

/// Requests the end offset of each partition periodically. Not thread-safe.
final class EndOffsetPoller implements AutoCloseable {

    private static final Duration TIMEOUT = Duration.ofSeconds(2);
    private static final long INTERVAL_MS = 300;

    private final HistoryFile history;
    private final List<TopicPartition> partitions;
    private final KafkaConsumer<byte[], byte[]> consumer;
    private volatile boolean mayGoBack;

    EndOffsetPoller(TestTopic topic, HistoryFile history) {
        this.history = history;
        this.partitions = AssignedConsumer.partitions(topic);
        var bytes = new ByteArrayDeserializer();
        this.consumer = new KafkaConsumer<>(topic.clientConfig(Map.of()), bytes, bytes);
    }

    /// Sets whether a majority of the nodes may have stopped. The others then return what they know to be committed,
    /// which may be less than what a leader has returned before.
    void setMayGoBack(boolean mayGoBack) {
        this.mayGoBack = mayGoBack;
    }

    /// Polls each partition separately: one without a leader must not hide the others.
    long poll() {
        for (var partition : partitions) {
            long requestedNs = System.nanoTime();
            try {
                boolean isIgnored = mayGoBack;
                var ends = consumer.endOffsets(List.of(partition), TIMEOUT);
                if (isIgnored || mayGoBack) continue;
                ends.forEach(
                        (_, end) -> history.add(_ -> new Event.Watermark(requestedNs, partition.partition(), end)));
            } catch (TimeoutException e) {
                // the partition has no leader, or it cannot be reached
            }
        }
        return INTERVAL_MS;
    }

    @Override
    public void close() {
        consumer.close();
    }
}
