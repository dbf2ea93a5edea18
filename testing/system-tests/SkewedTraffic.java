import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.IntStream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.serialization.ByteArraySerializer;

/// Writes large records at a constant rate to a topic of its own. A few of its partitions get much more than the
/// others, so nodes that lead the same number of partitions do not have the same traffic.
final class SkewedTraffic {

    private static final String TOPIC = "busy";
    private static final int PARTITIONS = 48;
    private static final int RECORD_BYTES = 64 << 10;
    private static final double MIN_ACKNOWLEDGED_SHARE = 0.9;

    /// Every sixth partition gets this many records for each one of the others. On three nodes, one leads them all.
    private static final int HOT_WEIGHT = 4;

    /// The partitions of consecutive records.
    private static final int[] TURNS = IntStream.range(0, HOT_WEIGHT * PARTITIONS)
            .filter(turn -> turn / PARTITIONS < weight(turn % PARTITIONS))
            .map(turn -> turn % PARTITIONS)
            .toArray();

    private final Admin admin;
    private final AtomicLong acknowledgedBytes = new AtomicLong();
    private final AtomicLong failures = new AtomicLong();
    private long startNs;
    private int mibPerSecond;

    SkewedTraffic(Admin admin) {
        this.admin = admin;
    }

    private static int weight(int partition) {
        return partition % 6 == 0 ? HOT_WEIGHT : 1;
    }

    /// Creates the topic, and writes until the process ends.
    void start(String bootstrap, int mibPerSecond) throws ExecutionException, InterruptedException {
        var topic = new NewTopic(TOPIC, Optional.of(PARTITIONS), Optional.empty())
                .configs(Map.of("segment.bytes", "2097152", "retention.bytes", "4194304"));
        admin.createTopics(List.of(topic)).all().get();
        this.mibPerSecond = mibPerSecond;
        startNs = System.nanoTime();
        Thread.ofPlatform().daemon().start(() -> produce(bootstrap, (mibPerSecond << 20) / RECORD_BYTES));
    }

    private void produce(String bootstrap, int recordsPerSecond) {
        var value = new byte[RECORD_BYTES];
        try (var producer = new KafkaProducer<>(
                Map.of("bootstrap.servers", bootstrap), new ByteArraySerializer(), new ByteArraySerializer())) {
            for (long sent = 0; ; sent++) {
                LockSupport.parkNanos(startNs + sent * 1_000_000_000 / recordsPerSecond - System.nanoTime());
                int partition = TURNS[(int) (sent % TURNS.length)];
                producer.send(new ProducerRecord<>(TOPIC, partition, null, value), (_, failure) -> {
                    if (failure == null) acknowledgedBytes.addAndGet(RECORD_BYTES);
                    else if (failures.getAndIncrement() == 0) System.err.println("a large record failed: " + failure);
                });
            }
        }
    }

    /// The share of the bytes that each node gets as a leader, in percent, by node id.
    Map<Integer, Double> percentByLeader() throws ExecutionException, InterruptedException {
        var percent = new TreeMap<Integer, Double>();
        var topic = admin.describeTopics(List.of(TOPIC)).allTopicNames().get().get(TOPIC);
        for (var partition : topic.partitions()) {
            if (partition.leader() == null) continue;
            percent.merge(partition.leader().id(), 100.0 * weight(partition.partition()) / TURNS.length, Double::sum);
        }
        return percent;
    }

    /// The average since the start.
    double acknowledgedMibPerSecond() {
        return acknowledgedBytes.get() * 1e9 / (System.nanoTime() - startNs) / (1 << 20);
    }

    /// Whether no record has failed, and the cluster has kept up. True if this was not started.
    boolean check() {
        return failures.get() == 0 && acknowledgedMibPerSecond() >= MIN_ACKNOWLEDGED_SHARE * mibPerSecond;
    }
}
