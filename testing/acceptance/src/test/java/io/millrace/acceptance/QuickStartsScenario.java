package io.millrace.acceptance;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.apache.kafka.common.TopicPartition;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// Runs the program of each quick start in `docs/start`, and compares it with its page.
@Tag("full")
@Tag("commands")
class QuickStartsScenario {

    private static final Path CHECKOUT = Path.of("../..").toAbsolutePath().normalize();

    @AutoClose
    private static final BrokerProcess BROKER =
            BrokerProcess.start(Map.of("auto.create.topics.enable", "true", "num.partitions", "1"));

    @TempDir
    private Path directory;

    @ParameterizedTest
    @CsvSource({
        "java, Hello.java, start/java.md",
        "python, hello.py, start/python.md",
        "go, hello.go, start/go.md",
        "node, hello.mjs, start/node.md"
    })
    void theProgramPrintsWhatItsPageShowsAndCommits(String language, String file, String name) throws Exception {
        var page = ManualPage.read(name).text();
        var source = CHECKOUT.resolve("examples").resolve(file);
        assertTrue(page.contains(Files.readString(source)), "the page must have the text of " + source);

        var environment = Map.of("MILLRACE_BOOTSTRAP", BROKER.bootstrap());
        try (var program = ChildProcess.start(file, directory, command(language, source), environment)) {
            assertEquals(
                    page.lines().filter(line -> line.matches("\\d Hello.*")).toList(),
                    program.awaitSuccess().lines());
        }
        try (var admin = BROKER.admin()) {
            var offsets = admin.listConsumerGroupOffsets(language + "-app")
                    .partitionsToOffsetAndMetadata()
                    .get();
            assertEquals(
                    3,
                    TestTopics.getValue(offsets, new TopicPartition("hello-" + language, 0))
                            .offset());
        }
    }

    private List<String> command(String language, Path source) throws IOException {
        var copy = Files.copy(source, directory.resolve(source.getFileName()));
        return switch (language) {
            case "java" ->
                JavaHome.quickJava(
                        "-cp",
                        Millrace.launcher().resolve("../../lib/*").normalize().toString(),
                        copy.toString());
            case "python" -> List.of(ClientPrograms.pythonWith("confluent_kafka"), copy.toString());
            case "go" -> {
                // Debian's package of the client has no version in its path.
                Files.writeString(copy, Files.readString(copy).replace("/v2/", "/"));
                yield List.of(ClientPrograms.buildGo(copy));
            }
            case "node" -> {
                Files.createSymbolicLink(
                        directory.resolve("node_modules"),
                        ClientPrograms.installNodePackages("node").resolve("node_modules"));
                yield List.of(Programs.find("node", "nodejs"), copy.toString());
            }
            default -> throw new IllegalArgumentException(language);
        };
    }
}
