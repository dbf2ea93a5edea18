package io.millrace.faults.soak;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.millrace.checker.Findings;
import io.millrace.faults.PeriodicThread;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Stream;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.jspecify.annotations.Nullable;

/// All clients of a soak test. They run from the constructor until [#finish].
final class Traffic {

    private static final String PLAIN = "soak.plain";
    private static final String TRANSACTIONS = "soak.transactions";
    private static final String TABLE = "soak.table";
    private static final String DELAYED = "soak.delayed";
    private static final String QUEUE = "soak.jobs";
    static final List<String> TOPICS = List.of(PLAIN, TRANSACTIONS, TABLE, DELAYED, QUEUE);

    private static final Duration TICK = Duration.ofSeconds(1);
    private static final Duration SLOW_TICK = Duration.ofSeconds(4);
    private static final Duration VISITOR_TIMEOUT = Duration.ofSeconds(20);
    private static final long VISITOR_PAUSE_MS = 25_000;
    private static final int MAX_DELAY_S = 45;

    private final List<PeriodicThread> writers = new ArrayList<>();
    private final List<LateReader> lateReaders = new ArrayList<>();
    private final List<RecordWriter> producers = new ArrayList<>();
    private final SoakClients clients;
    private final Findings findings;
    private final Readers readers;
    private final CompactedTable table;
    private final Visitors visitors;

    @FunctionalInterface
    private interface Write {
        void run(long dueNs) throws Exception;
    }

    Traffic(SoakCluster cluster, Findings findings, WriteLatency latency) throws Exception {
        this.findings = findings;
        clients = cluster.clients();
        readers = new Readers(clients, findings, 4_000);
        var create = "topic create --partitions 3 ";
        cluster.run(create + PLAIN);
        cluster.run(create + TRANSACTIONS);
        cluster.run(create + TABLE + " --config cleanup.policy=compact --config min.compaction.lag.ms=120000");
        cluster.run(create + DELAYED + " --config delivery.delay=on");
        cluster.run("queue create " + QUEUE + " --partitions 3 --retries 9 --max-backoff 5s --lock 15s");

        var plain = readTwice(readers.ledger(PLAIN, true), "consumer");
        var transactions = readTwice(readers.ledger(TRANSACTIONS, true), "classic");
        var delayed = readTwice(readers.ledger(DELAYED, false), "consumer");
        var linked = readTwice(readers.ledger("soak.linked", true), "classic");
        var updates = readers.ledger(TABLE, true);
        readers.readInGroup(updates, "classic");
        var jobs = readers.ledger(QUEUE, false);
        readers.start("worker", new QueueWorker(clients, jobs));

        var writer = new RecordWriter(clients, Map.of(), latency, findings);
        var sourceWriter = new RecordWriter(cluster.sourceClients(), Map.of(), new WriteLatency(), findings);
        producers.addAll(List.of(writer, sourceWriter));
        table = new CompactedTable(updates, writer);
        visitors = new Visitors(transactions, VISITOR_TIMEOUT, findings);
        repeat(PLAIN, 200, TICK, dueNs -> writer.send(plain, plain::record, dueNs));
        repeat(TABLE, 10, TICK, table::update);
        repeat(DELAYED, 10, TICK, dueNs -> writer.send(delayed, number -> delay(delayed, number), dueNs));
        repeat(QUEUE, 10, TICK, dueNs -> writer.send(jobs, jobs::record, dueNs));
        repeat("source", 40, SLOW_TICK, dueNs -> sourceWriter.send(linked, linked::record, dueNs));
        repeat(TRANSACTIONS, 1, SLOW_TICK, new TransactionWriter(clients, transactions, latency)::write);
        writers.add(new PeriodicThread("visitors", findings, () -> {
            visitors.visit(clients);
            return VISITOR_PAUSE_MS;
        }));
    }

    /// Stops writing, lets the readers catch up, and checks every record. Returns a line for each kind of traffic.
    List<String> finish() throws Exception {
        for (var writer : writers) writer.stop();
        producers.forEach(RecordWriter::close);
        lateReaders.forEach(LateReader::catchUp);
        var lines = readers.finish();
        table.check(clients, findings);
        return Stream.concat(lines.stream(), Stream.of(visitors.describe())).toList();
    }

    private Ledger readTwice(Ledger ledger, String protocol) {
        readers.readInGroup(ledger, protocol);
        lateReaders.add(new LateReader(clients, ledger));
        readers.start("late reader of " + ledger.topic(), lateReaders.getLast());
        return ledger;
    }

    /// Writes `count` times in each interval, and catches up after a delay.
    private void repeat(String name, int count, Duration interval, Write write) {
        var dueNs = new AtomicLong(System.nanoTime());
        writers.add(new PeriodicThread("writer of " + name, findings, () -> {
            for (int i = 0; i < count; i++) write.run(dueNs.get());
            return Math.ceilDiv(dueNs.addAndGet(interval.toNanos()) - System.nanoTime(), 1_000_000);
        }));
    }

    private static ProducerRecord<String, @Nullable String> delay(Ledger ledger, int number) {
        var record = ledger.record(number);
        record.headers().add("deliver-after", ((1 + number / 10 % MAX_DELAY_S) + "s").getBytes(UTF_8));
        return record;
    }
}
