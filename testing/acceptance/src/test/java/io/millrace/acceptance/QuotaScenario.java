package io.millrace.acceptance;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.consumer.ConsumerConfig;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.Metric;
import org.apache.kafka.common.MetricName;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.quota.ClientQuotaAlteration;
import org.apache.kafka.common.quota.ClientQuotaAlteration.Op;
import org.apache.kafka.common.quota.ClientQuotaEntity;
import org.apache.kafka.common.quota.ClientQuotaFilter;
import org.apache.kafka.common.serialization.ByteArrayDeserializer;
import org.apache.kafka.common.serialization.ByteArraySerializer;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;

/// Quotas set with Kafka's own tools slow down the clients that they are for, and nobody else.
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@Tag("full")
@Tag("security")
class QuotaScenario {

    private static final int VALUE_BYTES = 100_000;

    /// Three seconds' worth more than a client may use at once, which is that of ten seconds.
    private static final int RECORDS = 13;

    private static final double BYTES_PER_SECOND = VALUE_BYTES;

    private final BrokerProcess broker = BrokerProcess.start(Map.of());

    @AfterAll
    void stop() {
        broker.close();
    }

    @Test
    void clientsAboveTheirQuotaAreSlowedDown() {
        var topic = TestTopics.create(broker, "quota", 1);
        try (var admin = TestTopics.admin(broker)) {
            set(admin, "slow", "producer_byte_rate", BYTES_PER_SECOND);
            set(admin, "slow", "consumer_byte_rate", BYTES_PER_SECOND);
            assertTrue(produce(topic, "slow") > 0);
            assertTrue(consume(topic, "slow") > 0);
            assertEquals(0, produce(topic, "other"));
            assertEquals(0, consume(topic, "other"));
            set(admin, "slow", "producer_byte_rate", null);
            set(admin, "slow", "consumer_byte_rate", null);
        }
    }

    private static void set(Admin admin, String clientId, String quota, @Nullable Double limit) {
        var entity = new ClientQuotaEntity(Map.of(ClientQuotaEntity.CLIENT_ID, clientId));
        var change = new ClientQuotaAlteration(entity, List.of(new Op(quota, limit)));
        TestTopics.get(admin.alterClientQuotas(List.of(change)).all());
    }

    /// Returns the longest pause that a response asked for, in milliseconds.
    private double produce(String topic, String clientId) {
        Map<String, Object> settings = Map.of(
                "bootstrap.servers",
                broker.bootstrap(),
                "client.id",
                clientId,
                "batch.size",
                1,
                "max.in.flight.requests.per.connection",
                1);
        try (var producer = new KafkaProducer<>(settings, new ByteArraySerializer(), new ByteArraySerializer())) {
            for (int i = 0; i < RECORDS; i++) {
                var _ = producer.send(new ProducerRecord<>(topic, new byte[VALUE_BYTES]));
            }
            producer.flush();
            return longest(producer.metrics(), "produce-throttle-time-max");
        }
    }

    private double consume(String topic, String clientId) {
        Map<String, Object> settings = new HashMap<>(Map.of(
                "bootstrap.servers",
                broker.bootstrap(),
                "client.id",
                clientId,
                ConsumerConfig.AUTO_OFFSET_RESET_CONFIG,
                "earliest"));
        try (var consumer = new KafkaConsumer<>(settings, new ByteArrayDeserializer(), new ByteArrayDeserializer())) {
            consumer.assign(List.of(new TopicPartition(topic, 0)));
            int[] count = {0};
            Await.until("all records", () -> {
                count[0] += consumer.poll(Duration.ofMillis(200)).count();
                return count[0] >= RECORDS;
            });
            return longest(consumer.metrics(), "fetch-throttle-time-max");
        }
    }

    private static double longest(Map<MetricName, ? extends Metric> metrics, String name) {
        double longest = 0;
        for (var metric : metrics.entrySet()) {
            if (metric.getKey().name().equals(name) && metric.getValue().metricValue() instanceof Double value)
                longest = Math.max(longest, value.isNaN() ? 0 : value);
        }
        return longest;
    }

    @Test
    void kafkasToolSetsAndShowsQuotas() {
        var ofClient = "kafka.admin.ConfigCommand --entity-type clients --entity-name billing ";
        var ofAnyUser = "kafka.admin.ConfigCommand --entity-type users --entity-default ";
        var ofAddress = "kafka.admin.ConfigCommand --entity-type ips --entity-name 10.0.0.7 ";
        var outcomes = KafkaCommandRun.run(
                broker.bootstrap(),
                List.of(
                        ofClient + "--alter --add-config producer_byte_rate=1000000,request_percentage=50",
                        ofClient + "--describe",
                        ofAnyUser + "--alter --add-config consumer_byte_rate=2000000",
                        ofAnyUser + "--describe",
                        ofAddress + "--alter --add-config connection_creation_rate=5",
                        ofAddress + "--describe",
                        ofClient + "--alter --delete-config producer_byte_rate,request_percentage",
                        ofAnyUser + "--alter --delete-config consumer_byte_rate",
                        ofAddress + "--alter --delete-config connection_creation_rate"));
        for (var outcome : outcomes) assertEquals(0, outcome.exitCode(), () -> String.join("\n", outcome.lines()));
        assertPrinted("producer_byte_rate=1000000.0", outcomes.get(1));
        assertPrinted("request_percentage=50.0", outcomes.get(1));
        assertPrinted("consumer_byte_rate=2000000.0", outcomes.get(3));
        assertPrinted("connection_creation_rate=5.0", outcomes.get(5));
        try (var admin = TestTopics.admin(broker)) {
            assertEquals(
                    Map.of(),
                    TestTopics.get(
                            admin.describeClientQuotas(ClientQuotaFilter.all()).entities()));
        }
    }

    private static void assertPrinted(String text, KafkaCommandRun.Outcome outcome) {
        assertTrue(
                outcome.lines().stream().anyMatch(line -> line.contains(text)),
                () -> "no line contains " + text + ":\n" + String.join("\n", outcome.lines()));
    }
}
