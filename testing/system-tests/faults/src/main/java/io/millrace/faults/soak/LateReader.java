package io.millrace.faults.soak;

import io.millrace.faults.PeriodicThread;
import java.time.Duration;
import java.util.List;
import org.apache.kafka.clients.consumer.KafkaConsumer;

/// Reads each record when it is four minutes old: after several faults, and from the object store.
final class LateReader implements PeriodicThread.Task {

    private static final long PAUSE_MS = 30_000;

    private final KafkaConsumer<String, String> consumer;
    private final Ledger.Reader reader;

    /// The main thread lowers it in the end.
    private volatile long minAgeMs = Duration.ofMinutes(4).toMillis();

    LateReader(SoakClients clients, Ledger ledger) {
        consumer = clients.assignedConsumer(ledger.topic());
        reader = ledger.reader("late reader");
    }

    @Override
    public long run() {
        var records = consumer.poll(SoakClients.POLL);
        for (var partition : records.partitions()) {
            for (var record : records.records(partition)) {
                if (System.currentTimeMillis() - record.timestamp() < minAgeMs) {
                    consumer.seek(partition, record.offset());
                    consumer.pause(List.of(partition));
                    break;
                }
                reader.onRead(record);
            }
        }
        if (minAgeMs > 0 && !consumer.paused().containsAll(consumer.assignment())) return 0;
        consumer.resume(consumer.paused());
        return Math.min(minAgeMs, PAUSE_MS);
    }

    void catchUp() {
        minAgeMs = 0;
    }
}
