package io.millrace.acceptance;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertIterableEquals;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.concurrent.FutureTask;
import java.util.concurrent.atomic.AtomicInteger;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.clients.producer.RecordMetadata;
import org.apache.kafka.common.serialization.ByteArrayDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;

/// Writes records to an empty topic and reads them in a group, and compares both in the end.
///
/// The clients run in a thread of their own. In each round they write some records to each partition, and read them.
final class CheckedTraffic implements AutoCloseable {

    static final String TOPIC = "traffic";
    static final int PARTITIONS = 3;
    private static final int RECORDS_PER_ROUND = 4 * PARTITIONS;

    private final String bootstrap;
    private final AtomicInteger rounds = new AtomicInteger();
    private final FutureTask<History> clients = new FutureTask<>(this::writeAndRead);

    /// Set by the thread of the test, and read by the thread of the clients.
    private volatile boolean isFinishing;

    /// Partition, offset, key and value of each record. A group may get a record again after a rebalance.
    private record History(SortedSet<String> written, SortedSet<String> consumed) {}

    CheckedTraffic(String bootstrap) {
        this.bootstrap = bootstrap;
        Thread.ofPlatform().daemon().name("traffic").start(clients);
    }

    /// Waits for a whole round that begins after this call.
    ///
    /// @throws ExecutionException if a client has failed
    void awaitProgress() throws ExecutionException, InterruptedException {
        int wanted = rounds.get() + 2;
        Await.until("records in all partitions", () -> rounds.get() >= wanted || clients.isDone());
        if (clients.isDone()) clients.get();
    }

    /// Stops the clients. The group and the topic must have exactly the written records, in their order.
    void finishAndVerify() throws ExecutionException, InterruptedException {
        isFinishing = true;
        var history = clients.get();
        assertIterableEquals(history.written(), history.consumed(), "what the group has read");
        var stored = TestTopics.readAll(bootstrap, TOPIC).stream().map(CheckedTraffic::describe);
        assertIterableEquals(history.written(), stored.sorted().toList(), "what the topic has");
    }

    private History writeAndRead() throws ExecutionException, InterruptedException {
        var history = new History(new TreeSet<>(), new TreeSet<>());
        // Each fetch waits for its whole time, which limits the rate of rounds.
        var reading = Map.<String, Object>of(
                "bootstrap.servers", bootstrap,
                "group.id", "readers",
                "auto.offset.reset", "earliest",
                "fetch.min.bytes", "1000000",
                "fetch.max.wait.ms", "250");
        var writing = Map.<String, Object>of("bootstrap.servers", bootstrap);
        try (var producer = new KafkaProducer<>(writing, new StringSerializer(), new StringSerializer());
                var consumer = new KafkaConsumer<>(reading, new ByteArrayDeserializer(), new ByteArrayDeserializer())) {
            consumer.subscribe(List.of(TOPIC));
            while (!isFinishing) {
                writeRound(producer, history);
                while (!hasReached(consumer, history.written().size() / PARTITIONS))
                    consumer.poll(Duration.ofSeconds(1))
                            .forEach(record -> history.consumed().add(describe(record)));
                rounds.incrementAndGet();
            }
        }
        return history;
    }

    private static boolean hasReached(KafkaConsumer<byte[], byte[]> consumer, long offset) {
        var assigned = consumer.assignment();
        return assigned.size() == PARTITIONS
                && assigned.stream().allMatch(one -> consumer.position(one, Await.DEFAULT_TIMEOUT) >= offset);
    }

    private static void writeRound(KafkaProducer<String, String> producer, History history)
            throws ExecutionException, InterruptedException {
        var responses = new ArrayList<Future<RecordMetadata>>();
        for (int i = 0; i < RECORDS_PER_ROUND; i++) {
            int number = history.written().size();
            var record = new ProducerRecord<>(TOPIC, number % PARTITIONS, "key " + number, "value " + number);
            history.written().add(describe(record.partition(), number / PARTITIONS, record.key(), record.value()));
            responses.add(producer.send(record));
        }
        for (var response : responses) response.get();
    }

    private static String describe(ConsumerRecord<byte[], byte[]> record) {
        return describe(
                record.partition(),
                record.offset(),
                new String(record.key(), UTF_8),
                new String(record.value(), UTF_8));
    }

    private static String describe(int partition, long offset, String key, String value) {
        return "%d:%06d %s, %s".formatted(partition, offset, key, value);
    }

    @Override
    public void close() {
        clients.cancel(true);
    }
}
