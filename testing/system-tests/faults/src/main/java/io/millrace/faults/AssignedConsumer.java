package io.millrace.faults;

import io.millrace.checker.Event;
import io.millrace.checker.RecordId;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicLongArray;
import java.util.stream.IntStream;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.consumer.OffsetOutOfRangeException;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.ByteArrayDeserializer;

/// A consumer without a group that reads all partitions from the beginning. Only one thread may call [#poll];
/// [#nextOffset] is thread-safe.
final class AssignedConsumer implements AutoCloseable {

    private static final Duration POLL_TIMEOUT = Duration.ofMillis(200);

    private final HistoryFile history;
    private final KafkaConsumer<byte[], byte[]> consumer;
    private final AtomicLongArray nextOffsets;

    AssignedConsumer(TestTopic topic, HistoryFile history) {
        this.history = history;
        this.nextOffsets = new AtomicLongArray(topic.partitions());
        var bytes = new ByteArrayDeserializer();
        this.consumer = new KafkaConsumer<>(topic.clientConfig(Map.of("auto.offset.reset", "none")), bytes, bytes);
        var all = partitions(topic);
        consumer.assign(all);
        for (var partition : all) seekToStart(partition);
    }

    static List<TopicPartition> partitions(TestTopic topic) {
        return IntStream.range(0, topic.partitions())
                .mapToObj(partition -> new TopicPartition(topic.name(), partition))
                .toList();
    }

    /// Polls for a fifth of a second. After an OffsetOutOfRangeException it starts again from the beginning.
    long poll() {
        try {
            for (var record : VerifiedPoll.poll(consumer, POLL_TIMEOUT)) {
                int partition = record.partition();
                long id = RecordId.parse(record.value(), partition);
                history.add(now -> new Event.Read(now, partition, id, record.offset()));
                nextOffsets.set(partition, record.offset() + 1);
            }
        } catch (OffsetOutOfRangeException e) {
            e.offsetOutOfRangePartitions().forEach((partition, offset) -> {
                history.add(now -> new Event.OutOfRange(now, partition.partition(), offset));
                seekToStart(partition);
            });
        }
        return 0;
    }

    /// The end offset of each partition.
    Map<Integer, Long> endOffsets() {
        var ends = new HashMap<Integer, Long>();
        consumer.endOffsets(consumer.assignment()).forEach((partition, end) -> ends.put(partition.partition(), end));
        return ends;
    }

    /// One past the last offset read.
    long nextOffset(int partition) {
        return nextOffsets.get(partition);
    }

    @Override
    public void close() {
        consumer.close();
    }

    private void seekToStart(TopicPartition partition) {
        history.add(now -> new Event.PositionSet(now, partition.partition(), 0));
        consumer.seek(partition, 0);
    }
}
