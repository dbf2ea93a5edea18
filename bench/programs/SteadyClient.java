import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;

/// A producer and a member of a group, with default settings. Writes numbers to the partitions in turn, and prints
/// `sent N`, `acknowledged N` and `consumed N` until it is killed. `steady_client.py` does the same with
/// librdkafka.
///
/// Arguments: BOOTSTRAP TOPIC PARTITIONS GROUP
final class SteadyClient {

    private static final Duration INTERVAL = Duration.ofMillis(40);

    static void main(String[] args) throws InterruptedException {
        Thread.ofPlatform().daemon().start(() -> consume(args[0], args[1], args[3]));
        produce(args[0], args[1], Integer.parseInt(args[2]));
    }

    private static void produce(String bootstrap, String topic, int partitions) throws InterruptedException {
        Map<String, Object> settings = Map.of("bootstrap.servers", bootstrap, "acks", "all");
        var producer = new KafkaProducer<>(settings, new StringSerializer(), new StringSerializer());
        for (int number = 0; ; number++) {
            var value = Integer.toString(number);
            System.out.println("sent " + value);
            producer.send(new ProducerRecord<>(topic, number % partitions, null, value), (_, failure) -> {
                if (failure == null) System.out.println("acknowledged " + value);
                else System.err.println(failure);
            });
            Thread.sleep(INTERVAL);
        }
    }

    private static void consume(String bootstrap, String topic, String group) {
        Map<String, Object> settings =
                Map.of("bootstrap.servers", bootstrap, "group.id", group, "auto.offset.reset", "earliest");
        var consumer = new KafkaConsumer<>(settings, new StringDeserializer(), new StringDeserializer());
        consumer.subscribe(List.of(topic));
        while (true) {
            for (var record : consumer.poll(Duration.ofSeconds(1))) System.out.println("consumed " + record.value());
        }
    }
}
