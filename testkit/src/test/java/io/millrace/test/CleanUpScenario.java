package io.millrace.test;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Isolated;

@Tag("full")
@Isolated("counts the children of this process")
class CleanUpScenario {

    /// A test that never closes its cluster. Its node is paused, so the node cannot end by itself.
    public static void main(String[] arguments) throws IOException {
        MillraceCluster.builder().start().node(1).pause();
        System.out.println("started");
        System.in.readAllBytes();
    }

    @Test
    void aKilledTestLeavesNothingBehind(@TempDir Path folder) throws IOException {
        var temporary = Files.createDirectory(folder.resolve("with a blank"));
        var test = new ProcessBuilder(
                        System.getProperty("java.home") + "/bin/java",
                        "-Djava.io.tmpdir=" + temporary,
                        "-cp",
                        System.getProperty("java.class.path"),
                        CleanUpScenario.class.getName())
                .redirectError(folder.resolve("errors").toFile())
                .start();
        try (var output = test.inputReader()) {
            assertEquals("started", output.readLine(), Files.readString(folder.resolve("errors")));
            var children = test.descendants().toList();
            assertEquals(2, children.size(), "the node and the shell that cleans up");
            assertEquals(1, entries(temporary));
            test.toHandle().destroyForcibly();
            // a zombie counts as alive, but has no command
            Polling.until(
                    "the end of all processes",
                    () -> children.stream()
                            .allMatch(child -> child.info().command().isEmpty()));
            assertEquals(0, entries(temporary));
        } finally {
            test.destroyForcibly();
        }
    }

    private static int entries(Path directory) throws IOException {
        try (var files = Files.list(directory)) {
            return files.toList().size();
        }
    }

    @Test
    void aFailedStartSaysWhyAndLeavesNoProcess() {
        var builder = MillraceCluster.builder().nodes(3).setting("num.partitions", "many");
        var failure = assertThrows(MillraceException.class, builder::start);
        assertTrue(String.valueOf(failure.getMessage()).contains("num.partitions"), failure.getMessage());
        assertEquals(List.of(), ProcessHandle.current().children().toList());
    }

    @Test
    @Tag("nightly")
    void theStartupCacheIsCreatedAndAccepted() throws IOException {
        try (var cluster = MillraceCluster.builder().start()) {
            assertTrue(
                    Files.exists(Installation.get().startupCache()),
                    cluster.node(1).log());
        }
    }
}
