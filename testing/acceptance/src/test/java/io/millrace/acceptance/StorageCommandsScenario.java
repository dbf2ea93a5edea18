package io.millrace.acceptance;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.millrace.cli.CliRun;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.apache.kafka.clients.admin.Admin;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;

/// `millrace storage`, and the same in the REST API and the console, while objects of a folder are damaged.
@MillraceOnly("Kafka has no such commands")
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@Tag("full")
@Tag("object-store")
@Weight(2)
class StorageCommandsScenario {

    private static final int RECORDS = 3 * TieredTopic.SEGMENT_RECORDS;

    private Path folder;
    private BrokerProcess node;
    private Admin admin;

    @BeforeAll
    void start(@TempDir Path directory) {
        folder = directory;
        node = BrokerProcess.start(TieredTopic.nodeSettings("file://" + folder, Map.of()));
        admin = TestTopics.admin(node);
    }

    @AfterAll
    void stop() {
        admin.close();
        node.close();
    }

    private TieredTopic tieredTopic() {
        return new TieredTopic(admin, node.bootstrap(), 1, Map.of())
                .produce(RECORDS)
                .awaitTiered(200);
    }

    private JsonNode run(int exitCode, String... arguments) throws IOException {
        var lines = CliRun.at(node.bootstrap(), new byte[0], arguments)
                .exits(exitCode)
                .lines();
        return new ObjectMapper().readTree(lines.getFirst());
    }

    /// The large objects, in the order of their offsets. Their names do not tell it: uploads run concurrently.
    private List<Path> largeObjects(TieredTopic topic) throws IOException {
        var byOffset = new TreeMap<Long, Path>();
        try (var files = Files.list(folder.resolve(topic.keyPrefix() + "0"))) {
            for (var file :
                    files.filter(each -> each.toFile().length() > 300_000).toList())
                byOffset.put(ByteBuffer.wrap(Files.readAllBytes(file)).getLong(), file);
        }
        return List.copyOf(byOffset.values());
    }

    @Test
    void theStatusSaysWhatIsWhere() throws IOException {
        var topic = tieredTopic();
        var status = run(0, "storage", "status", topic.name(), "--json");
        assertEquals("file://" + folder, status.at("/location").asText());
        assertEquals("on", status.at("/topics/0/tiering").asText());
        assertEquals(
                RECORDS, status.at("/topics/0/partitions/0/remoteEndOffset").asInt());
        assertTrue(status.at("/topics/0/partitions/0/localStartOffset").asInt() >= 200, status::toString);
        long bytes = status.at("/topics/0/remoteBytes").asLong();
        assertEquals(10, bytes / RECORDS / 1_000, "kilobytes for each record");
        Millrace.run(node.bootstrap(), "storage", "flush");
        var overview = CliRun.at(node.bootstrap(), new byte[0], "status").out();
        assertTrue(overview.matches("(?s).*\nbackup +\\w+ ago, in file://.*"), overview);

        topic.set(Map.of("remote.log.copy.disable", "true"));
        var rest = HttpApi.of(node)
                .get("storage")
                .at("/topics")
                .valueStream()
                .filter(each -> each.at("/name").asText().equals(topic.name()))
                .findFirst()
                .orElseThrow();
        assertEquals(
                List.of("paused", "" + bytes),
                List.of(rest.at("/tiering").asText(), rest.at("/remote_bytes").asText()));
    }

    @Test
    void aVerificationFindsMissingCorruptAndOrphanedObjects() throws IOException {
        var topic = tieredTopic();
        assertEquals(
                "[]",
                run(0, "storage", "verify", topic.name(), "--deep", "--json")
                        .at("/findings")
                        .toString());
        var objects = largeObjects(topic);
        var bytes = Files.readAllBytes(objects.get(1));
        bytes[5_000] ^= 1;
        Files.write(objects.get(1), bytes);
        Files.move(objects.get(0), objects.get(0).resolveSibling("saved"));

        var quick = run(1, "storage", "verify", topic.name(), "--json");
        assertEquals(List.of("missing", "orphaned"), quick.findValuesAsText("kind"));
        assertEquals(
                folder.relativize(objects.get(0)).toString(),
                quick.at("/findings/0/key").asText());
        var deep = HttpApi.of(node)
                .expect(200, "POST", "storage/verify", "{\"topic\": \"%s\", \"deep\": true}".formatted(topic.name()));
        assertEquals(List.of("missing", "corrupt", "orphaned"), deep.findValuesAsText("kind"));
        assertTrue(deep.at("/next").isNull());

        try (var browser = Browser.open()) {
            browser.open(node.httpUri("/#/storage"));
            browser.awaitText("table", topic.name());
            browser.clickText("Verify the store");
            browser.awaitText("main [role=status]", "1 missing, 0 corrupt, 1 orphaned");
        }

        bytes[5_000] ^= 1;
        Files.write(objects.get(1), bytes);
        Files.move(objects.get(0).resolveSibling("saved"), objects.get(0));
        run(0, "storage", "verify", "--deep", "--json");
        assertEquals(TieredTopic.numbers(0, RECORDS), topic.read(0));
    }

    @Test
    @Tag("full")
    void theApiAndTheConsoleFlushAndRestore() {
        var api = HttpApi.of(node);
        Millrace.run(node.bootstrap(), "topic", "create", "notes");
        Millrace.run(node.bootstrap(), "produce", "notes", "a", "b");
        api.expect(200, "POST", "storage/flush", "{}");
        try (var browser = Browser.open()) {
            browser.open(node.httpUri("/#/storage"));
            browser.awaitText("table", "notes");
            browser.clickText("Flush");
            browser.awaitText("main [role=status]", "and took the backup");
            browser.clickText("Restore a topic");
            browser.awaitText("dialog", "New name");
            browser.type("[name=topic]", "notes");
            browser.type("[name=as]", "old-notes");
            browser.clickText("Restore");
            browser.awaitText("main [role=status]", "Restored old-notes");
        }

        assertEquals(2, TestTopics.readCommitted(node.bootstrap(), "old-notes").size());
        assertTrue(api.get("storage/backups").at("/backups/0/time_ms").asLong() > 0);
        var again = "{\"topic\": \"notes\", \"as\": \"more-notes\", \"job\": 1}";
        Await.until(
                "the restore",
                () -> api.expect(200, "POST", "storage/restore", again)
                        .at("/done")
                        .asBoolean());
        awaitRefusal(api, 409, "{\"topic\": \"notes\", \"job\": 3}");
        awaitRefusal(api, 404, "{\"topic\": \"nowhere\", \"job\": 2}");
    }

    /// A restore answers within a second, even if it has not read the backup by then.
    private static void awaitRefusal(HttpApi api, int status, String restore) {
        Await.until("the refusal of " + restore, () -> {
            var response = api.send("POST", "storage/restore", restore);
            if (response.status() == status) return true;
            assertEquals(200, response.status(), response::toString);
            assertEquals("false", response.at("/done"));
            return false;
        });
    }

    @Test
    void manyOrphansAreCountedInTheTextAndListedInJson() throws IOException {
        var topic = tieredTopic();
        var strays = new ArrayList<Path>();
        for (int i = 0; i < 13; i++)
            strays.add(Files.writeString(folder.resolve(topic.keyPrefix() + "0/stray-" + i), "x"));
        try {
            var text = CliRun.at(node.bootstrap(), new byte[0], "storage", "verify", topic.name())
                    .exits(0);
            assertEquals(
                    10,
                    text.lines().stream()
                            .filter(line -> line.contains("stray-"))
                            .count(),
                    text::out);
            assertTrue(text.out().contains("and 3 more orphaned objects"), text::out);
            assertEquals(
                    13,
                    run(0, "storage", "verify", topic.name(), "--json")
                            .at("/findings")
                            .size());
        } finally {
            for (var stray : strays) Files.delete(stray);
        }
    }

    @Test
    void whatDoesNotExistCannotBeVerified() {
        CliRun.at(node.bootstrap(), new byte[0], "storage", "verify", "nowhere").exits(4);
        HttpApi.of(node).expect(404, "POST", "storage/verify", "{\"topic\": \"nowhere\"}");
        HttpApi.of(node).expect(400, "POST", "storage/verify", "{\"after\": \"anything\"}");
    }
}
