package io.millrace.faults.soak;

import java.io.IOException;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.consumer.KafkaShareConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;
import org.jspecify.annotations.Nullable;

/// Creates Kafka's clients, which log in over TLS as a user with permissions for the prefix `soak.` only.
final class SoakClients {

    static final Duration POLL = Duration.ofMillis(500);

    private final Map<String, Object> login;

    SoakClients(List<SoakNode> nodes, String user, String password) throws IOException {
        login = Map.of(
                "bootstrap.servers",
                nodes.stream().map(SoakNode::clientAddress).toList(),
                "security.protocol",
                "SASL_SSL",
                "ssl.truststore.type",
                "PEM",
                "ssl.truststore.certificates",
                nodes.getFirst().authority(),
                "sasl.mechanism",
                "SCRAM-SHA-512",
                "sasl.jaas.config",
                "org.apache.kafka.common.security.scram.ScramLoginModule required username=\"" + user + "\" password=\""
                        + password + "\";");
    }

    KafkaProducer<String, @Nullable String> producer(Map<String, Object> settings) {
        var all = with(settings);
        all.putAll(Map.of("key.serializer", StringSerializer.class, "value.serializer", StringSerializer.class));
        return new KafkaProducer<>(all);
    }

    /// A consumer of committed records, from the beginning.
    KafkaConsumer<String, String> consumer(Map<String, Object> settings) {
        var all = with(settings);
        all.putAll(Map.of(
                "isolation.level", "read_committed", "auto.offset.reset", "earliest", "max.poll.records", 100_000));
        return new KafkaConsumer<>(all, new StringDeserializer(), new StringDeserializer());
    }

    /// A consumer of all partitions of a topic, without a group.
    KafkaConsumer<String, String> assignedConsumer(String topic) {
        var consumer = consumer(Map.of());
        consumer.assign(consumer.partitionsFor(topic).stream()
                .map(partition -> new TopicPartition(topic, partition.partition()))
                .toList());
        return consumer;
    }

    KafkaShareConsumer<String, String> worker(String queue) {
        var settings = with(Map.of("group.id", queue, "share.acknowledgement.mode", "explicit"));
        return new KafkaShareConsumer<>(settings, new StringDeserializer(), new StringDeserializer());
    }

    Admin admin() {
        return Admin.create(login);
    }

    private Map<String, Object> with(Map<String, Object> settings) {
        var all = new HashMap<>(login);
        all.putAll(settings);
        return all;
    }
}
