import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;

public class Hello {

    public static void main(String[] args) throws Exception {
        System.setProperty("tinylog.level", "warn"); // log level of Kafka's client
        Map<String, Object> settings = Map.of(
                "bootstrap.servers", System.getenv().getOrDefault("MILLRACE_BOOTSTRAP", "127.0.0.1:9092"),
                "group.id", "java-app",
                "auto.offset.reset", "earliest",
                "enable.auto.commit", "false");
        var names = List.of("Anna", "Bela", "Chen");

        try (var producer = new KafkaProducer<>(settings, new StringSerializer(), new StringSerializer())) {
            for (var name : names) {
                var record = new ProducerRecord<>("hello-java", name, "Hello, " + name);
                producer.send(record).get(); // waits for the acknowledgement
            }
        }

        try (var consumer = new KafkaConsumer<>(settings, new StringDeserializer(), new StringDeserializer())) {
            consumer.subscribe(List.of("hello-java"));
            int left = names.size();
            while (left > 0) { // a service would loop until it is stopped
                var records = consumer.poll(Duration.ofSeconds(1));
                for (var record : records) System.out.println(record.offset() + " " + record.value());
                consumer.commitSync();
                left -= records.count();
            }
        }
    }
}
