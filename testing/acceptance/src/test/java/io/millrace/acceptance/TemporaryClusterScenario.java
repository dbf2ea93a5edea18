package io.millrace.acceptance;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.ObjectMapper;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// `millrace dev --temporary --json`, as the test of a program in another language runs it.
@Tag("full")
@Tag("cluster")
class TemporaryClusterScenario {

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void nothingIsLeftAfterAKill(boolean killsParent, @TempDir Path folder) throws IOException {
        var command = List.of(
                "sh",
                "-c",
                "\"$0\" dev --temporary --json & wait",
                Millrace.launcher().toString());
        try (var parent = ChildProcess.start("a test", folder, command, new Millrace().environment())) {
            parent.awaitLines("the addresses", lines -> !lines.isEmpty());
            var cluster = new ObjectMapper().readTree(parent.lines().getFirst());
            var bootstrap = cluster.at("/bootstrap").asText();
            Millrace.run(bootstrap, "produce", "greetings", "hello");
            assertEquals(1, TestTopics.readAll(bootstrap, "greetings").size());
            var data = Path.of(cluster.at("/data").asText());
            assertTrue(Files.isDirectory(data));
            var processes = cluster.findValues("pid").stream()
                    .map(pid -> ProcessHandle.of(pid.asLong()).orElseThrow())
                    .toList();
            assertEquals(2, processes.size(), "the command and its node");

            ProcessHandle.of(killsParent ? parent.pid() : cluster.at("/pid").asLong())
                    .orElseThrow()
                    .destroyForcibly();

            Await.until("the data is deleted", () -> Files.notExists(data));
            // a zombie counts as alive, but has no command
            for (var process : processes)
                Await.until("the process ends", () -> process.info().command().isEmpty());
        }
    }
}
