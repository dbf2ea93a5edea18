package io.millrace.acceptance;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// Runs the programs in `examples`. Each exits after its fifth copy and is started again, as their README
/// describes.
@Tag("full")
@Tag("commands")
class ExamplesScenario {

    /// A line of `rest-api.sh`.
    private static final Pattern REQUEST = Pattern.compile("(GET|POST|PUT|PATCH|DELETE) ([^ ?]+)(\\?.*)?");

    private static final Path HOME = Millrace.launcher().resolve("../..").normalize();

    @Test
    void eachExampleHasItsDeliveryGuarantee() {
        try (var broker = BrokerProcess.start(Map.of())) {
            Millrace.run(broker.bootstrap(), "topic", "create", "new-orders", "--partitions", "1");
            Millrace.run(
                    broker.bootstrap(), "produce", "new-orders", "1", "2", "3", "4", "5", "6", "7", "8", "9", "10");
            try (var atMostOnce = start(broker, "AtMostOnce", "--die-after", "5");
                    var atLeastOnce = start(broker, "AtLeastOnce", "--die-after", "5");
                    var exactlyOnce = start(broker, "ExactlyOnce", "--die-after", "5")) {
                for (var example : List.of(atMostOnce, atLeastOnce, exactlyOnce)) {
                    assertEquals(1, example.awaitExit(Await.DEFAULT_TIMEOUT), example::transcript);
                    assertEquals(List.of("1", "2", "3", "4", "5"), example.lines("copied"));
                }
            }
            Millrace.run(broker.bootstrap(), "produce", "new-orders", "11");
            try (var atMostOnce = start(broker, "AtMostOnce");
                    var atLeastOnce = start(broker, "AtLeastOnce");
                    var exactlyOnce = start(broker, "ExactlyOnce")) {
                for (var example : List.of(atMostOnce, atLeastOnce, exactlyOnce)) example.awaitLine("copied 11");
                assertEquals("1 2 3 4 5 11", copies(broker, "at-most-once"));
                assertEquals("1 1 2 2 3 3 4 4 5 5 6 7 8 9 10 11", copies(broker, "at-least-once"));
                assertEquals("1 2 3 4 5 6 7 8 9 10 11", copies(broker, "exactly-once"));
            }
        }
    }

    @Test
    void aSuffixSpreadsTheHotKey() {
        try (var broker = BrokerProcess.start(Map.of())) {
            Millrace.run(broker.bootstrap(), "topic", "create", "sales", "--partitions", "4");
            try (var skewed = start(broker, "HotKey");
                    var spread = start(broker, "HotKey", "--spread")) {
                assertEquals(
                        List.of("records per partition: [344, 18, 21, 17]"),
                        skewed.awaitSuccess().lines());
                assertEquals(
                        List.of("records per partition: [97, 104, 93, 106]"),
                        spread.awaitSuccess().lines());
            }
        }
    }

    @Test
    void theScriptUsesTheWholeRestApi() {
        Programs.find("curl", "curl");
        var script = HOME.resolve("examples/rest-api.sh").toString();
        var accessControl = Map.of(
                "authorizer.class.name",
                "org.apache.kafka.metadata.authorizer.StandardAuthorizer",
                "super.users",
                "User:ANONYMOUS");
        try (var broker = BrokerProcess.start(accessControl)) {
            var api = HttpApi.of(broker).description();
            var node = Map.of("NODE", broker.httpUri("").toString());
            try (var run = ChildProcess.start("rest-api.sh", HOME, List.of("sh", script), node)) {
                var used = new TreeSet<String>();
                for (var line : run.awaitSuccess().lines()) {
                    var request = REQUEST.matcher(line);
                    if (request.matches()) used.add(api.operationId(request.group(1), "/" + request.group(2)));
                }
                assertEquals(api.operationIds(), used, run::transcript);
            }
        }
    }

    private static ChildProcess start(BrokerProcess broker, String example, String... arguments) {
        var source = HOME.resolve("examples").resolve(example + ".java");
        return SourceProgram.example(source, HOME.resolve("lib"))
                .start(List.of(arguments), Map.of("MILLRACE_BOOTSTRAP", broker.bootstrap()));
    }

    /// All copies in sorted order. Waits until the last one is committed.
    private static String copies(BrokerProcess broker, String topic) {
        Await.until("the last order in " + topic, () -> numbers(broker, topic).contains(11));
        return numbers(broker, topic).stream().map(String::valueOf).collect(Collectors.joining(" "));
    }

    private static List<Integer> numbers(BrokerProcess broker, String topic) {
        return TestTopics.readCommitted(broker, topic).stream()
                .map(record -> Integer.valueOf(new String(record.value(), StandardCharsets.UTF_8)))
                .sorted()
                .toList();
    }
}
