import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;

/// Copies the topic `new-orders` to `at-most-once`, and commits its offsets before the work. No order is copied
/// twice. Orders that were committed but not yet copied before a crash are lost.
public class AtMostOnce {

    public static void main(String[] args) throws Exception {
        System.setProperty("tinylog.level", "warn"); // log level of Kafka's client
        int dieAfter = args.length == 2 && args[0].equals("--die-after") ? Integer.parseInt(args[1]) : -1;
        var bootstrap = System.getenv().getOrDefault("MILLRACE_BOOTSTRAP", "127.0.0.1:9092");

        Map<String, Object> consumerSettings = Map.of(
                "bootstrap.servers", bootstrap,
                "group.id", "at-most-once",
                "group.instance.id", "copier", // static member: a restart resumes its partitions
                "auto.offset.reset", "earliest",
                "enable.auto.commit", false);
        Map<String, Object> producerSettings = Map.of("bootstrap.servers", bootstrap);

        try (var admin = Admin.create(Map.<String, Object>of("bootstrap.servers", bootstrap))) {
            if (!admin.listTopics().names().get().contains("at-most-once")) { // auto.create.topics.enable may be false
                var topic = new NewTopic("at-most-once", Optional.empty(), Optional.empty());
                admin.createTopics(List.of(topic)).all().get();
            }
        }
        try (var consumer = new KafkaConsumer<>(consumerSettings, new StringDeserializer(), new StringDeserializer());
                var producer = new KafkaProducer<>(producerSettings, new StringSerializer(), new StringSerializer())) {
            consumer.subscribe(List.of("new-orders"));
            int copied = 0;
            while (true) {
                var orders = consumer.poll(Duration.ofSeconds(1));
                consumer.commitSync(); // first commit the offsets
                for (var order : orders) { // then copy the orders
                    producer.send(new ProducerRecord<>("at-most-once", order.value()))
                            .get();
                    System.out.println("copied " + order.value());
                    if (++copied == dieAfter) Runtime.getRuntime().halt(1); // like kill -9
                }
            }
        }
    }
}
