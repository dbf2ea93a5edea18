package io.millrace.acceptance;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Base64;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.admin.OffsetSpec;
import org.apache.kafka.clients.admin.RecordsToDelete;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.clients.producer.RecordMetadata;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.InvalidTopicException;
import org.apache.kafka.common.serialization.ByteArrayDeserializer;
import org.apache.kafka.common.serialization.ByteArraySerializer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Unmodified clients read a view: a topic with some of the records of another one.
@ExtendWith(SharedBroker.class)
@MillraceOnly("Kafka has no views")
@Tag("full")
@Tag("protocol")
class ViewScenario {

    private static final List<String> CODECS = List.of("none", "gzip", "snappy", "lz4", "zstd");
    private static final int PER_CODEC = 600;

    /// Creates a topic and a view of the records with `region=EU`. Returns the name of the topic.
    private static String create(BrokerProcess broker) {
        var orders = TestTopics.create(broker, "orders", 3);
        createView(broker, orders);
        return orders;
    }

    /// Creates the view of the records of `source` with `region=EU`. Its name ends with `.eu`.
    static void createView(BrokerProcess broker, String source) {
        try (var admin = TestTopics.admin(broker)) {
            var view = new NewTopic(source + ".eu", Optional.empty(), Optional.empty())
                    .configs(Map.of("view.source", source, "view.filter", "region = 'EU'"));
            TestTopics.get(admin.createTopics(List.of(view)).all());
        }
    }

    private static KafkaProducer<byte[], byte[]> producer(BrokerProcess broker, Map<String, Object> settings) {
        var all = new HashMap<>(settings);
        all.put("bootstrap.servers", broker.bootstrap());
        all.put("linger.ms", 5);
        return new KafkaProducer<>(all, new ByteArraySerializer(), new ByteArraySerializer());
    }

    private static ProducerRecord<byte[], byte[]> record(String topic, String region, String value) {
        var record = new ProducerRecord<byte[], byte[]>(topic, value.getBytes(StandardCharsets.UTF_8));
        record.headers().add("region", region.getBytes(StandardCharsets.UTF_8));
        return record;
    }

    /// With every codec: records of both regions mixed, then only of one, then only of the other.
    private static void produce(BrokerProcess broker, String topic) throws Exception {
        produce(broker, topic, CODECS);
    }

    private static void produce(BrokerProcess broker, String topic, List<String> codecs) throws Exception {
        for (var codec : codecs) {
            try (var producer = producer(broker, Map.of("compression.type", codec))) {
                var sent = new ArrayList<Future<RecordMetadata>>();
                for (int i = 0; i < PER_CODEC; i++) {
                    boolean isEu = i < 200 ? i % 3 == 0 : i < 400;
                    sent.add(producer.send(record(topic, isEu ? "EU" : "US", codec + " " + i)));
                    if (i % 200 == 199) producer.flush();
                }
                for (var one : sent) one.get();
            }
        }
    }

    /// By partition and offset.
    private static Map<String, String> contents(List<ConsumerRecord<byte[], byte[]>> records) {
        var contents = new TreeMap<String, String>();
        for (var record : records)
            contents.put(
                    record.partition() + "@" + record.offset() + " " + record.timestamp(),
                    new String(record.value(), StandardCharsets.UTF_8));
        assertEquals(records.size(), contents.size());
        return contents;
    }

    private static List<ConsumerRecord<byte[], byte[]>> matching(List<ConsumerRecord<byte[], byte[]>> records) {
        return records.stream()
                .filter(record ->
                        new String(record.headers().lastHeader("region").value(), StandardCharsets.UTF_8).equals("EU"))
                .toList();
    }

    @Test
    void theJavaConsumerReadsTheMatchingRecords(BrokerProcess broker) throws Exception {
        var orders = create(broker);
        produce(broker, orders);
        var expected = contents(matching(TestTopics.readAll(broker, orders)));
        assertEquals(CODECS.size() * (67 + 200), expected.size());
        assertEquals(expected, contents(TestTopics.readAll(broker, orders + ".eu")));
        assertEquals(TestTopics.endOffsets(broker, orders), TestTopics.endOffsets(broker, orders + ".eu"));
    }

    @Test
    void anAbortedTransactionIsNotRead(BrokerProcess broker) throws Exception {
        var orders = create(broker);
        try (var producer = producer(broker, Map.of("transactional.id", orders))) {
            producer.initTransactions();
            for (int i = 0; i < 6; i++) {
                producer.beginTransaction();
                producer.send(record(orders, i % 3 == 0 ? "US" : "EU", "t" + i)).get();
                producer.send(record(orders, "EU", "u" + i)).get();
                if (i % 2 == 0) producer.abortTransaction();
                else producer.commitTransaction();
            }
        }
        var view = orders + ".eu";
        var committed = TestTopics.readCommitted(broker, view);
        assertEquals(contents(matching(TestTopics.readCommitted(broker, orders))), contents(committed));
        assertEquals(5, committed.size());
        assertEquals(
                contents(matching(TestTopics.readAll(broker, orders))), contents(TestTopics.readAll(broker, view)));
    }

    @ParameterizedTest
    @ValueSource(strings = {"classic", "consumer"})
    void aGroupHasItsOwnOffsetsInTheView(String protocol, BrokerProcess broker) throws Exception {
        var orders = create(broker);
        var view = orders + ".eu";
        produce(broker, orders);
        var group = TestTopics.uniqueName("billing");
        var first = consume(broker, view, group, protocol);
        assertEquals(contents(matching(TestTopics.readAll(broker, orders))), contents(first));
        try (var producer = producer(broker, Map.of())) {
            producer.send(record(orders, "US", "elsewhere")).get();
            producer.send(record(orders, "EU", "later")).get();
        }
        assertEquals(
                List.of("later"),
                List.copyOf(contents(consume(broker, view, group, protocol)).values()));
        try (var admin = TestTopics.admin(broker)) {
            var offsets = TestTopics.get(admin.listConsumerGroupOffsets(group).partitionsToOffsetAndMetadata());
            assertEquals(3, offsets.size());
            TestTopics.endOffsets(broker, view)
                    .forEach((partition, end) -> assertEquals(
                            end,
                            TestTopics.getValue(offsets, new TopicPartition(view, partition))
                                    .offset()));
        }
    }

    /// Consumes up to the present end, and commits.
    private static List<ConsumerRecord<byte[], byte[]>> consume(
            BrokerProcess broker, String topic, String group, String protocol) {
        var settings = Map.<String, Object>of(
                "bootstrap.servers",
                broker.bootstrap(),
                "group.id",
                group,
                "group.protocol",
                protocol,
                "auto.offset.reset",
                "earliest");
        var ends = TestTopics.endOffsets(broker, topic);
        var records = new ArrayList<ConsumerRecord<byte[], byte[]>>();
        try (var consumer = new KafkaConsumer<>(settings, new ByteArrayDeserializer(), new ByteArrayDeserializer())) {
            consumer.subscribe(List.of(topic));
            Await.until("the end of " + topic, () -> {
                consumer.poll(Duration.ofMillis(100)).forEach(records::add);
                return consumer.assignment().size() == ends.size()
                        && consumer.assignment().stream()
                                .allMatch(one -> consumer.position(one) >= ends.getOrDefault(one.partition(), 0L));
            });
            consumer.commitSync();
        }
        return records;
    }

    @Test
    void librdkafkaReadsTheMatchingRecords(BrokerProcess broker) throws Exception {
        var orders = create(broker);
        produce(broker, orders);
        var view = orders + ".eu";
        var expected = new TreeSet<>(contents(TestTopics.readAll(broker, view)).values());
        var read = Kcat.run(broker, "-C", "-t", view, "-o", "beginning", "-e", "-q", "-f", "%s\\n");
        assertEquals(expected.size(), read.size());
        assertEquals(expected, new TreeSet<>(read));
        var group = TestTopics.uniqueName("kcats");
        var inGroup =
                Kcat.run(broker, "-X", "auto.offset.reset=earliest", "-f", "%s\\n", "-e", "-q", "-G", group, view);
        assertEquals(expected, new TreeSet<>(inGroup));
    }

    /// Without the codec packages of KafkaJS.
    @Test
    void kafkaJsReadsTheMatchingRecords(BrokerProcess broker) throws Exception {
        var orders = create(broker);
        produce(broker, orders, List.of("none", "gzip"));
        var view = orders + ".eu";
        var expected = new TreeSet<>(contents(TestTopics.readAll(broker, view)).values());
        var arguments = List.of(broker.bootstrap(), view, "" + expected.size());
        try (var program = ClientPrograms.node("delayed_client.js", arguments, Map.of())) {
            assertEquals(expected, new TreeSet<>(program.awaitSuccess().lines()));
        }
    }

    @Test
    void theCommandLineAndHttpShowTheMatchingRecords(BrokerProcess broker) throws Exception {
        var orders = create(broker);
        var view = orders + ".eu";
        try (var producer = producer(broker, Map.of())) {
            producer.send(record(orders, "US", "1")).get();
            producer.send(record(orders, "EU", "2")).get();
        }
        assertEquals(List.of("2"), Millrace.run(broker.bootstrap(), "consume", view, "--max", "1"));
        var api = HttpApi.of(broker);
        for (var reader : List.of("offset=earliest", "group_id=" + view + "&member_id=one&timeout=20000")) {
            var messages = api.get("topics/" + view + "/messages?" + reader).at("/messages");
            assertEquals(1, messages.size(), reader);
            assertEquals("2", messages.at("/0/value").asText(), reader);
        }
    }

    @Test
    void recordsThatTheSourceDeletesAreGone(BrokerProcess broker) throws Exception {
        var orders = create(broker);
        produce(broker, orders);
        // producers choose partitions at random, so the first may have no record, or no matching record in its
        // second half
        try (var producer = producer(broker, Map.of())) {
            var last = record(orders, "EU", "last");
            for (int i = 0; i < 2; i++)
                producer.send(new ProducerRecord<>(orders, 0, last.key(), last.value(), last.headers()))
                        .get();
        }
        var view = new TopicPartition(orders + ".eu", 0);
        try (var admin = TestTopics.admin(broker)) {
            long middle = TestTopics.getValue(TestTopics.endOffsets(broker, orders), 0) / 2;
            var toMiddle = RecordsToDelete.beforeOffset(middle);
            assertInstanceOf(
                    InvalidTopicException.class,
                    AdminScenario.failureOf(
                            admin.deleteRecords(Map.of(view, toMiddle)).all()));
            TestTopics.get(admin.deleteRecords(Map.of(new TopicPartition(orders, 0), toMiddle))
                    .all());
            assertEquals(
                    contents(matching(TestTopics.readAll(broker, orders))),
                    contents(TestTopics.readAll(broker, view.topic())));
            var settings =
                    Map.<String, Object>of("bootstrap.servers", broker.bootstrap(), "auto.offset.reset", "earliest");
            try (var behind = new KafkaConsumer<>(settings, new ByteArrayDeserializer(), new ByteArrayDeserializer())) {
                behind.assign(List.of(view));
                behind.seek(view, 0);
                var first = Await.value("a record", Await.DEFAULT_TIMEOUT, () -> {
                    var records = behind.poll(Duration.ofMillis(100)).records(view);
                    return records.stream().findFirst();
                });
                assertTrue(first.offset() >= middle, first::toString);
            }
        }
    }

    @Test
    void aCompactedSourceShowsTheLastMatchingRecords() throws Exception {
        try (var broker = BrokerProcess.start(Map.of("log.cleaner.backoff.ms", "100"))) {
            var compacted = Map.of(
                    "cleanup.policy", "compact", "segment.bytes", "1048576", "min.cleanable.dirty.ratio", "0.01");
            var accounts = TestTopics.create(broker, "accounts", 1, compacted);
            createView(broker, accounts);
            int records = 4_000;
            var random = new Random(1);
            var bytes = new byte[500]; // segments have a megabyte, so this must not compress well
            try (var producer = producer(broker, Map.of("compression.type", "zstd"))) {
                for (int i = 0; i < records; i++) {
                    random.nextBytes(bytes);
                    var text = i + " " + Base64.getEncoder().encodeToString(bytes);
                    var unkeyed = record(accounts, i % 3 == 0 ? "EU" : "US", text);
                    var key = ("key " + i % 100).getBytes(StandardCharsets.UTF_8);
                    var _ = producer.send(
                            new ProducerRecord<>(accounts, null, key, unkeyed.value(), unkeyed.headers()));
                }
            }
            Await.until(
                    "a smaller topic",
                    () -> TestTopics.readAll(broker, accounts).size() < records);
            Await.until(
                    "the same records",
                    () -> contents(matching(TestTopics.readAll(broker, accounts)))
                            .equals(contents(TestTopics.readAll(broker, accounts + ".eu"))));
        }
    }

    @Test
    void aViewIsFoundByTimeAndCannotBeWritten(BrokerProcess broker) throws Exception {
        var orders = create(broker);
        produce(broker, orders);
        var view = orders + ".eu";
        try (var admin = TestTopics.admin(broker);
                var producer = producer(broker, Map.of())) {
            var time = Map.of(
                    new TopicPartition(orders, 0), OffsetSpec.maxTimestamp(),
                    new TopicPartition(view, 0), OffsetSpec.maxTimestamp());
            var found = TestTopics.get(admin.listOffsets(time).all());
            assertEquals(
                    TestTopics.getValue(found, new TopicPartition(orders, 0)).offset(),
                    TestTopics.getValue(found, new TopicPartition(view, 0)).offset());
            var refused = assertThrows(
                    ExecutionException.class,
                    () -> producer.send(record(view, "EU", "no")).get());
            assertInstanceOf(InvalidTopicException.class, refused.getCause());
        }
    }
}
