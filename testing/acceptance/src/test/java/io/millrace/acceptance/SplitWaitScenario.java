package io.millrace.acceptance;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.millrace.cli.CliRun;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import org.apache.kafka.clients.admin.RecordsToDelete;
import org.apache.kafka.clients.consumer.ConsumerRebalanceListener;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

/// Consumer groups that begin a topic after it has grown from one partition to two. The records have no keys, so
/// that the test chooses their partitions.
@Tag("full")
@Tag("protocol")
@ExtendWith(SharedBroker.class)
@MillraceOnly("Kafka has no splits")
class SplitWaitScenario {

    private final BrokerProcess broker;
    private final String topic;
    private final String group;

    /// Of the members; empty for the default, which is unique.
    private String clientId = "";

    SplitWaitScenario(BrokerProcess broker) {
        this.broker = broker;
        this.topic = TestTopics.create(broker, "split-wait", 1, Map.of("split.quiet.ms", "100"));
        this.group = topic + ".group";
    }

    @Test
    void whyExplainsTheWaitAndItsCommandEndsIt() {
        write(0, "parent");
        grow();
        try (var member = member(topic, group, "consumer", "earliest")) {
            assertEquals(List.of("parent"), poll(member));
            awaitHeldUp(member, topic);
            var why = run("why " + group).out();
            var command = "config set split.wait=false --group " + group;
            assertTrue(why.contains("partition 0 up to offset 1") && why.contains(command), why);
            run(command).exits(0);
            assertEquals(List.of("child"), poll(member));
        }
    }

    @Test
    void markersAndAbortedRecordsHoldNoGroup() {
        write(0, "parent");
        try (var producer = producer(Map.of("transactional.id", topic))) {
            producer.initTransactions();
            producer.beginTransaction();

            var _ = producer.send(record(0, "aborted"));
            producer.flush();
            producer.abortTransaction();
        }
        grow();
        assertGetsTheChildAfterOneRecord(topic);
    }

    @Test
    void norDoRecordsThatAViewHides() {
        write(0, "parent", "hidden", "hidden");
        grow();
        assertGetsTheChildAfterOneRecord(createView());
    }

    @Test
    void norDoDeletedRecords() {
        write(0, "parent");
        grow();
        try (var admin = broker.admin();
                var member = member(topic, group, "classic", "earliest")) {
            TestTopics.get(admin.deleteRecords(Map.of(new TopicPartition(topic, 0), RecordsToDelete.beforeOffset(1)))
                    .all());
            assertEquals(List.of("child"), poll(member));
        }
    }

    @Test
    void aReaderOfAViewThatGoesOnAfterDeletedOffsetsWaitsToo() {
        write(0, "parent");
        grow();
        write(1, "later");
        var view = createView();
        run("topic alter %s --config retention.consumers=other".formatted(topic))
                .exits(0);
        try (var admin = broker.admin();
                var member = member(view, group, "classic", "earliest")) {
            TestTopics.get(admin.deleteRecords(Map.of(new TopicPartition(topic, 1), RecordsToDelete.beforeOffset(1)))
                    .all());
            joinPaused(member);
            member.seek(new TopicPartition(view, 1), 0);
            member.resume(member.assignment());
            assertEquals(List.of("parent"), poll(member));
            awaitHeldUp(member, view);
            member.commitSync(Map.of(new TopicPartition(view, 0), new OffsetAndMetadata(1)));
            assertEquals(List.of("later"), poll(member));
        }
    }

    @Test
    void aGroupThatIsResetIntoTheChildWaitsToo() {
        write(0, "skipped", "parent");
        grow();
        write(1, "later");
        run("group reset-offsets %s --topic %s --to 1 --execute".formatted(group, topic))
                .exits(0);
        try (var member = member(topic, group, "classic", "earliest")) {
            assertEquals(List.of("parent"), poll(member));
            awaitHeldUp(member, topic);
            member.commitSync();
            assertEquals(List.of("later"), poll(member));
        }
    }

    @Test
    void aNewGroupThatBeginsAtTheEndAndNeverCommitsGetsExactlyTheNewRecords() {
        write(0, "parent");
        grow();
        try (var member = member(topic, group, "consumer", "latest")) {
            awaitAssignment(member);
            member.position(new TopicPartition(topic, 1));
            write(1, "new");
            assertEquals(List.of("new"), poll(member));
        }
    }

    @Test
    void aJobThatLeavesDuringItsWaitIsReportedAndItsTopicCanExemptLaterGroups() {
        write(0, "parent");
        grow();
        try (var member = member(topic, group, "classic", "earliest")) {
            assertEquals(List.of("parent"), poll(member));
            awaitHeldUp(member, topic);
        }
        Await.until(
                "the report", () -> run("why " + group).out().contains("stopped without the records of partition 1"));
        run("topic alter %s --config split.wait.groups=existing".formatted(topic))
                .exits(0);
        assertDoesNotWait(group);
    }

    @Test
    void whyNamesTheClientIdThatAGroupSharesWithAWaitingGroup() {
        write(0, "parent");
        grow();
        clientId = topic;
        try (var waiting = member(topic, group + ".waiting", "classic", "earliest");
                var member = member(topic, group, "classic", "earliest")) {
            var both = List.of(waiting, member);
            for (var each : both) joinPaused(each);
            for (var each : both) each.resume(each.assignment());
            for (var each : both) assertEquals(List.of("parent"), poll(each));
            member.commitSync();
            Await.until("the cause", () -> {
                for (var each : both)
                    assertEquals(0, each.poll(Duration.ofMillis(50)).count());
                return run("why " + group).out().contains("the same client.id");
            });
            waiting.commitSync();
            assertEquals(List.of("child"), poll(member));
        }
    }

    @Test
    void theGroupsOfKafkasConsoleConsumerDoNotWait() {
        write(0, "parent");
        grow();
        assertDoesNotWait("console-consumer-4711");
    }

    private void assertDoesNotWait(String groupId) {
        try (var member = member(topic, groupId, "classic", "earliest")) {
            var values = new TreeSet<>(poll(member));
            if (values.size() < 2) values.addAll(poll(member));
            assertEquals(Set.of("parent", "child"), values);
            assertFalse(run("why " + groupId).out().contains("after a timeout"));
        }
    }

    private String createView() {
        var view = topic + ".view";
        run("topic create %s --config view.source=%s --config view.filter=kind<>'hidden'".formatted(view, topic))
                .exits(0);
        return view;
    }

    private static void joinPaused(KafkaConsumer<String, String> member) {
        member.subscribe(member.subscription(), new ConsumerRebalanceListener() {
            @Override
            public void onPartitionsRevoked(Collection<TopicPartition> partitions) {}

            @Override
            public void onPartitionsAssigned(Collection<TopicPartition> partitions) {
                member.pause(partitions);
            }
        });
        awaitAssignment(member);
    }

    private void awaitHeldUp(KafkaConsumer<String, String> member, String name) {
        Await.until("the group is held up", () -> {
            assertEquals(0, member.poll(Duration.ofMillis(50)).count());
            return run("group describe " + group).out().contains("held up      in " + name + ", partition 1");
        });
    }

    private void assertGetsTheChildAfterOneRecord(String name) {
        try (var member = member(name, group, "classic", "earliest")) {
            assertEquals(List.of("parent"), poll(member));
            assertEquals(0, member.poll(Duration.ofMillis(300)).count());
            member.commitSync(Map.of(new TopicPartition(name, 0), new OffsetAndMetadata(1)));
            assertEquals(List.of("child"), poll(member));
        }
    }

    private void grow() {
        run("topic alter %s --partitions 2 --keep-order".formatted(topic)).exits(0);
        Await.until(
                "the split is sealed",
                () -> HttpApi.of(broker)
                        .get("topics/" + topic)
                        .at("/splits/0/offset")
                        .isNumber());
        write(1, "child");
    }

    private CliRun run(String command) {
        return CliRun.at(broker.bootstrap(), new byte[0], command.split(" "));
    }

    private void write(int partition, String... values) {
        try (var producer = producer(Map.of())) {
            for (var value : values) {
                var _ = producer.send(record(partition, value));
            }
        }
    }

    private ProducerRecord<String, String> record(int partition, String value) {
        var record = new ProducerRecord<String, String>(topic, partition, null, value);
        record.headers().add("kind", value.getBytes(StandardCharsets.UTF_8));
        return record;
    }

    private KafkaProducer<String, String> producer(Map<String, Object> more) {
        var settings = new HashMap<>(more);
        settings.put("bootstrap.servers", broker.bootstrap());
        return new KafkaProducer<>(settings, new StringSerializer(), new StringSerializer());
    }

    private KafkaConsumer<String, String> member(String name, String groupId, String protocol, String reset) {
        var settings = new HashMap<String, Object>();
        settings.put("bootstrap.servers", broker.bootstrap());
        settings.put("group.id", groupId);
        settings.put("client.id", clientId);
        settings.put("group.protocol", protocol);
        settings.put("auto.offset.reset", reset);
        settings.put("enable.auto.commit", false);
        settings.put("isolation.level", "read_committed");
        settings.put("fetch.max.wait.ms", 20);
        if (protocol.equals("classic")) settings.put("heartbeat.interval.ms", 100);
        var member = new KafkaConsumer<>(settings, new StringDeserializer(), new StringDeserializer());
        member.subscribe(List.of(name));
        return member;
    }

    private static void awaitAssignment(KafkaConsumer<String, String> member) {
        Await.until("an assignment", () -> {
            assertEquals(0, member.poll(Duration.ofMillis(50)).count());
            return !member.assignment().isEmpty();
        });
    }

    private static List<String> poll(KafkaConsumer<String, String> member) {
        var values = new ArrayList<String>();
        Await.until("records", () -> {
            member.poll(Duration.ofMillis(50)).forEach(record -> values.add(record.value()));
            return !values.isEmpty();
        });
        return values;
    }
}
