package io.millrace.sim.split;

import io.millrace.sim.InvariantViolation;
import io.millrace.sim.client.ProducerSession;
import io.millrace.sim.client.SiteClient;
import io.millrace.sim.cluster.Site;
import io.millrace.wire.Partitioner;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.function.IntSupplier;

/// Writes the records of its own keys as real clients do: by a cached number of partitions, which it refreshes
/// only when the cluster gives it a reason.
final class KeyedProducer {

    private static final int KEYS = 6;
    private static final int RETRY_DELAY_MS = 300;

    enum Kind {
        /// Idempotent. A record waits in the queue of its partition, and never leaves it.
        JAVA("apache-kafka-java", Partitioner.MURMUR2),
        LIBRDKAFKA("librdkafka", Partitioner.CRC32),
        /// Leaves its transactions open for a while, and aborts some.
        TRANSACTIONAL("apache-kafka-java", Partitioner.MURMUR2),
        /// Waits for each record, and chooses the partition for each attempt.
        KAFKAJS("", Partitioner.MURMUR2);

        private final String library;
        private final Partitioner partitioner;

        Kind(String library, Partitioner partitioner) {
            this.library = library;
            this.partitioner = partitioner;
        }
    }

    private final Kind kind;
    private final SiteClient client;
    private final KeyLedger ledger;
    private final SplittableRandom random;
    private final PartitionCount partitions;
    private final int maxPauseMs;

    /// A partition has an entry while a batch is in flight.
    private final Map<Integer, List<String>> queues = new TreeMap<>();

    /// When the first record in each queue was made.
    private final Map<Integer, Long> timestampsMs = new TreeMap<>();

    private int sent;
    private boolean isStopping;
    private boolean hasStopped;

    KeyedProducer(Kind kind, Site site, KeyLedger ledger, SplittableRandom random) {
        this.kind = kind;
        this.ledger = ledger;
        this.random = random;
        client = new SiteClient(site, SplitSimulation.PATIENCE_MS);
        partitions = new PartitionCount(client);
        if (kind != Kind.KAFKAJS) client.kafka.imitate(kind.library, partitions::refresh);
        maxPauseMs = random.nextInt(3) == 0 ? 6_000 : 700;
        open();
    }

    /// Returns whether all its records are acknowledged.
    boolean stop() {
        isStopping = true;
        return hasStopped && queues.isEmpty();
    }

    private void open() {
        ProducerSession.open(client, kind == Kind.TRANSACTIONAL ? "payments" : null, 10_000)
                .thenAccept(outcome -> {
                    if (outcome.isOk() && partitions.get() > 0) pause(outcome.value());
                    else client.kafka.schedule(RETRY_DELAY_MS, this::open);
                });
    }

    private void pause(ProducerSession session) {
        hasStopped = isStopping;
        if (!hasStopped)
            client.kafka.schedule(1 + random.nextInt(maxPauseMs), () -> {
                switch (kind) {
                    case JAVA, LIBRDKAFKA -> {
                        for (int i = random.nextInt(3); i >= 0; i--) enqueue(session, nextRecord());
                        pause(session);
                    }
                    case TRANSACTIONAL -> transact(session, new ArrayList<>());
                    case KAFKAJS -> {
                        var record = nextRecord();
                        send(
                                () -> partitionOf(record),
                                client.batch(record).build(),
                                List.of(record),
                                () -> pause(session));
                    }
                }
            });
    }

    private void enqueue(ProducerSession session, String record) {
        int partition = partitionOf(record);
        boolean isIdle = !queues.containsKey(partition);
        queues.computeIfAbsent(partition, _ -> new ArrayList<>()).add(record);
        timestampsMs.putIfAbsent(partition, client.kafka.wallMs());
        if (isIdle) drain(session, partition);
    }

    private void drain(ProducerSession session, int partition) {
        var records = queues.remove(partition);
        if (records == null || records.isEmpty()) return;
        queues.put(partition, new ArrayList<>());
        long timestampMs = Objects.requireNonNull(timestampsMs.remove(partition));
        var batch = session.nextBatchAt(
                timestampMs, client, SplitSimulation.TOPIC, partition, records.toArray(String[]::new));
        send(() -> partition, batch, records, () -> drain(session, partition));
    }

    private void send(IntSupplier partition, ByteBuffer batch, List<String> records, Runnable next) {
        client.produce(SplitSimulation.TOPIC, partition.getAsInt(), batch, null, false)
                .thenAccept(outcome -> {
                    client.kafka
                            .simulation()
                            .trace(() -> "%s: %s"
                                    .formatted(
                                            records,
                                            outcome.map(result -> result.index() + "@" + result.baseOffset())));
                    if (outcome.isOk()) {
                        ledger.onAcknowledged(records);
                        next.run();
                    } else if (outcome.isRetriable()) {
                        partitions.refresh();
                        client.kafka.schedule(RETRY_DELAY_MS, () -> send(partition, batch, records, next));
                    } else
                        throw new InvariantViolation("N3", "the %s producer has to stop: %s".formatted(kind, outcome));
                });
    }

    /// After any failure, a new session ends the transaction, and its records count as unacknowledged.
    private void transact(ProducerSession session, List<String> records) {
        if (!records.isEmpty() && random.nextInt(3) == 0) {
            boolean isCommit = random.nextInt(4) > 0;
            session.endTransaction(client, isCommit).thenAccept(outcome -> {
                if (outcome.isOk() && isCommit) ledger.onAcknowledged(records);
                if (outcome.isOk()) pause(session);
                else open();
            });
            return;
        }
        var record = nextRecord();
        records.add(record);
        session.send(client, SplitSimulation.TOPIC, partitionOf(record), record).thenAccept(outcome -> {
            if (outcome.isOk()) client.kafka.schedule(random.nextInt(1_500), () -> transact(session, records));
            else open();
        });
    }

    private String nextRecord() {
        return "%s-%d=%d".formatted(kind, random.nextInt(KEYS), ++sent);
    }

    private int partitionOf(String record) {
        client.kafka.simulation().trace(() -> "%s is placed for %d partitions".formatted(record, partitions.get()));
        return kind.partitioner.partitionOf(
                StandardCharsets.UTF_8.encode(record.substring(0, record.indexOf('='))), partitions.get());
    }
}
