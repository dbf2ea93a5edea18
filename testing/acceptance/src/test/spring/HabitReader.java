import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.locks.LockSupport;
import org.apache.kafka.clients.consumer.Consumer;
import org.apache.kafka.clients.consumer.ConsumerRebalanceListener;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.springframework.kafka.core.DefaultKafkaConsumerFactory;
import org.springframework.kafka.listener.ConsumerAwareRebalanceListener;
import org.springframework.kafka.listener.ContainerProperties;
import org.springframework.kafka.listener.KafkaMessageListenerContainer;
import org.springframework.kafka.listener.MessageListener;

/// Java consumers and listeners of Spring Kafka for `HabitReaders`, which describes input and output.
public final class HabitReader {

    private final Map<String, String> options = new HashMap<>();
    private final Map<TopicPartition, Long> ends = new HashMap<>();
    private final CountDownLatch stop = new CountDownLatch(1);

    private HabitReader(String line) {
        for (var pair : line.split(" ")) options.put(pair.split("=")[0], pair.split("=")[1]);
    }

    public static void main(String[] args) throws IOException {
        var readers = new HashMap<String, HabitReader>();
        var input = new BufferedReader(new InputStreamReader(System.in, StandardCharsets.UTF_8));
        for (var line = input.readLine(); line != null; line = input.readLine()) {
            if (readers.containsKey(line)) readers.get(line).stop.countDown();
            else {
                var reader = new HabitReader(line);
                readers.put(reader.options.get("id"), reader);
                Thread.ofPlatform().daemon().start(reader::run);
            }
        }
    }

    private void run() {
        try {
            if (is("client", "SPRING")) listen();
            else poll();
        } catch (InterruptedException | RuntimeException e) {
            print("failed " + e);
        }
        print("stopped");
    }

    private void listen() throws InterruptedException {
        var properties = new ContainerProperties(options.get("topic"));
        if (is("commit", "EACH_RECORD")) properties.setAckMode(ContainerProperties.AckMode.RECORD);
        properties.setMessageListener((MessageListener<String, String>) record -> print("read " + record.value()));
        properties.setConsumerRebalanceListener(new ConsumerAwareRebalanceListener() {
            @Override
            public void onPartitionsAssigned(Consumer<?, ?> consumer, Collection<TopicPartition> partitions) {
                onAssigned(consumer, partitions);
            }
        });
        var container = new KafkaMessageListenerContainer<>(new DefaultKafkaConsumerFactory<>(settings()), properties);
        container.start();
        stop.await();
        var stopped = new CountDownLatch(1);
        container.stop(stopped::countDown);
        stopped.await();
    }

    private void poll() {
        try (var consumer = new KafkaConsumer<String, String>(settings())) {
            consumer.subscribe(List.of(options.get("topic")), new ConsumerRebalanceListener() {
                @Override
                public void onPartitionsAssigned(Collection<TopicPartition> partitions) {
                    onAssigned(consumer, partitions);
                }

                @Override
                public void onPartitionsRevoked(Collection<TopicPartition> partitions) {
                    ends.keySet().removeAll(partitions);
                }
            });
            while (stop.getCount() > 0 && !(is("stop", "AT_END") && isAtEnd(consumer)))
                for (var record : consumer.poll(Duration.ofMillis(500))) process(consumer, record);
        }
    }

    private void process(Consumer<?, ?> consumer, ConsumerRecord<String, String> record) {
        if (!is("commit", "AUTOMATIC") && !is("commit", "NEVER")) {
            var offset = new OffsetAndMetadata(
                    record.offset() + (is("commit", "ONE_TOO_LOW") ? 0 : 1),
                    is("commit", "EPOCH_ZERO") ? Optional.of(0) : Optional.empty(),
                    "");
            consumer.commitSync(Map.of(new TopicPartition(record.topic(), record.partition()), offset));
        }
        print("read " + record.value());
    }

    private void onAssigned(Consumer<?, ?> consumer, Collection<TopicPartition> partitions) {
        if (partitions.isEmpty()) return;
        if (is("start", "SEEK_TO_BEGINNING")) consumer.seekToBeginning(partitions);
        if (is("start", "SEEK_TO_END")) consumer.seekToEnd(partitions);
        if (is("start", "RESUME")) {
            var committed = consumer.committed(Set.copyOf(partitions));
            for (var partition : partitions) {
                var offset = committed.get(partition);
                consumer.seek(partition, offset == null ? 0 : offset.offset());
            }
        }
        if (is("start", "RESUME") || is("stop", "AT_END")) ends.putAll(consumer.endOffsets(partitions));
        partitions.forEach(consumer::position);
        if (is("start", "LATE_FETCH")) {
            // Spring has committed the positions already
            if (!is("commit", "NEVER") && !is("client", "SPRING")) consumer.commitSync();
            LockSupport.parkNanos(Duration.ofSeconds(2).toNanos());
        }
        print("positions " + consumer.assignment().size());
    }

    private boolean isAtEnd(Consumer<?, ?> consumer) {
        return !ends.isEmpty() && ends.keySet().stream().allMatch(each -> consumer.position(each) >= ends.get(each));
    }

    private Map<String, Object> settings() {
        return Map.of(
                "bootstrap.servers",
                options.get("bootstrap"),
                "group.id",
                options.get("group"),
                "client.id",
                options.get("client_id"),
                "group.protocol",
                is("client", "JAVA_CONSUMER") ? "consumer" : "classic",
                "auto.offset.reset",
                is("reset", "EARLIEST") ? "earliest" : "latest",
                "enable.auto.commit",
                is("commit", "AUTOMATIC"),
                "isolation.level",
                "read_committed",
                "metric.reporters",
                "",
                "key.deserializer",
                StringDeserializer.class,
                "value.deserializer",
                StringDeserializer.class);
    }

    private boolean is(String option, String value) {
        return options.get(option).equals(value);
    }

    private void print(String event) {
        System.out.println(options.get("id") + " " + event);
    }
}
