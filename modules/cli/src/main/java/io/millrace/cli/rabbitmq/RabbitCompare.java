package io.millrace.cli.rabbitmq;

import io.millrace.cli.command.AdminCommand;
import io.millrace.cli.command.ClientSettings;
import io.millrace.cli.command.CommandException;
import io.millrace.cli.command.CountFormat;
import io.millrace.cli.command.DurationFormat;
import io.millrace.cli.command.ExitCode;
import io.millrace.cli.command.Table;
import io.millrace.cli.query.ConsumerPositions;
import io.millrace.cli.query.TopicQueries;
import io.millrace.cli.rabbitmq.Comparison.Difference;
import io.millrace.cli.rabbitmq.Comparison.Kind;
import io.millrace.client.offset.TopicPosition;
import io.millrace.json.Json;
import io.millrace.model.link.BridgeHeaders;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.EnumMap;
import java.util.List;
import java.util.LongSummaryStatistics;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.ByteArrayDeserializer;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/// `millrace rabbitmq compare EXPECTED ACTUAL`: lists the messages in which two topics differ. It reads without a
/// group, so it takes nothing from any consumer.
@Command(
        name = "compare",
        description = "List the messages that are missing, doubled, changed or extra in a topic or view.",
        footer = {
            "",
            "A link with --shadow fills EXPECTED with what RabbitMQ routes. Nothing is consumed. Exits with 1 if anything differs.",
            "JSON: {\"compared\",\"missing\",\"doubled\",\"changed\",\"extra\",",
            "  \"differences\":[{\"kind\",\"message\",\"expected\",\"actual\",\"topic\",\"partition\",\"offset\"}]}"
        })
final class RabbitCompare extends AdminCommand {

    private static final int MAX_LIMIT = 10_000;
    private static final Duration POLL = Duration.ofMillis(200);

    @Parameters(index = "0", paramLabel = "EXPECTED", description = "The topic or view with RabbitMQ's messages.")
    private String expected = "";

    @Parameters(index = "1", paramLabel = "ACTUAL", description = "The topic or view that should have the same.")
    private String actual = "";

    @Option(
            names = "--id-header",
            paramLabel = "NAME",
            description = "Identifies a message; without it, a hash does. Default: " + BridgeHeaders.MESSAGE_ID + ".")
    private String idHeader = BridgeHeaders.MESSAGE_ID;

    @Option(names = "--by-hash", description = "Ignore ids. A changed message then is missing and extra.")
    private boolean isByHash;

    @Option(names = "--header", paramLabel = "NAME", description = "Compare this header besides the body; repeatable.")
    private List<String> headers = new ArrayList<>();

    @Option(
            names = "--last",
            paramLabel = "DURATION",
            converter = DurationFormat.Converter.class,
            description = "Only messages of this time. Default: since the first of EXPECTED.")
    private @Nullable Duration last;

    @Option(
            names = "--margin",
            paramLabel = "DURATION",
            converter = DurationFormat.Converter.class,
            description = "How far one side may be behind; newer messages are not judged. Default: 10s.")
    private Duration margin = Duration.ofSeconds(10);

    @Option(
            names = "--limit",
            paramLabel = "N",
            description = "How many differences of each kind to list. Default: 100.")
    private int limit = 100;

    private final Map<Kind, Long> counts = new EnumMap<>(Kind.class);
    private final List<Difference> listed = new ArrayList<>();

    /// The time whose messages are judged; the end is exclusive.
    private record Window(long firstMs, long endMs) {}

    @Override
    public void validate() throws CommandException {
        if (limit < 0 || limit > MAX_LIMIT) throw CommandException.usage("--limit must be between 0 and " + MAX_LIMIT);
    }

    @Override
    public int execute() throws Exception {
        long nowMs = System.currentTimeMillis();
        var window = new Window(last == null ? 0 : nowMs - last.toMillis(), nowMs - margin.toMillis());
        var expectedPartitions = TopicQueries.partitions(TopicQueries.describe(kafka(), expected), Set.of());
        var actualPartitions = TopicQueries.partitions(TopicQueries.describe(kafka(), actual), Set.of());
        try (var comparison = new Comparison(Comparison.MAX_IDENTITIES);
                var consumer = openConsumer()) {
            consumer.assign(expectedPartitions);
            var expectedTimes = read(consumer, true, window, comparison);
            if (expectedTimes.getCount() == 0)
                throw CommandException.failed(
                        expected + " has no messages to compare", "messages count once they are older than --margin");
            consumer.assign(actualPartitions);
            var searched = last == null ? new Window(expectedTimes.getMin(), window.endMs()) : window;
            read(consumer, false, searched, comparison);
            comparison.finish(difference -> {
                if (counts.merge(difference.kind(), 1L, Long::sum) <= limit) listed.add(difference);
            });
            printResult(expectedTimes.getCount());
        }
        return counts.isEmpty() ? ExitCode.OK : ExitCode.FAILED;
    }

    private KafkaConsumer<byte[], byte[]> openConsumer() throws CommandException {
        prepareCodecs();
        var properties = connectionOptions.properties(context());
        ClientSettings.fitToConsumer(properties);
        properties.putAll(Map.of(
                "enable.auto.commit", "false",
                "auto.offset.reset", "earliest",
                "isolation.level", "read_committed",
                "fetch.max.wait.ms", "50"));
        return new KafkaConsumer<>(properties, new ByteArrayDeserializer(), new ByteArrayDeserializer());
    }

    /// Reads the assigned partitions up to their present ends, and returns the timestamps of the judged records.
    private LongSummaryStatistics read(
            KafkaConsumer<byte[], byte[]> consumer, boolean isExpected, Window window, Comparison comparison)
            throws Exception {
        var rules = new Sighting.Rules(isByHash ? null : idHeader, headers);
        var partitions = consumer.assignment();
        var offsets = new ConsumerPositions(consumer);
        var ends = consumer.endOffsets(partitions);
        TopicPosition start = last == null
                ? new TopicPosition.Earliest()
                : new TopicPosition.Since(Math.max(0, window.firstMs() - margin.toMillis()));
        offsets.resolve(start, partitions).forEach(consumer::seek);
        var times = new LongSummaryStatistics();
        long remaining = remaining(consumer, ends);
        long progressNs = System.nanoTime();
        while (remaining > 0) {
            for (var record : consumer.poll(POLL)) {
                boolean isJudged = record.timestamp() >= window.firstMs() && record.timestamp() < window.endMs();
                if (isJudged) times.accept(record.timestamp());
                // an older record with the same content would hide that a message is missing
                var sighting = rules.see(record, isExpected, isJudged);
                if (sighting.hasId() || record.timestamp() >= window.firstMs() - margin.toMillis())
                    comparison.add(sighting);
            }
            long before = remaining;
            remaining = remaining(consumer, ends);
            if (remaining < before) progressNs = System.nanoTime();
            else if (System.nanoTime() - progressNs
                    > connectionOptions.timeout().toNanos())
                throw new CommandException(
                        ExitCode.UNREACHABLE, "could not read %s to its end".formatted(topic(isExpected)), null);
        }
        return times;
    }

    private static long remaining(KafkaConsumer<?, ?> consumer, Map<TopicPartition, Long> ends) {
        return ends.entrySet().stream()
                .mapToLong(end -> Math.max(0, end.getValue() - consumer.position(end.getKey())))
                .sum();
    }

    private void printResult(long compared) {
        listed.sort(Comparator.comparing(Difference::kind)
                .thenComparingLong(difference -> difference.example().offset()));
        if (json) {
            var tree = Json.object("compared", compared);
            for (var kind : Kind.values()) tree.put(kind.word(), counts.getOrDefault(kind, 0L));
            tree.put("differences", listed.stream().map(this::toJson).toList());
            print(tree);
            return;
        }
        var table = new Table("KIND", "MESSAGE", "EXPECTED", "ACTUAL", "TOPIC", "PARTITION", "OFFSET");
        for (var difference : listed) table.addRow(toJson(difference).values().toArray());
        if (!listed.isEmpty()) print(table);
        var totals = Stream.of(Kind.values())
                .map(kind -> counts.getOrDefault(kind, 0L) + " " + kind.word())
                .toList();
        out().println("compared %s: %s".formatted(CountFormat.format(compared, "message"), String.join(", ", totals)));
    }

    private Map<String, @Nullable Object> toJson(Difference difference) {
        var example = difference.example();
        return Json.object(
                "kind", difference.kind().word(),
                "message", example.identity(),
                "expected", difference.expected(),
                "actual", difference.actual(),
                "topic", topic(example.isExpected()),
                "partition", example.partition(),
                "offset", example.offset());
    }

    private String topic(boolean isExpected) {
        return isExpected ? expected : actual;
    }
}
