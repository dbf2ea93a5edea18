package io.millrace.acceptance.client;

import java.io.IOException;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Properties;
import org.apache.kafka.clients.consumer.ConsumerRecords;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.ByteArrayDeserializer;
import org.apache.kafka.common.serialization.ByteArraySerializer;

/// Copies a topic to another exactly once: each transaction holds the copies and the consumed offsets.
///
/// Arguments: `bootstrap`, `from`, `to`, `group`, `protocol` (of the group), `session` (session timeout in ms,
/// classic protocol only), `id` (transactional id). Stops when standard input has a line or ends.
///
/// Aborts every fifth transaction. After an exception it continues with new clients. Prints `committed <records>`,
/// `aborted <records>`, `restarting <exception class>` and `stopped`.
public final class CopyProgram {

    private static final int ABORTS_EVERY = 5;

    private final Args args;
    private int transactionCount;
    private volatile boolean isStopped;

    private CopyProgram(Args args) {
        this.args = args;
    }

    public static void main(String[] arguments) {
        var program = new CopyProgram(new Args(arguments));
        var reader = new Thread(program::awaitStop);
        reader.setDaemon(true);
        reader.start();
        while (!program.isStopped) program.copy();
        System.out.println("stopped");
        System.exit(0);
    }

    private void awaitStop() {
        try {
            int _ = System.in.read();
        } catch (IOException e) {
            System.err.println("standard input: " + e);
        }
        isStopped = true;
    }

    private Properties consumerSettings() {
        var settings = args.clientSettings();
        settings.put("group.id", args.text("group"));
        settings.put("group.protocol", args.text("protocol"));
        var session = args.text("session", "");
        if (!session.isEmpty()) settings.put("session.timeout.ms", session);
        settings.put("isolation.level", "read_committed");
        settings.put("enable.auto.commit", "false");
        settings.put("auto.offset.reset", "earliest");
        settings.put("max.poll.records", "50");
        return settings;
    }

    private Properties producerSettings() {
        var settings = args.clientSettings();
        settings.put("transactional.id", args.text("id"));
        settings.put("transaction.timeout.ms", "10000");
        return settings;
    }

    private void copy() {
        try (var producer =
                        new KafkaProducer<>(producerSettings(), new ByteArraySerializer(), new ByteArraySerializer());
                var consumer = new KafkaConsumer<>(
                        consumerSettings(), new ByteArrayDeserializer(), new ByteArrayDeserializer())) {
            producer.initTransactions();
            consumer.subscribe(List.of(args.text("from")));
            while (!isStopped) {
                var records = consumer.poll(Duration.ofMillis(100));
                if (!records.isEmpty()) copy(records, consumer, producer);
            }
        } catch (KafkaException e) {
            System.out.println("restarting " + e.getClass().getSimpleName());
        } catch (IllegalStateException e) {
            // a race in Kafka's consumer: its network thread sees a new leader epoch while poll() collects records
            if (!"Cannot set a new position without a valid current position".equals(e.getMessage())) throw e;
            System.out.println("restarting " + e.getClass().getSimpleName());
        }
    }

    private void copy(
            ConsumerRecords<byte[], byte[]> records,
            KafkaConsumer<byte[], byte[]> consumer,
            KafkaProducer<byte[], byte[]> producer) {
        var offsets = new HashMap<TopicPartition, OffsetAndMetadata>();
        producer.beginTransaction();
        for (var record : records) {
            var _ = producer.send(
                    new ProducerRecord<>(args.text("to"), null, record.key(), record.value(), record.headers()));
            offsets.put(
                    new TopicPartition(record.topic(), record.partition()), new OffsetAndMetadata(record.offset() + 1));
        }
        producer.sendOffsetsToTransaction(offsets, consumer.groupMetadata());
        if (++transactionCount % ABORTS_EVERY == 0) {
            producer.abortTransaction();
            seekToCommitted(consumer);
            System.out.println("aborted " + records.count());
        } else {
            producer.commitTransaction();
            System.out.println("committed " + records.count());
        }
    }

    /// Moves the consumer back to the committed offsets of its group.
    private static void seekToCommitted(KafkaConsumer<byte[], byte[]> consumer) {
        var committed = consumer.committed(consumer.assignment());
        for (var partition : consumer.assignment()) {
            var offset = committed.get(partition);
            consumer.seek(partition, offset == null ? 0 : offset.offset());
        }
    }
}
