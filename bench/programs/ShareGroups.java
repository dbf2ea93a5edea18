import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.StringJoiner;
import java.util.stream.IntStream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.consumer.KafkaShareConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.serialization.ByteArrayDeserializer;
import org.apache.kafka.common.serialization.ByteArraySerializer;

/// Measures how quickly share groups read, and consumer groups: `ShareGroups BOOTSTRAP PID RECORDS ROUNDS`, where PID
/// is that of the broker.
///
/// It writes a topic with four partitions of 1,024-byte records. In each round, each kind of group reads it, with one
/// member and with four. The clients have their default settings. The time counts from when all members have received
/// records. Prints the medians as a line of JSON, without a first round in which the JIT compiles most.
class ShareGroups {

    private static final String TOPIC = "shared";
    private static final int PARTITIONS = 4;
    private static final List<Integer> MEMBERS = List.of(1, PARTITIONS);
    private static final int RECORD_BYTES = 1_024;
    private static final double TICKS_PER_SECOND = 100;
    private static final Duration POLL = Duration.ofMillis(500);

    private record Broker(String bootstrap, Path stat) {

        double cpuSeconds() {
            try {
                var text = Files.readString(stat);
                var fields = text.substring(text.lastIndexOf(')') + 2).split(" ");
                return (Long.parseLong(fields[11]) + Long.parseLong(fields[12])) / TICKS_PER_SECOND;
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        }
    }

    /// @param rate records a second
    /// @param cpu  seconds of the broker for a million records
    private record Result(double rate, double cpu) {}

    private final int records;
    private final Map<String, List<Result>> results = new HashMap<>();

    private ShareGroups(int records) {
        this.records = records;
    }

    public static void main(String[] args) throws Exception {
        var broker = new Broker(args[0], Path.of("/proc", args[1], "stat"));
        var run = new ShareGroups(Integer.parseInt(args[2]));
        run.produce(broker);
        for (int round = 0; round <= Integer.parseInt(args[3]); round++) {
            if (round == 1) run.results.clear();
            for (int members : MEMBERS) {
                for (boolean isShare : round % 2 == 0 ? List.of(true, false) : List.of(false, true))
                    run.measure(broker, isShare, members, round);
            }
        }
        run.print();
    }

    private void print() {
        var json = new StringJoiner(",", "{", "}");
        results.forEach((kind, rounds) -> {
            double rate = median(rounds.stream().map(Result::rate).toList());
            double cpu = median(rounds.stream().map(Result::cpu).toList());
            json.add('"' + kind + "_rec_per_s\":" + rate).add('"' + kind + "_cpu_s_per_Mrec\":" + cpu);
        });
        System.out.println(json);
    }

    private static double median(Collection<Double> values) {
        return values.stream().sorted().toList().get(values.size() / 2);
    }

    private void produce(Broker broker) throws Exception {
        Map<String, Object> settings = Map.of("bootstrap.servers", broker.bootstrap(), "linger.ms", 5);
        try (var admin = Admin.create(settings);
                var producer = new KafkaProducer<>(settings, new ByteArraySerializer(), new ByteArraySerializer())) {
            admin.createTopics(List.of(new NewTopic(TOPIC, PARTITIONS, (short) 1)))
                    .all()
                    .get();
            for (int i = 0; i < records; i++) {
                producer.send(
                        new ProducerRecord<>(TOPIC, i % PARTITIONS, null, new byte[RECORD_BYTES]), (_, failure) -> {
                            if (failure != null)
                                throw new IllegalStateException("a record was not acknowledged", failure);
                        });
            }
        }
    }

    private void measure(Broker broker, boolean isShare, int members, int round) throws Exception {
        var kind = (isShare ? "share_" : "consumer_") + members;
        var group = kind + "_" + round;
        if (isShare) beginWithFirstRecord(broker, group);
        var progress = new Progress(broker, members);
        var threads = new ArrayList<Thread>();
        for (int i = 0; i < members; i++) {
            int member = i;
            threads.add(Thread.ofPlatform().start(() -> {
                if (isShare) readShared(broker, group, progress, member);
                else read(broker, group, progress, member, members);
            }));
        }
        for (var thread : threads) thread.join();
        var result = progress.result;
        if (result == null) throw new IllegalStateException(kind + ": too few records for all members");
        results.computeIfAbsent(kind, _ -> new ArrayList<>()).add(result);
    }

    private void readShared(Broker broker, String group, Progress progress, int member) {
        Map<String, Object> settings = Map.of("bootstrap.servers", broker.bootstrap(), "group.id", group);
        try (var consumer =
                new KafkaShareConsumer<>(settings, new ByteArrayDeserializer(), new ByteArrayDeserializer())) {
            consumer.subscribe(List.of(TOPIC));
            while (progress.add(member, consumer.poll(POLL).count())) {}
        }
    }

    /// Without a rebalance, which would cost one of several consumers much of the time.
    private void read(Broker broker, String group, Progress progress, int member, int members) {
        Map<String, Object> settings =
                Map.of("bootstrap.servers", broker.bootstrap(), "group.id", group, "auto.offset.reset", "earliest");
        try (var consumer = new KafkaConsumer<>(settings, new ByteArrayDeserializer(), new ByteArrayDeserializer())) {
            consumer.assign(IntStream.range(0, PARTITIONS)
                    .filter(partition -> partition % members == member)
                    .mapToObj(partition -> new TopicPartition(TOPIC, partition))
                    .toList());
            while (progress.add(member, consumer.poll(POLL).count())) {}
        }
    }

    private static void beginWithFirstRecord(Broker broker, String group) throws Exception {
        try (var admin = Admin.create(Map.<String, Object>of("bootstrap.servers", broker.bootstrap()))) {
            var setting = new ConfigEntry("share.auto.offset.reset", "earliest");
            admin.incrementalAlterConfigs(Map.of(
                            new ConfigResource(ConfigResource.Type.GROUP, group),
                            List.of(new AlterConfigOp(setting, AlterConfigOp.OpType.SET))))
                    .all()
                    .get();
        }
    }

    /// What all members of a group have read.
    private final class Progress {

        private final Broker broker;
        private final int members;
        private final Set<Integer> begun = new HashSet<>();
        private int count;

        /// The value of `count` when the last member began.
        private int firstCount;

        private long beginNs;
        private double beginCpu;
        private Result result;

        private Progress(Broker broker, int members) {
            this.broker = broker;
            this.members = members;
        }

        /// Returns whether there are more.
        private synchronized boolean add(int member, int polled) {
            count += polled;
            if (polled > 0 && begun.add(member) && begun.size() == members) {
                firstCount = count;
                beginNs = System.nanoTime();
                beginCpu = broker.cpuSeconds();
            }
            if (count < records) return true;
            if (result == null && begun.size() == members && count > firstCount) {
                double seconds = (System.nanoTime() - beginNs) / 1e9;
                result = new Result(
                        (count - firstCount) / seconds, (broker.cpuSeconds() - beginCpu) * 1e6 / (count - firstCount));
            }
            return false;
        }
    }
}
