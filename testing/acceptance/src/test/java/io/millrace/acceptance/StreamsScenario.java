package io.millrace.acceptance;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.millrace.acceptance.client.Payload;
import io.millrace.cli.CliRun;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.stream.LongStream;
import org.apache.kafka.clients.admin.NewTopic;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// Kafka Streams counts words on a three-node cluster with `exactly_once_v2`, while the program and a node are
/// killed.
@MillraceOnly("the tests start Kafka only as a single node")
@Tag("full")
@Tag("clients")
@Weight(4)
class StreamsScenario {

    private static final String LINES = "lines";
    static final String COUNTS = "counts";
    private static final String GROUP = "word-count";
    private static final int LINE_BYTES = 20;

    /// Few enough for the counting program on a busy machine: it must not fall behind more and more.
    private static final String LINES_PER_SECOND = "25";

    private static final int MORE_COUNTS = 200;

    static final SourceProgram WORD_COUNT = SourceProgram.of("streams/WordCount.java", "kafka-streams");

    /// The first process is killed. The second one loses its group coordinator, and is then killed as well.
    @Test
    void everyWordIsCountedOnce() {
        var state = TempDirectories.createTemporary("streams");
        try (var cluster = Cluster.start(3)) {
            create(cluster);
            try (var writer = write(cluster)) {
                try (var first = count(cluster, state)) {
                    awaitMoreCounts(first);
                    first.kill9();
                }
                try (var second = count(cluster, state)) {
                    awaitMoreCounts(second);
                    int coordinator = coordinator(cluster);
                    cluster.kill9(coordinator);
                    awaitMoreCounts(second);
                    cluster.restart(coordinator);
                    second.kill9();
                }
                try (var third = count(cluster, state)) {
                    awaitMoreCounts(third);
                    writer.writeLine("stop");
                    writer.awaitSuccess();
                    assertCounts(cluster, writer.lines("ack").size());
                }
            }
            assertInputCannotBeSplit(cluster);
        } finally {
            TempDirectories.delete(state);
        }
    }

    /// First the assignor gives the application away, and without members its offsets.
    private static void assertInputCannotBeSplit(Cluster cluster) {
        cluster.awaitHealthy();
        Await.Probe<Boolean> isRefused = () -> CliRun.at(
                        cluster.bootstrap(), new byte[0], "topic", "alter", LINES, "--partitions", "4", "--keep-order")
                .exits(1)
                .err()
                .contains("Kafka Streams application");
        Await.until("the refusal", isRefused);
        cluster.run("group", "remove-members", GROUP, "--all", "--yes");
        Await.until("the refusal without members", isRefused);
    }

    private static void create(Cluster cluster) {
        try (var admin = TestTopics.admin(cluster.bootstrap())) {
            var topics = List.of(new NewTopic(LINES, 2, (short) 3), new NewTopic(COUNTS, 2, (short) 3));
            TestTopics.get(admin.createTopics(topics).all());
        }
    }

    private static ChildProcess write(Cluster cluster) {
        var settings = Map.of("topic", LINES, "plain", "true", "value", "" + LINE_BYTES, "rate", LINES_PER_SECOND);
        return JavaClient.V4_4.start("ProduceProgram", cluster.bootstrap(), settings);
    }

    private static ChildProcess count(Cluster cluster, Path state) {
        return WORD_COUNT.start(List.of(cluster.bootstrap(), LINES, COUNTS, state.toString()), Map.of());
    }

    private static int coordinator(Cluster cluster) {
        try (var admin = TestTopics.admin(cluster.bootstrap())) {
            var groups =
                    TestTopics.get(admin.describeConsumerGroups(List.of(GROUP)).all());
            return TestTopics.getValue(groups, GROUP).coordinator().id();
        }
    }

    /// A counted word has passed one transaction already: the one that wrote it to the repartition topic.
    private static void awaitMoreCounts(ChildProcess counter) {
        int before = counter.lines("counted").size();
        counter.awaitLines("more counts", _ -> counter.lines("counted").size() >= before + MORE_COUNTS);
    }

    /// For each word the counts are 1, 2, 3 and so on, up to its number of occurrences in the first `lines` lines.
    private static void assertCounts(Cluster cluster, int lines) {
        var occurrences = new TreeMap<String, Long>();
        for (int seq = 0; seq < lines; seq++) {
            for (var word : line(seq).split("\\W+", 0)) occurrences.merge(word, 1L, Long::sum);
        }
        long all = occurrences.values().stream().mapToLong(Long::longValue).sum();
        Await.until(
                "all counts",
                () -> TestTopics.readCommitted(cluster.bootstrap(), COUNTS).size() >= all);

        var expected = new TreeMap<String, List<Long>>();
        occurrences.forEach((word, times) ->
                expected.put(word, LongStream.rangeClosed(1, times).boxed().toList()));
        assertEquals(expected, counts(cluster.bootstrap()));
    }

    private static String line(int seq) {
        var line = Payload.record(LINES, seq, "none", 10, LINE_BYTES, true).value();
        return new String(Objects.requireNonNull(line), StandardCharsets.UTF_8);
    }

    /// The counts that were written for each word, in order.
    static Map<String, List<Long>> counts(String bootstrap) {
        var counts = new TreeMap<String, List<Long>>();
        for (var record : TestTopics.readCommitted(bootstrap, COUNTS)) {
            counts.computeIfAbsent(new String(record.key(), StandardCharsets.UTF_8), _ -> new ArrayList<>())
                    .add(ByteBuffer.wrap(record.value()).getLong());
        }
        return counts;
    }
}
