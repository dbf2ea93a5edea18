package io.millrace.acceptance;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.millrace.cli.DlqCommandSteps;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeSet;
import java.util.stream.IntStream;
import org.apache.kafka.clients.admin.RecordsToDelete;
import org.apache.kafka.clients.consumer.AcknowledgeType;
import org.apache.kafka.clients.consumer.KafkaShareConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// Tests the dead letters of share groups (KIP-1191) with Kafka's KafkaShareConsumer.
@MillraceOnly("Kafka writes dead letters only if each group is configured for it")
@Tag("full")
@Tag("queues")
@Slow
class DeadLetterScenario {

    private static final int RECORDS = 2_000;
    private static final Duration POLL = Duration.ofMillis(200);

    /// Rejects what it gets, until `isDone`.
    private static void reject(BrokerProcess broker, String group, String topic, Await.Probe<Boolean> isDone) {
        var settings = Map.<String, Object>of(
                "bootstrap.servers",
                broker.bootstrap(),
                "group.id",
                group,
                "max.poll.records",
                "200",
                "share.acknowledgement.mode",
                "explicit");
        try (var member = new KafkaShareConsumer<>(settings, new StringDeserializer(), new StringDeserializer())) {
            member.subscribe(List.of(topic));
            Await.until("enough dead letters", () -> {
                member.poll(POLL).forEach(record -> member.acknowledge(record, AcknowledgeType.REJECT));
                member.commitAsync();
                return isDone.get();
            });
        }
    }

    private static List<String> values(BrokerProcess broker, String topic) {
        return TestTopics.readCommitted(broker, topic).stream()
                .map(record -> new String(record.value(), UTF_8))
                .toList();
    }

    static long countDead(BrokerProcess broker, String topic) {
        try (var admin = TestTopics.admin(broker)) {
            if (!TestTopics.get(admin.listTopics().names()).contains(topic)) return 0;
        }
        return TestTopics.endOffsets(broker, topic).values().stream()
                .mapToLong(Long::longValue)
                .sum();
    }

    /// Records are archived only after they are in the dead-letter topic. So a crash in between can copy some of
    /// them twice, but loses none; and a redrive sends each back once.
    @Test
    void everyRejectedRecordIsKeptThroughACrash() {
        try (var broker = BrokerProcess.start(Map.of())) {
            var topic = TestTopics.create(broker, "orders", 2);
            var group = TestTopics.uniqueName("billing");
            TestTopics.setGroupConfig(broker, group, "share.auto.offset.reset", "earliest");
            var producerSettings = Map.<String, Object>of("bootstrap.servers", broker.bootstrap());
            try (var producer = new KafkaProducer<>(producerSettings, new StringSerializer(), new StringSerializer())) {
                for (int i = 0; i < RECORDS; i++) {
                    var _ = producer.send(new ProducerRecord<>(topic, i % 2, "key", "r" + i));
                }
            }
            var dead = "dlq." + group;
            reject(broker, group, topic, () -> countDead(broker, dead) > 0);
            broker.kill9();
            broker.restart();
            var expected = new TreeSet<>(
                    IntStream.range(0, RECORDS).mapToObj(i -> "r" + i).toList());
            reject(
                    broker,
                    group,
                    topic,
                    () -> countDead(broker, dead) >= RECORDS && new TreeSet<>(values(broker, dead)).equals(expected));

            var http = HttpApi.of(broker);
            var some = http.expect(200, "POST", "dlq/" + dead + "/redrive", "{\"to\": \"topic\", \"max\": 1200}");
            assertEquals(1_200, some.at("/redriven").asInt());
            assertEquals(RECORDS - 1_200, new DlqCommandSteps(broker.bootstrap()).redrive(dead));
            var twice = new ArrayList<>(expected);
            twice.addAll(expected);
            assertEquals(
                    twice.stream().sorted().toList(),
                    values(broker, topic).stream().sorted().toList());
            assertEquals(
                    0,
                    http.expect(200, "POST", "dlq/" + dead + "/redrive", "{}")
                            .at("/redriven")
                            .asInt());
        }
    }

    /// In the same topic, the group would get it again and again.
    @Test
    void whatAGroupRejectsInItsOwnDeadLetterTopicIsKeptInAnotherOne() throws Exception {
        try (var broker = BrokerProcess.start(Map.of("auto.create.topics.enable", "true"))) {
            var topic = TestTopics.create(broker, "orders", 1);
            var group = TestTopics.uniqueName("billing");
            TestTopics.setGroupConfig(broker, group, "share.auto.offset.reset", "earliest");
            Millrace.run(broker.bootstrap(), "produce", topic, "r0");
            var dead = "dlq." + group;
            reject(broker, group, topic, () -> countDead(broker, dead) == 1);
            reject(broker, group, dead, () -> countDead(broker, "dlq." + dead) == 1);
            assertEquals(List.of("r0"), values(broker, "dlq." + dead));
            assertEquals(List.of("r0"), values(broker, dead));

            var steps = new RedriveSteps(broker);
            steps.aDeadLetterThatCannotBeSentFailsNoOther();
            steps.whatAKilledRedriveHasWrittenIsNotDelivered();
            steps.topicsThatAreCreatedAgainAreOtherTopics();
        }
    }

    /// The first record is deleted, so its dead letter cannot be sent back. The others are read from their source.
    @Test
    void deadLettersWithoutACopyAreCompletedFromTheirSource() {
        try (var broker = BrokerProcess.start(Map.of())) {
            var topic = TestTopics.create(broker, "orders", 1);
            var group = TestTopics.uniqueName("billing");
            TestTopics.setGroupConfig(broker, group, "share.auto.offset.reset", "earliest");
            TestTopics.setGroupConfig(broker, group, "errors.deadletterqueue.copy.record.enable", "false");
            var producerSettings = Map.<String, Object>of("bootstrap.servers", broker.bootstrap());
            try (var producer = new KafkaProducer<>(producerSettings, new StringSerializer(), new StringSerializer())) {
                for (int i = 0; i < 3; i++) {
                    var _ = producer.send(new ProducerRecord<>(topic, "key", "r" + i));
                }
            }
            var dead = "dlq." + group;
            reject(broker, group, topic, () -> countDead(broker, dead) == 3);
            try (var admin = TestTopics.admin(broker)) {
                var first = Map.of(new TopicPartition(topic, 0), RecordsToDelete.beforeOffset(1));
                TestTopics.get(admin.deleteRecords(first).all());
            }
            var sent = HttpApi.of(broker)
                    .expect(200, "POST", "dlq/" + dead + "/redrive", "{\"to\": \"topic\", \"max\": 1}");
            assertEquals(1, sent.at("/redriven").asInt());
            assertEquals(1, sent.at("/without_content").asInt());
            assertEquals(List.of("r1", "r2", "r1"), values(broker, topic));
            assertEquals(1, new DlqCommandSteps(broker.bootstrap()).redrive(dead));
            assertEquals(List.of("r1", "r2", "r1", "r2"), values(broker, topic));

            new RedriveSteps(broker).onlyTheGroupThatFailedGetsItsRecordAgain();
        }
    }

    /// Over HTTP, with the dead letters of Spring Kafka.
    @Test
    void deadLettersAreShownSentBackAndDeletedOverHttp() {
        try (var broker = BrokerProcess.start(Map.of())) {
            var topic = TestTopics.create(broker, "orders", 2);
            var dead = TestTopics.create(broker, "orders.DLT", 1);
            var producerSettings = Map.<String, Object>of("bootstrap.servers", broker.bootstrap());
            try (var producer = new KafkaProducer<>(producerSettings, new StringSerializer(), new StringSerializer())) {
                for (int i = 0; i < 3; i++) {
                    var record = new ProducerRecord<>(dead, 0, "k", "v" + i);
                    record.headers()
                            .add("kafka_dlt-original-topic", topic.getBytes(UTF_8))
                            .add("kafka_dlt-original-partition", new byte[] {0, 0, 0, 1})
                            .add("kafka_dlt-original-offset", new byte[] {0, 0, 0, 0, 0, 0, 0, (byte) i})
                            .add("kafka_dlt-exception-message", ("reason " + i).getBytes(UTF_8))
                            .add("own", "1".getBytes(UTF_8));
                    var _ = producer.send(record);
                }
            }
            var http = HttpApi.of(broker);
            var topics = http.get("dlq").at("/topics");
            assertEquals(dead, topics.get(0).path("name").asText());
            assertEquals(3, topics.get(0).path("messages").asInt());
            var path = "dlq/" + dead;
            var one = http.get(path + "?reason=Reason%201&source=" + topic).at("/dead_letters");
            assertEquals(1, one.size());
            assertEquals("v1", one.at("/0/message/value").asText());
            assertEquals("Spring Kafka", one.at("/0/writer").asText());
            assertEquals(1, one.at("/0/source/partition").asInt());
            assertEquals(2, http.get(path + "?max=2").at("/dead_letters").size());

            var toGroup = http.expect(207, "POST", path + "/redrive", "{\"to\": \"group\"}");
            assertEquals(3, toGroup.at("/failed").asInt());
            assertTrue(toGroup.at("/failures/0/reason").asText().endsWith("can only go to their topic"));
            http.expect(400, "POST", path + "/redrive", "{\"to\": \"all\"}");
            var preview = http.expect(200, "POST", path + "/redrive", "{\"dry_run\": true}");
            assertEquals(3, preview.at("/redriven").asInt());
            var sent = http.expect(200, "POST", path + "/redrive", "{\"reason\": \"reason 1\"}");
            assertEquals(1, sent.at("/redriven").asInt());
            var copies = TestTopics.readCommitted(broker, topic);
            assertEquals(1, copies.size());
            assertEquals(1, copies.getFirst().partition());
            assertEquals(1, copies.getFirst().headers().toArray().length);
            assertEquals(
                    List.of("waiting", "redriven", "waiting"),
                    http.get(path).at("/dead_letters").findValuesAsText("state"));

            assertEquals(
                    0,
                    http.expect(200, "POST", path + "/purge", "{\"redriven\": true}")
                            .at("/deleted_messages")
                            .asInt());
            http.expect(409, "POST", path + "/purge", "{}");
            assertEquals(
                    3,
                    http.expect(200, "POST", path + "/purge?allow_loss=true", "{}")
                            .at("/deleted_messages")
                            .asInt());
            assertEquals(0, http.get(path).at("/dead_letters").size());
            http.expect(404, "GET", "dlq/missing", "");
            http.expect(400, "POST", path + "/redrive", "{\"reasons\": 1}");
        }
    }
}
