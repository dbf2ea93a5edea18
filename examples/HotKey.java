import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.serialization.StringSerializer;

/// Writes the orders of customers to the topic `sales`, four fifths of them for one customer. With `--spread`, the
/// key of that customer gets a suffix, so that its orders go to all partitions.
public class HotKey {

    private static final Set<String> HOT_CUSTOMERS = Set.of("acme");

    /// Many more than there are partitions, since several suffixes hash to the same partition.
    private static final int SUFFIXES = 256;

    /// The suffix follows from the order, so all records about one order stay in sequence.
    static String spreadKey(String customer, int order) {
        return HOT_CUSTOMERS.contains(customer) ? customer + "#" + order % SUFFIXES : customer;
    }

    public static void main(String[] args) throws Exception {
        System.setProperty("tinylog.level", "warn"); // log level of Kafka's client
        boolean spread = args.length == 1 && args[0].equals("--spread");
        var bootstrap = System.getenv().getOrDefault("MILLRACE_BOOTSTRAP", "127.0.0.1:9092");

        Map<String, Object> settings = Map.of("bootstrap.servers", bootstrap, "linger.ms", 0);
        var counts = new TreeMap<Integer, Integer>();
        try (var producer = new KafkaProducer<>(settings, new StringSerializer(), new StringSerializer())) {
            for (int order = 0; order < 400; order++) {
                var customer = order % 5 == 0 ? "customer-" + order : "acme";
                var key = spread ? spreadKey(customer, order) : customer;
                var written = producer.send(new ProducerRecord<>("sales", key, "order " + order));
                counts.merge(written.get().partition(), 1, Integer::sum);
            }
        }
        System.out.println("records per partition: " + counts.values());
    }
}
