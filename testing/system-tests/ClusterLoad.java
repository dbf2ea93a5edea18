import java.io.BufferedReader;
import java.io.InputStreamReader;
import java.time.Duration;
import java.time.LocalTime;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReference;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Predicate;
import java.util.stream.IntStream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.admin.ListTopicsOptions;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.admin.TopicDescription;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.TopicPartitionInfo;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.serialization.LongDeserializer;
import org.apache.kafka.common.serialization.LongSerializer;

/// The clients of `rolling-upgrade`, `resize` and `busy-cluster`: a producer and a consumer group with default
/// settings.
///
/// Reads commands from standard input, and prints one line for each:
///
/// - `wait COPIES`: waits until each partition has at least this many replicas, and all of them are in sync
/// - `empty NODE`: waits until no partition has a replica on this node
/// - `create COUNT`: creates this many more partitions, which stay empty
/// - `balance`: waits until all nodes hold and lead about the same number of partitions
/// - `traffic MIB`: also writes this many MiB a second, see [SkewedTraffic]
/// - `even NODES`: waits until this many nodes get about the same share of that traffic
/// - `observe SECONDS`: lets the clients run for this long, to have latencies to compare with
/// - `report STEP`: prints what the producer has seen since the last report, and the longest time of a metadata change
/// - `finish MAX_WAIT_MS`: stops the producer, and checks that both consumers and all partitions have exactly its
/// records,
///   and how long they have waited
class ClusterLoad {

    private static final String TOPIC = "load";
    private static final int PARTITIONS = 6;
    private static final int RECORDS_PER_SECOND = 500;
    private static final int PARTITIONS_PER_TOPIC = 1_000;

    /// How many more or fewer partitions than the average a node may have, and which part of the average.
    private static final int MAX_IMBALANCE = 2;

    private static final double MAX_RELATIVE_IMBALANCE = 0.1;

    private static final Duration TIMEOUT = Duration.ofSeconds(60);
    private static final Duration BALANCE_TIMEOUT = Duration.ofMinutes(5);

    private final String bootstrap;
    private final AtomicInteger failures = new AtomicInteger();
    private final AtomicReference<Wait> longestWait = new AtomicReference<>(Wait.NONE);

    /// The latencies since the last report.
    private final ConcurrentLinkedQueue<Long> latenciesMs = new ConcurrentLinkedQueue<>();

    private final AtomicLong longestChangeMs = new AtomicLong();

    /// The longest latency of each step.
    private final List<Long> waitsMs = new ArrayList<>();
    private final HashSet<Long> consumed = new HashSet<>();
    private boolean hasTimedOut;
    private volatile boolean isStopping;
    private volatile boolean isReadComplete;
    private volatile long sent;

    /// How long the producer waited for the response to a record, and when that ended.
    private record Wait(long ms, LocalTime end) {

        static final Wait NONE = new Wait(0, LocalTime.MIN);

        static Wait longer(Wait one, Wait other) {
            return one.ms >= other.ms ? one : other;
        }
    }

    ClusterLoad(String bootstrap) {
        this.bootstrap = bootstrap;
    }

    static void main(String[] args) throws Exception {
        System.exit(new ClusterLoad(args[0]).run() ? 0 : 1);
    }

    private boolean run() throws Exception {
        try (var admin = Admin.create(Map.of("bootstrap.servers", bootstrap));
                var commands = new BufferedReader(new InputStreamReader(System.in))) {
            var topic = new NewTopic(TOPIC, Optional.of(PARTITIONS), Optional.empty());
            admin.createTopics(List.of(topic)).all().get();
            var traffic = new SkewedTraffic(admin);
            var producer = Thread.ofPlatform().start(this::produce);
            var consumer = Thread.ofPlatform().start(this::consume);
            Thread.ofPlatform().daemon().start(() -> changeMetadata(admin));
            for (var line = commands.readLine(); line != null; line = commands.readLine()) {
                var words = line.split(" ", 2);
                switch (words[0]) {
                    case "wait" -> System.out.println(awaitInSync(admin, Integer.parseInt(words[1])));
                    case "empty" -> System.out.println(awaitEmpty(admin, Integer.parseInt(words[1])));
                    case "create" -> System.out.println(create(admin, Integer.parseInt(words[1])));
                    case "balance" -> System.out.println(awaitBalance(admin));
                    case "traffic" -> {
                        traffic.start(bootstrap, Integer.parseInt(words[1]));
                        System.out.println("writing " + words[1] + " MiB/s");
                    }
                    case "even" -> System.out.println(awaitEvenTraffic(traffic, Integer.parseInt(words[1])));
                    case "observe" -> {
                        Thread.sleep(Duration.ofSeconds(Long.parseLong(words[1])));
                        System.out.println("observed for " + words[1] + " s");
                    }
                    case "report" -> report(words[1]);
                    case "finish" -> {
                        isStopping = true;
                        producer.join();
                        consumer.join(TIMEOUT.toMillis());
                        isReadComplete = true;
                        consumer.join();
                        return check(Long.parseLong(words[1])) && traffic.check();
                    }
                    default -> throw new IllegalArgumentException(line);
                }
            }
            return false;
        }
    }

    /// Sends the numbers from 0 on, each to the next partition.
    private void produce() {
        try (var producer = new KafkaProducer<>(
                Map.of("bootstrap.servers", bootstrap), new LongSerializer(), new LongSerializer())) {
            long startNs = System.nanoTime();
            while (!isStopping) {
                LockSupport.parkNanos(startNs + sent * 1_000_000_000 / RECORDS_PER_SECOND - System.nanoTime());
                long sentNs = System.nanoTime();
                producer.send(new ProducerRecord<>(TOPIC, (int) (sent % PARTITIONS), null, sent), (_, failure) -> {
                    long latencyMs = (System.nanoTime() - sentNs) / 1_000_000;
                    latenciesMs.add(latencyMs);
                    longestWait.accumulateAndGet(new Wait(latencyMs, LocalTime.now()), Wait::longer);
                    if (failure != null && failures.getAndIncrement() == 0) System.out.println("failed: " + failure);
                });
                sent++;
            }
        }
    }

    /// Changes a setting ten times a second, which takes as long as the controller is busy.
    private void changeMetadata(Admin admin) {
        var topic = new ConfigResource(ConfigResource.Type.TOPIC, TOPIC);
        for (long value = 0; !isStopping; value++) {
            LockSupport.parkNanos(100_000_000);
            var change = new AlterConfigOp(
                    new ConfigEntry("retention.ms", String.valueOf(86_400_000 + value)), AlterConfigOp.OpType.SET);
            long startNs = System.nanoTime();
            try {
                admin.incrementalAlterConfigs(Map.of(topic, List.of(change)))
                        .all()
                        .get();
            } catch (ExecutionException | InterruptedException e) {
                System.err.println("a metadata change failed: " + e);
            }
            longestChangeMs.accumulateAndGet((System.nanoTime() - startNs) / 1_000_000, Math::max);
        }
    }

    private static String create(Admin admin, int count) throws Exception {
        for (int created = 0; created < count; created += PARTITIONS_PER_TOPIC) {
            int partitions = Math.min(PARTITIONS_PER_TOPIC, count - created);
            var topic = new NewTopic("idle-" + created, Optional.of(partitions), Optional.empty());
            admin.createTopics(List.of(topic)).all().get();
        }
        return "created %d partitions".formatted(count);
    }

    private String awaitBalance(Admin admin) throws Exception {
        long startNs = System.nanoTime();
        while (true) {
            int nodes = admin.describeCluster().nodes().get().size();
            var leading = new TreeMap<Integer, Integer>();
            var holding = new TreeMap<Integer, Integer>();
            for (var topic : describeAll(admin)) {
                for (var partition : topic.partitions()) {
                    if (partition.leader() != null)
                        leading.merge(partition.leader().id(), 1, Integer::sum);
                    partition.replicas().forEach(node -> holding.merge(node.id(), 1, Integer::sum));
                }
            }
            var elapsed = Duration.ofNanos(System.nanoTime() - startNs);
            var state = "after %d s the nodes lead %s and hold %s".formatted(elapsed.toSeconds(), leading, holding);
            if (isBalanced(leading, nodes) && isBalanced(holding, nodes)) return "balanced: " + state;
            if (elapsed.compareTo(BALANCE_TIMEOUT) > 0) return timedOut("not balanced: " + state);
            LockSupport.parkNanos(500_000_000);
        }
    }

    private static boolean isBalanced(Map<Integer, Integer> counts, int nodes) {
        double average = counts.values().stream().mapToInt(Integer::intValue).sum() / (double) nodes;
        return counts.size() == nodes
                && counts.values().stream()
                        .allMatch(count ->
                                Math.abs(count - average) <= Math.max(MAX_IMBALANCE, MAX_RELATIVE_IMBALANCE * average));
    }

    private String awaitEvenTraffic(SkewedTraffic traffic, int nodes) throws Exception {
        long startNs = System.nanoTime();
        while (true) {
            var percent = traffic.percentByLeader();
            var elapsed = Duration.ofNanos(System.nanoTime() - startNs);
            var state = "after %d s the nodes lead %s percent of %.1f MiB/s"
                    .formatted(
                            elapsed.toSeconds(),
                            percent.values().stream().map("%.1f"::formatted).toList(),
                            traffic.acknowledgedMibPerSecond());
            boolean isEven = percent.size() == nodes
                    && percent.values().stream()
                            .allMatch(share -> Math.abs(share * nodes / 100 - 1) <= MAX_RELATIVE_IMBALANCE);
            if (isEven) return "even: " + state;
            if (elapsed.compareTo(BALANCE_TIMEOUT) > 0) return timedOut("not even: " + state);
            LockSupport.parkNanos(500_000_000);
        }
    }

    private static Collection<TopicDescription> describeAll(Admin admin) throws Exception {
        var options = new ListTopicsOptions().listInternal(true);
        return admin.describeTopics(admin.listTopics(options).names().get())
                .allTopicNames()
                .get()
                .values();
    }

    /// Reads until all records are there.
    private void consume() {
        var settings = Map.<String, Object>of(
                "bootstrap.servers", bootstrap, "group.id", "readers", "auto.offset.reset", "earliest");
        try (var consumer = new KafkaConsumer<>(settings, new LongDeserializer(), new LongDeserializer())) {
            consumer.subscribe(List.of(TOPIC));
            while (!isReadComplete && !(isStopping && consumed.size() == sent))
                consumer.poll(Duration.ofMillis(100)).forEach(record -> consumed.add(record.value()));
        }
    }

    private String awaitInSync(Admin admin, int copies) throws Exception {
        return awaitAllPartitions(
                admin,
                TIMEOUT,
                "have %d copies in sync".formatted(copies),
                partition -> partition.leader() != null
                        && partition.replicas().size() >= copies
                        && partition.isr().size() == partition.replicas().size());
    }

    private String awaitEmpty(Admin admin, int node) throws Exception {
        return awaitAllPartitions(
                admin,
                BALANCE_TIMEOUT,
                "have left node " + node,
                partition -> partition.replicas().stream().noneMatch(replica -> replica.id() == node));
    }

    private String awaitAllPartitions(
            Admin admin, Duration timeout, String what, Predicate<TopicPartitionInfo> condition) throws Exception {
        long startNs = System.nanoTime();
        while (true) {
            boolean isMet = describeAll(admin).stream()
                    .flatMap(topic -> topic.partitions().stream())
                    .allMatch(condition);
            var elapsed = Duration.ofNanos(System.nanoTime() - startNs);
            if (isMet) return "after %d s all partitions %s".formatted(elapsed.toSeconds(), what);
            if (elapsed.compareTo(timeout) > 0) return timedOut("not all partitions " + what);
            LockSupport.parkNanos(100_000_000);
        }
    }

    /// The test goes on, so that the records are checked, and fails at its end.
    private String timedOut(String message) {
        hasTimedOut = true;
        return "FAILED: " + message;
    }

    private void report(String step) {
        var wait = longestWait.getAndSet(Wait.NONE);
        waitsMs.add(wait.ms());
        var latencies = new ArrayList<Long>();
        for (var latency = latenciesMs.poll(); latency != null; latency = latenciesMs.poll()) latencies.add(latency);
        System.out.printf(
                "%s: %d records sent, %d failed, p99 %d ms, longest wait %d ms, until %s; metadata changed within %d ms%n",
                step, sent, failures.get(), p99(latencies), wait.ms(), wait.end(), longestChangeMs.getAndSet(0));
    }

    /// Sorts the values.
    private static long p99(List<Long> values) {
        values.sort(null);
        return values.isEmpty() ? 0 : values.get((int) Math.ceil(values.size() * 0.99) - 1);
    }

    private boolean check(long maxWaitMs) {
        long wrong = 0;
        try (var consumer = new KafkaConsumer<>(
                Map.of("bootstrap.servers", bootstrap), new LongDeserializer(), new LongDeserializer())) {
            var partitions = IntStream.range(0, PARTITIONS)
                    .mapToObj(partition -> new TopicPartition(TOPIC, partition))
                    .toList();
            consumer.assign(partitions);
            consumer.seekToBeginning(partitions);
            var ends = consumer.endOffsets(partitions);
            var next = new long[PARTITIONS];
            for (int i = 0; i < PARTITIONS; i++) next[i] = i;
            while (partitions.stream().anyMatch(partition -> consumer.position(partition) < ends.get(partition))) {
                for (var record : consumer.poll(Duration.ofMillis(100))) {
                    if (record.value() != next[record.partition()]) wrong++;
                    next[record.partition()] = record.value() + PARTITIONS;
                }
            }
            for (int i = 0; i < PARTITIONS; i++) if (next[i] < sent) wrong++;
        }
        long p99 = p99(waitsMs);
        System.out.printf(
                "%d records: %d failed, %d lost, repeated or out of order, %d not seen by the group; longest wait per step: median %d ms, p99 %d ms%n",
                sent, failures.get(), wrong, sent - consumed.size(), waitsMs.get(waitsMs.size() / 2), p99);
        return !hasTimedOut && failures.get() == 0 && wrong == 0 && consumed.size() == sent && p99 <= maxWaitMs;
    }
}
