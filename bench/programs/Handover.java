import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentSkipListSet;
import java.util.concurrent.locks.LockSupport;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.clients.admin.AlterConfigOp.OpType;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.serialization.ByteArraySerializer;

/// Measures how long a producer is blocked while the leader of its partition is drained: `Handover BOOTSTRAP
/// ROUNDS`.
///
/// A Java producer with `acks=all` and otherwise default settings sends a record every five milliseconds to a
/// partition with three replicas, whose leader is drained in each round. The result of a round is the longest time
/// between two acknowledgements.
class Handover {

    private static final Duration SEND_INTERVAL = Duration.ofMillis(5);
    private static final Duration ROUND_TIME = Duration.ofMillis(1_500);
    private static final String TOPIC = "handover";

    /// The times of all acknowledgements in this round.
    private static final ConcurrentSkipListSet<Long> ACKNOWLEDGED_NS = new ConcurrentSkipListSet<>();

    private static volatile boolean isStopped;

    public static void main(String[] args) throws Exception {
        Map<String, Object> adminSettings = Map.of("bootstrap.servers", args[0]);
        Map<String, Object> producerSettings = Map.of("bootstrap.servers", args[0], "acks", "all");
        try (var admin = Admin.create(adminSettings);
                var producer =
                        new KafkaProducer<>(producerSettings, new ByteArraySerializer(), new ByteArraySerializer())) {
            admin.createTopics(List.of(new NewTopic(TOPIC, 1, (short) 3))).all().get();
            var writer = Thread.ofPlatform().start(() -> write(producer));
            LockSupport.parkNanos(Duration.ofSeconds(5).toNanos()); // warm-up: let the JIT compile
            var gaps = new ArrayList<Double>();
            for (int round = 0; round < Integer.parseInt(args[1]); round++) {
                gaps.add(drain(admin));
                System.out.printf("%.0f ms%n", gaps.getLast());
            }
            isStopped = true;
            writer.join();
            admin.deleteTopics(List.of(TOPIC)).all().get();
            gaps.sort(null);
            System.out.printf(
                    "%d rounds: p50 %.0f ms, p99 %.0f ms, longest %.0f ms%n",
                    gaps.size(), gaps.get(gaps.size() / 2), gaps.get(gaps.size() * 99 / 100), gaps.getLast());
        }
    }

    private static void write(KafkaProducer<byte[], byte[]> producer) {
        while (!isStopped) {
            producer.send(new ProducerRecord<>(TOPIC, new byte[100]), (_, failure) -> {
                if (failure != null) throw new IllegalStateException("a record was not acknowledged", failure);
                ACKNOWLEDGED_NS.add(System.nanoTime());
            });
            LockSupport.parkNanos(SEND_INTERVAL.toNanos());
        }
    }

    /// @return the longest gap in milliseconds
    private static double drain(Admin admin) throws Exception {
        var topic = admin.describeTopics(List.of(TOPIC)).allTopicNames().get().get(TOPIC);
        int leader = topic.partitions().getFirst().leader().id();
        var node = new ConfigResource(ConfigResource.Type.BROKER, Integer.toString(leader));
        ACKNOWLEDGED_NS.clear();
        changeLeadershipSetting(admin, node, OpType.SET);
        LockSupport.parkNanos(ROUND_TIME.toNanos());
        long longestNs = 0;
        long beforeNs = ACKNOWLEDGED_NS.first();
        for (long atNs : ACKNOWLEDGED_NS) {
            longestNs = Math.max(longestNs, atNs - beforeNs);
            beforeNs = atNs;
        }
        changeLeadershipSetting(admin, node, OpType.DELETE);
        return longestNs / 1e6;
    }

    private static void changeLeadershipSetting(Admin admin, ConfigResource node, OpType change) throws Exception {
        var setting = new AlterConfigOp(new ConfigEntry("leadership.allowed", "false"), change);
        admin.incrementalAlterConfigs(Map.of(node, List.of(setting))).all().get();
    }
}
