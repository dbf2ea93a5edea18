package io.millrace.acceptance;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.millrace.cli.CliRun;
import io.millrace.cli.command.ExitCode;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.admin.OffsetSpec;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.TopicPartitionInfo;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// Records of topics with `retention.consumers` are deleted soon after the last of these groups has consumed
/// them, and never before.
@MillraceOnly("Kafka has no such setting")
@Tag("full")
@Tag("queues")
@Weight(3)
class ConsumedRecordsScenario {

    private static final int PARTITIONS = 2;
    private static final int RECORDS = 2_000;
    private static final String CONSUMERS = "retention.consumers";

    private static void produce(String bootstrap, String topic) {
        var settings = Map.<String, Object>of("bootstrap.servers", bootstrap);
        try (var producer = new KafkaProducer<>(settings, new StringSerializer(), new StringSerializer())) {
            for (int i = 0; i < RECORDS; i++) {
                var _ = producer.send(new ProducerRecord<>(topic, i % PARTITIONS, "key", "r" + i));
            }
        }
    }

    /// With the default of `auto.offset.reset`, which is `latest`.
    private static KafkaConsumer<String, String> consumer(
            String bootstrap, String group, String topic, String protocol) {
        var settings = Map.<String, Object>of(
                "bootstrap.servers",
                bootstrap,
                "group.id",
                group,
                "group.protocol",
                protocol,
                "enable.auto.commit",
                "false",
                "max.poll.records",
                "100");
        var consumer = new KafkaConsumer<>(settings, new StringDeserializer(), new StringDeserializer());
        consumer.subscribe(List.of(topic));
        return consumer;
    }

    /// Reads and commits until the group has read so many values, which are added to `seen`.
    private static void consume(KafkaConsumer<String, String> consumer, Set<String> seen, int count) {
        Await.until(count + " records", () -> {
            for (var record : consumer.poll(Duration.ofMillis(200))) seen.add(record.value());
            consumer.commitSync();
            return seen.size() >= count;
        });
    }

    private static void consumeAll(String bootstrap, String group, String topic, String protocol) {
        try (var consumer = consumer(bootstrap, group, topic, protocol)) {
            consume(consumer, new TreeSet<>(), RECORDS);
        }
    }

    /// The number of records that are not deleted.
    private static long remaining(String bootstrap, String topic) {
        try (var admin = TestTopics.admin(bootstrap)) {
            var specs = new HashMap<TopicPartition, OffsetSpec>();
            for (int i = 0; i < PARTITIONS; i++) specs.put(new TopicPartition(topic, i), OffsetSpec.earliest());
            long start = TestTopics.get(admin.listOffsets(specs).all()).values().stream()
                    .mapToLong(earliest -> earliest.offset())
                    .sum();
            return TestTopics.endOffsets(bootstrap, topic).values().stream()
                            .mapToLong(Long::longValue)
                            .sum()
                    - start;
        }
    }

    @Test
    void recordsAreDeletedWhenGroupsOfEveryKindHaveConsumedThem() {
        try (var broker = BrokerProcess.start(Map.of())) {
            var workers = ShareMembers.group(broker);
            var settings = Map.of(CONSUMERS, "billing,audit," + workers, "retention.ms", "-1");
            var topic = TestTopics.create(broker, "tasks", PARTITIONS, settings);
            produce(broker.bootstrap(), topic);
            consumeAll(broker.bootstrap(), "billing", topic, "classic");
            consumeAll(broker.bootstrap(), "audit", topic, "consumer");
            var expected = "[{\"group_id\":\"%s\",\"messages\":%d}]".formatted(workers, RECORDS);
            Await.until(
                    "only the share group keeping the records",
                    () -> HttpApi.of(broker)
                            .get("topics/" + topic)
                            .at("/held_by")
                            .toString()
                            .equals(expected));
            assertEquals(RECORDS, remaining(broker.bootstrap(), topic));

            try (var member = ShareMembers.join(broker, workers, topic)) {
                ShareMembers.poll(member, RECORDS);
                member.commitSync();
            }
            Await.until("all records deleted", () -> remaining(broker.bootstrap(), topic) == 0);
            otherClientsBeginAtTheFirstRecord(broker);
        }
    }

    /// The group of the command line reads a view, and would begin at the end.
    private static void otherClientsBeginAtTheFirstRecord(BrokerProcess broker) {
        var topic = TestTopics.create(broker, "mails", 1, Map.of(CONSUMERS, "web,shell"));
        millrace(broker, "topic", "view", "create", "urgent", "--from", topic, "--where", "EXISTS urgent");
        millrace(broker, "produce", topic, "first", "--header", "urgent=yes");

        var http = HttpApi.of(broker);
        var messages = http.get("topics/" + topic + "/messages?group_id=web&member_id=one&offset=latest&timeout=10000");
        assertEquals("first", messages.at("/messages/0/value").asText());
        assertEquals(0, http.get("consumer-groups/web/offsets").at("/offsets").size());
        assertEquals(List.of("first"), millrace(broker, "consume", "urgent", "--group", "shell", "--from", "latest"));
    }

    private static List<String> millrace(BrokerProcess broker, String... words) {
        return CliRun.at(broker.bootstrap(), new byte[0], words)
                .exits(ExitCode.OK)
                .lines();
    }

    /// `billing` has consumed everything, and `audit` half, when the nodes that know that are killed.
    @Test
    void aGroupGetsEveryRecordAlthoughCoordinatorAndLeaderAreKilled() {
        try (var cluster = Cluster.start(3)) {
            var bootstrap = cluster.bootstrap();
            var topic = "tasks";
            try (var admin = TestTopics.admin(bootstrap)) {
                var tasks = new NewTopic(topic, PARTITIONS, (short) 3).configs(Map.of(CONSUMERS, "billing,audit"));
                TestTopics.get(admin.createTopics(List.of(tasks)).all());
            }
            produce(bootstrap, topic);
            var seen = new TreeSet<String>();
            try (var audit = consumer(bootstrap, "audit", topic, "consumer")) {
                consume(audit, seen, 100);
                consumeAll(bootstrap, "billing", topic, "classic");
                consume(audit, seen, RECORDS / 2);
                int coordinator = coordinator(bootstrap, "audit");
                cluster.kill9(coordinator);
                consume(audit, seen, RECORDS * 3 / 4);
                cluster.restart(coordinator);
                awaitAllInSync(bootstrap, topic);
                int leader = partitions(bootstrap, topic).getFirst().leader().id();
                cluster.kill9(leader);
                consume(audit, seen, RECORDS);
                cluster.restart(leader);
            }
            assertEquals(RECORDS, seen.size());
            Await.until("all records deleted", () -> remaining(bootstrap, topic) == 0);
        }
    }

    private static void awaitAllInSync(String bootstrap, String topic) {
        Await.until(
                "every replica in sync",
                () -> partitions(bootstrap, topic).stream()
                        .allMatch(partition -> partition.isr().size() == 3));
    }

    private static List<TopicPartitionInfo> partitions(String bootstrap, String topic) {
        try (var admin = TestTopics.admin(bootstrap)) {
            var described = TestTopics.get(admin.describeTopics(List.of(topic)).allTopicNames());
            return TestTopics.getValue(described, topic).partitions();
        }
    }

    private static int coordinator(String bootstrap, String group) {
        try (var admin = TestTopics.admin(bootstrap)) {
            var described =
                    TestTopics.get(admin.describeConsumerGroups(List.of(group)).all());
            return TestTopics.getValue(described, group).coordinator().id();
        }
    }
}
