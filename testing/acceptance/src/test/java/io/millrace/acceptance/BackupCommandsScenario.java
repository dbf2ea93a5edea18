package io.millrace.acceptance;

import static io.millrace.acceptance.TestTopics.get;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.ObjectMapper;
import io.millrace.cli.CliRun;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Executors;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.admin.RecordsToDelete;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.acl.AccessControlEntry;
import org.apache.kafka.common.acl.AclBinding;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.acl.AclPermissionType;
import org.apache.kafka.common.resource.PatternType;
import org.apache.kafka.common.resource.ResourcePattern;
import org.apache.kafka.common.resource.ResourceType;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Flushes and restores with the default times, so that nothing reaches the store by itself.
@MillraceOnly("Kafka has no backups")
@Tag("full")
@Tag("object-store")
@Weight(3)
class BackupCommandsScenario {

    private static final String TOKEN = "ab".repeat(32);
    private static final TopicPartition ORDERS = new TopicPartition("orders", 0);

    private final List<BrokerProcess> nodes = new ArrayList<>();
    private final Map<String, String> settings = new HashMap<>(Map.of("object.store.backup.retention.ms", "600000"));
    private final Path folder;
    private final String url;

    BackupCommandsScenario(@TempDir Path folder) {
        this.folder = folder;
        this.url = "file://" + folder;
    }

    @AfterEach
    void stopAll() {
        nodes.forEach(BrokerProcess::close);
    }

    private BrokerProcess start(String... options) {
        nodes.add(BrokerProcess.launchSecured(settings, options));
        return nodes.getLast();
    }

    private BrokerProcess startCluster(int size) {
        var first =
                start("--object-store", url, "--token", TOKEN, "--new-cluster").awaitReady();
        for (int i = 1; i < size; i++) start("--object-store", url, "--token", TOKEN, "--join", first.clusterAddress());
        nodes.forEach(BrokerProcess::awaitReady);
        try (var admin = first.admin()) {
            Await.until(
                    "all voters",
                    () -> get(admin.describeMetadataQuorum().quorumInfo())
                                    .voters()
                                    .size()
                            == size);
        }
        cli(first, 0, "topic create orders --partitions 1");
        cli(first, 0, "produce orders a b");
        return first;
    }

    private static String cli(BrokerProcess node, int exitCode, String command) {
        var run =
                CliRun.at(node.bootstrap(), new byte[0], command.split(" ", -1)).exits(exitCode);
        return exitCode == 0 ? run.out() : run.out() + run.err();
    }

    /// @return the time of the backup, for `--at`
    private static String flush(BrokerProcess node) throws IOException {
        return "@"
                + new ObjectMapper()
                        .readTree(cli(node, 0, "storage flush --json"))
                        .at("/backupMs");
    }

    private static void stop(List<BrokerProcess> stopping) {
        stopping.forEach(node -> node.process().terminate());
        stopping.forEach(node -> node.process().awaitExit(Await.DEFAULT_TIMEOUT));
    }

    private String owner() throws IOException {
        return Files.readString(folder.resolve("cluster")).strip();
    }

    private String launch(String... arguments) {
        var command = new ArrayList<>(List.of(Millrace.launcher().toString()));
        command.addAll(List.of(arguments));
        try (var process = ChildProcess.start("millrace", folder, command, new Millrace().environment())) {
            return String.join("\n", process.awaitSuccess().lines());
        }
    }

    private static void assertHas(String expected, String text) {
        assertTrue(text.contains(expected), text);
    }

    @Test
    void aDeletionWhoseBackupHasFailedNeedsConsentAndWarns() throws Exception {
        var operator = new LinkOperator(startCluster(1).bootstrap());
        operator.run("topic create saved --partitions 1");
        operator.run("storage flush");
        assertFalse(operator.type("topic delete saved --yes").exits(0).err().contains("warning"));

        TempDirectories.delete(folder.resolve("topics"));
        LinkOperator.assertShows(
                operator.type("topic delete orders --yes").exits(2).err(), "cannot be undone now");
        var deletion = operator.type("topic delete orders --allow-loss").exits(0);
        assertEquals("deleted orders", deletion.out().strip());
        LinkOperator.assertShows(deletion.err(), "warning: a restore of orders may be incomplete: ");
    }

    @Test
    void aDeletedTopicComesBackAndNodesThatStopTogetherFlushIt() throws Exception {
        var node = startCluster(3);
        var early = flush(node);
        try (var admin = node.admin()) {
            get(admin.alterConsumerGroupOffsets("billing", Map.of(ORDERS, new OffsetAndMetadata(2)))
                    .all());
            get(admin.deleteRecords(Map.of(ORDERS, RecordsToDelete.beforeOffset(1)))
                    .all());
            cli(node, 0, "config set retention.ms=123456789 --topic orders");
            cli(node, 0, "produce orders c");
            cli(node, 0, "topic restore orders --as early --at " + early);
            flush(node);
            assertHas("--as", cli(node, 1, "topic restore orders"));
            get(admin.deleteTopics(List.of("orders")).all());
            flush(node);

            assertHas("orders-0: offsets 1 to 2", cli(node, 0, "topic restore orders"));

            var offsets = get(admin.listConsumerGroupOffsets("billing").partitionsToOffsetAndMetadata());
            assertEquals(2, TestTopics.getValue(offsets, ORDERS).offset());
        }
        cli(node, 0, "produce orders d");
        assertEquals(List.of("b", "c", "d"), node.values("orders"));
        assertEquals(List.of("a", "b"), node.values("early"));
        assertHas("123456789", cli(node, 0, "topic describe orders --json"));
        assertHas("no backup has the topic nowhere", cli(node, 4, "topic restore nowhere"));
        cli(node, 0, "storage verify --deep");

        stop(nodes);

        assertHas("orders-0: offsets 1 to 3", launch("start", "--restore-from", url, "--dry-run"));
    }

    @Test
    @Tag("nightly")
    void nodesThatStopInTurnFlushWhileTheyHaveAQuorum() throws Exception {
        // The first node would flush everything if it took another voter for absent.
        settings.put("cluster.session.timeout.ms", "60000");
        var node = startCluster(3);
        node.run("cluster", "wait");
        try (var admin = node.admin()) {
            get(admin.createTopics(List.of(new NewTopic("single", Map.of(0, List.of(1)))))
                    .all());
        }
        cli(node, 0, "produce single x");

        stop(List.of(node));
        var output = cli(nodes.get(1), 1, "storage flush");
        assertTrue(
                output.contains("uploaded 2 records"), output + node.process().transcript());
        assertHas("single-0: no leader", output);
        cli(nodes.get(1), 0, "produce orders c");
        stop(nodes.subList(1, 2));
        stop(nodes.subList(2, 3));

        var report = launch("start", "--restore-from", url, "--dry-run", "--json");
        assertHas("orders-0: offsets 0 to 2", report);
        assertHas("single-0: offsets 0 to 0", report);
    }

    @Test
    @Tag("nightly")
    void aRestoreToAnEarlierTimeLeavesTheLaterRecordsToBeAdopted() throws Exception {
        var old = startCluster(1);
        var early = flush(old);
        cli(old, 0, "produce orders c");
        stop(nodes);
        var oldOwner = owner();
        assertHas(oldOwner + " (owner)", launch("storage", "backups", "--object-store", url));

        BrokerProcess restored;
        try (var taken = new ServerSocket()) {
            restored = start("--restore-from", url, "--take-over", oldOwner, "--at", early);
            var plan = restored.dataDir().resolve("restore.planned");
            Await.until("the plan", () -> Files.exists(plan));
            taken.bind(new InetSocketAddress(
                    InetAddress.getLoopbackAddress(),
                    URI.create("//" + restored.bootstrap()).getPort()));
            assertEquals(1, restored.process().awaitExit(Await.DEFAULT_TIMEOUT));
        }
        assertEquals(oldOwner, owner());
        restored.killAndRestart();
        cli(restored.awaitReady(), 0, "produce orders x y");
        flush(restored);

        cli(restored, 0, "topic restore orders --unadopted --as other");

        assertEquals(List.of("a", "b", "x", "y"), restored.values("orders"));
        assertEquals(List.of("a", "b", "c"), restored.values("other"));
        assertHas(oldOwner, cli(restored, 0, "storage backups"));
        cli(restored, 4, "topic restore other --unadopted --as none");
    }

    @Test
    @Tag("nightly")
    void anInterruptedRestoreOfATopicHasNoLeadersAndIsContinued() throws Exception {
        var node = startCluster(1);
        try (var producer = node.producer(Map.of("transactional.id", "open"))) {
            producer.initTransactions();
            producer.beginTransaction();
            producer.send(new ProducerRecord<>("orders", "aborted")).get();
            assertHas("orders-0: a transaction is open", cli(node, 1, "storage flush"));
            producer.abortTransaction();
        }
        flush(node);
        var obstacle = blockNotes();

        assertHas("Repeat the restore", cli(node, 1, "topic restore orders --as copy --at -0s"));
        node.killAndRestart();
        try (var admin = node.awaitReady().admin()) {
            var topic = TestTopics.getValue(
                    get(admin.describeTopics(List.of("copy")).allTopicNames()), "copy");
            assertNull(topic.partitions().getFirst().leader());
        }
        Files.delete(obstacle);
        flush(node);
        assertHas("while the topic copy is restored", cli(node, 1, "storage status"));
        cli(node, 0, "topic restore orders --as copy");

        assertEquals(List.of("a", "b"), node.values("copy"));
        cli(node, 0, "storage status");
    }

    @Test
    @Tag("nightly")
    void theSourceOfAnUnfinishedRestoreIsNotDeleted() throws Exception {
        settings.clear();
        settings.putAll(Map.of("object.store.max.loss.ms", "2000", "object.store.delete.delay.ms", "500"));
        var node = startCluster(1);
        flush(node);
        var obstacle = blockNotes();
        assertHas("Repeat the restore", cli(node, 1, "topic restore orders --as copy --at -0s"));
        Files.delete(obstacle);
        cli(node, 0, "topic delete orders --yes");
        awaitManyBackups(node);
        assertHas("is being restored", cli(node, 1, "storage discard --yes"));

        cli(node, 0, "topic restore orders --as copy");

        assertEquals(List.of("a", "b"), node.values("copy"));
    }

    /// Lets the restore of a topic fail after it has copied the objects, until the returned link is deleted.
    /// Behind a dangling link, reads find nothing and writes fail.
    private Path blockNotes() throws IOException {
        var notes = Files.createDirectories(folder.resolve("notes").resolve(owner()));
        return Files.createSymbolicLink(notes.resolve("topics"), folder.resolve("nowhere"));
    }

    @Test
    @Tag("nightly")
    void aFlushKeepsTheTransactionsBeforeItWhileOthersAreCommitted() throws Exception {
        var node = startCluster(1);
        var committed = new AtomicInteger();
        var isFlushed = new AtomicBoolean();
        int before;
        String time;
        try (var producer = node.producer(Map.of("transactional.id", "busy"));
                var thread = Executors.newSingleThreadExecutor()) {
            producer.initTransactions();
            var work = thread.submit(() -> {
                for (; !isFlushed.get(); committed.incrementAndGet()) {
                    producer.beginTransaction();
                    for (var topic : List.of("left", "right")) {
                        var _ = producer.send(new ProducerRecord<>(topic, "" + committed));
                    }
                    producer.commitTransaction();
                }
            });
            try {
                Await.until("some commits", () -> committed.get() > 20);
                before = committed.get();
                time = flush(node);
            } finally {
                isFlushed.set(true);
            }
            work.get();
        }

        cli(node, 0, "topic restore left --as copy --at " + time);

        int restored = node.values("copy").size();
        assertTrue(restored >= before, "%d of %d transactions".formatted(restored, before));
    }

    @Test
    @Tag("nightly")
    void aClusterFromASnapshotAdoptsTopicsAndUploadsThatItNeverKnew(@TempDir Path snapshot) throws Exception {
        var node = startCluster(1);
        stop(nodes);
        copy(node.dataDir(), snapshot.resolve("data"));
        node.killAndRestart();
        cli(node.awaitReady(), 0, "topic create later --partitions 1");
        cli(node, 0, "produce later x");
        int lostId = register(node, "long");
        flush(node);
        copy(folder.resolve("backups"), snapshot.resolve("backups"));
        cli(node, 0, "produce later y");
        cli(node, 0, "produce nameless z");
        var prefix = prefixOf(node, "nameless");
        stop(nodes);
        copy(snapshot.resolve("backups"), folder.resolve("backups"));
        copy(snapshot.resolve("data"), node.dataDir());
        node.killAndRestart();

        assertHas("is newer than this cluster", cli(node.awaitReady(), 1, "storage flush"));
        assertHas("lacks 1 of the schemas", cli(node, 0, "topic restore later --as adopted --json"));
        assertTrue(register(node, "string") > lostId);
        cli(node, 0, "topic restore " + prefix + " --unadopted --as found");
        cli(node, 0, "storage discard --yes");
        flush(node);

        assertEquals(List.of("x", "y"), node.values("adopted"));
        assertEquals(List.of("z"), node.values("found"));
    }

    @Test
    @Tag("nightly")
    void unadoptedRecordsComeWithTheStartAndTheDelayedRecordsOfTheirHistory() throws Exception {
        var old = startCluster(1);
        var early = flush(old);
        cli(old, 0, "topic delete-records orders --before 1 --yes");
        cli(old, 0, "produce orders c");
        flush(old);
        cli(old, 0, "config set delivery.delay=on --topic orders");
        cli(old, 0, "produce orders late --header deliver-after=1h");
        stop(nodes);
        var node = start("--restore-from", url, "--take-over", owner(), "--at", early)
                .awaitReady();
        flush(node);

        cli(node, 0, "topic restore orders --unadopted --as other");

        assertEquals(List.of("b", "c"), node.values("other"));
        assertHas("late", cli(node, 0, "topic delayed list other"));
    }

    @Test
    @Tag("nightly")
    void theFolderOfATopicNeedsTheRightsOfItsName() throws Exception {
        settings.put("super.users", "User:admin");
        settings.put("allow.everyone.if.no.acl.found", "true");
        var node = startCluster(1);
        flush(node);
        var restore = "topic restore " + prefixOf(node, "orders");
        cli(node, 0, restore + " --as allowed");
        cli(node, 0, "topic delete orders --yes");
        try (var admin = node.admin()) {
            get(admin.createAcls(List.of(new AclBinding(
                            new ResourcePattern(ResourceType.TOPIC, "orders", PatternType.LITERAL),
                            new AccessControlEntry("User:*", "*", AclOperation.READ, AclPermissionType.DENY))))
                    .all());
        }
        flush(node);

        for (var options : List.of(" --as mine", " --as mine --unadopted"))
            assertHas(
                    "needs permission to read",
                    CliRun.at(node.bootstrap(), new byte[0], (restore + options).split(" ", -1))
                            .err());
    }

    @Test
    @Tag("nightly")
    void aRestoredTopicHasTheUploadsUntilItsTimeAndKeepsWhatABusyGroupNeeds() throws Exception {
        settings.putAll(Map.of("object.store.max.loss.ms", "2000", "object.store.backup.retention.ms", "86400000"));
        var node = startCluster(1);
        cli(node, 0, "config set retention.consumers=* --topic orders");
        cli(node, 0, "produce other x");
        try (var admin = node.admin()) {
            get(admin.alterConsumerGroupOffsets("slow", Map.of(ORDERS, new OffsetAndMetadata(0)))
                    .all());
            get(admin.alterConsumerGroupOffsets("fast", Map.of(ORDERS, new OffsetAndMetadata(2)))
                    .all());
        }
        flush(node);
        cli(node, 0, "produce orders c");
        awaitManyBackups(node);
        long timeMs = System.currentTimeMillis();
        cli(node, 0, "produce orders late");
        awaitManyBackups(node);
        cli(node, 0, "topic delete orders --yes");
        try (var slow = RunningClient.consumer(node.bootstrap(), "slow", "other")) {
            slow.awaitCount(1);
            cli(node, 0, "topic restore orders --at @" + timeMs);
            try (var admin = node.admin()) {
                var offsets = get(admin.listConsumerGroupOffsets("slow").partitionsToOffsetAndMetadata());
                assertEquals(0, TestTopics.getValue(offsets, ORDERS).offset());
            }
        }
        awaitManyBackups(node);
        assertEquals(List.of("a", "b", "c"), node.values("orders"));
        assertHas("as it is now", cli(node, 0, "topic restore orders --as copy --json"));
    }

    private static void awaitManyBackups(BrokerProcess node) {
        var seen = new HashSet<String>();
        Await.until("many later backups", () -> {
            seen.add(cli(node, 0, "storage backups --json"));
            return seen.size() > 25;
        });
    }

    @Test
    @Tag("nightly")
    void aFlushFailsIfItsBackupNamesMissingObjects() throws Exception {
        var node = startCluster(1);
        flush(node);
        TempDirectories.delete(folder.resolve("topics"));

        assertHas("objects of orders-0 are missing", cli(node, 1, "storage flush"));
    }

    private static String prefixOf(BrokerProcess node, String topic) {
        try (var admin = node.admin()) {
            var id = TestTopics.getValue(
                            get(admin.describeTopics(List.of(topic)).allTopicNames()), topic)
                    .topicId();
            return "topics/%016x%016x".formatted(id.getMostSignificantBits(), id.getLeastSignificantBits());
        }
    }

    private static int register(BrokerProcess node, String type) throws IOException {
        return SchemaRequests.id(
                SchemaRequests.register(node.httpUri("/subjects/" + type + "/versions"), '"' + type + '"'));
    }

    private static void copy(Path source, Path target) throws IOException {
        if (Files.exists(target)) TempDirectories.delete(target);
        try (var files = Files.walk(source)) {
            for (var file : files.toList()) Files.copy(file, target.resolve(source.relativize(file)));
        }
    }
}
