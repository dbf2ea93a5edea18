package io.millrace.faults.soak;

import io.millrace.checker.Anomaly;
import io.millrace.checker.Findings;
import java.util.Map;
import java.util.function.IntFunction;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.jspecify.annotations.Nullable;

/// A producer, none of whose writes may fail. Thread-safe.
final class RecordWriter {

    private final KafkaProducer<String, @Nullable String> producer;
    private final WriteLatency latency;
    private final Findings findings;

    RecordWriter(SoakClients clients, Map<String, Object> settings, WriteLatency latency, Findings findings) {
        this.producer = clients.producer(settings);
        this.latency = latency;
        this.findings = findings;
    }

    /// Sends the next record of a ledger.
    void send(Ledger ledger, IntFunction<ProducerRecord<String, @Nullable String>> records, long dueNs) {
        int number = ledger.next();
        send(records.apply(number), dueNs, () -> ledger.onAcknowledged(number));
    }

    void send(ProducerRecord<String, @Nullable String> record, long dueNs, Runnable onAcknowledged) {
        var _ = producer.send(record, (_, failure) -> {
            if (failure == null) {
                latency.onAcknowledged(System.nanoTime() - dueNs);
                onAcknowledged.run();
            } else {
                latency.onFailed();
                findings.add(
                        Anomaly.CLIENT_ENDED,
                        "a write to " + record.topic() + " at " + findings.time(dueNs) + ": " + failure);
            }
        });
    }

    /// Waits for the writes that are under way.
    void flush() {
        producer.flush();
    }

    /// Waits like [#flush].
    void close() {
        producer.close();
    }
}
