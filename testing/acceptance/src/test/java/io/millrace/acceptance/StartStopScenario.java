package io.millrace.acceptance;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// Tests starting, stopping and killing the broker process, its startup output, and the errors of `millrace
/// start`.
@Tag("full")
@Tag("cluster")
class StartStopScenario {

    /// SIGTERM ends the broker, with exit code 0 or 143 (128 + SIGTERM), and no record is lost.
    @Test
    void sigtermStopsTheBrokerCleanly() throws Exception {
        try (var broker = BrokerProcess.start(Map.of())) {
            var topic = TestTopics.create(broker, "kept", 1);
            try (var rpc = RawConnection.connect(broker)) {
                assertEquals(
                        0,
                        BatchRequests.send(rpc, topic, 0, BatchRequests.uncompressed("kept"))
                                .errorCode());
            }
            broker.process().terminate();
            int code = broker.process().awaitExit(Await.DEFAULT_TIMEOUT);
            assertTrue(Set.of(0, 143).contains(code), "exit code " + code);
            broker.restart();
            assertEquals(1, TestTopics.readAll(broker, topic).size());
        }
    }

    @Test
    void itRestartsAfterAKill() throws Exception {
        try (var broker = BrokerProcess.start(Map.of())) {
            var topic = TestTopics.create(broker, "killed", 1);
            for (int round = 0; round < 3; round++) {
                try (var rpc = RawConnection.connect(broker)) {
                    assertEquals(
                            round,
                            BatchRequests.send(rpc, topic, 0, BatchRequests.uncompressed("r" + round))
                                    .baseOffset());
                }
                broker.kill9();
                broker.restart();
            }
            assertEquals(3, TestTopics.readAll(broker, topic).size());
        }
    }

    /// A kill during startup loses no data either.
    @Test
    void itRestartsAfterAKillDuringStartup() {
        try (var broker = BrokerProcess.start(Map.of())) {
            var topic = TestTopics.create(broker, "interrupted", 1);
            broker.terminate();
            broker.restartWithoutWaiting();
            Await.until("a running process", () -> broker.process().isAlive());
            broker.kill9();
            broker.restart();
            assertEquals(Map.of(0, 0L), TestTopics.endOffsets(broker, topic));
        }
    }

    /// The commands in the startup output can be pasted into a shell, and work.
    @Test
    @MillraceOnly("Kafka prints no such lines")
    void theStartupOutputNamesWorkingCommands() {
        var directory = TempDirectories.createTemporary("ready");
        var at = freeAddress();
        try (var node = start("--data", directory + "/./data", "--listen", at, "--http", "off")) {
            node.awaitLines("the last line", lines -> lines.stream().anyMatch(line -> line.contains("consume")));
            var lines = node.lines();
            var ready =
                    "millrace \\d+\\.\\d+\\.\\d+\\S* is ready for Kafka clients at " + at + ", after \\d+\\.\\d\\d s";
            assertTrue(lines.getFirst().matches(ready), node::transcript);
            assertEquals("  data  " + directory.resolve("data"), lines.get(1));
            assertTrue(lines.get(2).matches("  nodes 127.0.0.1:\\d+"), node::transcript);
            for (var line : lines.subList(3, lines.size())) {
                var command = List.of("sh", "-c", line.replaceFirst("^ +try ", ""));
                try (var pasted = ChildProcess.start(line, directory, command, new Millrace().environment())) {
                    pasted.awaitSuccess();
                    if (line.contains("consume")) assertEquals(List.of("hello"), pasted.lines());
                }
            }
            assertEquals(5, lines.size(), node::transcript);
        } finally {
            TempDirectories.delete(directory);
        }
    }

    @Test
    @MillraceOnly("Kafka has other error messages")
    void aDataDirectoryInUseIsRefused() {
        try (var broker = BrokerProcess.start(Map.of())) {
            var second =
                    start("--data", broker.dataDir().toString(), "--listen", freeAddress(), "--http", freeAddress());
            assertRefused(second, broker.dataDir().toString());
            assertTrue(broker.process().isAlive());
        }
    }

    @Test
    @MillraceOnly("Kafka has other error messages")
    void aPortInUseIsRefused() {
        var directory = TempDirectories.createTemporary("second");
        try (var broker = BrokerProcess.start(Map.of())) {
            var data = directory.resolve("data").toString();
            assertRefused(
                    start("--data", data, "--listen", broker.bootstrap(), "--http", freeAddress()), broker.bootstrap());
            var http = broker.httpUri("").getAuthority();
            assertRefused(start("--data", data, "--listen", freeAddress(), "--http", http), http);
        } finally {
            TempDirectories.delete(directory);
        }
    }

    @Test
    @MillraceOnly("Kafka has other flags")
    void unknownFlagsAndInvalidSettingsAreRefused() {
        assertRefused(start("--dtaa", "x"), "did you mean --data?");
        assertRefused(start("--bogus"), "start --help");
        assertRefused(start("--listen", "nowhere"), "nowhere");
        assertRefused(start("--listen", "127.0.0.1:99999"), "99999");
        assertRefused(start("--config", "/no/such/file"), "/no/such/file");
        assertRefused(start("--set", "log.retention.hour=5"), "log.retention.hours");
        assertRefused(start("--set", "zookeeper.connect=a:2181"), "no ZooKeeper");
        assertRefused(start("--set", "num.partitions=many"), "num.partitions");
        assertRefused(start("--set", "num.partitions=-3"), "num.partitions");
        assertRefused(start("--set", "num.partitions"), "num.partitions");
        assertRefused(start("--http", "0.0.0.0:" + Ports.free()), "--set http.insecure.ok=true");
    }

    /// The error message says why a directory cannot hold data.
    @Test
    @MillraceOnly("Kafka has other error messages")
    void anUnusableDataDirectoryIsRefused() throws Exception {
        var directory = TempDirectories.createTemporary("no-folder");
        try {
            var file = Files.writeString(directory.resolve("file"), "").toString();
            assertRefused(
                    start("--data", file, "--listen", freeAddress(), "--http", freeAddress()),
                    file + " cannot be used: it is a file");
            assertRefused(
                    start("--data", "/proc/x", "--listen", freeAddress(), "--http", freeAddress()),
                    "nothing can be created in /proc");
        } finally {
            TempDirectories.delete(directory);
        }
    }

    /// A Kafka setting that has no effect in Millrace is accepted, and logged once.
    @Test
    @MillraceOnly("Kafka uses all of its settings")
    void aKafkaSettingWithoutEffectIsAcceptedAndLoggedOnce() {
        try (var broker = BrokerProcess.start(Map.of("background.threads", "7"))) {
            var output = new ArrayList<>(broker.process().lines());
            output.addAll(broker.process().errorLines());
            assertEquals(
                    1,
                    output.stream()
                            .filter(line -> line.contains("background.threads"))
                            .count(),
                    output::toString);
        }
    }

    @Test
    @MillraceOnly("Kafka has no such launcher")
    void helpNamesEveryFlag() {
        var general = millrace("--help");
        assertEquals(0, general.awaitExit(Await.DEFAULT_TIMEOUT));
        var commands = String.join("\n", general.lines());
        for (var command : List.of(
                "start", "topic", "produce", "consume", "group", "cluster", "config", "log", "version", "prepare")) {
            assertTrue(commands.contains(command), command + " is not in\n" + commands);
        }
        var start = start("--help");
        assertEquals(0, start.awaitExit(Await.DEFAULT_TIMEOUT));
        var flags = String.join("\n", start.lines());
        for (var flag : List.of("--data", "--listen", "--http", "--config", "--set", "--insecure", "--help")) {
            assertTrue(flags.contains(flag), flag + " is not in\n" + flags);
        }
        assertEquals(List.of(), general.errorLines());
        assertEquals(List.of(), start.errorLines());
    }

    @Test
    @MillraceOnly("Kafka has other flags")
    void flagsOverrideTheSettingsFile() throws Exception {
        var directory = TempDirectories.createTemporary("file");
        var file =
                Files.writeString(directory.resolve("server.properties"), "num.partitions=7\nlog.retention.hours=5\n");
        var port = Ports.free();
        var arguments = List.of(
                "--config",
                file.toString(),
                "--set",
                "num.partitions=3",
                "--data",
                directory.resolve("d").toString(),
                "--listen",
                "127.0.0.1:" + port,
                "--http",
                freeAddress());
        try (var broker = start(arguments.toArray(String[]::new))) {
            Millrace.awaitReady(broker);
            try (var admin = TestTopics.admin("127.0.0.1:" + port)) {
                var topic = new org.apache.kafka.clients.admin.NewTopic(
                        "t", java.util.Optional.empty(), java.util.Optional.empty());
                var made = admin.createTopics(List.of(topic));
                assertEquals(3, TestTopics.get(made.numPartitions("t")));
                assertEquals(
                        "18000000",
                        TestTopics.get(made.config("t")).get("retention.ms").value());
            }
            broker.terminate();
            broker.awaitExit(Await.DEFAULT_TIMEOUT);
        } finally {
            TempDirectories.delete(directory);
        }
    }

    /// A start refuses the data directory of another cluster or node.
    @Test
    @MillraceOnly("Kafka prints a stack trace")
    void dataOfAnotherClusterOrNodeIsRefused() throws Exception {
        try (var broker = BrokerProcess.start(Map.of())) {
            broker.terminate();
            var properties = broker.dataDir().resolve("meta.properties");
            var text = Files.readString(properties);
            assertTrue(text.contains("version=1") && text.contains("directory.id="), text);

            replace(properties, text, "cluster.id=.*", "cluster.id=AAAAAAAAAAAAAAAAAAAAAA");
            assertRefused(startOnDataOf(broker), "cluster");
            replace(properties, text, "node.id=.*", "node.id=4711");
            assertRefused(startOnDataOf(broker), "4711");
            replace(properties, text, "(?s).*", "no properties\u0000");
            assertRefused(startOnDataOf(broker), "meta.properties");

            Files.writeString(properties, text);
            broker.restart();
        }
    }

    private static ChildProcess startOnDataOf(BrokerProcess broker) {
        return start("--data", broker.dataDir().toString(), "--listen", broker.bootstrap(), "--http", freeAddress());
    }

    private static void replace(Path file, String text, String what, String by) throws IOException {
        var changed = text.replaceFirst(what, by);
        assertNotEquals(text, changed);
        Files.writeString(file, changed);
    }

    private static String freeAddress() {
        return "127.0.0.1:" + Ports.free();
    }

    private static ChildProcess start(String... arguments) {
        var all = new ArrayList<>(List.of("start"));
        all.addAll(List.of(arguments));
        return millrace(all.toArray(String[]::new));
    }

    private static ChildProcess millrace(String... arguments) {
        var command = new ArrayList<>(List.of(Millrace.launcher().toString()));
        command.addAll(List.of(arguments));
        return ChildProcess.start(
                "millrace " + String.join(" ", arguments), Path.of("."), command, new Millrace().environment());
    }

    /// The process ends with an exit code other than 0 and one error message, which contains `what`, and
    /// prints no stack trace.
    private static void assertRefused(ChildProcess start, String what) {
        try (start) {
            int code = start.awaitExit(Await.DEFAULT_TIMEOUT);
            assertNotEquals(0, code, start::transcript);
            var messages = start.errorLines().stream()
                    .filter(line -> line.startsWith("millrace: "))
                    .toList();
            assertEquals(1, messages.size(), start::transcript);
            assertTrue(messages.getFirst().contains(what), start::transcript);
            assertFalse(start.transcript().contains("\tat "), start::transcript);
        }
    }
}
