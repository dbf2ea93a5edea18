package io.millrace.faults.soak;

import io.millrace.checker.Findings;
import io.millrace.faults.ConditionWait;
import io.millrace.faults.PeriodicThread;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Collectors;
import org.apache.kafka.clients.consumer.ConsumerRecord;

/// A producer and a consumer group of librdkafka for one topic, in the process of `librdkafka-clients.py`.
final class LibrdkafkaClients {

    private final Process process;
    private final Ledger ledger;
    private final Ledger.Reader reader;
    private final WriteLatency latency;

    /// When each unacknowledged record was sent. Shared by the writer and the thread that reads the output.
    private final Map<Integer, Long> sentNs = new ConcurrentHashMap<>();

    LibrdkafkaClients(Path script, List<SoakNode> nodes, Ledger ledger, WriteLatency latency, Findings findings)
            throws IOException {
        this.ledger = ledger;
        this.reader = ledger.reader("group of librdkafka");
        this.latency = latency;
        var bootstrap = nodes.stream().map(SoakNode::adminAddress).collect(Collectors.joining(","));
        process = new ProcessBuilder(script.toString(), bootstrap, ledger.topic())
                .redirectError(ProcessBuilder.Redirect.INHERIT)
                .start();
        var _ = new PeriodicThread("librdkafka", findings, () -> {
            onLine(Objects.requireNonNullElse(process.inputReader().readLine(), "its process has ended"));
            return 0;
        });
    }

    /// Sends the next record of the ledger.
    void send() throws IOException {
        int number = ledger.next();
        sentNs.put(number, System.nanoTime());
        process.outputWriter().append(ledger.value(number)).append('\n').flush();
    }

    /// Waits for the writes that are under way.
    void flush() throws Exception {
        if (!ConditionWait.until(Duration.ofMinutes(2), sentNs::isEmpty))
            throw new IOException(sentNs.size() + " writes of librdkafka are not acknowledged");
    }

    private void onLine(String line) throws IOException {
        var words = line.split(" ", -1);
        switch (words[0]) {
            case "acknowledged" -> {
                int number = Ledger.number(words[1]);
                ledger.onAcknowledged(number);
                latency.onAcknowledged(System.nanoTime() - Objects.requireNonNull(sentNs.remove(number)));
            }
            case "read" ->
                reader.onRead(new ConsumerRecord<>(
                        ledger.topic(), Integer.parseInt(words[1]), Long.parseLong(words[2]), "", words[3]));
            default -> throw new IOException(line);
        }
    }
}
