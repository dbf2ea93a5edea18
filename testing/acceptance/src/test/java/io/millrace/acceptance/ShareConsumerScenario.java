package io.millrace.acceptance;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.time.Duration;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.NewPartitions;
import org.apache.kafka.clients.admin.NewTopic;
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

/// Tests the delivery of records to share groups (KIP-932) with Kafka's KafkaShareConsumer.
@Tag("full")
@Tag("queues")
@Execution(ExecutionMode.CONCURRENT)
class ShareConsumerScenario {

    private static BrokerProcess broker;

    @BeforeAll
    static void start() {
        broker = BrokerProcess.start(Map.of(
                "group.share.min.record.lock.duration.ms", "1000",
                "group.share.max.record.lock.duration.ms", "3600000"));
    }

    @AfterAll
    static void end() {
        if (broker != null) broker.close();
    }

    private static String group() {
        return ShareMembers.group(broker);
    }

    private static KafkaShareConsumer<String, String> member(String group, String topic, String... settings) {
        return ShareMembers.join(broker, group, topic, settings);
    }

    private static void produce(String topic, int first, int count) {
        try (var producer = ShareMembers.producer(broker)) {
            for (int i = first; i < first + count; i++) {
                var _ = producer.send(new ProducerRecord<>(topic, "r" + i));
            }
        }
    }

    private static Set<String> expected(int count) {
        return new TreeSet<>(IntStream.range(0, count).mapToObj(i -> "r" + i).toList());
    }

    /// More members than partitions share the records: each record goes to one of them.
    @Test
    void severalMembersConsumeOnePartition() {
        var topic = TestTopics.create(broker, "jobs", 1);
        var group = group();
        var produced = new AtomicInteger();
        var values = new ArrayList<String>();
        try (var a = member(group, topic, "max.poll.records", "100");
                var b = member(group, topic, "max.poll.records", "100")) {
            var counts = new int[2];
            Await.until("all records, and some for each member", () -> {
                // a member may take all records before the other has joined
                if (values.size() == produced.get()) produce(topic, produced.getAndAdd(3_000), 3_000);
                for (var entry : Map.of(0, a, 1, b).entrySet()) {
                    for (var record : entry.getValue().poll(ShareMembers.POLL)) {
                        values.add(record.value());
                        counts[entry.getKey()]++;
                    }
                }
                return values.size() >= produced.get() && counts[0] > 0 && counts[1] > 0;
            });
        }
        assertEquals(produced.get(), values.size());
        assertEquals(expected(produced.get()), new TreeSet<>(values));
    }

    @Test
    void onlyReleasedRecordsAreDeliveredAgain() {
        var topic = TestTopics.create(broker, "tasks", 1);
        var group = group();
        produce(topic, 0, 10);
        try (var member = member(group, topic, "share.acknowledgement.mode", "explicit")) {
            for (var record : ShareMembers.poll(member, 10)) {
                var type = record.offset() == 3
                        ? AcknowledgeType.RELEASE
                        : record.offset() == 5 ? AcknowledgeType.REJECT : AcknowledgeType.ACCEPT;
                member.acknowledge(record, type);
            }
            var results = member.commitSync();
            assertTrue(results.values().stream().allMatch(Optional::isEmpty), results::toString);
            var again = ShareMembers.poll(member, 1);
            assertEquals(
                    List.of("r3"), again.stream().map(ConsumerRecord::value).toList());
            assertEquals((short) 2, again.getFirst().deliveryCount().orElseThrow());
            member.acknowledge(again.getFirst(), AcknowledgeType.ACCEPT);
        }
        produce(topic, 10, 1);
        try (var member = member(group, topic)) {
            assertEquals("r10", ShareMembers.poll(member, 1).getFirst().value());
        }
    }

    @Test
    @MillraceOnly("Kafka sends the whole batch")
    void aJobOfALargeBatchCostsLittleMoreThanItsOwnSize() {
        var topic = TestTopics.create(broker, "batched", 1);
        var jobs = produceOneBatch(topic, 4_000, 90);
        try (var member = member(group(), topic, "max.poll.records", "1", "share.acquire.mode", "record_limit")) {
            var got = ShareMembers.poll(member, 200);
            assertEquals(
                    jobs.subList(0, 200),
                    got.stream().map(ConsumerRecord::value).toList());
            double bytes = metric(member, "incoming-byte-total") + metric(member, "outgoing-byte-total");
            assertTrue(bytes / got.size() < 1_000, bytes / got.size() + " bytes for each job");
        }
    }

    /// The batch is compressed, so it is sent whole, and uses up the quota for longer than the lock lasts.
    @Test
    @MillraceOnly("in Kafka the locks expire during the pause")
    void aQuotaCostsNoDelivery() {
        var topic = TestTopics.create(broker, "throttled", 1);
        var group = group();
        TestTopics.setGroupConfig(broker, group, "share.record.lock.duration.ms", "5000");
        broker.run("quota", "set", "consumer_byte_rate=20000", "--client-id", group);
        var jobs = produceOneBatch(topic, 400, 1_500, "compression.type", "gzip");
        long startNs = System.nanoTime();
        try (var member = member(group, topic, "client.id", group)) {
            var got = ShareMembers.poll(member, jobs.size());
            assertEquals(
                    Set.of(Optional.empty()), Set.copyOf(member.commitSync().values()));
            assertEquals(jobs, got.stream().map(ConsumerRecord::value).toList());
            produce(topic, 0, 1);
            assertEquals("r0", ShareMembers.poll(member, 1).getFirst().value());
            assertTrue(System.nanoTime() - startNs > Duration.ofSeconds(5).toNanos(), "the quota holds");
            assertEquals(1_000, metric(member, "fetch-throttle-time-max"), "franz-go gives up after 5 seconds");
        }
    }

    /// The jobs are random hexadecimal digits.
    private static List<String> produceOneBatch(String topic, int count, int chars, String... settings) {
        var all = Stream.concat(Stream.of("batch.size", "1000000", "linger.ms", "60000"), Stream.of(settings));
        var random = new Random(count);
        var jobs = new ArrayList<String>();
        try (var producer = ShareMembers.producer(broker, all.toArray(String[]::new))) {
            for (int i = 0; i < count; i++) {
                var bytes = new byte[chars / 2];
                random.nextBytes(bytes);
                jobs.add(HexFormat.of().formatHex(bytes));
                var _ = producer.send(new ProducerRecord<>(topic, jobs.getLast()));
            }
        }
        return jobs;
    }

    private static double metric(KafkaShareConsumer<String, String> member, String name) {
        return member.metrics().entrySet().stream()
                .filter(each -> !each.getKey().tags().containsKey("node-id")
                        && each.getKey().name().equals(name))
                .map(each -> (Double) each.getValue().metricValue())
                .findFirst()
                .orElseThrow();
    }

    /// The lock of the records expires while their member does not poll.
    @Test
    void theRecordsOfASlowMemberGoToAnother() {
        var topic = TestTopics.create(broker, "orphans", 1);
        var group = group();
        TestTopics.setGroupConfig(broker, group, "share.record.lock.duration.ms", "1000");
        produce(topic, 0, 20);
        try (var slow = member(group, topic);
                var other = member(group, topic)) {
            var taken = ShareMembers.poll(slow, 1).getFirst().value();
            var deliveries = new TreeMap<String, Short>();
            Await.until("all records", () -> {
                for (var record : other.poll(ShareMembers.POLL))
                    deliveries.put(record.value(), record.deliveryCount().orElseThrow());
                return deliveries.keySet().equals(expected(20));
            });
            assertTrue(deliveries.getOrDefault(taken, (short) 0) > 1, deliveries::toString);
        }
    }

    /// The group begins with new records, but this one is older than the assignment of its partition.
    @Test
    void anAddedPartitionIsReadFromItsFirstRecord() {
        var topic = TestTopics.create(broker, "growing", 1);
        try (var member = member(TestTopics.uniqueName("workers"), topic);
                var admin = TestTopics.admin(broker);
                var producer = ShareMembers.producer(broker)) {
            Await.until("the group has begun", () -> {
                produce(topic, 0, 1);
                return !member.poll(ShareMembers.POLL).isEmpty();
            });
            TestTopics.get(admin.createPartitions(Map.of(topic, NewPartitions.increaseTo(2)))
                    .all());
            var _ = producer.send(new ProducerRecord<>(topic, 1, null, "first"));
            producer.flush();
            Await.until("the first record of the new partition", () -> {
                for (var record : member.poll(ShareMembers.POLL))
                    if (record.value().equals("first")) return true;
                return false;
            });
        }
    }

    /// The group begins with new records, and this one is older than the assignment of its topic.
    @Test
    void aTopicThatIsCreatedAfterTheSubscriptionIsReadFromItsFirstRecord() {
        var topic = TestTopics.uniqueName("later");
        try (var member = member(TestTopics.uniqueName("workers"), topic)) {
            for (int i = 0; i < 5; i++)
                assertTrue(member.poll(ShareMembers.POLL).isEmpty());
            try (var admin = TestTopics.admin(broker)) {
                TestTopics.get(admin.createTopics(List.of(new NewTopic(topic, 1, (short) 1)))
                        .all());
            }
            produce(topic, 0, 1);
            assertEquals("r0", ShareMembers.poll(member, 1).getFirst().value());
        }
    }

    /// Its connection breaks, which releases its records. Their locks would last for an hour.
    @Test
    void theRecordsOfAKilledMemberGoToTheOthers() {
        var topic = TestTopics.create(broker, "crashes", 1);
        var group = group();
        TestTopics.setGroupConfig(broker, group, "share.record.lock.duration.ms", "3600000");
        produce(topic, 0, 10);
        var arguments = Map.of("topic", topic, "group", group);
        try (var killed = JavaClient.V4_4.startProcess("ShareConsumeProgram", broker, arguments);
                var a = member(group, topic);
                var b = member(group, topic)) {
            killed.awaitLine("holds");
            killed.kill9();
            produce(topic, 10, 10);
            var values = new TreeSet<String>();
            Await.until("all records", () -> {
                a.poll(ShareMembers.POLL).forEach(record -> values.add(record.value()));
                b.poll(ShareMembers.POLL).forEach(record -> values.add(record.value()));
                return values.equals(expected(20));
            });
        }
    }

    /// A record that takes longer than its lock lasts is not delivered to another member.
    @Test
    void aRenewedRecordStaysWithItsMember() {
        var topic = TestTopics.create(broker, "long-tasks", 1);
        var group = group();
        TestTopics.setGroupConfig(broker, group, "share.record.lock.duration.ms", "3000");
        produce(topic, 0, 1);
        try (var slow = member(group, topic, "share.acknowledgement.mode", "explicit");
                var other = member(group, topic)) {
            var record = ShareMembers.poll(slow, 1).getFirst();
            long endNs = System.nanoTime() + Duration.ofMillis(6_500).toNanos();
            while (System.nanoTime() - endNs < 0) {
                slow.acknowledge(record, AcknowledgeType.RENEW);
                slow.commitSync();
                assertTrue(other.poll(ShareMembers.POLL).isEmpty());
                // the client returns a renewed record again
                record = ShareMembers.poll(slow, 1).getFirst();
            }
            slow.acknowledge(record, AcknowledgeType.ACCEPT);
            assertEquals(Set.of(Optional.empty()), Set.copyOf(slow.commitSync().values()));
        }
    }

    @Test
    void abortedRecordsAndMarkersDoNotStopAGroup() {
        var topic = TestTopics.create(broker, "payments", 1);
        var group = group();
        TestTopics.setGroupConfig(broker, group, "share.isolation.level", "read_committed");
        try (var producer = ShareMembers.producer(broker, "transactional.id", topic);
                var member = member(group, topic)) {
            producer.initTransactions();
            for (int transaction = 0; transaction < 10; transaction++) {
                producer.beginTransaction();
                var _ = producer.send(
                        new ProducerRecord<>(topic, (transaction % 2 == 0 ? "r" : "aborted") + transaction / 2));
                if (transaction % 2 == 0) producer.commitTransaction();
                else producer.abortTransaction();
            }
            var values = ShareMembers.poll(member, 5).stream()
                    .map(ConsumerRecord::value)
                    .toList();
            assertEquals(List.of("r0", "r1", "r2", "r3", "r4"), values);
        }
    }
}
