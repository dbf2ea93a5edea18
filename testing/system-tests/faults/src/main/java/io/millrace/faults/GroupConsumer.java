package io.millrace.faults;

import io.millrace.checker.Event;
import io.millrace.checker.RecordId;
import java.time.Duration;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.consumer.CommitFailedException;
import org.apache.kafka.clients.consumer.ConsumerRebalanceListener;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.RebalanceInProgressException;
import org.apache.kafka.common.errors.TimeoutException;
import org.apache.kafka.common.serialization.ByteArrayDeserializer;

/// A group member that commits what it has read. Not thread-safe.
final class GroupConsumer implements AutoCloseable, ConsumerRebalanceListener {

    private static final Duration POLL_TIMEOUT = Duration.ofMillis(200);
    private static final Duration COMMIT_TIMEOUT = Duration.ofSeconds(5);

    private final HistoryFile history;
    private final KafkaConsumer<byte[], byte[]> consumer;

    GroupConsumer(TestTopic topic, HistoryFile history) {
        this.history = history;
        Map<String, Object> config = Map.of(
                "group.id", "group-of-" + topic.name(), "auto.offset.reset", "earliest", "enable.auto.commit", false);
        var bytes = new ByteArrayDeserializer();
        this.consumer = new KafkaConsumer<>(topic.clientConfig(config), bytes, bytes);
        consumer.subscribe(List.of(topic.name()), this);
    }

    /// Polls for a fifth of a second, and commits what it has read.
    long poll() {
        var ends = new HashMap<TopicPartition, OffsetAndMetadata>();
        for (var record : VerifiedPoll.poll(consumer, POLL_TIMEOUT)) {
            int partition = record.partition();
            long id = RecordId.parse(record.value(), partition);
            history.add(now -> new Event.Read(now, partition, id, record.offset()));
            ends.put(new TopicPartition(record.topic(), partition), new OffsetAndMetadata(record.offset() + 1));
        }
        if (!ends.isEmpty()) commit(ends);
        return 0;
    }

    @Override
    public void onPartitionsAssigned(Collection<TopicPartition> partitions) {
        for (var partition : partitions) history.add(now -> new Event.PositionSet(now, partition.partition(), -1));
    }

    @Override
    public void onPartitionsRevoked(Collection<TopicPartition> partitions) {
        // each poll commits its records at once; if that failed, they are read again
    }

    @Override
    public void close() {
        consumer.close();
    }

    private void commit(Map<TopicPartition, OffsetAndMetadata> ends) {
        ends.forEach(
                (partition, end) -> history.add(now -> new Event.Committing(now, partition.partition(), end.offset())));
        try {
            consumer.commitSync(ends, COMMIT_TIMEOUT);
        } catch (TimeoutException | CommitFailedException | RebalanceInProgressException e) {
            return; // the outcome is unknown; a later commit has higher offsets
        }
        ends.forEach(
                (partition, end) -> history.add(now -> new Event.Committed(now, partition.partition(), end.offset())));
    }
}
