package io.millrace.acceptance;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.millrace.cli.CliRun;
import java.io.File;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// A node starts from a snapshot of its disk, and finds newer backups and records in its object store.
@MillraceOnly("Kafka has no backups")
@Tag("full")
@Tag("object-store")
class NewerBackupScenario {

    @TempDir
    Path bucket;

    @TempDir
    Path scratch;

    @Test
    void nothingChangesInTheStoreUntilTheOperatorHasAdoptedAndDiscarded() throws IOException {
        try (var node = BrokerProcess.start(TieredTopic.nodeSettings("file://" + bucket, Map.of()))) {
            write(node, "orders", "monday");
            node.kill9();
            TempDirectories.copy(node.dataDir(), scratch.resolve("snapshot"));
            node.restart();
            write(node, "orders", "tuesday");
            write(node, "refunds", "unwanted");
            Await.until(
                    "the manifest of the snapshot is deleted",
                    () -> objects().stream()
                                    .filter(name -> name.endsWith(".manifest"))
                                    .count()
                            == 2);
            node.kill9();
            var before = objects();

            TempDirectories.delete(node.dataDir());
            TempDirectories.copy(scratch.resolve("snapshot"), node.dataDir());
            node.restart();
            node.awaitLog("is newer than this cluster");
            assertTrue(run(node, 1, "storage", "status", "--json").contains("--restore-from file://" + bucket));

            run(node, 0, "topic", "delete", "orders", "--yes");
            assertTrue(HttpApi.of(node)
                            .expect(200, "POST", "storage/discard", "{\"dry_run\": true}")
                            .at("/objects")
                            .asInt()
                    > 2);
            assertEquals(before, objects());

            run(node, 0, "topic", "restore", "orders", "--as", "adopted");
            var refusal = CliRun.at(node.bootstrap(), new byte[0], "storage", "discard")
                    .exits(2);
            assertTrue(refusal.err().contains("--allow-loss"), refusal::err);
            HttpApi.of(node).expect(409, "POST", "storage/discard", "{}");
            assertTrue(objects().containsAll(before), "a refusal deletes nothing");
            run(node, 0, "storage", "discard", "--allow-loss");
            write(node, "adopted", "wednesday");
            run(node, 0, "storage", "status");
            Await.until(
                    "deletion goes on",
                    () -> objects().stream().noneMatch(name -> name.endsWith(".log") && before.contains(name)));
            assertEquals(
                    List.of("monday", "tuesday", "wednesday"),
                    TestTopics.readCommitted(node.bootstrap(), "adopted").stream()
                            .map(record -> new String(record.value(), StandardCharsets.UTF_8))
                            .toList());
        }
    }

    private static void write(BrokerProcess node, String topic, String value) {
        run(node, 0, "topic", "create", topic, "--partitions", "1", "--if-not-exists");
        run(node, 0, "produce", topic, value);
        run(node, 0, "storage", "flush");
    }

    private static String run(BrokerProcess node, int exitCode, String... arguments) {
        return String.join(
                "\n",
                CliRun.at(node.bootstrap(), new byte[0], arguments)
                        .exits(exitCode)
                        .lines());
    }

    private Set<String> objects() {
        return Stream.of("backups", "topics")
                .flatMap(folder -> filesIn(bucket.resolve(folder).toFile()))
                .collect(Collectors.toSet());
    }

    /// Unlike `Files.walk`, this does not fail if a file is deleted meanwhile.
    static Stream<String> filesIn(File file) {
        var children = file.listFiles();
        return children == null
                ? Stream.of(file.getPath())
                : Stream.of(children).flatMap(NewerBackupScenario::filesIn);
    }
}
