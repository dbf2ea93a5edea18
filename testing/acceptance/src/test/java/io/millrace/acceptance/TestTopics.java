package io.millrace.acceptance;

import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Properties;
import java.util.TreeMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.admin.OffsetSpec;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.common.KafkaFuture;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.message.MetadataRequestData;
import org.apache.kafka.common.message.MetadataRequestData.MetadataRequestTopic;
import org.apache.kafka.common.message.MetadataResponseData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.serialization.ByteArrayDeserializer;

/// Creates topics with unique names, and reads their records and offsets.
final class TestTopics {

    private static final AtomicInteger NEXT = new AtomicInteger();

    private TestTopics() {}

    /// A unique name for a topic or a group.
    static String uniqueName(String what) {
        return what + "-" + NEXT.incrementAndGet();
    }

    static Admin admin(BrokerProcess broker) {
        return admin(broker.bootstrap());
    }

    static Admin admin(String bootstrap) {
        return Admin.create(Map.of("bootstrap.servers", bootstrap, "client.id", "acceptance"));
    }

    /// Sets a config of a group.
    static void setGroupConfig(BrokerProcess broker, String group, String name, String value) {
        var set = new AlterConfigOp(new ConfigEntry(name, value), AlterConfigOp.OpType.SET);
        try (var admin = admin(broker)) {
            get(admin.incrementalAlterConfigs(
                            Map.of(new ConfigResource(ConfigResource.Type.GROUP, group), List.of(set)))
                    .all());
        }
    }

    /// Waits for the result of a future. If the future fails, the test fails.
    static <T> T get(KafkaFuture<T> future) {
        try {
            return future.get(Await.DEFAULT_TIMEOUT.toSeconds(), TimeUnit.SECONDS);
        } catch (ExecutionException e) {
            throw new AssertionError(e.getCause());
        } catch (Exception e) {
            throw new AssertionError(e);
        }
    }

    /// The value for a key that the map must contain.
    static <K, V> V getValue(Map<K, V> map, K key) {
        var value = map.get(key);
        if (value == null) throw new AssertionError(key + " is not in " + map);
        return value;
    }

    /// Creates a topic with a unique name, and returns the name.
    static String create(BrokerProcess broker, String what, int partitions) {
        return create(broker, what, partitions, Map.of());
    }

    static String create(BrokerProcess broker, String what, int partitions, Map<String, String> configs) {
        var name = uniqueName(what);
        try (var admin = admin(broker)) {
            get(admin.createTopics(List.of(new NewTopic(name, partitions, (short) 1).configs(configs)))
                    .all());
        }
        awaitLeaders(broker, name, partitions);
        return name;
    }

    /// CreateTopics may succeed before the metadata of the broker contains the topic.
    private static void awaitLeaders(BrokerProcess broker, String topic, int partitions) {
        var requested = new MetadataRequestTopic().setName(topic);
        var request = new MetadataRequestData().setTopics(List.of(requested)).setAllowAutoTopicCreation(false);
        Await.until("leaders of " + topic, () -> {
            try (var rpc = RawConnection.connect(broker)) {
                MetadataResponseData response = rpc.call(ApiKeys.METADATA, 12, request);
                var found = response.topics().iterator().next().partitions();
                return found.size() == partitions && found.stream().allMatch(one -> one.leaderId() >= 0);
            }
        });
    }

    /// The end offset of each partition, also of empty ones.
    static Map<Integer, Long> endOffsets(BrokerProcess broker, String topic) {
        return endOffsets(broker.bootstrap(), topic);
    }

    static Map<Integer, Long> endOffsets(String bootstrap, String topic) {
        try (var admin = admin(bootstrap)) {
            var description = getValue(get(admin.describeTopics(List.of(topic)).allTopicNames()), topic);
            var specs = new HashMap<TopicPartition, OffsetSpec>();
            description
                    .partitions()
                    .forEach(p -> specs.put(new TopicPartition(topic, p.partition()), OffsetSpec.latest()));
            var ends = new TreeMap<Integer, Long>();
            get(admin.listOffsets(specs).all())
                    .forEach((partition, end) -> ends.put(partition.partition(), end.offset()));
            return ends;
        }
    }

    /// All records of a topic up to the present end offsets, in offset order within each partition.
    static List<ConsumerRecord<byte[], byte[]>> readAll(BrokerProcess broker, String topic) {
        return readAll(broker.bootstrap(), topic);
    }

    static List<ConsumerRecord<byte[], byte[]>> readAll(String bootstrap, String topic) {
        return readAll(bootstrap, topic, "read_uncommitted");
    }

    /// The same with `read_committed`: waits for open transactions, and leaves out the records of aborted ones.
    static List<ConsumerRecord<byte[], byte[]>> readCommitted(BrokerProcess broker, String topic) {
        return readCommitted(broker.bootstrap(), topic);
    }

    static List<ConsumerRecord<byte[], byte[]>> readCommitted(String bootstrap, String topic) {
        return readAll(bootstrap, topic, "read_committed");
    }

    /// The committed values of a topic.
    static List<String> values(String bootstrap, String topic) {
        return readCommitted(bootstrap, topic).stream()
                .map(record -> new String(record.value(), StandardCharsets.UTF_8))
                .toList();
    }

    private static List<ConsumerRecord<byte[], byte[]>> readAll(String bootstrap, String topic, String isolation) {
        var ends = endOffsets(bootstrap, topic);
        var settings = new Properties();
        settings.put("bootstrap.servers", bootstrap);
        settings.put("auto.offset.reset", "earliest");
        settings.put("isolation.level", isolation);
        settings.put("fetch.max.wait.ms", "20"); // closing waits for the last fetch
        var records = new java.util.ArrayList<ConsumerRecord<byte[], byte[]>>();
        try (var consumer = new KafkaConsumer<>(settings, new ByteArrayDeserializer(), new ByteArrayDeserializer())) {
            var partitions = ends.keySet().stream()
                    .map(p -> new TopicPartition(topic, p))
                    .toList();
            consumer.assign(partitions);
            consumer.seekToBeginning(partitions);
            Await.value("the end of " + topic, Await.DEFAULT_TIMEOUT, () -> {
                consumer.poll(Duration.ofMillis(100)).forEach(records::add);
                boolean atEnd =
                        partitions.stream().allMatch(p -> consumer.position(p) >= ends.getOrDefault(p.partition(), 0L));
                return atEnd ? Optional.of(true) : Optional.empty();
            });
        }
        return records;
    }
}
