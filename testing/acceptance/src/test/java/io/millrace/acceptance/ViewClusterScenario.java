package io.millrace.acceptance;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.IntStream;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// Consumers of a view in a cluster: one reads from the leader, and one from a follower in its rack.
@MillraceOnly("Kafka has no views")
@Tag("full")
@Tag("protocol")
@Weight(3)
class ViewClusterScenario {

    private static final TopicPartition VIEW = new TopicPartition("orders.even", 0);
    private static final String RACK = "near";
    private static final int LEADER = 1;
    private static final int FOLLOWER = 2;
    private static final int RECORDS = 3_000;

    /// Reads the view to the end of what was written.
    private static final class Reader implements AutoCloseable {

        private final KafkaConsumer<String, String> consumer;
        private final List<String> values = new ArrayList<>();

        Reader(String bootstrap, String rack) {
            var settings = Map.<String, Object>of("bootstrap.servers", bootstrap, "client.rack", rack);
            consumer = new KafkaConsumer<>(settings, new StringDeserializer(), new StringDeserializer());
            consumer.assign(List.of(VIEW));
            consumer.seekToBeginning(List.of(VIEW));
        }

        void readTo(int end) {
            Await.until("the records before " + end, () -> {
                consumer.poll(Duration.ofMillis(100)).forEach(record -> values.add(record.value()));
                return values.size() >= end / 2;
            });
        }

        /// The follower from which it reads; -1 if it reads from the leader.
        int preferredReplica() {
            return consumer.metrics().entrySet().stream()
                    .filter(metric -> metric.getKey().name().equals("preferred-read-replica"))
                    .map(metric -> ((Number) metric.getValue().metricValue()).intValue())
                    .findFirst()
                    .orElseThrow();
        }

        @Override
        public void close() {
            consumer.close();
        }
    }

    private static void produce(KafkaProducer<String, String> producer, int from, int end) {
        for (int i = from; i < end; i++) {
            var record = new ProducerRecord<String, String>("orders", "r" + i);
            record.headers().add("parity", (i % 2 == 0 ? "even" : "odd").getBytes(StandardCharsets.UTF_8));
            var _ = producer.send(record);
        }
        producer.flush();
    }

    @Test
    void everyMatchingRecordIsReadOnceAlthoughTheLeaderIsKilled() {
        try (var cluster = Cluster.start(3)) {
            var bootstrap = cluster.bootstrap();
            cluster.stop(FOLLOWER);
            cluster.restart(FOLLOWER, "--rack", RACK);
            cluster.run("cluster", "wait");
            try (var admin = TestTopics.admin(bootstrap)) {
                var orders = new NewTopic("orders", Map.of(0, List.of(LEADER, FOLLOWER, 3)));
                TestTopics.get(admin.createTopics(List.of(orders)).all());
                var view = new NewTopic(VIEW.topic(), Optional.empty(), Optional.empty())
                        .configs(Map.of("view.source", "orders", "view.filter", "parity = 'even'"));
                TestTopics.get(admin.createTopics(List.of(view)).all());
            }
            var settings = Map.<String, Object>of("bootstrap.servers", bootstrap, "compression.type", "lz4");
            try (var producer = new KafkaProducer<>(settings, new StringSerializer(), new StringSerializer());
                    var near = new Reader(bootstrap, RACK);
                    var other = new Reader(bootstrap, "")) {
                produce(producer, 0, RECORDS / 2);
                near.readTo(RECORDS / 2);
                other.readTo(RECORDS / 2);
                assertEquals(FOLLOWER, near.preferredReplica());
                assertEquals(-1, other.preferredReplica());
                cluster.kill9(LEADER);
                produce(producer, RECORDS / 2, RECORDS);
                near.readTo(RECORDS);
                other.readTo(RECORDS);
                var expected = IntStream.range(0, RECORDS / 2)
                        .mapToObj(i -> "r" + 2 * i)
                        .toList();
                assertEquals(expected, near.values);
                assertEquals(expected, other.values);
            }
        }
    }
}
