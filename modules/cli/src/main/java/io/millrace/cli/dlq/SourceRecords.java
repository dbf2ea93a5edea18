package io.millrace.cli.dlq;

import io.millrace.client.deadletter.DeadLetterOrigin;
import io.millrace.model.record.LogRecord;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.apache.kafka.clients.consumer.Consumer;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.consumer.OffsetOutOfRangeException;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.TimeoutException;
import org.apache.kafka.common.errors.TopicAuthorizationException;
import org.apache.kafka.common.serialization.ByteArrayDeserializer;
import org.jspecify.annotations.Nullable;

/// Finds the records that dead letters refer to, in the topics that they are from.
final class SourceRecords implements AutoCloseable {

    private static final Duration POLL = Duration.ofMillis(500);

    private final Map<String, Object> properties;
    private final Duration timeout;

    /// Opened when it is needed for the first time.
    private @Nullable Consumer<byte[], byte[]> consumer;

    /// @param properties of the connection
    SourceRecords(Map<String, Object> properties, Duration timeout) {
        this.properties = new HashMap<>(properties);
        this.properties.putAll(Map.of(
                "enable.auto.commit", "false",
                "auto.offset.reset", "none",
                "isolation.level", "read_committed",
                "allow.auto.create.topics", "false",
                "max.poll.records", 1));
        this.timeout = timeout;
    }

    /// The first record from the wanted offset on. Null if there is none, or the user may not read it.
    @Nullable
    LogRecord find(DeadLetterOrigin origin) {
        var partition = new TopicPartition(origin.topic(), origin.partition());
        if (consumer == null)
            consumer = new KafkaConsumer<>(properties, new ByteArrayDeserializer(), new ByteArrayDeserializer());
        if (!consumer.assignment().equals(Set.of(partition))) consumer.assign(List.of(partition));
        consumer.seek(partition, origin.offset());
        long startNs = System.nanoTime();
        try {
            while (true) {
                var records = consumer.poll(POLL).records(partition);
                if (!records.isEmpty()) return ClientRecords.toLogRecord(records.getFirst());
                long end = consumer.endOffsets(Set.of(partition)).getOrDefault(partition, 0L);
                if (consumer.position(partition) >= end) return null;
                if (System.nanoTime() - startNs > timeout.toNanos())
                    throw new TimeoutException("no record of " + partition + " within " + timeout.toSeconds() + " s");
            }
        } catch (OffsetOutOfRangeException | TopicAuthorizationException _) {
            return null;
        }
    }

    @Override
    public void close() {
        if (consumer != null) consumer.close();
    }
}
