package io.millrace.acceptance.client;

import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;

/// kafka-clients for `ClientsScenario`, which describes arguments and output.
public final class ContractProgram {

    private static final int RECORDS_PER_CODEC = 3;

    private final String bootstrap;
    private final TopicPartition partition;

    private ContractProgram(String bootstrap, String topic) {
        this.bootstrap = bootstrap;
        this.partition = new TopicPartition(topic, 0);
    }

    public static void main(String[] args) {
        var program = new ContractProgram(args[0], args[1]);
        long startMs = Long.parseLong(args[2]);
        int first = Integer.parseInt(args[3]);
        int end = first;
        for (var codec : args[4].split(",", -1)) {
            program.produce(codec, startMs, end);
            end += RECORDS_PER_CODEC;
        }
        program.lookUp(startMs, first, end);
        program.consume(first);
        program.consume(end - first);
        program.writeInTransactions();
    }

    private void produce(String codec, long startMs, int first) {
        try (var producer = producer(Map.of("compression.type", codec, "linger.ms", "50"))) {
            for (int number = first; number < first + RECORDS_PER_CODEC; number++) {
                var value = number + " " + ".".repeat(200);
                var record = new ProducerRecord<>(partition.topic(), 0, startMs + number, "key " + number, value);
                record.headers().add("codec", codec.getBytes(StandardCharsets.UTF_8));
                var _ = producer.send(record);
            }
        }
    }

    private void lookUp(long startMs, int first, int end) {
        try (var consumer = consumer()) {
            consumer.listTopics().forEach((topic, partitions) -> {
                if (topic.equals(partition.topic())) System.out.println("listed " + partitions.size());
            });
            for (int number = first; number < end; number++) {
                var found = consumer.offsetsForTimes(Map.of(partition, startMs + number))
                        .get(partition);
                System.out.println("found " + (found == null ? -1 : found.offset()));
            }
        }
    }

    /// Reads `count` records as a member of a group, commits, and leaves.
    private void consume(int count) {
        try (var consumer = consumer()) {
            consumer.subscribe(List.of(partition.topic()));
            int seen = 0;
            while (seen < count) {
                for (var record : consumer.poll(Duration.ofMillis(100))) {
                    if (seen == count) break;
                    seen++;
                    System.out.println("read " + record.value().split(" ", -1)[0]);
                    consumer.commitSync(Map.of(partition, new OffsetAndMetadata(record.offset() + 1)));
                }
            }
        }
    }

    private void writeInTransactions() {
        try (var producer = producer(Map.of("transactional.id", partition.topic()))) {
            producer.initTransactions();
            for (var value : List.of("aborted", "committed")) {
                producer.beginTransaction();
                var _ = producer.send(new ProducerRecord<>(partition.topic(), value));
                producer.flush();
                if (value.equals("aborted")) producer.abortTransaction();
                else producer.commitTransaction();
            }
        }
    }

    private KafkaProducer<String, String> producer(Map<String, String> more) {
        var settings = new Properties();
        settings.put("bootstrap.servers", bootstrap);
        settings.putAll(more);
        return new KafkaProducer<>(settings, new StringSerializer(), new StringSerializer());
    }

    private KafkaConsumer<String, String> consumer() {
        var settings = new Properties();
        settings.put("bootstrap.servers", bootstrap);
        settings.put("group.id", partition.topic());
        settings.put("enable.auto.commit", "false");
        settings.put("auto.offset.reset", "earliest");
        return new KafkaConsumer<>(settings, new StringDeserializer(), new StringDeserializer());
    }
}
