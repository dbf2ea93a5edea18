package io.millrace.faults.soak;

import io.millrace.checker.Findings;
import io.millrace.faults.ConditionWait;
import io.millrace.faults.PeriodicThread;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.consumer.Consumer;

/// The ledgers of a run, and the clients that read their topics until the run ends. Belongs to the main thread.
final class Readers {

    private static final Duration FINAL_READ_TIMEOUT = Duration.ofMinutes(3);

    private final List<Ledger> ledgers = new ArrayList<>();
    private final List<PeriodicThread> threads = new ArrayList<>();
    private final SoakClients clients;
    private final Findings findings;
    private final long pollPauseMs;

    /// @param pollPauseMs a poll gets records of one segment, so readers fall behind if segments roll more often
    Readers(SoakClients clients, Findings findings, long pollPauseMs) {
        this.pollPauseMs = pollPauseMs;
        this.clients = clients;
        this.findings = findings;
    }

    Ledger ledger(String topic, boolean isOrdered) {
        ledgers.add(new Ledger(topic, isOrdered, findings));
        return ledgers.getLast();
    }

    void readInGroup(Ledger ledger, String protocol) {
        var consumer = clients.consumer(Map.of("group.id", ledger.topic(), "group.protocol", protocol));
        consumer.subscribe(List.of(ledger.topic()));
        read(ledger, "group", consumer);
    }

    /// Reads what the topic has now, which may be less than earlier readers have got.
    void readFromStart(Ledger ledger) {
        read(ledger, "last reader", clients.assignedConsumer(ledger.topic()));
    }

    private void read(Ledger ledger, String name, Consumer<String, String> consumer) {
        var reader = ledger.reader(name);
        start(name + " " + ledger.topic(), () -> {
            var records = consumer.poll(SoakClients.POLL);
            for (var record : records) if (record.value() != null) reader.onRead(record);
            return pollPauseMs;
        });
    }

    void start(String name, PeriodicThread.Task reader) {
        threads.add(new PeriodicThread(name, findings, reader));
    }

    /// Lets the readers catch up, stops them, and checks every record. Returns a line for each ledger.
    List<String> finish() throws Exception {
        ConditionWait.until(FINAL_READ_TIMEOUT, () -> ledgers.stream().allMatch(Ledger::isFullyRead));
        for (var thread : threads) thread.stop();
        ledgers.forEach(Ledger::check);
        return ledgers.stream().map(Ledger::describe).toList();
    }
}
