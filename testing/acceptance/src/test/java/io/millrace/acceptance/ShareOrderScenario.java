package io.millrace.acceptance;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.consumer.AcknowledgeType;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.KafkaShareConsumer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;

/// Tests what share groups can do here and not with Kafka: order by key, priorities, times to live, pauses between
/// deliveries, and dead letters with the whole record.
@Execution(ExecutionMode.CONCURRENT)
@Tag("full")
@Tag("queues")
class ShareOrderScenario {

    private static BrokerProcess broker;

    @BeforeAll
    static void start() {
        broker = BrokerProcess.start(Map.of());
    }

    @AfterAll
    static void end() {
        if (broker != null) broker.close();
    }

    private static KafkaShareConsumer<String, String> member(String group, String topic) {
        return ShareMembers.join(broker, group, topic, "share.acknowledgement.mode", "explicit");
    }

    private static void send(String topic, String key, String value, String... header) {
        try (var producer = ShareMembers.producer(broker)) {
            var record = new ProducerRecord<>(topic, key, value);
            if (header.length > 0) record.headers().add(header[0], header[1].getBytes(StandardCharsets.UTF_8));
            var _ = producer.send(record);
        }
    }

    private static List<String> values(List<ConsumerRecord<String, String>> records) {
        return records.stream().map(ConsumerRecord::value).toList();
    }

    /// Three members on one partition. At any time, the records of a key are at one of them, and each key's
    /// records are finished in their order.
    @Test
    void recordsOfOneKeyAreProcessedInOrder() {
        var topic = TestTopics.create(broker, "accounts", 1);
        var group = ShareMembers.group(broker);
        TestTopics.setGroupConfig(broker, group, "share.order", "key");
        int count = 600;
        try (var producer = ShareMembers.producer(broker)) {
            for (int i = 0; i < count; i++) {
                var _ = producer.send(new ProducerRecord<>(topic, "account" + i % 20, Integer.toString(i)));
            }
        }
        var lastByKey = new HashMap<String, Integer>();
        var ownerByKey = new HashMap<String, Integer>();
        var finished = new ArrayList<String>();
        var counts = new int[3];
        try (var a = member(group, topic);
                var b = member(group, topic);
                var c = member(group, topic)) {
            var members = List.of(a, b, c);
            var unfinished =
                    new ArrayList<List<ConsumerRecord<String, String>>>(List.of(List.of(), List.of(), List.of()));
            Await.until("all records", () -> {
                for (int i = 0; i < members.size(); i++) {
                    int member = i;
                    for (var record : unfinished.get(member)) {
                        int value = Integer.parseInt(record.value());
                        int last = lastByKey.getOrDefault(record.key(), -1);
                        assertTrue(last < value, record.key() + ": " + value + " after " + last);
                        lastByKey.put(record.key(), value);
                        ownerByKey.remove(record.key());
                        finished.add(record.value());
                        members.get(member).acknowledge(record, AcknowledgeType.ACCEPT);
                    }
                    members.get(member).commitSync();
                    var polled = new ArrayList<ConsumerRecord<String, String>>();
                    members.get(member).poll(ShareMembers.POLL).forEach(polled::add);
                    for (var record : polled) {
                        var owner = ownerByKey.put(record.key(), member);
                        assertTrue(owner == null || owner == member, record.key() + " is at two members");
                    }
                    unfinished.set(member, polled);
                    counts[member] += polled.size();
                }
                return finished.size() == count;
            });
        }
        assertEquals(count, counts[0] + counts[1] + counts[2]);
    }

    @Test
    void urgentRecordsComeFirst() {
        var topic = TestTopics.create(broker, "orders", 1);
        var group = ShareMembers.group(broker);
        TestTopics.setGroupConfig(broker, group, "share.priority", "true");
        send(topic, "k", "normal");
        send(topic, "k", "urgent", "priority", "9");
        try (var member = ShareMembers.join(broker, group, topic)) {
            assertEquals(List.of("urgent", "normal"), values(ShareMembers.poll(member, 2)));
        }
    }

    @Test
    void expiredRecordsGoToTheDeadLetterTopic() {
        var topic = TestTopics.create(broker, "offers", 1, Map.of("delivery.ttl.ms", "0"));
        var group = ShareMembers.group(broker);
        send(topic, "k", "old", "expire-after", "1ms");
        send(topic, "k", "new");
        try (var member = ShareMembers.join(broker, group, topic)) {
            assertEquals(List.of("new"), values(ShareMembers.poll(member, 1)));
        }
        assertEquals(List.of("old"), deadLetters(group));
    }

    private static List<String> deadLetters(String group) {
        var topic = "dlq." + group;
        Await.until("a dead letter", () -> {
            try (var admin = TestTopics.admin(broker)) {
                return TestTopics.get(admin.listTopics().names()).contains(topic)
                        && !TestTopics.readAll(broker, topic).isEmpty();
            }
        });
        return TestTopics.readAll(broker, topic).stream()
                .map(record -> new String(record.value(), StandardCharsets.UTF_8))
                .toList();
    }

    /// A record that always fails is delivered five times, with pauses, and is then in the dead-letter topic.
    /// Others are not delayed.
    @Test
    void aRecordThatAlwaysFailsIsRetriedAndThenADeadLetter() {
        var topic = TestTopics.create(broker, "mails", 1);
        var group = ShareMembers.group(broker);
        TestTopics.setGroupConfig(broker, group, "share.retry.backoff.ms", "50");
        send(topic, "k", "bad");
        send(topic, "k", "good");
        var deliveries = new ArrayList<String>();
        try (var member = member(group, topic)) {
            Await.until("five deliveries", () -> {
                for (var record : member.poll(ShareMembers.POLL)) {
                    boolean isBad = record.value().equals("bad");
                    deliveries.add(record.value() + record.deliveryCount().orElseThrow());
                    member.acknowledge(record, isBad ? AcknowledgeType.RELEASE : AcknowledgeType.ACCEPT);
                }
                member.commitSync();
                return deliveries.size() == 6;
            });
        }
        assertEquals(List.of("bad1", "good1", "bad2", "bad3", "bad4", "bad5"), deliveries);
        assertEquals(List.of("bad"), deadLetters(group));
    }
}
