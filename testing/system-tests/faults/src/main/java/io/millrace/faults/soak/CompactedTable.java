package io.millrace.faults.soak;

import io.millrace.checker.Anomaly;
import io.millrace.checker.Findings;
import io.millrace.faults.ConditionWait;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.jspecify.annotations.Nullable;

/// Writes each key of a compacted topic five times, and deletes most keys a little later.
final class CompactedTable {

    private static final int UPDATES_PER_KEY = 5;
    private static final int RECENT_KEYS = 500;
    private static final int KEYS_PER_SURVIVOR = 100;

    private final Ledger ledger;
    private final RecordWriter writer;

    /// The producer's thread writes it, the main thread checks it.
    private final Map<String, String> expected = new ConcurrentHashMap<>();

    CompactedTable(Ledger ledger, RecordWriter writer) {
        this.ledger = ledger;
        this.writer = writer;
    }

    void update(long dueNs) {
        int number = ledger.next();
        var key = Integer.toString(number / UPDATES_PER_KEY);
        var value = ledger.value(number);
        writer.send(new ProducerRecord<>(ledger.topic(), key, value), dueNs, () -> {
            ledger.onAcknowledged(number);
            expected.put(key, value);
        });
        int old = number / UPDATES_PER_KEY - RECENT_KEYS;
        if (number % UPDATES_PER_KEY == 0 && old % KEYS_PER_SURVIVOR > 0) {
            var oldKey = Integer.toString(old);
            writer.send(
                    new ProducerRecord<String, @Nullable String>(ledger.topic(), oldKey, null),
                    dueNs,
                    () -> expected.remove(oldKey));
        }
    }

    /// Reads the topic from its beginning, and compares the result with what was written.
    void check(SoakClients clients, Findings findings) throws Exception {
        var found = new HashMap<String, String>();
        try (var consumer = clients.assignedConsumer(ledger.topic())) {
            var ends = consumer.endOffsets(consumer.assignment()).entrySet();
            boolean isRead = ConditionWait.until(Duration.ofMinutes(2), () -> {
                for (var record : consumer.poll(SoakClients.POLL))
                    found.compute(record.key(), (_, _) -> record.value());
                return ends.stream().allMatch(end -> consumer.position(end.getKey()) >= end.getValue());
            });
            if (!isRead) findings.add(Anomaly.NOT_HEALED, ledger.topic() + " cannot be read to its end");
        }
        expected.forEach((key, value) -> {
            if (!value.equals(found.remove(key))) findings.add(Anomaly.LOST, "the last value of key " + key);
        });
        for (var key : found.keySet()) findings.add(Anomaly.LOST, "the deletion of key " + key);
    }
}
