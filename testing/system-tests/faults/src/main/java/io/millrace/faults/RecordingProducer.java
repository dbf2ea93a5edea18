package io.millrace.faults;

import io.millrace.checker.Event;
import io.millrace.checker.RecordId;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.concurrent.atomic.AtomicLongArray;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.errors.NotEnoughReplicasException;
import org.apache.kafka.common.errors.RecordTooLargeException;
import org.apache.kafka.common.serialization.ByteArraySerializer;
import org.jspecify.annotations.Nullable;

/// A producer that records what it sends and the responses. Only one thread may call [#send]; the queries are
/// thread-safe.
final class RecordingProducer implements AutoCloseable {

    private final int number;
    private final TestTopic topic;
    private final boolean hasNoRetries;
    private final HistoryFile history;
    private final SplittableRandom random;
    private final KafkaProducer<byte[], byte[]> producer;
    private final AtomicLongArray lastAckedSendNs;
    private long nextSequence;

    /// @param number the unique number of the producer, from 1
    /// @param config overrides of the defaults of the Java producer
    RecordingProducer(
            int number, TestTopic topic, Map<String, Object> config, HistoryFile history, SplittableRandom random) {
        this.number = number;
        this.topic = topic;
        this.hasNoRetries = config.getOrDefault("retries", 1).equals(0);
        this.history = history;
        this.random = random;
        this.lastAckedSendNs = new AtomicLongArray(topic.partitions());
        boolean isIdempotent = !config.getOrDefault("enable.idempotence", true).equals(false);
        history.add(now -> new Event.ProducerStarted(now, number, isIdempotent));
        var bytes = new ByteArraySerializer();
        this.producer = new KafkaProducer<>(topic.clientConfig(config), bytes, bytes);
    }

    int number() {
        return number;
    }

    void send(int partition, int fillerBytes) {
        long id = RecordId.of(number, nextSequence++);
        var value = RecordId.newValue(id, partition, fillerBytes, random);
        var sender = Thread.currentThread();
        long sendNs = System.nanoTime();
        history.add(now -> new Event.Sent(now, partition, id));
        var _ = producer.send(new ProducerRecord<>(topic.name(), partition, null, value), (metadata, failure) -> {
            if (failure == null) {
                history.add(now -> new Event.Acked(now, partition, id, metadata.hasOffset() ? metadata.offset() : -1));
                lastAckedSendNs.accumulateAndGet(partition, sendNs, Math::max);
            } else if (Thread.currentThread().equals(sender) || isDefiniteFailure(failure)) {
                history.add(now -> new Event.Refused(now, partition, id));
            }
        });
    }

    /// Whether each partition has accepted a record that was sent after this time.
    boolean hasWrittenAfter(long ns) {
        for (int partition = 0; partition < lastAckedSendNs.length(); partition++) {
            if (!hasWrittenAfter(ns, partition)) return false;
        }
        return true;
    }

    boolean hasWrittenAfter(long ns, int partition) {
        return lastAckedSendNs.get(partition) - ns > 0;
    }

    /// Waits until all records were acknowledged or have failed.
    @Override
    public void close() {
        producer.close();
    }

    /// Whether the failure guarantees that the record is not in the log. That is so if the only attempt was
    /// rejected; with retries an earlier attempt may have succeeded. A record that was never sent is
    /// recognised by its callback, which runs within `send`.
    private boolean isDefiniteFailure(@Nullable Exception failure) {
        return hasNoRetries
                && (failure instanceof NotEnoughReplicasException || failure instanceof RecordTooLargeException);
    }
}
