package io.millrace.acceptance;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.ListShareGroupOffsetsSpec;
import org.apache.kafka.clients.admin.ListTopicsOptions;
import org.apache.kafka.clients.admin.NewPartitionReassignment;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.admin.OffsetSpec;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.ElectionType;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.quota.ClientQuotaFilter;
import org.apache.kafka.common.serialization.StringSerializer;

/// Stores something with each feature that leaves files in a data directory, and reads it all back.
final class StoredFeatures implements AutoCloseable {

    private static final List<String> TOPICS = List.of("payments", "table", "later", "jobs", "cold", "draft");
    private static final int TRANSACTIONS = 4;

    private final String bootstrap;
    private final Admin admin;
    private final Path scratch;
    private final long startMs = System.currentTimeMillis();
    private final int replicas;
    private int records;

    /// Creates the topics. The nodes must have an object store.
    StoredFeatures(String bootstrap, int replicas, Path scratch) throws IOException {
        this.bootstrap = bootstrap;
        this.scratch = scratch;
        this.replicas = replicas;
        this.admin = TestTopics.admin(bootstrap);
        create("payments", replicas, Map.of("index.interval.bytes", "100", "remote.storage.enable", "false"));
        create("table", replicas, Map.of("cleanup.policy", "compact", "remote.storage.enable", "false"));
        create("later", replicas, Map.of("delivery.delay", "on"));
        create("jobs", replicas, Map.of());
        create("draft", replicas, Map.of("segment.ms", "1", "remote.storage.enable", "false"));
        for (var value : List.of("old 1", "old 2")) run("produce", "draft", value);
        create("cold", replicas, Map.of("local.retention.bytes", "1"));
        run("topic", "view", "create", "odd", "--from", "payments", "--where", "tag = 'odd'");
        run("config", "set", "share.auto.offset.reset=earliest", "--group", "workers");
        run(
                "user",
                "create",
                "billing",
                "--password-file",
                "" + Files.writeString(scratch.resolve("password"), "correct horse battery"));
    }

    private void create(String topic, int replicas, Map<String, String> settings) {
        TestTopics.get(admin.createTopics(List.of(new NewTopic(topic, 1, (short) replicas).configs(settings)))
                .all());
    }

    /// Changes all that is stored.
    ///
    /// @param step from 1 on
    void write(int step) throws IOException {
        run(
                "schema",
                "register",
                "subject" + step,
                "" + Files.writeString(scratch.resolve("id.avsc"), "{\"type\":\"long\"}"));
        var settings = Map.<String, Object>of("bootstrap.servers", bootstrap, "transactional.id", "payer");
        try (var producer = new KafkaProducer<>(settings, new StringSerializer(), new StringSerializer())) {
            producer.initTransactions();
            for (int i = 0; i < TRANSACTIONS; i++) {
                producer.beginTransaction();
                for (var topic : List.of("payments", "table", "cold")) {
                    var _ = producer.send(nextRecord(topic));
                }
                producer.flush();
                if (i % 2 == 0) producer.commitTransaction();
                else producer.abortTransaction();
            }
        }
        if (step == 1) List.of("payments", "table").forEach(this::roll);
        run("topic", "delete-records", "payments", "--partition", "0", "--before", "" + step, "--yes");
        run("produce", "later", "waits", "--delay", "1d");
        run("produce", "jobs", "job " + step);
        run("consume", "jobs", "--share-group", "workers", "--max", "1");
        run("quota", "set", "producer_byte_rate=" + step + "MB", "--user", "billing");
        TestTopics.get(admin.alterConsumerGroupOffsets(
                        "readers", Map.of(new TopicPartition("payments", 0), new OffsetAndMetadata(step)))
                .all());
    }

    /// The new log ends where the second segment of the deleted log began.
    void recreateTopic() {
        TestTopics.get(admin.deleteTopics(List.of("draft")).all());
        create("draft", replicas, Map.of("remote.storage.enable", "false"));
        run("produce", "draft", "new 1");
    }

    /// Timestamps go back and forth.
    private ProducerRecord<String, String> nextRecord(String topic) {
        records++;
        var record = new ProducerRecord<>(topic, 0, startMs + records * 7 % 20, "key " + records, "value " + records);
        record.headers().add("tag", (records % 2 == 0 ? "even" : "odd").getBytes(StandardCharsets.UTF_8));
        return record;
    }

    private void roll(String topic) {
        run("config", "set", "segment.ms=1", "--topic", topic);
        run("produce", topic, "begins a segment", "--key", "roll");
        run("config", "set", "segment.ms=86400000", "--topic", topic);
    }

    /// All that readers see.
    List<String> read() {
        var seen = new ArrayList<String>();
        for (var topic : TOPICS) seen.addAll(run("consume", topic, "--json"));
        seen.addAll(run("consume", "odd", "--json"));
        seen.addAll(run("consume", "_schemas", "--json"));
        seen.addAll(run("user", "list", "--json"));
        seen.add(""
                + TestTopics.get(
                        admin.describeClientQuotas(ClientQuotaFilter.all()).entities()));
        seen.add("" + TestTopics.get(admin.listConsumerGroupOffsets("readers").partitionsToOffsetAndMetadata()));
        TestTopics.get(admin.listShareGroupOffsets(Map.of("workers", new ListShareGroupOffsetsSpec()))
                        .partitionsToOffsetInfo("workers"))
                .forEach((partition, state) -> seen.add(partition + " " + state.startOffset()));
        seen.add(""
                + TestTopics.get(admin.describeTransactions(List.of("payer")).description("payer"))
                        .producerEpoch());
        var payments = new TopicPartition("payments", 0);
        for (var spec : List.of(
                OffsetSpec.earliest(),
                OffsetSpec.forTimestamp(startMs + 9),
                OffsetSpec.forTimestamp(startMs + 15),
                OffsetSpec.maxTimestamp()))
            seen.add(""
                    + TestTopics.get(admin.listOffsets(Map.of(payments, spec)).partitionResult(payments))
                            .offset());
        return seen;
    }

    /// Waits until all replicas are in sync, and `node` leads all partitions.
    void letLead(int node) {
        var topics = new HashSet<>(TestTopics.get(
                admin.listTopics(new ListTopicsOptions().listInternal(true)).names()));
        topics.remove("odd");
        Await.until("node " + node + " leading all partitions", () -> {
            var orders = new HashMap<TopicPartition, Optional<NewPartitionReassignment>>();
            for (var topic :
                    TestTopics.get(admin.describeTopics(topics).allTopicNames()).values()) {
                for (var partition : topic.partitions()) {
                    if (partition.isr().size() < partition.replicas().size() || partition.leader() == null)
                        return false;
                    var order = partition.replicas().stream()
                            .map(Node::id)
                            .sorted(Comparator.comparing(id -> id != node))
                            .toList();
                    if (partition.leader().id() != node)
                        orders.put(
                                new TopicPartition(topic.name(), partition.partition()),
                                Optional.of(new NewPartitionReassignment(order)));
                }
            }
            if (orders.isEmpty()) return true;
            TestTopics.get(admin.alterPartitionReassignments(orders).all());
            TestTopics.get(
                    admin.electLeaders(ElectionType.PREFERRED, orders.keySet()).partitions());
            return false;
        });
    }

    private List<String> run(String... arguments) {
        return Millrace.run(bootstrap, arguments);
    }

    @Override
    public void close() {
        admin.close();
    }
}
