package io.millrace.acceptance;

import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Future;
import java.util.concurrent.FutureTask;
import java.util.function.IntFunction;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.consumer.KafkaShareConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;

/// A Java client that works on its own thread until it is stopped. Any error that it would pass to its
/// application fails the test.
final class RunningClient implements AutoCloseable {

    private static final Duration PAUSE = Duration.ofMillis(50);

    private interface Work {
        void run(RunningClient client) throws Exception;
    }

    private final String name;
    private final List<String> values = Collections.synchronizedList(new ArrayList<>());
    private final FutureTask<Boolean> task;

    /// Set by the test, and read by the client's thread.
    private volatile boolean isStopping;

    private RunningClient(String name, Work work) {
        this.name = name;
        task = new FutureTask<>(() -> {
            work.run(this);
            return true;
        });
        Thread.ofPlatform().name(name).daemon().start(task);
    }

    /// An idempotent producer that writes `NAME-0`, `NAME-1` and so on.
    ///
    /// @param burst how many records it sends, up to 20 times a second
    static RunningClient producer(String bootstrap, String topic, String name, int burst) {
        return producer(ClientAccess.plaintext(bootstrap), topic, name, burst);
    }

    static RunningClient producer(ClientAccess cluster, String topic, String name, int burst) {
        return new RunningClient(name, client -> {
            try (var producer = newProducer(cluster.settings(Map.of("batch.size", 1_024)))) {
                for (int next = 0; !client.isStopping; next += burst)
                    client.values.addAll(client.send(producer, topic, next, burst));
            }
        });
    }

    /// A producer with the topic's name as its transactional id, which aborts every third transaction.
    static RunningClient transactionalProducer(String bootstrap, String topic, String name) {
        return transactionalProducer(ClientAccess.plaintext(bootstrap), topic, name);
    }

    static RunningClient transactionalProducer(ClientAccess cluster, String topic, String name) {
        return new RunningClient(name, client -> {
            try (var producer = newProducer(cluster.settings(Map.of("transactional.id", topic)))) {
                producer.initTransactions();
                for (int round = 0; !client.isStopping; round++) {
                    Thread.sleep(PAUSE.multipliedBy(3)); // transactions take much processor time
                    producer.beginTransaction();
                    var sent = client.send(producer, topic, 4 * round, 4);
                    if (round % 3 == 1) {
                        producer.abortTransaction();
                    } else {
                        producer.commitTransaction();
                        client.values.addAll(sent);
                    }
                }
            }
        });
    }

    /// A member of a group that commits after each poll.
    static RunningClient consumer(String bootstrap, String group, String... topics) {
        return consumer(ClientAccess.plaintext(bootstrap), group, topics);
    }

    static RunningClient consumer(ClientAccess cluster, String group, String... topics) {
        return consumer(cluster, Map.of(), group, topics);
    }

    /// @param changed replace the usual settings
    static RunningClient consumer(ClientAccess cluster, Map<String, ?> changed, String group, String... topics) {
        var settings = new HashMap<String, Object>(cluster.settings(Map.of(
                "group.id",
                group,
                "auto.offset.reset",
                "earliest",
                "enable.auto.commit",
                false,
                "isolation.level",
                "read_committed")));
        settings.putAll(changed);
        return new RunningClient(group + " at " + cluster.bootstrap(), client -> {
            try (var consumer = new KafkaConsumer<>(settings, new StringDeserializer(), new StringDeserializer())) {
                consumer.subscribe(List.of(topics));
                while (!client.isStopping) {
                    var records = consumer.poll(PAUSE);
                    if (!records.isEmpty() && !changed.containsKey("enable.auto.commit")) consumer.commitSync();
                    for (var record : records) client.values.add(record.value());
                }
            }
        });
    }

    /// A worker of a queue, which accepts every job.
    static RunningClient worker(String bootstrap, String queue, String topic) {
        var settings = Map.<String, Object>of("bootstrap.servers", bootstrap, "group.id", queue);
        return new RunningClient(queue, client -> {
            try (var consumer =
                    new KafkaShareConsumer<>(settings, new StringDeserializer(), new StringDeserializer())) {
                consumer.subscribe(List.of(topic));
                while (!client.isStopping) for (var job : consumer.poll(PAUSE)) client.values.add(job.value());
            }
        });
    }

    /// Repeats a step, which returns what it has written or read.
    ///
    /// @param step gets the number of values so far
    static RunningClient repeating(String name, IntFunction<List<String>> step) {
        return new RunningClient(name, client -> {
            while (!client.isStopping) {
                client.values.addAll(step.apply(client.values.size()));
                Thread.sleep(PAUSE.multipliedBy(2));
            }
        });
    }

    /// Appends `line-0`, `line-1` and so on to a file, for a connector.
    static RunningClient fileWriter(Path file) {
        return new RunningClient("the writer of " + file, client -> {
            for (int next = 0; !client.isStopping; next++) {
                Files.writeString(file, "line-" + next + "\n", StandardOpenOption.CREATE, StandardOpenOption.APPEND);
                client.values.add("line-" + next);
                Thread.sleep(PAUSE);
            }
        });
    }

    static KafkaProducer<String, String> newProducer(Map<String, Object> settings) {
        return new KafkaProducer<>(settings, new StringSerializer(), new StringSerializer());
    }

    private List<String> send(KafkaProducer<String, String> producer, String topic, int first, int count)
            throws Exception {
        var sent = IntStream.range(first, first + count)
                .mapToObj(number -> name + "-" + number)
                .toList();
        var results = sent.stream()
                .map(value -> producer.send(new ProducerRecord<>(topic, value, value)))
                .toList();
        for (var result : results) result.get();
        Thread.sleep(PAUSE);
        return sent;
    }

    /// What these clients have written or read so far.
    static List<String> valuesOf(RunningClient... clients) {
        return Stream.of(clients)
                .flatMap(client -> List.copyOf(client.values).stream())
                .toList();
    }

    /// Waits until each client has written or read ten more records.
    static void awaitProgress(RunningClient... clients) {
        var before = Stream.of(clients).map(client -> client.values.size()).toList();
        for (int i = 0; i < clients.length; i++) clients[i].awaitCount(before.get(i) + 10);
    }

    void awaitCount(int count) {
        Await.until(
                "%d records of %s".formatted(count, name),
                LinkOperator.TIMEOUT,
                () -> task.isDone() || values.size() >= count);
        if (task.isDone()) stop();
    }

    /// Returns when the client has finished what it has begun, and is closed.
    void stop() {
        isStopping = true;
        Await.until("the end of " + name, task::isDone);
        if (task.state() == Future.State.FAILED) throw new AssertionError(name + " has failed", task.exceptionNow());
    }

    @Override
    public void close() {
        isStopping = true;
        task.cancel(true);
    }
}
