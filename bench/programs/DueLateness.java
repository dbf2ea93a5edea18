import static java.nio.charset.StandardCharsets.UTF_8;

import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.ByteArrayDeserializer;
import org.apache.kafka.common.serialization.ByteArraySerializer;

/// Measures how late consumers get delayed records: `DueLateness BOOTSTRAP RECORDS SECONDS PARTITIONS`.
///
/// In each of three rounds, a producer writes that many records of 100 bytes, which are due evenly spread over that
/// time; with 0 seconds, all are due at the same moment. All of them wait before the first one is due. The lateness
/// is the time from when a record is due until `poll` of a Java consumer returns it. The first round is a warm-up.
class DueLateness {

    private static final int ROUNDS = 3;
    private static final int WARM_UP_ROUNDS = 1;

    /// Enough to write a hundred thousand records before the first one is due.
    private static final Duration WAIT = Duration.ofSeconds(6);

    private final String bootstrap;
    private final int records;
    private final int seconds;
    private final int partitions;

    private DueLateness(String bootstrap, int records, int seconds, int partitions) {
        this.bootstrap = bootstrap;
        this.records = records;
        this.seconds = seconds;
        this.partitions = partitions;
    }

    public static void main(String[] args) throws Exception {
        var benchmark = new DueLateness(
                args[0], Integer.parseInt(args[1]), Integer.parseInt(args[2]), Integer.parseInt(args[3]));
        for (int round = 1 - WARM_UP_ROUNDS; round <= ROUNDS - WARM_UP_ROUNDS; round++) {
            long[] late = benchmark.run();
            System.out.printf(
                    "%s: p50 %d ms, p99 %d ms, latest %d ms%n",
                    round > 0 ? "round " + round : "warm-up",
                    late[late.length / 2],
                    late[(int) (late.length * 0.99)],
                    late[late.length - 1]);
        }
    }

    /// Returns how late the records were, in ascending order.
    private long[] run() throws Exception {
        var topic = "delay-" + System.nanoTime();
        try (var admin = Admin.create(Map.of("bootstrap.servers", bootstrap));
                var consumer = new KafkaConsumer<>(
                        Map.of("bootstrap.servers", bootstrap, "auto.offset.reset", "earliest"),
                        new ByteArrayDeserializer(),
                        new ByteArrayDeserializer())) {
            var settings = Map.of("delivery.delay", "on");
            admin.createTopics(List.of(new NewTopic(topic, partitions, (short) -1).configs(settings)))
                    .all()
                    .get();
            consumer.assign(IntStream.range(0, partitions)
                    .mapToObj(partition -> new TopicPartition(topic, partition))
                    .toList());
            produce(topic, System.currentTimeMillis() + WAIT.toMillis());
            var late = consume(consumer);
            admin.deleteTopics(List.of(topic)).all().get();
            return late;
        }
    }

    private void produce(String topic, long firstDueMs) {
        try (var producer = new KafkaProducer<>(
                Map.of("bootstrap.servers", bootstrap, "linger.ms", "5", "batch.size", "65536"),
                new ByteArraySerializer(),
                new ByteArraySerializer())) {
            for (int i = 0; i < records; i++) {
                var record = new ProducerRecord<byte[], byte[]>(topic, i % partitions, null, new byte[100]);
                // in another order than they are due
                long dueMs = firstDueMs + i * 7_919L % records * seconds * 1_000 / records;
                record.headers().add("deliver-at", Long.toString(dueMs).getBytes(UTF_8));
                producer.send(record, (_, failure) -> {
                    if (failure != null) throw new IllegalStateException("a record was not acknowledged", failure);
                });
            }
        }
        if (System.currentTimeMillis() >= firstDueMs)
            throw new IllegalStateException("the first records were due before all were written");
    }

    private long[] consume(KafkaConsumer<byte[], byte[]> consumer) {
        var late = new long[records];
        long deadlineMs =
                System.currentTimeMillis() + WAIT.plusSeconds(seconds + 60).toMillis();
        for (int count = 0; count < records; ) {
            var polled = consumer.poll(Duration.ofSeconds(1));
            long nowMs = System.currentTimeMillis();
            if (nowMs > deadlineMs) throw new IllegalStateException(records - count + " records did not arrive");
            for (var record : polled) {
                if (record.timestamp() > nowMs) throw new IllegalStateException("a record arrived too early");
                late[count++] = nowMs - record.timestamp();
            }
        }
        Arrays.sort(late);
        return late;
    }
}
