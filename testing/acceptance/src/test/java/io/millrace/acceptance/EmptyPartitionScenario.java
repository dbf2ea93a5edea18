package io.millrace.acceptance;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.millrace.cli.CliRun;
import io.millrace.cli.command.ExitCode;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.admin.NewTopic;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// `log dump` and `log verify` tell an empty partition, which has no files, from a partition that is missing.
@Tag("full")
@Tag("disks")
@MillraceOnly("the commands read the metadata of Millrace")
@Weight(2)
class EmptyPartitionScenario {

    @TempDir
    private static Path stopped;

    private final Path voter;
    private final Path observer;

    EmptyPartitionScenario(@TempDir Path copies) {
        TempDirectories.copy(stopped, copies.resolve("nodes"));
        voter = copies.resolve("nodes/1");
        observer = copies.resolve("nodes/2");
    }

    @BeforeAll
    static void createDataDirectories() {
        try (var cluster = Cluster.startWithoutFailover(2);
                var admin = cluster.node(1).admin()) {
            cluster.run("cluster", "balance", "--off");
            var empty = new NewTopic("empty", Map.of(0, List.of(1), 1, List.of(2)));
            var written = new NewTopic("written", Map.of(0, List.of(1)));
            TestTopics.get(admin.createTopics(List.of(empty, written)).all());
            cluster.run("produce", "written", "a");
            assertEquals(Map.of(0, 0L, 1, 0L), TestTopics.endOffsets(cluster.bootstrap(), "empty"));
            for (int node : List.of(2, 1)) {
                cluster.stop(node);
                TempDirectories.copy(cluster.dataDir(node), stopped.resolve("" + node));
            }
        }
    }

    @Test
    void aReplicaWithoutFilesIsEmpty() {
        for (var empty : List.of(voter.resolve("empty-0"), observer.resolve("empty-1"))) {
            assertTrue(Files.notExists(empty));
            var dump = log("dump", empty).exits(ExitCode.OK);
            assertEquals("", dump.out());
            assertTrue(dump.err().contains("has no log files yet"), dump.err());
            assertTrue(log("verify", empty).exits(ExitCode.OK).out().contains("\"bytes\":0,\"first\":0,\"end\":0"));
        }
        log("verify", observer).exits(ExitCode.OK);
    }

    @Test
    void theLauncherFindsAReplicaWithAnEmptyDirectory() throws IOException {
        Files.createDirectory(voter.resolve("empty-0"));
        try (var verify = Millrace.spawn(voter, "log", "verify", "empty-0")) {
            verify.awaitSuccess();
        }
    }

    @Test
    void mistypedNamesAndReplicasOfOtherNodesAreNotFound() {
        for (var name : List.of("emtpy-0", "empty-1", "empty-2", "empty-00", "empty", "elsewhere/empty-0"))
            assertNotFound(voter.resolve(name), "no such");
    }

    @Test
    void aPartitionThatHasLostItsFilesIsNotEmpty() {
        TempDirectories.delete(voter.resolve("written-0"));
        assertNotFound(voter.resolve("written-0"), "may be lost");
        assertNotFound(voter, "may be lost");
    }

    @Test
    void aDamagedCheckpointDoesNotShowThatAPartitionIsEmpty() throws IOException {
        for (var damaged : List.of("0\n2\nempty 1 0\n", "0\n1\nempty 1 x\n", "")) {
            Files.writeString(observer.resolve("durable-offset-checkpoint"), damaged);
            assertNotFound(observer.resolve("empty-1"), "damaged");
            assertNotFound(observer, "damaged");
        }
    }

    @Test
    void damagedMetadataDoesNotShowThatAPartitionIsEmpty() throws IOException {
        Files.writeString(observer.resolve("metadata.copy"), "damaged");
        assertNotFound(observer.resolve("empty-1"), "cannot tell");
        Files.delete(observer.resolve("metadata.copy"));
        assertNotFound(observer, "no partitions");
        Files.writeString(voter.resolve("cluster.recovery"), "damaged");
        assertNotFound(voter.resolve("empty-0"), "cannot tell");
    }

    private static void assertNotFound(Path path, String reason) {
        for (var command : List.of("dump", "verify")) {
            var error = log(command, path).exits(ExitCode.NOT_FOUND).err();
            assertTrue(error.contains(reason), error);
        }
    }

    private static CliRun log(String command, Path path) {
        return CliRun.of("log", command, path.toString(), "--json");
    }
}
