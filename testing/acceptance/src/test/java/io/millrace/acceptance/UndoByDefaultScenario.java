package io.millrace.acceptance;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.millrace.cli.CliRun;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.common.Uuid;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.io.TempDir;

/// Deletions on a node that has an object store, and otherwise the default settings.
@MillraceOnly("Kafka cannot undo a deletion")
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
@Tag("full")
@Tag("object-store")
@Weight(2)
class UndoByDefaultScenario {

    /// After all other tests, because the store stays down.
    private static final int LAST = Integer.MAX_VALUE;

    private static final List<String> VALUES = List.of("one", "two");

    private Path folder;
    private Path bucket;
    private BrokerProcess node;
    private Admin admin;
    private HttpApi api;

    @BeforeAll
    void start(@TempDir Path directory) throws IOException {
        folder = directory;
        bucket = Files.createDirectory(directory.resolve("bucket"));
        node = BrokerProcess.start(Map.of("object.store.url", "file://" + bucket));
        admin = TestTopics.admin(node);
        api = HttpApi.of(node);
    }

    @AfterAll
    void stop() {
        admin.close();
        node.close();
    }

    @Test
    void aTopicThatAKafkaClientHasDeletedComesBackWhole() {
        fill("orders");
        TestTopics.get(admin.deleteTopics(List.of("orders")).all());
        run(0, "topic", "restore", "orders");
        assertEquals(VALUES, node.values("orders"));
    }

    @Test
    void recordsThatWereDeletedAsConsumedStayAfterTheirRestore() {
        fill("ledger");
        var commit = "{\"topic\": \"ledger\", \"partitions\": [{\"partition\": 0, \"offset\": 1}]}";
        api.expect(200, "POST", "consumer-groups/billing/offsets", commit);
        run(0, "storage", "flush");
        run(0, "config", "set", "retention.consumers=billing", "--topic", "ledger", "--allow-loss");
        Await.until(
                "the deletion",
                () -> api.get("topics/ledger")
                                .at("/partitions/0/earliest_offset")
                                .asInt()
                        == 1);

        var restore = run(0, "topic", "restore", "ledger", "--deleted-since", "-20m");

        assertTrue(
                (restore.out() + restore.err()).contains("retention.consumers=billing is switched off"),
                restore::toString);
        assertEquals(
                "", api.get("topics/ledger").at("/config/retention.consumers").asText());
        assertEquals(VALUES, node.values("ledger"));
    }

    @Test
    void aSizeLimitBelowThePresentSizeNeedsConsentBeforeTheFirstUpload() {
        fill("sized");
        var refusal = run(2, "config", "set", "retention.bytes=10B", "--topic", "sized");
        assertTrue(refusal.err().contains("with the next writes, up to 2 present records"), refusal::err);
    }

    @Test
    void aDeletionSaysHowLongTheRecordsStayAndCanEraseThemAfterwards() {
        var objects = objectsOf(fill("salaries"));
        var deletion = run(0, "topic", "delete", "salaries", "--yes");
        assertTrue(deletion.err().contains("keeps the records of salaries until 20"), deletion::err);
        assertTrue(hasFiles(objects));
        node.awaitLog("\"action\":\"DeleteTopics\",\"on\":[\"topic salaries\"]");

        run(2, "topic", "delete", "salaries", "--erase-only");
        run(0, "topic", "delete", "salaries", "--erase-only", "--yes");

        assertFalse(hasFiles(objects));
        var restore = CliRun.at(node.bootstrap(), new byte[0], "topic", "restore", "salaries");
        assertTrue(restore.exitCode() != 0 && restore.err().contains("erased"), restore::toString);
    }

    @Test
    void theAdvisedErasureLeavesANewTopicOfTheNameAlone() {
        var first = objectsOf(fill("visits"));
        var advice = run(0, "topic", "delete", "visits", "--yes").err();
        var command = advice.substring(advice.lastIndexOf("topic delete")).strip() + " --yes";
        var second = objectsOf(fill("visits"));
        assertEquals("erased visits", run(0, command.split(" ")).out().strip());
        assertFalse(hasFiles(first));
        assertEquals(VALUES, node.values("visits"));

        api.expect(200, "DELETE", "topics/visits", "");
        fill("visits");
        api.expect(409, "DELETE", "topics/visits?erase_only=true&allow_loss=false", "");
        assertTrue(hasFiles(second));
        var erasure = api.expect(200, "DELETE", "topics/visits?erase_only=true", "");
        assertEquals("[] [\"visits\"]", erasure.get("deleted") + " " + erasure.get("erased"));
        assertFalse(hasFiles(second));
        assertEquals(VALUES, node.values("visits"));
    }

    @Test
    void whatCannotBeErasedIsRefused() {
        fill("source");
        run(0, "topic", "view", "create", "part", "--from", "source", "--where", "EXISTS urgent");
        var refusal = run(1, "topic", "delete", "part", "--erase", "--yes");
        assertTrue(refusal.err().contains("its records are in source"), refusal::err);
        api.get("topics/part");
        run(1, "topic", "delete", "source", "--erase-only", "--yes");
        run(0, "topic", "delete", "source", "--erase-only", "--if-exists", "--yes");
        assertEquals(VALUES, node.values("source"));
    }

    @Test
    void theRestApiDeletesOnlyTheTopicThatWasShownAndErasesAllOfItsName() {
        var first = fill("clicks");
        long startMs = System.currentTimeMillis();
        var kept =
                api.expect(200, "DELETE", "topics/clicks?topic_id=" + first, "").at("/kept_in_store/0/until_ms");
        assertTrue(kept.asLong() > startMs + Duration.ofDays(1).toMillis(), kept::toString);

        var second = fill("clicks");
        api.expect(409, "DELETE", "topics/clicks?topic_id=" + first, "");
        assertEquals(VALUES, node.values("clicks"));

        var erased = api.expect(200, "DELETE", "topics/clicks?erase=true", "");
        assertEquals("clicks", erased.at("/erased/0").asText());
        assertFalse(hasFiles(objectsOf(first)) || hasFiles(objectsOf(second)));
    }

    @Test
    void theConsoleSaysHowLongTheMessagesStayOrErasesThem() {
        try (var browser = Browser.open()) {
            var kept = objectsOf(fill("kept"));
            openDeletion(browser, "kept");
            browser.click("dialog [type=submit]");
            browser.awaitText("#notes", "The object store keeps its messages until 20");
            assertTrue(hasFiles(kept));

            var erased = objectsOf(fill("erased"));
            openDeletion(browser, "erased");
            browser.click("dialog [name=erase]");
            browser.awaitText(".preview", "will be erased");
            browser.click("dialog [type=submit]");
            browser.awaitText("#notes", "Deleted erased");
            assertFalse(hasFiles(erased));
        }
    }

    private void openDeletion(Browser browser, String topic) {
        browser.open(URI.create("about:blank"));
        browser.open(node.httpUri("/#/topics/" + topic + "/settings"));
        browser.awaitText(".summary", "2 messages");
        browser.clickText("Delete the topic");
        browser.awaitText(".preview", "will be deleted");
        browser.type("dialog [name=name]", topic);
    }

    /// The store works, so only the node that runs the deletion can find out.
    @Test
    void recordsThatCannotBeUploadedAreDeletedOnlyWithConsent() {
        fill("paused");
        run(0, "config", "set", "--topic", "paused", "remote.log.copy.disable=true");
        var refusal = run(2, "topic", "delete", "paused", "--yes");
        assertTrue(refusal.err().contains("--allow-loss"), refusal::err);
        run(0, "produce", "paused", "three");
        assertEquals(List.of("one", "two", "three"), node.values("paused"));

        var problem = api.expect(409, "DELETE", "topics/paused", "");
        assertEquals("undo", problem.at("/costs/0/kind").asText());
        var deletion = api.expect(
                200,
                "DELETE",
                "topics/paused?allow_loss=" + problem.required("consent").asText(),
                "");
        assertEquals(0, deletion.required("kept_in_store").size());
        assertTrue(deletion.at("/warnings/0").asText().contains("may be incomplete"), deletion::toString);
    }

    @Test
    void aTerminalAsksAgainIfOnlyTheNodeFindsThatThereIsNoUndo() {
        fill("stalled");
        run(0, "config", "set", "--topic", "stalled", "remote.log.copy.disable=true");
        var answers = new ByteArrayInputStream("y\ny\n".getBytes(StandardCharsets.UTF_8));
        var deletion = CliRun.onTerminal(node.bootstrap(), answers, "topic", "delete", "stalled")
                .exits(0);
        assertTrue(deletion.err().contains("Accept this loss?"), deletion::err);
    }

    @Test
    void theConsoleAsksAgainIfOnlyTheNodeFindsThatThereIsNoUndo() {
        fill("halted");
        run(0, "config", "set", "--topic", "halted", "remote.log.copy.disable=true");
        try (var browser = Browser.open()) {
            openDeletion(browser, "halted");
            browser.click("dialog [type=submit]");
            browser.clickText("Delete anyway");
            browser.awaitText("#notes", "Deleted halted. Warning: a restore of halted may be incomplete");
        }
    }

    @Test
    void aPurgeThatCannotBeUndoneLeavesTheDelayedRecords() {
        run(0, "queue", "create", "jobs");
        run(0, "config", "set", "--topic", "jobs", "remote.log.copy.disable=true");
        run(0, "produce", "jobs", "now");
        run(0, "produce", "jobs", "later", "--delay", "1h");

        var refusal = run(2, "queue", "purge", "jobs", "--yes");
        assertTrue(refusal.err().contains("the delayed records of jobs were not deleted"), refusal::err);
        run(2, "topic", "delayed", "purge", "jobs", "--yes");
        var consent = api.expect(409, "DELETE", "topics/jobs/delayed", "").required("consent");
        var purge = api.expect(200, "DELETE", "topics/jobs/delayed?allow_loss=" + consent.asText(), "");
        assertEquals(1, purge.required("deleted_messages").asInt());
    }

    @Test
    @Order(LAST - 1)
    void aPurgeWhoseUploadFailsIsRefused() throws IOException {
        var objects = objectsOf(fill("blocked"));
        Files.createDirectories(bucket.resolve("topics"));
        Files.writeString(objects, "a file is in the way of the uploads");
        var refusal = run(2, "topic", "delete-records", "blocked", "--before", "latest", "--yes", "--timeout", "8s");
        assertTrue(refusal.err().contains("has not got its records"), refusal::err);
        assertEquals(VALUES, node.values("blocked"));
    }

    @Test
    @Order(LAST)
    void whileTheStoreIsDownOnlyKafkasClientsDeleteWithoutConsent() throws IOException {
        fill("bills");
        fill("mails");
        run(0, "topic", "create", "empty");
        Files.move(bucket, folder.resolve("unmounted"));

        var refusal = run(2, "topic", "delete", "bills", "--yes");
        assertTrue(refusal.err().contains("cannot be undone") && refusal.err().contains("--allow-loss"), refusal::err);
        run(2, "topic", "delete-records", "bills", "--before", "latest", "--yes");
        run(1, "topic", "delete", "bills", "--erase", "--allow-loss");
        assertEquals(
                "undo",
                api.expect(409, "DELETE", "topics/bills", "")
                        .at("/costs/0/kind")
                        .asText());
        api.expect(409, "DELETE", "topics/bills/messages", "");
        assertEquals(VALUES, node.values("bills"));

        run(0, "topic", "delete", "empty");
        var deletion = run(0, "topic", "delete", "bills", "--allow-loss");
        assertTrue(
                deletion.err().contains("may be incomplete") && !deletion.err().contains("keeps"), deletion::err);
        TestTopics.get(admin.deleteTopics(List.of("mails")).all());
    }

    private Uuid fill(String topic) {
        run(0, "topic", "create", topic);
        for (var value : VALUES) run(0, "produce", topic, value);
        return Uuid.fromString(api.get("topics/" + topic).required("topic_id").asText());
    }

    private Path objectsOf(Uuid topic) {
        var hex = new UUID(topic.getMostSignificantBits(), topic.getLeastSignificantBits()).toString();
        return bucket.resolve("topics").resolve(hex.replace("-", ""));
    }

    private static boolean hasFiles(Path directory) {
        var children = directory.toFile().listFiles();
        return children != null && Stream.of(children).anyMatch(child -> child.isFile() || hasFiles(child.toPath()));
    }

    private CliRun run(int exitCode, String... arguments) {
        return CliRun.at(node.bootstrap(), new byte[0], arguments).exits(exitCode);
    }
}
