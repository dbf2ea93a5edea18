package io.millrace.acceptance;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.millrace.cli.DelayCommandSteps;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// Tests delayed records with Kafka's consumers, and a broker that is killed.
@MillraceOnly("Kafka has no delayed records")
@Tag("full")
@Tag("queues")
@Slow
class DelayedRecordsScenario {

    private static final int RECORDS = 3_000;
    private static final int MAX_DELAY_MS = 6_000;

    private static void send(KafkaProducer<String, String> producer, String topic, int number, int delayMs) {
        var record = new ProducerRecord<>(topic, number % 2, "k" + number, "r" + number);
        record.headers().add("deliver-after", Integer.toString(delayMs).getBytes(UTF_8));
        var _ = producer.send(record);
    }

    private static List<String> values(BrokerProcess broker, String topic) {
        return TestTopics.readCommitted(broker, topic).stream()
                .map(record -> new String(record.value(), UTF_8))
                .sorted()
                .toList();
    }

    @Test
    void everyRecordIsDeliveredOnceThroughACrash() {
        try (var broker = BrokerProcess.start(Map.of())) {
            var topic = TestTopics.create(broker, "reminders", 2, Map.of("delivery.delay", "on"));
            try (var producer = ShareMembers.producer(broker)) {
                for (int i = 0; i < RECORDS; i++) send(producer, topic, i, 1 + i * 7 % MAX_DELAY_MS);
            }
            Await.until("some records", () -> !values(broker, topic).isEmpty());
            broker.kill9();
            broker.restart();
            var expected =
                    IntStream.range(0, RECORDS).mapToObj(i -> "r" + i).sorted().toList();
            Await.until("all records", () -> values(broker, topic).size() >= RECORDS);
            assertEquals(expected, values(broker, topic));
        }
    }

    /// Where all records of a batch are delayed, the log has offsets without records.
    @Test
    void kafkaJsGetsPastDelayedRecords() {
        readsPastDelayedRecords(arguments ->
                ClientPrograms.node("delayed_client.js", arguments, Map.of("KAFKAJS_NO_PARTITIONER_WARNING", "1")));
    }

    @Test
    void librdkafkaGetsPastDelayedRecords() {
        readsPastDelayedRecords(arguments -> ClientPrograms.librdkafka("delayed_client.py", arguments));
    }

    private static void readsPastDelayedRecords(Function<List<String>, ChildProcess> client) {
        try (var broker = BrokerProcess.start(Map.of())) {
            var topic = TestTopics.create(broker, "reminders", 1, Map.of("delivery.delay", "on"));
            try (var producer = ShareMembers.producer(broker)) {
                for (int delayMs : List.of(3_600_000, 0, 3_600_000, 4_000)) {
                    for (int i = 0; i < 3; i++) send(producer, topic, 2 * i, delayMs);
                    producer.flush();
                }
            }
            try (var process = client.apply(List.of(broker.bootstrap(), topic, "6"))) {
                assertEquals(
                        List.of("r0", "r2", "r4", "r0", "r2", "r4"),
                        process.awaitSuccess().lines());
            }
        }
    }

    @Test
    void aShareGroupGetsRecordsWhenTheyAreDue() {
        try (var broker = BrokerProcess.start(Map.of("auto.create.topics.enable", "true"))) {
            var topic = TestTopics.create(broker, "reminders", 2, Map.of("delivery.delay", "on"));
            try (var member = ShareMembers.join(broker, ShareMembers.group(broker), topic);
                    var producer = ShareMembers.producer(broker)) {
                long sentMs = System.currentTimeMillis();
                send(producer, topic, 0, 3_000);
                send(producer, topic, 2, 1_000);
                var records = ShareMembers.poll(member, 2);
                assertEquals(
                        List.of("r2", "r0"),
                        records.stream().map(record -> record.value()).toList());
                assertTrue(System.currentTimeMillis() - sentMs >= 3_000);
                long apartMs =
                        records.getLast().timestamp() - records.getFirst().timestamp();
                assertTrue(apartMs > 1_000 && apartMs < 3_000, apartMs + " ms");
            }
            new DelayCommandSteps(broker.bootstrap()).run(topic);
            cancel(HttpApi.of(broker), "topics/" + topic);
            countListAndPurge(HttpApi.of(broker), "topics/" + topic);
        }
    }

    private static void cancel(HttpApi http, String topic) {
        for (int partition : List.of(0, 0, 1)) {
            var message = "{'key': 'k', 'value': 1, 'partition': %d, 'headers': {'deliver-after': '1h'}}"
                    .formatted(partition);
            http.expect(201, "POST", topic + "/messages", message.replace('\'', '"'));
        }
        var path = topic + "/delayed/cancel";
        assertEquals(
                List.of(0, 1, 2, 0),
                Stream.of("\"other\"", "\"k\", \"partition\": 1", "\"k\"", "\"k\"")
                        .map(key -> http.expect(200, "POST", path, "{\"key\": %s}".formatted(key)))
                        .map(result -> result.get("matched").asInt(-1))
                        .toList());
        http.expect(400, "POST", path, "{}");
        http.expect(404, "POST", "topics/missing/delayed/cancel", "{\"key\": \"k\"}");
    }

    private static void countListAndPurge(HttpApi http, String topic) {
        for (var delay : List.of("2h", "1h"))
            http.expect(
                    201,
                    "POST",
                    topic + "/messages",
                    "{\"value\": \"%s\", \"headers\": {\"deliver-after\": \"%s\"}}".formatted(delay, delay));
        var refusal = http.expect(
                400, "POST", topic + "/messages", "{\"value\": 1, \"headers\": {\"deliver-at\": \"1800000000\"}}");
        assertTrue(refusal.toString().contains("looks like seconds"), refusal::toString);
        var count = http.get(topic + "/delayed");
        assertEquals(2, count.get("messages").asInt());

        var page = http.get(topic + "/delayed/messages?max=1");
        assertEquals("1h", page.at("/messages/0/value").asText());
        assertEquals(count.get("next_due"), page.at("/messages/0/due"));
        var rest =
                http.get(topic + "/delayed/messages?after=" + page.get("next").asText());
        assertEquals("2h", rest.at("/messages/0/value").asText());
        assertTrue(rest.get("next").isNull());
        http.expect(400, "GET", topic + "/delayed/messages?after=x", "");
        http.expect(404, "GET", "topics/missing/delayed", "");

        assertEquals(
                2,
                http.expect(200, "DELETE", topic + "/delayed", "")
                        .get("deleted_messages")
                        .asInt());
        assertEquals(0, http.get(topic + "/delayed").get("messages").asInt());
    }
}
