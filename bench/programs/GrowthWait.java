import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewPartitions;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;

/// Measures how long moved keys wait when a topic grows in key order: `GrowthWait BOOTSTRAP classic|consumer
/// ROUNDS`.
///
/// In each round, a new topic grows from 2 to 4 partitions at a random time. A producer sends 200 records per
/// second, and two members of a group commit every second. All other settings are defaults. The result of a round
/// is the longest time from sending a record to a new partition until a member has it.
class GrowthWait {

    private static final int MEMBERS = 2;
    private static final int PARTITIONS = 2;
    private static final int KEYS = 100;
    private static final long SEND_INTERVAL_MS = 5;

    /// Two heartbeats, after which each member has its partition.
    private static final long SETTLE_MS = 11_000;

    private static final long HEARTBEAT_MS = 5_000;

    private final String topic = "growth-" + UUID.randomUUID();
    private final AtomicLong longestMs = new AtomicLong();
    private final Set<Integer> readChildren = ConcurrentHashMap.newKeySet();
    private volatile boolean isStopped;

    public static void main(String[] args) throws Exception {
        var waitsMs = new ArrayList<Long>();
        for (int round = 0; round < Integer.parseInt(args[2]); round++) {
            waitsMs.add(new GrowthWait().measure(args[0], args[1]));
            System.out.printf("%d ms%n", waitsMs.getLast());
        }
        waitsMs.sort(null);
        System.out.printf(
                "%d rounds: p50 %d ms, longest %d ms%n",
                waitsMs.size(), waitsMs.get(waitsMs.size() / 2), waitsMs.getLast());
    }

    private long measure(String bootstrap, String protocol) throws Exception {
        try (var admin = Admin.create(Map.<String, Object>of("bootstrap.servers", bootstrap));
                var threads = Executors.newCachedThreadPool()) {
            var created = new NewTopic(topic, PARTITIONS, (short) -1).configs(Map.of("partitions.keep.order", "true"));
            admin.createTopics(List.of(created)).all().get();
            var clients = new ArrayList<Future<?>>(List.of(threads.submit(() -> write(bootstrap))));
            for (int i = 0; i < MEMBERS; i++) clients.add(threads.submit(() -> read(bootstrap, protocol)));
            try {
                Thread.sleep(SETTLE_MS + ThreadLocalRandom.current().nextLong(HEARTBEAT_MS));
                admin.createPartitions(Map.of(topic, NewPartitions.increaseTo(2 * PARTITIONS)))
                        .all()
                        .get();
                while (readChildren.size() < PARTITIONS && clients.stream().noneMatch(Future::isDone))
                    Thread.sleep(100);
            } finally {
                isStopped = true;
            }
            for (var client : clients) client.get();
            admin.deleteTopics(List.of(topic)).all().get();
            return longestMs.get();
        }
    }

    private void write(String bootstrap) {
        Map<String, Object> settings = Map.of("bootstrap.servers", bootstrap);
        try (var producer = new KafkaProducer<>(settings, new StringSerializer(), new StringSerializer())) {
            for (int i = 0; !isStopped; i++) {
                producer.send(new ProducerRecord<>(topic, "key-" + i % KEYS, "value"));
                LockSupport.parkNanos(SEND_INTERVAL_MS * 1_000_000);
            }
        }
    }

    private void read(String bootstrap, String protocol) {
        Map<String, Object> settings = Map.of(
                "bootstrap.servers",
                bootstrap,
                "group.id",
                topic,
                "group.protocol",
                protocol,
                "auto.commit.interval.ms",
                1_000);
        try (var consumer = new KafkaConsumer<>(settings, new StringDeserializer(), new StringDeserializer())) {
            consumer.subscribe(List.of(topic));
            while (!isStopped)
                for (var record : consumer.poll(Duration.ofMillis(100))) {
                    if (record.partition() < PARTITIONS) continue;
                    longestMs.accumulateAndGet(System.currentTimeMillis() - record.timestamp(), Math::max);
                    readChildren.add(record.partition());
                }
        }
    }
}
