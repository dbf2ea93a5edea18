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

/// Copies the topic `new-orders` to `exactly-once`, and commits the copies and its offsets in one transaction.
/// After a crash the open transaction is aborted, and its orders are copied again.
public class ExactlyOnce {

    public static void main(String[] args) throws Exception {
        System.setProperty("tinylog.level", "warn"); // log level of Kafka's client
        int dieAfter = args.length == 2 && args[0].equals("--die-after") ? Integer.parseInt(args[1]) : -1;
        var bootstrap = System.getenv().getOrDefault("MILLRACE_BOOTSTRAP", "127.0.0.1:9092");

        Map<String, Object> consumerSettings = Map.of(
                "bootstrap.servers", bootstrap,
                "group.id", "exactly-once",
                "group.instance.id", "copier", // static member: a restart resumes its partitions
                "auto.offset.reset", "earliest",
                "enable.auto.commit", false,
                "isolation.level", "read_committed"); // consumers of the copies need this, too
        Map<String, Object> producerSettings = Map.of("bootstrap.servers", bootstrap, "transactional.id", "copier");

        try (var admin = Admin.create(Map.<String, Object>of("bootstrap.servers", bootstrap))) {
            if (!admin.listTopics().names().get().contains("exactly-once")) { // auto.create.topics.enable may be false
                var topic = new NewTopic("exactly-once", Optional.empty(), Optional.empty());
                admin.createTopics(List.of(topic)).all().get();
            }
        }
        try (var consumer = new KafkaConsumer<>(consumerSettings, new StringDeserializer(), new StringDeserializer());
                var producer = new KafkaProducer<>(producerSettings, new StringSerializer(), new StringSerializer())) {
            producer.initTransactions(); // aborts the transaction of a previous run
            consumer.subscribe(List.of("new-orders"));
            int copied = 0;
            while (true) {
                var orders = consumer.poll(Duration.ofSeconds(1));
                if (orders.isEmpty()) continue;
                producer.beginTransaction();
                for (var order : orders) {
                    producer.send(new ProducerRecord<>("exactly-once", order.value()))
                            .get();
                    System.out.println("copied " + order.value());
                    if (++copied == dieAfter) Runtime.getRuntime().halt(1); // like kill -9
                }
                producer.sendOffsetsToTransaction(orders.nextOffsets(), consumer.groupMetadata());
                producer.commitTransaction(); // copies and offsets become visible together
            }
        }
    }
}
