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

/// Copies the topic `new-orders` to `at-least-once`, and commits its offsets after the work. No order is lost.
/// Orders that were copied but not yet committed before a crash are copied again.
public class AtLeastOnce {

    public static void main(String[] args) throws Exception {
        System.setProperty("tinylog.level", "warn"); // log level of Kafka's client
        int dieAfter = args.length == 2 && args[0].equals("--die-after") ? Integer.parseInt(args[1]) : -1;
        var bootstrap = System.getenv().getOrDefault("MILLRACE_BOOTSTRAP", "127.0.0.1:9092");

        Map<String, Object> consumerSettings = Map.of(
                "bootstrap.servers", bootstrap,
                "group.id", "at-least-once",
                "group.instance.id", "copier", // static member: a restart resumes its partitions
                "auto.offset.reset", "earliest",
                "enable.auto.commit", false);
        Map<String, Object> producerSettings = Map.of("bootstrap.servers", bootstrap);

        try (var admin = Admin.create(Map.<String, Object>of("bootstrap.servers", bootstrap))) {
            if (!admin.listTopics().names().get().contains("at-least-once")) { // auto.create.topics.enable may be false
                var topic = new NewTopic("at-least-once", Optional.empty(), Optional.empty());
                admin.createTopics(List.of(topic)).all().get();
            }
        }
        try (var consumer = new KafkaConsumer<>(consumerSettings, new StringDeserializer(), new StringDeserializer());
                var producer = new KafkaProducer<>(producerSettings, new StringSerializer(), new StringSerializer())) {
            consumer.subscribe(List.of("new-orders"));
            int copied = 0;
            while (true) {
                var orders = consumer.poll(Duration.ofSeconds(1));
                for (var order : orders) { // first copy the orders
                    producer.send(new ProducerRecord<>("at-least-once", order.value()))
                            .get();
                    System.out.println("copied " + order.value());
                    if (++copied == dieAfter) Runtime.getRuntime().halt(1); // like kill -9
                }
                consumer.commitSync(); // then commit the offsets
            }
        }
    }
}
