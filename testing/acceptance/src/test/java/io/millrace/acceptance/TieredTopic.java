package io.millrace.acceptance;

import static io.millrace.acceptance.TestTopics.get;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ExecutionException;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.admin.OffsetSpec;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;

/// A topic with one partition and small segments, of which the disks keep as few as they can. Its records have
/// numbers from 0 on, in their values and timestamps, so that a reader can check them.
final class TieredTopic {

    /// So many records fill a little more than a segment.
    static final int SEGMENT_RECORDS = 110;

    static final long FIRST_TIMESTAMP_MS = 1_700_000_000_000L;

    private static final String PADDING = "x".repeat(10_000);

    private final Admin admin;
    private final String bootstrap;
    private final TopicPartition partition;
    private int count;

    /// @param settings besides those for small segments
    TieredTopic(Admin admin, String bootstrap, int replicas, Map<String, String> settings) {
        this.admin = admin;
        this.bootstrap = bootstrap;
        this.partition = new TopicPartition(TestTopics.uniqueName("tiered"), 0);
        var all = new HashMap<>(Map.of("segment.bytes", "1048576", "local.retention.bytes", "0"));
        all.putAll(settings);
        get(admin.createTopics(List.of(new NewTopic(name(), 1, (short) replicas).configs(all)))
                .all());
    }

    /// The settings of a node that uploads and deletes within seconds.
    ///
    /// @param access see [S3Server#settings]
    static Map<String, String> nodeSettings(String url, Map<String, String> access) {
        var settings = new HashMap<>(access);
        settings.putAll(Map.of(
                "object.store.url", url,
                "object.store.max.loss.ms", "2000",
                "object.store.delete.delay.ms", "500",
                "object.store.backup.retention.ms", "0",
                "offsets.topic.num.partitions", "1",
                "transaction.state.log.num.partitions", "1",
                "share.coordinator.state.topic.num.partitions", "1"));
        return settings;
    }

    String name() {
        return partition.topic();
    }

    TopicPartition partition() {
        return partition;
    }

    /// How many records were made so far.
    int count() {
        return count;
    }

    /// The next record. There are ten keys, and the header `tag` is `even` or `odd`.
    private ProducerRecord<String, String> next() {
        int number = count++;
        var record = new ProducerRecord<>(name(), 0, FIRST_TIMESTAMP_MS + number, "k" + number % 10, value(number));
        record.headers().add("tag", (number % 2 == 0 ? "even" : "odd").getBytes(UTF_8));
        return record;
    }

    static String value(int number) {
        return "#" + number + "#" + PADDING;
    }

    /// The number of a record, whose value must be unchanged.
    static int numberOf(String value) {
        int number = Integer.parseInt(value.substring(1, value.indexOf('#', 1)));
        assertTrue(value(number).equals(value), "record " + number + " has changed");
        return number;
    }

    static List<Integer> numbers(int first, int end) {
        return IntStream.range(first, end).boxed().toList();
    }

    KafkaProducer<String, String> producer(Map<String, Object> settings) {
        var all = new HashMap<>(settings);
        all.putAll(Map.of("bootstrap.servers", bootstrap, "batch.size", 100_000));
        return new KafkaProducer<>(all, new StringSerializer(), new StringSerializer());
    }

    /// Returns when so many more records are acknowledged.
    TieredTopic produce(int records) {
        try (var producer = producer(Map.of())) {
            send(producer, records);
            return this;
        }
    }

    /// The same with a producer of the caller.
    void send(KafkaProducer<String, String> producer, int records) {
        var results =
                Stream.generate(this::next).limit(records).map(producer::send).toList();
        try {
            for (var result : results) result.get();
        } catch (InterruptedException | ExecutionException e) {
            throw new AssertionError(e);
        }
    }

    long offset(OffsetSpec spec) {
        return get(admin.listOffsets(Map.of(partition, spec)).partitionResult(partition))
                .offset();
    }

    /// Waits until all records are in the store, and at least the first `records` only there.
    TieredTopic awaitTiered(long records) {
        long end = offset(OffsetSpec.latest());
        Await.until("the upload of " + name(), () -> offset(OffsetSpec.latestTiered()) >= end - 1);
        Await.until("the deletion of local segments of " + name(), () -> offset(OffsetSpec.earliestLocal()) >= records);
        return this;
    }

    void set(Map<String, String> settings) {
        var changes = settings.entrySet().stream()
                .map(setting -> new AlterConfigOp(
                        new ConfigEntry(setting.getKey(), setting.getValue()), AlterConfigOp.OpType.SET))
                .toList();
        get(admin.incrementalAlterConfigs(Map.of(new ConfigResource(ConfigResource.Type.TOPIC, name()), changes))
                .all());
    }

    /// A consumer at `offset` that fails if it is told that its offset is out of range.
    KafkaConsumer<String, String> consumer(long offset) {
        var consumer = new KafkaConsumer<>(
                Map.of(
                        "bootstrap.servers",
                        bootstrap,
                        "auto.offset.reset",
                        "none",
                        "isolation.level",
                        "read_committed"),
                new StringDeserializer(),
                new StringDeserializer());
        consumer.assign(List.of(partition));
        consumer.seek(partition, offset);
        return consumer;
    }

    /// The numbers of the committed records from `offset` on.
    List<Integer> read(long offset) {
        try (var consumer = consumer(offset)) {
            return readToEnd(consumer);
        }
    }

    List<Integer> readToEnd(KafkaConsumer<String, String> consumer) {
        long end = offset(OffsetSpec.latest());
        var numbers = new ArrayList<Integer>();
        Await.until("the end of " + name(), () -> {
            consumer.poll(Duration.ofMillis(100)).forEach(record -> numbers.add(numberOf(record.value())));
            return consumer.position(partition) >= end;
        });
        return numbers;
    }

    /// The prefix of the keys of its objects.
    String keyPrefix() {
        var id = TestTopics.getValue(get(admin.describeTopics(List.of(name())).allTopicNames()), name())
                .topicId();
        return "topics/%016x%016x/".formatted(id.getMostSignificantBits(), id.getLeastSignificantBits());
    }
}
