package io.millrace.faults;

import io.millrace.checker.Anomaly;
import io.millrace.checker.Findings;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;

/// The clients that write to one topic and read from it concurrently, each with a history file in `directory`.
///
/// | Producer | |
/// |---|---|
/// | `user` | defaults of the Java client; 20 records a second to each partition |
/// | `probe` | timeout of one second; 10 records a second to each partition |
/// | `burst`, `hasty` | many records at a time, five requests in flight; `hasty` has shorter timeouts |
/// | `once` | no retries, and some records that are too large, so that its failures are definite |
final class TopicClients {

    static final int USER = 1;
    static final int PROBE = 2;

    private static final int BURST = 3;
    private static final int HASTY = 4;
    private static final int ONCE = 5;

    /// The `max.message.bytes` of the topic. `once` also sends larger records.
    static final int MAX_MESSAGE_BYTES = 64 << 10;

    private static final Map<String, Object> PROBE_CONFIG = Map.of(
            "enable.idempotence", false,
            "linger.ms", 0,
            "request.timeout.ms", 500,
            "delivery.timeout.ms", 1_000,
            "max.block.ms", 1_000,
            "socket.connection.setup.timeout.ms", 500,
            "socket.connection.setup.timeout.max.ms", 500,
            "reconnect.backoff.max.ms", 100,
            "retry.backoff.max.ms", 100);
    private static final Map<String, Object> HASTY_CONFIG =
            Map.of("linger.ms", 0, "request.timeout.ms", 3_000, "delivery.timeout.ms", 15_000);
    private static final Map<String, Object> ONCE_CONFIG = Map.of(
            "enable.idempotence", false,
            "retries", 0,
            "linger.ms", 0,
            "request.timeout.ms", 5_000,
            "max.request.size", 4 * MAX_MESSAGE_BYTES);

    private final TestTopic topic;
    private final Path directory;
    private final Findings findings;
    private final SplittableRandom random;
    private final List<Path> historyFiles = new ArrayList<>();
    private final List<HistoryFile> histories = new ArrayList<>();
    private final List<RecordingProducer> producers = new ArrayList<>();
    private final List<PeriodicThread> producerThreads = new ArrayList<>();
    private final List<PeriodicThread> consumerThreads = new ArrayList<>();
    private final List<AutoCloseable> consumers = new ArrayList<>();
    private final List<AssignedConsumer> assignedConsumers = new ArrayList<>();
    private final List<EndOffsetPoller> endOffsetPollers = new ArrayList<>();

    TopicClients(TestTopic topic, Path directory, Findings findings, SplittableRandom random) {
        this.topic = topic;
        this.directory = directory;
        this.findings = findings;
        this.random = random;
    }

    /// Starts the producers whose acknowledgements are measured.
    void startMeasured() throws IOException {
        startSteadyProducer("user", USER, Map.of(), 50);
        startSteadyProducer("probe", PROBE, PROBE_CONFIG, 100);
    }

    /// Starts all other producers and the consumers.
    void startOthers() throws IOException {
        startBurstProducer("burst", BURST, Map.of());
        startBurstProducer("hasty", HASTY, HASTY_CONFIG);
        var once = newProducer("once", ONCE, ONCE_CONFIG);
        var choices = random.split();
        startProducerThread("once", () -> {
            once.send(choices.nextInt(topic.partitions()), choices.nextInt(4) == 0 ? MAX_MESSAGE_BYTES : 10);
            return 300;
        });

        var follower = new AssignedConsumer(topic, newHistory("follower"));
        assignedConsumers.add(follower);
        startConsumerThread("follower", follower::poll, follower);
        for (var name : List.of("member-1", "member-2")) {
            var member = new GroupConsumer(topic, newHistory(name));
            startConsumerThread(name, member::poll, member);
        }
        var ends = new EndOffsetPoller(topic, newHistory("ends"));
        endOffsetPollers.add(ends);
        startConsumerThread("ends", ends::poll, ends);
    }

    /// See [EndOffsetPoller#setMayGoBack].
    void setEndOffsetsMayGoBack(boolean mayGoBack) {
        for (var ends : endOffsetPollers) ends.setMayGoBack(mayGoBack);
    }

    /// Whether each partition has accepted a record that `probe` sent after this time; with `all`, also one of
    /// `user`.
    boolean haveWrittenAfter(long ns, boolean all) {
        return producers.stream()
                .filter(producer -> producer.number() == PROBE || (all && producer.number() == USER))
                .allMatch(producer -> producer.hasWrittenAfter(ns));
    }

    /// Stops the producers, and waits until all records were acknowledged or have failed.
    void stopWriting() throws Exception {
        for (var thread : producerThreads) thread.stop();
        for (var producer : producers) producer.close();
    }

    /// Whether the consumers without a group have read the partition up to `end`.
    boolean haveRead(int partition, long end) {
        return assignedConsumers.stream().allMatch(follower -> follower.nextOffset(partition) >= end);
    }

    /// Reads everything that was written up to now from the beginning. Reports if that takes longer than `timeout`.
    void readAgain(Duration timeout) throws Exception {
        var name = "again-" + histories.size();
        try (var consumer = new AssignedConsumer(topic, newHistory(name))) {
            var ends = consumer.endOffsets();
            boolean hasReadAll = ConditionWait.until(timeout, () -> {
                consumer.poll();
                return ends.entrySet().stream().allMatch(end -> consumer.nextOffset(end.getKey()) >= end.getValue());
            });
            if (!hasReadAll) findings.add(Anomaly.SLOW, "%s does not reach %s in %s".formatted(name, ends, timeout));
        }
    }

    void stopReading() throws Exception {
        for (var thread : consumerThreads) thread.stop();
        for (var consumer : consumers) consumer.close();
    }

    /// Creates a history file; it is open until [#closeHistories].
    HistoryFile newHistory(String name) throws IOException {
        var file = directory.resolve(name + ".history");
        var history = new HistoryFile(file);
        historyFiles.add(file);
        histories.add(history);
        return history;
    }

    List<Path> closeHistories() throws IOException {
        for (var history : histories) history.close();
        return historyFiles;
    }

    private void startSteadyProducer(String name, int number, Map<String, Object> config, long everyMs)
            throws IOException {
        var producer = newProducer(name, number, config);
        startProducerThread(name, () -> {
            for (int partition = 0; partition < topic.partitions(); partition++) producer.send(partition, 30);
            return everyMs;
        });
    }

    private void startBurstProducer(String name, int number, Map<String, Object> config) throws IOException {
        var producer = newProducer(name, number, config);
        var choices = random.split();
        startProducerThread(name, () -> {
            int partition = choices.nextInt(topic.partitions());
            for (int i = choices.nextInt(20); i >= 0; i--) {
                if (choices.nextInt(4) == 0) partition = choices.nextInt(topic.partitions());
                producer.send(partition, choices.nextInt(300));
            }
            return choices.nextInt(200);
        });
    }

    private RecordingProducer newProducer(String name, int number, Map<String, Object> config) throws IOException {
        var producer = new RecordingProducer(number, topic, config, newHistory(name), random.split());
        producers.add(producer);
        return producer;
    }

    private void startProducerThread(String name, PeriodicThread.Task task) {
        producerThreads.add(new PeriodicThread(name, findings, task));
    }

    private void startConsumerThread(String name, PeriodicThread.Task task, AutoCloseable consumer) {
        consumerThreads.add(new PeriodicThread(name, findings, task));
        consumers.add(consumer);
    }
}
