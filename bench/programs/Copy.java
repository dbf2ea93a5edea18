import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Scanner;
import org.apache.kafka.clients.consumer.ConsumerRecords;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.ByteArrayDeserializer;
import org.apache.kafka.common.serialization.ByteArraySerializer;

/// Copies a topic to another one record by record, and commits its offsets periodically: `Copy COMMIT_EVERY_MS`.
///
/// Each line of standard input, `BOOTSTRAP FROM TO RECORDS WAY`, starts one run, whose result is a line of JSON.
/// WAY is `exactly-once`, with records and offsets in one transaction, or `plain`, which commits the offsets
/// after the records were acknowledged. The time is measured from the first commit to the last: the first
/// commit of a transactional producer includes its search for the group coordinator, with pauses of 100 ms.
class Copy {

    private final long commitEveryNs;
    private final String to;
    private final boolean isTransactional;
    private final KafkaConsumer<byte[], byte[]> consumer;
    private final KafkaProducer<byte[], byte[]> producer;
    private final Map<TopicPartition, OffsetAndMetadata> offsets = new HashMap<>();
    private int commits;

    private Copy(long commitEveryNs, String bootstrap, String to, boolean isTransactional) {
        this.commitEveryNs = commitEveryNs;
        this.to = to;
        this.isTransactional = isTransactional;
        var name = "copy-" + System.nanoTime();
        consumer = new KafkaConsumer<>(
                Map.of(
                        "bootstrap.servers",
                        bootstrap,
                        "group.id",
                        name,
                        "group.protocol",
                        "consumer",
                        "enable.auto.commit",
                        false,
                        "auto.offset.reset",
                        "earliest",
                        "isolation.level",
                        "read_committed"),
                new ByteArrayDeserializer(),
                new ByteArrayDeserializer());
        Map<String, Object> settings = new HashMap<>(Map.of("bootstrap.servers", bootstrap, "linger.ms", 5));
        if (isTransactional) settings.put("transactional.id", name);
        producer = new KafkaProducer<>(settings, new ByteArraySerializer(), new ByteArraySerializer());
    }

    public static void main(String[] args) {
        long commitEveryNs = Long.parseLong(args[0]) * 1_000_000;
        var runs = new Scanner(System.in);
        while (runs.hasNext()) {
            String bootstrap = runs.next();
            String from = runs.next();
            String to = runs.next();
            int records = runs.nextInt();
            var copy = new Copy(commitEveryNs, bootstrap, to, runs.next().equals("exactly-once"));
            System.out.println(copy.run(from, records));
        }
        System.exit(0);
    }

    private String run(String from, int records) {
        try (consumer;
                producer) {
            if (isTransactional) producer.initTransactions();
            consumer.subscribe(List.of(from));
            ConsumerRecords<byte[], byte[]> batch;
            do batch = consumer.poll(Duration.ofMillis(100));
            while (batch.isEmpty());

            if (isTransactional) producer.beginTransaction();
            copy(batch);
            commit();
            int remaining = records - batch.count();

            long beginNs = System.nanoTime();
            long committedNs = beginNs;
            int copied = 0;
            if (isTransactional) producer.beginTransaction();
            while (true) {
                batch = consumer.poll(Duration.ofMillis(100));
                copy(batch);
                copied += batch.count();
                boolean isEnd = copied >= remaining;
                if (isEnd || System.nanoTime() - committedNs > commitEveryNs) {
                    commit();
                    if (isEnd) break;
                    if (isTransactional) producer.beginTransaction();
                    committedNs = System.nanoTime();
                }
            }
            double elapsed = (System.nanoTime() - beginNs) / 1e9;
            return "{\"records\": %d, \"elapsed_s\": %.3f, \"commits\": %d}".formatted(copied, elapsed, commits);
        }
    }

    private void copy(ConsumerRecords<byte[], byte[]> records) {
        for (var record : records)
            producer.send(new ProducerRecord<>(to, record.partition(), record.key(), record.value()));
        offsets.putAll(records.nextOffsets());
    }

    private void commit() {
        commits++;
        if (isTransactional) {
            producer.sendOffsetsToTransaction(offsets, consumer.groupMetadata());
            producer.commitTransaction();
        } else {
            producer.flush();
            consumer.commitSync(offsets);
        }
        offsets.clear();
    }
}
