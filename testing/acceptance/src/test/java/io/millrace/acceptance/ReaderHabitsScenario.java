package io.millrace.acceptance;

import static io.millrace.acceptance.HabitReaders.Client.JAVA_CLASSIC;
import static io.millrace.acceptance.HabitReaders.Client.JAVA_CONSUMER;
import static io.millrace.acceptance.HabitReaders.Client.LIBRDKAFKA;
import static io.millrace.acceptance.HabitReaders.Client.SPRING;
import static io.millrace.checker.readers.ReaderHabit.Reset.EARLIEST;
import static io.millrace.checker.readers.ReaderHabit.Reset.LATEST;
import static org.junit.jupiter.api.Assertions.assertAll;
import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.millrace.acceptance.HabitReaders.Application;
import io.millrace.acceptance.HabitReaders.Client;
import io.millrace.acceptance.HabitReaders.Reader;
import io.millrace.checker.readers.ReaderHabit;
import io.millrace.checker.readers.ReaderHabit.Commit;
import io.millrace.checker.readers.ReaderHabit.Reset;
import io.millrace.checker.readers.ReaderHabit.Start;
import io.millrace.checker.readers.ReaderHabit.Stop;
import io.millrace.cli.CliRun;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Future;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.clients.producer.RecordMetadata;
import org.apache.kafka.common.utils.Utils;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// Real clients with a sample of the [ReaderHabit]s get the same records from every kind of topic as from a plain
/// topic, and Prometheus raises no alert meanwhile.
///
/// Each application runs twice. Records are written before each run, and during it. Between the runs, one topic is
/// deleted and restored, the readers of another topic move to its mirror, and groups without offsets cease to
/// wait at splits.
@MillraceOnly("Kafka has no splits, views, restores or links")
@Tag("full")
@Tag("protocol")
@Weight(4)
class ReaderHabitsScenario {

    private static final int PARTITIONS = 4;

    /// The records of a round have different keys, and reach every partition.
    private static final int ROUND = 16;

    private static final List<String> TOPICS =
            List.of("plain", "grown", "view", "restored", "recreated", "mirror", "transactions");

    private static final Application LISTENER = service(SPRING, LATEST, Commit.EACH_RECORD, Start.LATE_FETCH);
    private static final Application DEFAULTS = service(LIBRDKAFKA, LATEST, Commit.AUTOMATIC, Start.AT_ONCE);
    private static final Application CACHE = service(JAVA_CONSUMER, EARLIEST, Commit.NEVER, Start.AT_ONCE);
    private static final Application JOB = job(JAVA_CLASSIC, Commit.AUTOMATIC);
    private static final List<Application> SAMPLE = List.of(
            JOB,
            service(JAVA_CLASSIC, EARLIEST, Commit.EPOCH_ZERO, Start.RESUME),
            service(JAVA_CLASSIC, EARLIEST, Commit.NEVER, Start.SEEK_TO_END),
            service(JAVA_CONSUMER, LATEST, Commit.AUTOMATIC, Start.LATE_FETCH),
            service(JAVA_CONSUMER, EARLIEST, Commit.ONE_TOO_LOW, Start.AT_ONCE),
            CACHE,
            LISTENER,
            service(SPRING, EARLIEST, Commit.EACH_RECORD, Start.SEEK_TO_BEGINNING),
            DEFAULTS,
            service(LIBRDKAFKA, EARLIEST, Commit.ONE_TOO_LOW, Start.RESUME),
            job(LIBRDKAFKA, Commit.EACH_RECORD));

    /// These describe the machine that runs the test.
    private static final String MACHINE_ALERTS =
            "Millrace(Disk(FillsUp|NearlyFull|Full)|SlowDisk|SlowProduce|ProduceLatency|LoopBusy|Garbage|HeapFull)";

    /// A topic has no leaders while it is restored, and a scrape may fall into that time.
    private static final String RESTORE_ALERT = "MillracePartitionsOffline";

    /// The conditions of these hold for a moment in a healthy cluster, such as until a group's next commit.
    private static final String BRIEF_ALERTS =
            "Millrace(Down|GroupStands|LinkLagUnknown|LinkTroubled)|" + RESTORE_ALERT;

    /// These groups always lag by a record in each partition. If the first scrape has seen less than that,
    /// `MillraceGroupStands` is pending until that scrape is half an hour old. It fires only if the lag goes on
    /// growing.
    private static final String ONE_TOO_LOW_GROUPS = "group=~'.*one_too_low.*'";

    /// It remembers the retries at the start of a cluster for longer than the test takes.
    private static final String START_ALERT = "MillraceRefusesRequests";

    private final Deque<AutoCloseable> resources = new ArrayDeque<>();
    private final Path bucket = TempDirectories.createTemporary("bucket");
    private final BrokerProcess node = closedLater(BrokerProcess.start(Map.of("object.store.url", "file://" + bucket)));
    private final BrokerProcess source =
            closedLater(BrokerProcess.start(Map.of("log.retention.check.interval.ms", "1000")));
    private final HabitReaders programs = closedLater(new HabitReaders());
    private final List<String> findings = new ArrayList<>();
    private boolean isCutOver;

    @Test
    void everyReaderGetsWhatAPlainTopicGivesItAndNoAlertIsRaised() throws IOException {
        var prometheus = closedLater(new PrometheusServer(Path.of("../../docs/alerts.yml"), node, source));
        createTopics();
        var backdating = startHarmlessLag();

        var first = runApplications(1);
        checkDiagnoses(prometheus);
        first.forEach(Reader::stop);
        await("stop", first, Reader::hasStopped);
        compareWithPlain("first", first);

        findings.addAll(prometheus.query("max_over_time(ALERTS{alertname='%s'}[1h])".formatted(RESTORE_ALERT)));
        run(node, "topic delete restored --yes");
        run(node, "topic restore restored");
        run(node, "link promote east --yes");
        run(node, "topic alter grown --config split.wait.groups=existing");
        isCutOver = true;
        var second = runApplications(3);

        awaitHarmlessLag(prometheus);
        backdating.stop();
        checkAlerts(prometheus);
        compareWithPlain("second", second);
        assertTrue(findings.isEmpty(), () -> String.join("\n", findings));
    }

    @AfterEach
    void closeAll() {
        assertAll(resources.stream().map(resource -> resource::close));
        TempDirectories.delete(bucket);
    }

    /// Each has the round 0 afterwards.
    private void createTopics() {
        for (var topic : List.of("plain", "viewed", "restored", "recreated", "transactions")) create(node, topic, "");
        run(node, "topic view create view --from viewed --where shown='yes'");
        write(node, "recreated", -1);
        run(node, "topic delete recreated --yes");
        create(node, "recreated", "");
        create(source, "mirror", "");
        run(node, "link create east --from " + source.bootstrap() + " --topics mirror");
        run(node, "topic create grown --partitions 2");
        writeToAll(0);
        run(node, "topic alter grown --keep-order --partitions " + PARTITIONS);
    }

    /// Writes a round, starts all readers, and writes the next round. Returns when they have read it, or exited.
    private List<Reader> runApplications(int round) {
        writeToAll(round);
        var readers = new ArrayList<Reader>();
        for (var application : SAMPLE)
            for (var topic : TOPICS) readers.add(programs.start(application, brokerOf(topic), topic));
        await("begin", readers, reader -> !isJob(reader) && reader.hasPositions(PARTITIONS));
        writeToAll(round + 1);
        await("get the new records", readers, reader -> reader.values().containsAll(valuesOf(round + 1)));
        return readers;
    }

    private void compareWithPlain(String run, List<Reader> readers) {
        List<Integer> expected = List.of();
        for (var reader : readers) {
            var values = reader.values();
            if (reader.topic().equals(TOPICS.getFirst())) expected = values;
            if (values.isEmpty()
                    || !values.equals(expected)
                    || !reader.failures().isEmpty())
                findings.add("%s run of %s: %s instead of %s %s"
                        .formatted(run, reader, values, expected, reader.failures()));
        }
    }

    /// A wait that has timed out is reported, and markers and hidden records are no backlog.
    private void checkDiagnoses(PrometheusServer prometheus) {
        var timedOut = why(CACHE.groupFor("grown"));
        assertTrue(timedOut.contains("after a timeout"), timedOut);
        Await.until(
                "the timeout is counted",
                () -> !prometheus
                        .query("millrace_split_waits_ended_total{reason='timeout'} > 0")
                        .isEmpty());
        for (var topic : List.of("view", "transactions"))
            Await.until(
                    "no backlog in " + topic,
                    () -> why(LISTENER.groupFor(topic)).contains("is not behind"));
    }

    private String why(String group) {
        return CliRun.at(node.bootstrap(), new byte[0], "why", group).out();
    }

    /// Lets retention delete the markers after a group's last record, and the records after a group that was used
    /// once. Returns a producer of records whose timestamps are near the end of their retention.
    private RunningClient startHarmlessLag() {
        for (var topic : List.of("markers", "once")) create(source, topic, " --config retention.ms=30000");
        create(
                source,
                "backdated",
                " --config retention.ms=" + Duration.ofDays(7).toMillis());
        var live = List.of(programs.start(LISTENER, source, "markers"), programs.start(DEFAULTS, source, "backdated"));
        await("begin", List.of(programs.start(JOB, source, "once")), Reader::hasStopped);
        await("begin", live, reader -> reader.hasPositions(PARTITIONS));
        writeTransactions(source, "markers", 0);
        write(source, "once", 0);
        var producer = closedLater(source.producer(Map.of("linger.ms", 50)));
        return closedLater(RunningClient.repeating("backdating", _ -> {
            long timeMs = System.currentTimeMillis() - Duration.ofDays(6).toMillis();
            assertDoesNotThrow(() -> producer.send(new ProducerRecord<>("backdated", null, timeMs, "k", "0"))
                    .get());
            return List.of();
        }));
    }

    /// Without these series, no rule could have raised a false alert.
    private static void awaitHarmlessLag(PrometheusServer prometheus) {
        for (var evidence : List.of(
                "millrace_group_deleted_unread_records{topic='once'} offset 6s > 0",
                "max_over_time(millrace_group_lag_records{topic='markers'}[1h]) > 0",
                "max_over_time(millrace_group_lag_records{topic='backdated'}[1h]) > 0",
                "millrace_group_lag_records{topic='view'} > 0"))
            Await.until(evidence, () -> !prometheus.query(evidence).isEmpty());
    }

    /// The test is shorter than most rules wait, so an alert that is only pending counts too.
    private void checkAlerts(PrometheusServer prometheus) {
        prometheus.awaitEvaluation();
        var ever = "max_over_time(ALERTS{alertname!~'%s', alertstate='%s'}[1h])";
        findings.addAll(prometheus.query(ever.formatted(MACHINE_ALERTS, "firing")));
        var mayBePending = String.join("|", MACHINE_ALERTS, BRIEF_ALERTS, START_ALERT);
        findings.addAll(prometheus.query(ever.formatted(mayBePending, "pending")));
        var lasting = "ALERTS{alertname=~'%s'} unless ALERTS{alertname='MillraceGroupStands', %s}"
                .formatted(BRIEF_ALERTS, ONE_TOO_LOW_GROUPS);
        awaitNone("stays pending", () -> prometheus.query(lasting));
        var growing = "delta(millrace:group_unread_records{%s}[10s]) > 0".formatted(ONE_TOO_LOW_GROUPS);
        awaitNone("falls behind", () -> prometheus.query(growing));
    }

    private void writeToAll(int round) {
        write(brokerOf("mirror"), "mirror", round);
        writeTransactions(node, "transactions", round);
        try (var producer = node.producer(Map.of())) {
            for (var topic : List.of("plain", "grown", "viewed", "restored", "recreated")) send(producer, topic, round);
            send(producer, "viewed", -1);
        }
    }

    private static void write(BrokerProcess broker, String topic, int round) {
        try (var producer = broker.producer(Map.of())) {
            send(producer, topic, round);
        }
    }

    private static void writeTransactions(BrokerProcess broker, String topic, int round) {
        try (var producer = broker.producer(Map.of("transactional.id", topic))) {
            producer.initTransactions();
            producer.beginTransaction();
            send(producer, topic, round);
            producer.commitTransaction();
            producer.beginTransaction();
            send(producer, topic, -1);
            producer.abortTransaction();
        }
    }

    /// @param round negative for records that nobody may get
    private static void send(KafkaProducer<String, String> producer, String topic, int round) {
        var results = new ArrayList<Future<RecordMetadata>>();
        for (int value : valuesOf(round)) {
            var record = new ProducerRecord<>(topic, "k" + Math.floorMod(value, ROUND), "" + value);
            record.headers().add("shown", Utils.utf8(round < 0 ? "no" : "yes"));
            results.add(producer.send(record));
        }
        for (var result : results) assertDoesNotThrow(() -> result.get());
    }

    private static List<Integer> valuesOf(int round) {
        return IntStream.range(round * ROUND, (round + 1) * ROUND).boxed().toList();
    }

    private void await(String what, List<Reader> readers, Predicate<Reader> isDone) {
        var remaining = new ArrayList<>(readers);
        awaitNone("does not " + what, () -> {
            remaining.removeIf(isDone.or(Reader::hasStopped));
            return remaining;
        });
    }

    /// What remains is a finding, so that one cell does not hide the results of the others.
    private void awaitNone(String what, Supplier<List<?>> remaining) {
        long deadlineNs = System.nanoTime() + Duration.ofMinutes(2).toNanos();
        var left = Await.value(
                what,
                Await.DEFAULT_TIMEOUT,
                () -> Optional.<List<?>>of(remaining.get())
                        .filter(found -> found.isEmpty() || System.nanoTime() - deadlineNs > 0));
        for (var each : left) findings.add(each + " " + what);
    }

    private BrokerProcess brokerOf(String topic) {
        return topic.equals("mirror") && !isCutOver ? source : node;
    }

    private static void create(BrokerProcess broker, String topic, String options) {
        run(broker, "topic create " + topic + " --partitions " + PARTITIONS + options);
    }

    private static void run(BrokerProcess broker, String command) {
        broker.run(command.split(" "));
    }

    /// Applications of librdkafka share their client id, as they do by default.
    private static Application service(Client client, Reset reset, Commit commit, Start start) {
        return new Application(client, new ReaderHabit(reset, commit, start, Stop.NEVER, client == LIBRDKAFKA));
    }

    private static Application job(Client client, Commit commit) {
        return new Application(client, new ReaderHabit(EARLIEST, commit, Start.AT_ONCE, Stop.AT_END, false));
    }

    private static boolean isJob(Reader reader) {
        return reader.application().habit().stop() == Stop.AT_END;
    }

    private <T extends AutoCloseable> T closedLater(T resource) {
        resources.addFirst(resource);
        return resource;
    }
}
