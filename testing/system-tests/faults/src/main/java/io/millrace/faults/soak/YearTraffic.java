package io.millrace.faults.soak;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.millrace.checker.Findings;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.jspecify.annotations.Nullable;

/// The clients of a year. The main thread writes the records of each day; readers have their own threads.
final class YearTraffic {

    /// Keeps its records for ever, on the disks and in the store.
    private static final String AUDIT = "soak.audit";

    /// Keeps its records for ever, but only in the store.
    private static final String ARCHIVE = "soak.archive";

    static final List<String> KEPT_TOPICS = List.of(AUDIT, ARCHIVE);

    /// With an entry for each batch, the indexes of a daily segment are as large as those of 7 MB by default.
    private static final int AUDIT_BATCHES = 1_600;

    /// A producer has at most five batches in flight, and would wait for hundreds of syncs a day on its own.
    private static final int AUDIT_PRODUCERS = 16;

    private static final int RECORDS = 100;
    private static final int TRANSACTIONS = 2;

    /// A visitor's first transaction has to commit in this time. Its second holds up readers for as long.
    private static final Duration VISITOR_TIMEOUT = Duration.ofSeconds(10);

    private static final Duration MAX_SILENCE = Duration.ofSeconds(3);

    private final ShortDays days;
    private final Findings findings;
    private final SoakClients clients;
    private final Readers readers;
    private final Ledger audit;
    private final Ledger archive;
    private final Ledger events;
    private final Ledger transactions;
    private final Ledger delayed;
    private final Ledger jobs;
    private final CompactedTable table;
    private final Visitors visitors;
    private final RecordWriter writer;
    private final List<RecordWriter> auditWriters = new ArrayList<>();
    private final TransactionWriter transactionWriter;
    private long writtenNs = System.nanoTime();

    YearTraffic(YearCluster cluster, ShortDays days, Findings findings) throws Exception {
        this.days = days;
        this.findings = findings;
        clients = cluster.clients("soak");
        readers = new Readers(clients, findings, days.dayMs() / 4);
        var inStore = " --config local.retention.ms=" + days.ms(3);
        var forEver = " --config retention.ms=-1";
        audit = create(cluster, AUDIT, "1 --config index.interval.bytes=0" + forEver, false);
        archive = create(cluster, ARCHIVE, "1" + forEver + inStore, true);
        events = create(cluster, "soak.events", "2", true);
        transactions = create(cluster, "soak.transactions", "2" + inStore, true);
        delayed = create(cluster, "soak.delayed", "1 --config delivery.delay=on", false);
        var compacted = "1 --config cleanup.policy=compact --config min.compaction.lag.ms=" + days.graceMs(1) + "ms";
        var updates = create(cluster, "soak.table", compacted, true);
        jobs = readers.ledger("soak.jobs", false);
        cluster.run("queue create " + jobs.topic() + " --partitions 1 --retries 9 --max-backoff 1s --lock 15s");

        // Only visitors use the newer protocol. Its client can fail in a poll during which a leader changes.
        for (var ledger : List.of(audit, archive, events, transactions, delayed, updates))
            readers.readInGroup(ledger, "classic");
        readers.start("worker", new QueueWorker(clients, jobs));

        var latency = new WriteLatency();
        writer = new RecordWriter(clients, Map.of(), latency, findings);
        for (int i = 0; i < AUDIT_PRODUCERS; i++)
            auditWriters.add(new RecordWriter(clients, Map.of("batch.size", 0, "linger.ms", 0), latency, findings));
        transactionWriter = new TransactionWriter(clients, transactions, latency);
        table = new CompactedTable(updates, writer);
        visitors = new Visitors(transactions, VISITOR_TIMEOUT, findings);
    }

    /// @param options begin with the number of partitions
    private Ledger create(YearCluster cluster, String topic, String options, boolean isOrdered) throws Exception {
        cluster.run("topic create " + topic + " --partitions " + options);
        return readers.ledger(topic, isOrdered);
    }

    /// Writes the records of a day, and waits until they are acknowledged.
    void write(int day) {
        write(AUDIT_BATCHES, RECORDS, days.ms(day % 10 == 0 ? 14 : 1));
    }

    /// Writes a few records if none were written for a while, so that no partition goes dormant on a long day.
    void keepBusy() {
        if (System.nanoTime() - writtenNs > MAX_SILENCE.toNanos()) write(AUDIT_PRODUCERS, RECORDS / 10, days.ms(1));
    }

    private void write(int auditBatches, int records, long delayMs) {
        long nowNs = System.nanoTime();
        for (int i = 0; i < auditBatches; i++)
            auditWriters.get(i % AUDIT_PRODUCERS).send(audit, audit::record, nowNs);
        for (int i = 0; i < records; i++) {
            for (var ledger : List.of(archive, events, jobs)) writer.send(ledger, ledger::record, nowNs);
            writer.send(delayed, number -> delay(number, delayMs), nowNs);
            table.update(nowNs);
        }
        for (int i = 0; i < TRANSACTIONS; i++) transactionWriter.write(nowNs);
        writer.flush();
        auditWriters.forEach(RecordWriter::flush);
        writtenNs = System.nanoTime();
    }

    private ProducerRecord<String, @Nullable String> delay(int number, long delayMs) {
        var record = delayed.record(number);
        record.headers().add("deliver-after", (delayMs + "ms").getBytes(UTF_8));
        return record;
    }

    /// Replays of what the topics that keep their records for ever get from now on.
    List<Replay> replaysOfKept() {
        return List.of(Replay.fromNow(audit), Replay.fromNow(archive));
    }

    /// Likewise of topics with a month's retention.
    List<Replay> replaysOfRecent() {
        return List.of(Replay.fromNow(transactions), Replay.fromNow(events));
    }

    Visitors visitors() {
        return visitors;
    }

    /// Lets the readers catch up, and checks every record. Returns a line for each kind of traffic.
    List<String> finish() throws Exception {
        var lines = new ArrayList<>(readers.finish());
        table.check(clients, findings);
        lines.add(visitors.describe());
        return lines;
    }
}
