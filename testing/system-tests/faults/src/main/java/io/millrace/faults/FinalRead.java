package io.millrace.faults;

import io.millrace.checker.Event;
import io.millrace.checker.RecordId;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.TimeoutException;
import org.apache.kafka.common.serialization.ByteArrayDeserializer;

/// Reads every partition completely after all producers have stopped.
final class FinalRead {

    private static final Duration POLL_TIMEOUT = Duration.ofSeconds(1);
    private static final Duration REQUEST_TIMEOUT = Duration.ofSeconds(10);

    private FinalRead() {}

    /// Adds all records to `history`. Returns the end offsets of the partitions that were read to the end in
    /// time.
    static Map<Integer, Long> readAll(TestTopic topic, HistoryFile history, Duration timeout) throws Exception {
        var bytes = new ByteArrayDeserializer();
        var reached = new HashMap<Integer, Long>();
        try (var consumer =
                new KafkaConsumer<>(topic.clientConfig(Map.of("auto.offset.reset", "none")), bytes, bytes)) {
            var remaining = endOffsets(consumer, topic);
            consumer.assign(remaining.keySet());
            consumer.seekToBeginning(remaining.keySet());
            ConditionWait.until(timeout, () -> {
                for (var record : VerifiedPoll.poll(consumer, POLL_TIMEOUT)) {
                    int partition = record.partition();
                    long id = RecordId.parse(record.value(), partition);
                    history.add(now -> new Event.Kept(now, partition, id, record.offset()));
                }
                remaining.forEach((partition, end) -> {
                    if (hasReached(consumer, partition, end)) reached.put(partition.partition(), end);
                });
                remaining.keySet().removeIf(partition -> reached.containsKey(partition.partition()));
                return remaining.isEmpty();
            });
        }
        reached.forEach((partition, end) -> history.add(now -> new Event.EndReached(now, partition, end)));
        return reached;
    }

    /// The end offsets of the partitions that have a leader.
    private static Map<TopicPartition, Long> endOffsets(KafkaConsumer<byte[], byte[]> consumer, TestTopic topic) {
        var ends = new HashMap<TopicPartition, Long>();
        for (var partition : AssignedConsumer.partitions(topic)) {
            try {
                ends.putAll(consumer.endOffsets(List.of(partition), REQUEST_TIMEOUT));
            } catch (TimeoutException e) {
                // the caller reports the missing partition
            }
        }
        return ends;
    }

    private static boolean hasReached(KafkaConsumer<byte[], byte[]> consumer, TopicPartition partition, long end) {
        try {
            return consumer.position(partition, REQUEST_TIMEOUT) >= end;
        } catch (TimeoutException e) {
            return false;
        }
    }
}
