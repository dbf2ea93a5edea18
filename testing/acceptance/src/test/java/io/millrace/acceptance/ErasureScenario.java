package io.millrace.acceptance;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.millrace.cli.CliRun;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import org.apache.kafka.clients.producer.Producer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.io.TempDir;

/// Marked values pass through every feature that copies records, and are erased in each way. Then no file of a
/// leader, a follower, a mirror or the object store has them.
@MillraceOnly("Kafka keeps deleted records that share a segment with others")
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
@Slow
@Tag("full")
@Tag("disks")
@Weight(3)
class ErasureScenario {

    private static final Pattern MARK = Pattern.compile("anna@[a-z]+");
    private static final String LOCAL = " --config remote.storage.enable=false";
    private static final String COMPACT = " --config cleanup.policy=compact --config max.compaction.lag.ms=1000";

    /// The waits of docs/operate/erasing.md, apart from that of the write-ahead log, which has no setting.
    private static final Map<String, String> SHORT_WAITS = Map.of(
            "log.retention.check.interval.ms", "500",
            "log.cleaner.backoff.ms", "500",
            "log.segment.delete.delay.ms", "100",
            "delivery.log.retention.ms", "3000");

    private Path bucket;
    private BrokerProcess leader;
    private BrokerProcess follower;
    private BrokerProcess mirror;

    @BeforeAll
    void start(@TempDir Path directory) throws IOException {
        bucket = directory;
        var settings = new HashMap<>(SHORT_WAITS);
        settings.put("object.store.url", "file://" + bucket);
        settings.put("object.store.backup.retention.ms", "2000");
        settings.put("object.store.delete.delay.ms", "2000");
        settings.put("object.store.max.loss.ms", "2000");
        leader = BrokerProcess.start(settings);
        follower = leader.join();
        mirror = BrokerProcess.start(SHORT_WAITS);
        writeAndErase();
    }

    @AfterAll
    void stop() {
        mirror.close();
        follower.close();
        leader.close();
    }

    private void writeAndErase() throws IOException {
        var marks = write();
        assertEquals(marks, search().keySet());
        erase();
        follower.kill9();
        setAsideCopyOf("dropped");
        follower.restart();
        run(leader, "topic delete dropped --yes");
        run(mirror, "topic delete dropped --allow-loss");
    }

    /// Last, so that the other tests run while the write-ahead logs wait.
    @Test
    @Order(Integer.MAX_VALUE)
    void noFileHasAnErasedRecord() throws IOException {
        var left = new TreeMap<String, Set<Path>>();
        try {
            Await.until("all marks are erased", Duration.ofMinutes(2), () -> {
                left.clear();
                left.putAll(search());
                return left.isEmpty();
            });
        } catch (AssertionError e) {
            throw new AssertionError("still readable: " + left, e);
        }
        for (var topic : List.of("table", "tiered-table", "trimmed", "tiered-trimmed"))
            assertEquals(List.of("bela"), valuesWithoutTombstones(topic), topic);
        assertEquals(List.of("bela"), mirror.values("trimmed"));
        assertTrue(run(leader, "topic delayed list later").out().contains("next-week"));
    }

    private List<String> valuesWithoutTombstones(String topic) {
        return TestTopics.readAll(leader, topic).stream()
                .filter(record -> record.value() != null)
                .map(record -> new String(record.value(), ISO_8859_1))
                .toList();
    }

    /// Returns the marks.
    private Set<String> write() throws IOException {
        for (var topic : List.of(
                "table" + COMPACT + LOCAL,
                "tiered-table" + COMPACT,
                "trimmed" + LOCAL,
                "tiered-trimmed",
                "expired" + LOCAL,
                "cached --config segment.ms=1000 --config local.retention.ms=1",
                "dropped",
                "secrets",
                "later --config delivery.delay=on"))
            run(leader, "topic create " + topic + " --partitions 1 --replication-factor 2");
        run(leader, "topic view create dropped.eu --from dropped --where region='eu'");
        run(leader, "queue create jobs --partitions 1 --retries 1 --backoff 100ms");
        run(mirror, "link create east --from " + leader.bootstrap() + " --topics table trimmed dropped");

        try (var producer = leader.producer(Map.of("linger.ms", 60_000))) {
            for (var topic :
                    List.of("table", "tiered-table", "trimmed", "tiered-trimmed", "expired", "cached", "secrets"))
                send(producer, topic, "7", "anna@" + topic.replace("-", ""));
            // in the same batches
            for (var topic : List.of("table", "tiered-table", "trimmed", "tiered-trimmed"))
                send(producer, topic, "8", "bela");
        }
        run(leader, "produce dropped anna@dropped --header region=eu");
        assertEquals(List.of("anna@dropped"), leader.values("dropped.eu"));
        run(leader, "produce later bela --key next-week --delay 7d");
        run(leader, "produce later anna@cancelled --key anna@key --delay 7d");
        run(leader, "produce jobs anna@waiting --delay 7d");
        run(leader, "produce jobs anna@dead");
        Await.until("a dead letter", () -> {
            CliRun.at(leader.bootstrap(), new byte[0], "consume jobs --share-group jobs --exec false".split(" "));
            return leader.values("dlq.jobs").equals(List.of("anna@dead"));
        });
        run(leader, "storage flush");
        assertEquals(List.of("anna@cached"), leader.values("cached"));
        Await.until(
                "the mirrors",
                () -> run(mirror, "topic list").out().contains("dropped")
                        && mirror.values("trimmed").size() == 2
                        && mirror.values("table").size() == 2
                        && mirror.values("dropped").size() == 1);
        run(leader, "produce later anna@delivered --delay 1s");
        Await.until("the delivery", () -> leader.values("later").equals(List.of("anna@delivered")));

        var marks = new TreeSet<String>();
        var names =
                "table tieredtable trimmed tieredtrimmed expired cached secrets dropped cancelled key waiting dead delivered";
        for (var name : names.split(" ", -1)) marks.add("anna@" + name);
        return marks;
    }

    private void erase() {
        try (var producer = leader.producer(Map.of())) {
            for (var topic : List.of("table", "tiered-table")) send(producer, topic, "7", null);
        }
        for (var topic : List.of("trimmed", "tiered-trimmed"))
            run(leader, "topic delete-records " + topic + " --partition 0 --before 1 --allow-loss");
        for (var topic : List.of("later", "dlq.jobs"))
            run(leader, "topic delete-records " + topic + " --before latest --allow-loss");
        for (var topic : List.of("expired", "cached"))
            run(leader, "config set retention.ms=1000 --topic " + topic + " --allow-loss");
        run(leader, "topic cancel-delayed later --key anna@key");
        run(leader, "queue purge jobs --allow-loss");
        run(leader, "topic delete secrets --erase --allow-loss");
    }

    /// As a node does that has records which its leader lacks.
    private void setAsideCopyOf(String topic) throws IOException {
        var partition = follower.dataDir().resolve(topic + "-0");
        TempDirectories.copy(partition, follower.dataDir().resolve(topic + "-0.1-stray"));
        Files.writeString(partition.resolve("00000000000000000000-1.truncated"), "anna@truncated");
        Files.writeString(partition.resolve("00000000000000000000.quarantined"), "anna@quarantined");
    }

    @Test
    void theHistoryUndoesADeletionWhoseRecordsAreErased(@TempDir Path store) {
        var settings = new HashMap<>(SHORT_WAITS);
        settings.put("object.store.url", "file://" + store);
        settings.put("object.store.max.loss.ms", "1000");
        try (var node = BrokerProcess.start(settings)) {
            run(node, "topic create bills --partitions 1");
            run(node, "produce bills one two three");
            run(node, "storage flush");
            run(node, "topic delete-records bills --partition 0 --before 2 --allow-loss");
            node.awaitLog("erased the deleted records in the first segment");
            node.awaitLog("erased the deleted records in the first object");
            assertEquals(List.of("three"), node.values("bills"));
            run(node, "topic restore bills --deleted-since -20m");
            assertEquals(List.of("one", "two", "three"), node.values("bills"));
        }
    }

    @Test
    void anErasureWithoutAStoreHasNoCostThere() {
        run(mirror, "topic create plain");
        var plan = run(mirror, "topic delete plain --erase --dry-run");
        assertFalse((plan.out() + plan.err()).contains("erase"), plan::toString);
        var deletion = run(mirror, "topic delete plain --erase --yes");
        assertTrue(deletion.err().contains("nothing of plain was erased"), deletion::err);
    }

    /// The files that have each mark, among them the logs of the nodes, and on Linux their open files without a name.
    private Map<String, Set<Path>> search() throws IOException {
        var files = new ArrayList<Path>();
        addFiles(bucket.toFile(), files);
        for (var node : List.of(leader, follower, mirror)) {
            addFiles(node.setup().home().toFile(), files);
            addFiles(node.dataDir().toFile(), files);
            var open = new File("/proc/" + node.process().pid() + "/fd").listFiles();
            if (open != null) for (var file : open) if (isUnnamed(file)) files.add(file.toPath());
        }
        var found = new TreeMap<String, Set<Path>>();
        for (var file : files)
            for (var mark : marksIn(file))
                found.computeIfAbsent(mark, _ -> new TreeSet<>()).add(file);
        return found;
    }

    private static boolean isUnnamed(File descriptor) throws IOException {
        try {
            return descriptor.isFile()
                    && Files.readSymbolicLink(descriptor.toPath()).toString().endsWith("(deleted)");
        } catch (NoSuchFileException _) {
            return false;
        }
    }

    private static List<String> marksIn(Path file) throws IOException {
        try {
            return MARK.matcher(Files.readString(file, ISO_8859_1))
                    .results()
                    .map(MatchResult::group)
                    .toList();
        } catch (NoSuchFileException _) {
            return List.of();
        }
    }

    private static void addFiles(File directory, List<Path> files) {
        var children = directory.listFiles();
        if (children == null) return;
        for (var child : children) {
            if (child.isFile()) files.add(child.toPath());
            else addFiles(child, files);
        }
    }

    /// The search and the reads show whether the record has arrived.
    private static void send(Producer<String, String> producer, String topic, String key, @Nullable String value) {
        var _ = producer.send(new ProducerRecord<>(topic, key, value));
    }

    private static CliRun run(BrokerProcess node, String command) {
        return CliRun.at(node.bootstrap(), new byte[0], command.split(" ")).exits(0);
    }
}
