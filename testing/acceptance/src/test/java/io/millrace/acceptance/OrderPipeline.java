package io.millrace.acceptance;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.function.Function;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.StringDeserializer;

/// An exactly-once pipeline of two stages, each with two workers whose transactions overlap, and some are aborted.
///
/// | Group | Reads | Writes |
/// |---|---|---|
/// | `paying` | `orders` | `paid`; `reminders`, delayed; its position to the compacted `ledger` |
/// | `shipping` | `paid` | `shipped` |
final class OrderPipeline implements AutoCloseable {

    static final int PARTITIONS = 2;

    private final BrokerProcess node;
    private final ExecutorService threads = Executors.newCachedThreadPool();
    private final List<Future<?>> tasks = new ArrayList<>();

    /// Set by the test, read by the workers.
    private volatile boolean isStopped;

    OrderPipeline(BrokerProcess node, long seed) {
        this.node = node;
        for (int index = 0; index < PARTITIONS; index++) {
            int partition = index;
            tasks.add(threads.submit(
                    () -> work("paying", new TopicPartition("orders", partition), seed, OrderPipeline::pay)));
            tasks.add(threads.submit(() -> work(
                    "shipping",
                    new TopicPartition("paid", partition),
                    seed,
                    record -> List.of(output("shipped", record)))));
        }
    }

    /// The topics are uploaded at different times.
    static void createTopics(BrokerProcess node) throws Exception {
        var settings = Map.<String, Map<String, String>>of(
                "orders",
                Map.of(),
                "paid",
                Map.of("segment.ms", "700"),
                "shipped",
                Map.of("segment.ms", "1100"),
                "reminders",
                Map.of("delivery.delay", "on", "remote.copy.lag.ms", "3300"),
                "ledger",
                Map.of("cleanup.policy", "compact", "segment.ms", "300", "min.cleanable.dirty.ratio", "0.01"));
        try (var admin = node.admin()) {
            admin.createTopics(settings.entrySet().stream()
                            .map(topic -> new NewTopic(topic.getKey(), PARTITIONS, (short) 1).configs(topic.getValue()))
                            .toList())
                    .all()
                    .get();
        }
    }

    /// Writes numbered orders until the pipeline is closed.
    ///
    /// @param acknowledgedMs gets the time of each
    void feed(List<Long> acknowledgedMs) {
        tasks.add(threads.submit(() -> {
            try (var producer = node.producer(Map.of("linger.ms", 20))) {
                for (int order = 0; !isStopped; order++) {
                    producer.send(new ProducerRecord<>("orders", order % PARTITIONS, null, "" + order))
                            .get();
                    acknowledgedMs.add(System.currentTimeMillis());
                }
            }
            return true;
        }));
    }

    /// The reminders of other orders wait for a day.
    static boolean isRemindedSoon(String order) {
        return !order.endsWith("7");
    }

    private static List<ProducerRecord<String, String>> pay(ConsumerRecord<String, String> order) {
        var reminder = output("reminders", order);
        reminder.headers().add("deliver-after", (isRemindedSoon(order.value()) ? "1s" : "24h").getBytes(UTF_8));
        return List.of(
                output("paid", order),
                reminder,
                new ProducerRecord<>("ledger", 0, "" + order.partition(), "" + (order.offset() + 1)));
    }

    private static ProducerRecord<String, String> output(String topic, ConsumerRecord<String, String> input) {
        return new ProducerRecord<>(topic, (int) (input.offset() % PARTITIONS), null, input.value());
    }

    private void work(
            String group,
            TopicPartition input,
            long seed,
            Function<ConsumerRecord<String, String>, List<ProducerRecord<String, String>>> step) {
        var random = new Random(seed + input.hashCode());
        var settings = Map.<String, Object>of(
                "bootstrap.servers",
                node.bootstrap(),
                "group.id",
                group,
                "isolation.level",
                "read_committed",
                "auto.offset.reset",
                "earliest",
                "enable.auto.commit",
                false);
        try (var consumer = new KafkaConsumer<>(settings, new StringDeserializer(), new StringDeserializer());
                var producer = node.producer(Map.of("transactional.id", group + input.partition()))) {
            producer.initTransactions();
            consumer.assign(List.of(input));
            while (!isStopped) {
                long first = consumer.position(input);
                producer.beginTransaction();
                for (int polls = random.nextInt(1, 6); polls > 0; polls--)
                    for (var record : consumer.poll(Duration.ofMillis(50)))
                        step.apply(record).forEach(output -> {
                            var _ = producer.send(output);
                        });
                producer.sendOffsetsToTransaction(
                        Map.of(input, new OffsetAndMetadata(consumer.position(input))), consumer.groupMetadata());
                producer.flush();
                if (random.nextInt(6) > 0) producer.commitTransaction();
                else {
                    producer.abortTransaction();
                    consumer.seek(input, first);
                }
            }
        }
    }

    @Override
    public void close() {
        isStopped = true;
        threads.close();
        for (var task : tasks) assertDoesNotThrow(() -> task.get());
    }
}
