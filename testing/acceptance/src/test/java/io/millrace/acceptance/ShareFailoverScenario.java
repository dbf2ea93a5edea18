package io.millrace.acceptance;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.IntStream;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.consumer.AcknowledgeType;
import org.apache.kafka.clients.consumer.KafkaShareConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicIdPartition;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// Tests that a share group loses nothing, and gets nothing again that it has acknowledged, while nodes are
/// killed. Each node leads partitions of the topic, and coordinates the state of others.
@Tag("full")
@Tag("queues")
@Weight(3)
class ShareFailoverScenario {

    private static final int PARTITIONS = 6;
    private static final int RECORDS = 3_000;
    private static final String TOPIC = "jobs";
    private static final String GROUP = "workers";
    private static final Duration POLL = Duration.ofMillis(200);

    /// Has the records of [#TOPIC] with the header `kind=job`.
    private static final String VIEW = "real-jobs";

    private static KafkaShareConsumer<String, String> member(Cluster cluster, String topic) {
        var settings = Map.<String, Object>of(
                "bootstrap.servers",
                cluster.bootstrap(),
                "group.id",
                GROUP,
                "max.poll.records",
                "100",
                "share.acknowledgement.mode",
                "explicit");
        var member = new KafkaShareConsumer<>(settings, new StringDeserializer(), new StringDeserializer());
        member.subscribe(List.of(topic));
        return member;
    }

    private static void createTopic(Cluster cluster) {
        try (var admin = TestTopics.admin(cluster.bootstrap())) {
            var topic = new NewTopic(TOPIC, PARTITIONS, (short) 3);
            TestTopics.get(admin.createTopics(List.of(topic)).all());
            var group = new ConfigResource(ConfigResource.Type.GROUP, GROUP);
            var fromStart =
                    new AlterConfigOp(new ConfigEntry("share.auto.offset.reset", "earliest"), AlterConfigOp.OpType.SET);
            TestTopics.get(admin.incrementalAlterConfigs(Map.of(group, List.of(fromStart)))
                    .all());
        }
    }

    private static void produce(Cluster cluster, String topic, List<String> values) {
        var settings = Map.<String, Object>of("bootstrap.servers", cluster.bootstrap());
        try (var producer = new KafkaProducer<>(settings, new StringSerializer(), new StringSerializer())) {
            for (int i = 0; i < values.size(); i++) {
                var job = new ProducerRecord<String, String>(TOPIC, i % PARTITIONS, null, values.get(i));
                job.headers().add("kind", "job".getBytes(StandardCharsets.UTF_8));
                var _ = producer.send(job);
                if (topic.equals(TOPIC)) continue;
                var _ = producer.send(new ProducerRecord<>(TOPIC, i % PARTITIONS, null, "not in the view"));
            }
        }
    }

    /// Gets some records, and adds those to `done` whose acknowledgement has succeeded.
    private static void consume(KafkaShareConsumer<String, String> member, Set<String> done) {
        var values = new HashMap<Integer, Set<String>>();
        for (var record : member.poll(POLL)) {
            member.acknowledge(record, AcknowledgeType.ACCEPT);
            values.computeIfAbsent(record.partition(), _ -> new HashSet<>()).add(record.value());
        }
        for (var result : member.commitSync().entrySet()) {
            TopicIdPartition partition = result.getKey();
            if (result.getValue().isEmpty()) done.addAll(values.getOrDefault(partition.partition(), Set.of()));
        }
    }

    @Test
    void acknowledgedRecordsStayAcknowledgedWhileNodesAreKilled() {
        try (var cluster = Cluster.start(3)) {
            createTopic(cluster);
            killNodes(cluster, TOPIC);
        }
    }

    /// Between any two records of the view is another one.
    @Test
    @MillraceOnly("Kafka has no views")
    void theSameHoldsForAView() {
        try (var cluster = Cluster.start(3)) {
            createTopic(cluster);
            try (var admin = TestTopics.admin(cluster.bootstrap())) {
                var view = new NewTopic(VIEW, Optional.empty(), Optional.empty())
                        .configs(Map.of("view.source", TOPIC, "view.filter", "kind = 'job'"));
                TestTopics.get(admin.createTopics(List.of(view)).all());
            }
            killNodes(cluster, VIEW);
        }
    }

    /// @param topic the group consumes it
    private static void killNodes(Cluster cluster, String topic) {
        var records = IntStream.range(0, RECORDS).mapToObj(i -> "r" + i).toList();
        produce(cluster, topic, records);
        var done = new TreeSet<String>();
        try (var member = member(cluster, topic)) {
            for (int node = 1; node <= 3; node++) {
                int enough = node * RECORDS / 4;
                Await.until(enough + " records", () -> {
                    consume(member, done);
                    return done.size() >= enough;
                });
                cluster.kill9(node);
                int more = enough + RECORDS / 8;
                Await.until(more + " records without node " + node, () -> {
                    consume(member, done);
                    return done.size() >= more;
                });
                cluster.restart(node);
            }
            Await.until("all records", () -> {
                consume(member, done);
                return done.size() >= RECORDS;
            });
        }
        assertEquals(new TreeSet<>(records), done);

        cluster.kill9(2);
        cluster.restart(2);
        var last = IntStream.range(0, PARTITIONS).mapToObj(i -> "last " + i).toList();
        produce(cluster, topic, last);
        var rest = new TreeSet<String>();
        try (var member = member(cluster, topic)) {
            Await.until("the last records", () -> {
                consume(member, rest);
                return rest.containsAll(last);
            });
        }
        assertEquals(new TreeSet<>(last), rest, "nothing else comes again");
    }
}
