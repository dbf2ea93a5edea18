import java.io.IOException;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;
import org.springframework.kafka.core.DefaultKafkaConsumerFactory;
import org.springframework.kafka.core.DefaultKafkaProducerFactory;
import org.springframework.kafka.core.KafkaTemplate;
import org.springframework.kafka.listener.ConcurrentMessageListenerContainer;
import org.springframework.kafka.listener.ContainerProperties;
import org.springframework.kafka.listener.MessageListener;
import org.springframework.kafka.transaction.KafkaTransactionManager;

/// Writes and copies numbers in transactions of Spring Kafka, without Spring Boot: `ListenerCopy.java BOOTSTRAP
/// FROM TO`. Ends when standard input has a line.
///
/// Writes the numbers 0 to 99 in transactions of ten. Each transaction is rolled back once and then repeated. A
/// listener copies the numbers and prints `copied <number>` for each copy. After every seventh number it throws an
/// exception the first time, which rolls the copy back.
public final class ListenerCopy {

    private static final int RECORDS = 100;
    private static final int PER_TRANSACTION = 10;
    private static final int FAILS_EVERY = 7;

    private final String from;
    private final String to;
    private final KafkaTemplate<String, String> template;
    private final Set<String> failedOnce = ConcurrentHashMap.newKeySet();

    private ListenerCopy(String from, String to, KafkaTemplate<String, String> template) {
        this.from = from;
        this.to = to;
        this.template = template;
    }

    public static void main(String[] args) throws IOException {
        var bootstrap = args[0];
        var from = args[1];
        var producers = new DefaultKafkaProducerFactory<>(
                Map.of("bootstrap.servers", bootstrap), new StringSerializer(), new StringSerializer());
        producers.setTransactionIdPrefix("spring-");
        var copy = new ListenerCopy(from, args[2], new KafkaTemplate<>(producers));
        copy.write();

        Map<String, Object> settings = Map.of(
                "bootstrap.servers", bootstrap,
                "group.id", "listeners",
                "auto.offset.reset", "earliest",
                "isolation.level", "read_committed");
        var consumers = new DefaultKafkaConsumerFactory<>(settings, new StringDeserializer(), new StringDeserializer());
        var properties = new ContainerProperties(from);
        properties.setKafkaAwareTransactionManager(new KafkaTransactionManager<>(producers));
        properties.setMessageListener((MessageListener<String, String>) record -> copy.copy(record.value()));
        var container = new ConcurrentMessageListenerContainer<>(consumers, properties);
        container.setConcurrency(2);
        container.start();
        int _ = System.in.read();
        container.stop();
        producers.destroy();
    }

    private void write() {
        for (int first = 0; first < RECORDS; first += PER_TRANSACTION) {
            try {
                write(first, true);
            } catch (IllegalStateException rolledBack) {
                write(first, false);
            }
        }
    }

    private void write(int first, boolean fails) {
        template.executeInTransaction(transaction -> {
            for (int i = first; i < first + PER_TRANSACTION; i++) {
                transaction.send(from, "k" + i % 5, "" + i).join();
            }
            if (fails) throw new IllegalStateException("rolled back on purpose");
            return true;
        });
    }

    private void copy(String number) {
        template.send(to, "k" + Integer.parseInt(number) % 5, number).join();
        System.out.println("copied " + number);
        if (Integer.parseInt(number) % FAILS_EVERY == 0 && failedOnce.add(number)) {
            throw new IllegalStateException("rolled back on purpose, and copied again");
        }
    }
}
