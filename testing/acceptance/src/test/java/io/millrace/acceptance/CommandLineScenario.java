package io.millrace.acceptance;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

/// Runs commands as scripts do: with the launcher, in a process each, and checks output and exit codes.
@Tag("commands")
@ExtendWith(SharedBroker.class)
class CommandLineScenario {

    @Test
    void aTopicIsCreatedFilledReadAndDeleted(BrokerProcess broker) {
        var topic = TestTopics.uniqueName("greetings");
        assertEquals(
                0, run(broker, "topic", "create", topic, "--partitions", "2").code());
        try (var produce = start(broker, "produce", topic)) {
            produce.writeLine("hello");
            produce.writeLine("world");
            produce.closeInput();
            produce.awaitSuccess();
        }
        var read = run(broker, "consume", topic, "--from", "earliest");
        assertEquals(List.of("hello", "world"), read.lines().stream().sorted().toList());
        var described = run(broker, "topic", "describe", topic, "--json").lines();
        assertTrue(String.join("", described).contains(topic), described::toString);
        assertTrue(run(broker, "topic", "list").lines().stream().anyMatch(line -> line.contains(topic)));
        assertEquals(0, run(broker, "topic", "delete", topic, "--yes").code());
        assertEquals(4, run(broker, "consume", topic).code());
    }

    @Test
    @MillraceOnly("Kafka's protocol does not report the build of a broker")
    @Tag("full")
    void commandsRestAndMetricsShowTheSameBuild(BrokerProcess broker) throws IOException {
        var own = run(broker, "--version").lines().getFirst();
        var build = Pattern.compile("millrace (\\d+\\.\\d+\\.\\d+) \\(commit (\\w+)\\)")
                .matcher(own);
        assertTrue(build.matches(), own);
        var version = build.group(1);
        var commit = build.group(2);

        var ofNodes = run(broker, "version").lines().stream()
                .filter(line -> line.startsWith("node "))
                .toList();
        assertEquals(List.of("node 1    %s (commit %s)".formatted(version, commit)), ofNodes);
        var row = run(broker, "node", "list").lines().getLast();
        assertTrue(row.matches(".* %s +%s".formatted(version, commit)), row);
        var node = HttpApi.of(broker).get("nodes").at("/nodes/0");
        assertEquals(version, node.at("/version").asText());
        assertEquals(commit, node.at("/commit").asText());
        try (var in = broker.httpUri("/metrics").toURL().openStream()) {
            var metrics = new String(in.readAllBytes(), StandardCharsets.UTF_8);
            var expected = "millrace_build_info{commit=\"%s\",version=\"%s\"} 1".formatted(commit, version);
            assertTrue(metrics.contains(expected), metrics);
        }
    }

    @Test
    @Tag("full")
    void exitCodesTellErrorsApart(BrokerProcess broker) {
        assertEquals(0, run(broker, "cluster", "describe").code());
        assertEquals(0, run(broker, "version").code());
        assertEquals(2, run(broker, "topic", "crate", "x").code());
        assertEquals(2, run(broker, "topic", "create", "no good name").code());
        assertEquals(
                1, run(broker, "topic", "create", "wide", "--replicas", "5").code());
        assertEquals(4, run(broker, "topic", "describe", "no-such-topic").code());
        var unused = "127.0.0.1:" + Ports.free();
        var command =
                List.of(Millrace.launcher().toString(), "topic", "list", "--bootstrap", unused, "--timeout", "2s");
        try (var failed = ChildProcess.start("millrace topic list", Path.of("."), command)) {
            assertEquals(3, failed.awaitExit(Await.DEFAULT_TIMEOUT), failed::transcript);
            assertTrue(failed.errorLines().getFirst().contains(unused), failed::transcript);
        }
    }

    /// Special characters in a help text, such as percent signs, cause no warnings on standard error.
    @Test
    @Tag("full")
    void helpPrintsNoWarnings(BrokerProcess broker) {
        for (var command :
                List.of("consume", "produce", "topic create", "group reset-offsets", "log dump", "prepare")) {
            try (var help = start(broker, (command + " --help").split(" ", -1))) {
                help.awaitSuccess();
                assertTrue(help.lines().getFirst().startsWith("Usage: millrace " + command), help::transcript);
                assertEquals(List.of(), help.errorLines());
            }
        }
    }

    private record Result(int code, List<String> lines) {}

    private static Result run(BrokerProcess broker, String... arguments) {
        try (var child = start(broker, arguments)) {
            child.closeInput();
            return new Result(child.awaitExit(Await.DEFAULT_TIMEOUT), child.lines());
        }
    }

    private static ChildProcess start(BrokerProcess broker, String... arguments) {
        var command = new ArrayList<>(List.of(Millrace.launcher().toString()));
        command.addAll(List.of(arguments));
        var environment = Map.of("MILLRACE_BOOTSTRAP", broker.bootstrap(), "MILLRACE_AOT_AFTER", "3600");
        return ChildProcess.start("millrace " + String.join(" ", arguments), Path.of("."), command, environment);
    }
}
