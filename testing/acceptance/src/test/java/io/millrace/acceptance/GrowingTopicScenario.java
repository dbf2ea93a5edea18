package io.millrace.acceptance;

import static org.junit.jupiter.api.Assertions.assertAll;
import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Future;
import java.util.function.Supplier;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.clients.producer.RecordMetadata;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// A topic grows from 2 to 4 to 12 partitions on three nodes while clients of all kinds write and read it, and a
/// node is killed in between.
///
/// A producer's values are `NAME-N`, counted from 0, and their keys `NAME-(N mod KEYS)`. The programs for other
/// languages take the addresses, the topic and the number of keys. They print `ack VALUE` and `read VALUE`, and
/// `stopped` when they have stopped writing at the end of their input.
@MillraceOnly("Kafka has no splits")
@Tag("full")
@Tag("protocol")
@Weight(4)
class GrowingTopicScenario {

    private static final String TOPIC = "orders";

    /// Gets the records of the Java producers too, and grows without the option.
    private static final String PLAIN = "plain";

    private static final int KEYS = 16;

    /// In the order in which they are closed.
    private final Deque<AutoCloseable> resources = new ArrayDeque<>();

    private final Map<String, Supplier<List<String>>> readers = new LinkedHashMap<>();
    private final Cluster cluster = closedLater(Cluster.start(
            3,
            new Millrace(),
            Map.of("group.consumer.heartbeat.interval.ms", "500", "group.consumer.min.heartbeat.interval.ms", "500")));

    @Test
    void everyGroupGetsEveryKeyInOrder() {
        for (var topic : List.of(TOPIC, PLAIN)) cluster.run("topic", "create", topic, "--partitions", "2");
        cluster.run("queue", "create", "queue", "--topic", TOPIC, "--order", "key");
        var busy = newProducer();
        var idle = newProducer();
        var java = closedLater(RunningClient.repeating("java", next -> send(busy, "java", next, 4)));
        var http = closedLater(RunningClient.repeating("http", this::post));
        var programs = startPrograms();
        addReader("classic", consumer("classic", "classic", TOPIC));
        addReader("consumer", consumer("consumer", "consumer", TOPIC));
        addReader("queue", RunningClient.worker(cluster.bootstrap(), "queue", TOPIC));
        addReader("http", RunningClient.repeating("http group", _ -> poll()));
        var ofIdle = new ArrayList<>(send(idle, "idle", 0, KEYS));
        Supplier<List<String>> written = () -> {
            var all = new ArrayList<>(RunningClient.valuesOf(java, http));
            all.addAll(ofIdle);
            for (var program : programs) all.addAll(program.lines("ack"));
            return all;
        };
        var lagging = closedLater(consumer("lagging", "classic", TOPIC));
        awaitRound(written);
        lagging.awaitCount(1);
        lagging.stop();

        grow(4);
        awaitRound(written);
        cluster.kill9(3);
        RunningClient.awaitProgress(java, http);
        cluster.restart(3);
        cluster.awaitHealthy();
        ofIdle.addAll(send(idle, "idle", KEYS, KEYS));
        grow(12);
        awaitRound(written);
        ofIdle.addAll(send(idle, "idle", 2 * KEYS, KEYS));

        List.of(java, http).forEach(RunningClient::stop);
        programs.forEach(ChildProcess::closeInput);
        programs.forEach(program -> program.awaitLine("stopped"));
        addReader("lagging", lagging, consumer("lagging", "classic", TOPIC));
        addReader("from the start", consumer("again", "consumer", TOPIC));
        var printed = Millrace.run(cluster.bootstrap(), "consume", TOPIC);
        readers.put("millrace consume", () -> printed);
        awaitReaders(written.get());

        for (var program : programs) assertEquals(List.of(), program.lines("failed"));
        readers.forEach((name, read) -> assertEquals(List.of(), overtaken(read.get()), name));
        assertFalse(TestTopics.endOffsets(cluster.bootstrap(), TOPIC).containsValue(0L), "a partition is empty");
        var plain = consumer("plain", "consumer", PLAIN);
        closedLater(plain::stop);
        plain.awaitCount(RunningClient.valuesOf(java).size() + ofIdle.size());
        assertNotEquals(List.of(), overtaken(RunningClient.valuesOf(plain)));
    }

    @AfterEach
    void closeAll() {
        assertAll(resources.stream().map(resource -> resource::close));
    }

    private <T extends AutoCloseable> T closedLater(T resource) {
        resources.addFirst(resource);
        return resource;
    }

    private void grow(int partitions) {
        cluster.run("topic", "alter", PLAIN, "--partitions", "" + partitions, "--no-keep-order");
        cluster.run("topic", "alter", TOPIC, "--partitions", "" + partitions, "--keep-order");
    }

    /// Waits until the running producers have written all their keys again, and all readers have these records.
    private void awaitRound(Supplier<List<String>> written) {
        var before = written.get();
        for (var name : List.of("java", "http", "librdkafka", "kafkajs")) {
            var awaited = name + "-"
                    + (before.stream().filter(value -> value.startsWith(name)).count() + KEYS);
            Await.until("the acknowledgement of " + awaited, () -> written.get().contains(awaited));
        }
        awaitReaders(written.get());
    }

    private void awaitReaders(List<String> values) {
        readers.forEach((name, read) ->
                Await.until("all records at " + name, () -> new HashSet<>(read.get()).containsAll(values)));
    }

    /// The values that were first read after a later value of their key. Readers may repeat records.
    private static List<String> overtaken(List<String> read) {
        var highest = new HashMap<String, Integer>();
        var overtaken = new ArrayList<String>();
        for (var value : new LinkedHashSet<>(read)) {
            var parts = value.split("-", 2);
            int number = Integer.parseInt(parts[1]);
            if (highest.merge(key(parts[0], number), number, Math::max) > number) overtaken.add(value);
        }
        return overtaken;
    }

    private static String key(String producer, int number) {
        return producer + "-" + number % KEYS;
    }

    private List<ChildProcess> startPrograms() {
        var arguments = List.of(cluster.bootstrap(), TOPIC, "" + KEYS);
        var librdkafka = closedLater(ClientPrograms.librdkafka("keyed_client.py", arguments));
        var kafkaJs = closedLater(ClientPrograms.node("keyed_client.js", arguments, Map.of()));
        readers.put("librdkafka", () -> librdkafka.lines("read"));
        readers.put("KafkaJS", () -> kafkaJs.lines("read"));
        return List.of(librdkafka, kafkaJs);
    }

    /// @param members one after the other
    private void addReader(String name, RunningClient... members) {
        for (var member : members) closedLater(member::stop);
        readers.put(name, () -> RunningClient.valuesOf(members));
    }

    /// Fetches are small, so that a consumer that is behind takes turns between its partitions.
    private RunningClient consumer(String group, String protocol, String topic) {
        var settings = new HashMap<String, Object>(Map.of(
                "group.protocol",
                protocol,
                "enable.auto.commit",
                true,
                "auto.commit.interval.ms",
                500,
                "max.partition.fetch.bytes",
                1_000));
        if (protocol.equals("classic")) settings.put("heartbeat.interval.ms", 500);
        return RunningClient.consumer(ClientAccess.plaintext(cluster.bootstrap()), settings, group, topic);
    }

    private KafkaProducer<String, String> newProducer() {
        return closedLater(RunningClient.newProducer(Map.of("bootstrap.servers", cluster.bootstrap())));
    }

    private static List<String> send(KafkaProducer<String, String> producer, String name, int first, int count) {
        var values = new ArrayList<String>();
        var results = new ArrayList<Future<RecordMetadata>>();
        for (int number = first; number < first + count; number++) {
            values.add(name + "-" + number);
            for (var topic : List.of(TOPIC, PLAIN))
                results.add(producer.send(new ProducerRecord<>(topic, key(name, number), values.getLast())));
        }
        for (var result : results) assertDoesNotThrow(() -> result.get());
        return values;
    }

    /// Alternates between the nodes that are not killed.
    private List<String> post(int number) {
        var body = "{\"key\": \"%s\", \"value\": \"http-%d\"}".formatted(key("http", number), number);
        HttpApi.of(cluster, 1 + number % 3 % 2).expect(201, "POST", "topics/" + TOPIC + "/messages", body);
        return List.of("http-" + number);
    }

    /// A poll that fails during the failover has no values.
    private List<String> poll() {
        return HttpApi.of(cluster, 1)
                .send("GET", "topics/" + TOPIC + "/messages?group_id=http&member_id=only", "")
                .json()
                .findValuesAsText("value");
    }
}
