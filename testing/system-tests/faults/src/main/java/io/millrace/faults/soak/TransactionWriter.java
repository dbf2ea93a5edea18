package io.millrace.faults.soak;

import java.util.Map;
import java.util.stream.Stream;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.jspecify.annotations.Nullable;

/// Writes transactions across all partitions of a topic, and aborts every fifth.
final class TransactionWriter {

    private static final int RECORDS = 10;

    private final KafkaProducer<String, @Nullable String> producer;
    private final Ledger ledger;
    private final WriteLatency latency;
    private int transactions;

    TransactionWriter(SoakClients clients, Ledger ledger, WriteLatency latency) {
        this.ledger = ledger;
        this.latency = latency;
        producer = clients.producer(Map.of("transactional.id", ledger.topic(), "compression.type", "lz4"));
        producer.initTransactions();
    }

    /// The records of a transaction count as acknowledged with its commit.
    void write(long dueNs) {
        var numbers = Stream.generate(ledger::next).limit(RECORDS).toList();
        producer.beginTransaction();
        for (int number : numbers) {
            var _ = producer.send(ledger.record(number)); // a failure fails the commit
        }
        producer.flush();
        if (++transactions % 5 == 0) {
            producer.abortTransaction();
            numbers.forEach(ledger::onAborted);
            return;
        }
        producer.commitTransaction();
        for (int number : numbers) {
            ledger.onAcknowledged(number);
            latency.onAcknowledged(System.nanoTime() - dueNs);
        }
    }
}
