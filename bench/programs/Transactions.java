import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Scanner;
import java.util.concurrent.Callable;
import java.util.concurrent.Executors;
import java.util.concurrent.locks.LockSupport;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.serialization.ByteArraySerializer;

/// Runs producers that commit one transaction after another: `Transactions PRODUCERS RECORDS PARTITIONS
/// VALUE_BYTES`.
///
/// Each line of standard input, `BOOTSTRAP TOPIC RATE SECONDS`, starts one run, whose result is a line of JSON.
/// RATE is the number of transactions a second of all producers together, or 0 for the maximum. The producers of
/// a cluster are kept for later runs.
class Transactions {

    private final int producers;
    private final int records;
    private final int partitions;
    private final byte[] value;
    private final Map<String, List<KafkaProducer<byte[], byte[]>>> producersByCluster = new HashMap<>();

    private Transactions(String[] args) {
        producers = Integer.parseInt(args[0]);
        records = Integer.parseInt(args[1]);
        partitions = Integer.parseInt(args[2]);
        value = new byte[Integer.parseInt(args[3])];
    }

    /// When a transaction was due, when its records were sent, and when it was committed.
    private record Timing(long dueNs, long sentNs, long committedNs) {}

    public static void main(String[] args) throws Exception {
        var program = new Transactions(args);
        var runs = new Scanner(System.in);
        while (runs.hasNext())
            System.out.println(program.run(runs.next(), runs.next(), runs.nextInt(), runs.nextDouble()));
        System.exit(0);
    }

    private String run(String bootstrap, String topic, int rate, double seconds) throws Exception {
        var clusterProducers = producersByCluster.computeIfAbsent(bootstrap, this::connect);
        long beginNs = System.nanoTime();
        long endNs = beginNs + (long) (seconds * 1e9);
        long intervalNs = rate == 0 ? 0 : producers * 1_000_000_000L / rate;
        var timings = new ArrayList<Timing>();
        try (var threads =
                Executors.newThreadPerTaskExecutor(Thread.ofPlatform().factory())) {
            var loads = new ArrayList<Callable<List<Timing>>>();
            for (int i = 0; i < producers; i++) {
                var producer = clusterProducers.get(i);
                long firstNs = beginNs + i * intervalNs / producers;
                loads.add(() -> commit(producer, topic, firstNs, intervalNs, endNs));
            }
            for (var done : threads.invokeAll(loads)) timings.addAll(done.get());
        }
        double elapsed = (System.nanoTime() - beginNs) / 1e9;
        return "{\"transactions\": %d, \"elapsed_s\": %.3f, %s, %s}"
                .formatted(
                        timings.size(),
                        elapsed,
                        percentiles("commit", timings.stream().mapToLong(one -> one.committedNs - one.sentNs)),
                        percentiles("txn", timings.stream().mapToLong(one -> one.committedNs - one.dueNs)));
    }

    private List<KafkaProducer<byte[], byte[]>> connect(String bootstrap) {
        var clusterProducers = new ArrayList<KafkaProducer<byte[], byte[]>>();
        for (int i = 0; i < producers; i++) {
            Map<String, Object> settings = Map.of("bootstrap.servers", bootstrap, "transactional.id", "bench-" + i);
            var producer = new KafkaProducer<>(settings, new ByteArraySerializer(), new ByteArraySerializer());
            producer.initTransactions();
            clusterProducers.add(producer);
        }
        return clusterProducers;
    }

    private List<Timing> commit(
            KafkaProducer<byte[], byte[]> producer, String topic, long firstNs, long intervalNs, long endNs) {
        var timings = new ArrayList<Timing>();
        for (long dueNs = firstNs;
                dueNs - endNs < 0;
                dueNs = intervalNs == 0 ? System.nanoTime() : dueNs + intervalNs) {
            while (System.nanoTime() - dueNs < 0) LockSupport.parkNanos(dueNs - System.nanoTime());
            producer.beginTransaction();
            for (int i = 0; i < records; i++) {
                producer.send(new ProducerRecord<>(topic, i % partitions, null, value));
            }
            long sentNs = System.nanoTime();
            // Without it, a client whose sender thread is delayed may end the transaction before sending its
            // records.
            producer.flush();
            producer.commitTransaction();
            timings.add(new Timing(dueNs, sentNs, System.nanoTime()));
        }
        return timings;
    }

    private static String percentiles(String what, java.util.stream.LongStream ns) {
        long[] sorted = ns.sorted().toArray();
        if (sorted.length == 0) return "\"%s\": null".formatted(what);
        var text = new ArrayList<String>();
        for (var at : List.of(50, 99, 100)) {
            var name = at == 100 ? "max" : "p" + at;
            double ms = sorted[Math.min(sorted.length - 1, sorted.length * at / 100)] / 1e6;
            text.add("\"%s_%s_ms\": %.3f".formatted(what, name, ms));
        }
        return String.join(", ", text);
    }
}
