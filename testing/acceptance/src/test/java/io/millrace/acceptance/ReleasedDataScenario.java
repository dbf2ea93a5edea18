package io.millrace.acceptance;

import static io.millrace.acceptance.Millrace.run;
import static java.util.stream.Collectors.joining;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.ObjectMapper;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.OffsetSpec;
import org.apache.kafka.common.TopicPartition;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/// Opens the data directories that released versions wrote, and reads the same records and committed offsets from
/// them.
///
/// `released/COMMIT` has two directories of one release: of a node that was stopped, and of one that was killed
/// just after it had acknowledged 500 records with the key `late`. `expected.json` has what `consume --json`
/// printed for all other records, and `group describe --json` for the groups. 9677a8e is release 0.1.
/// 1c087a8 is release 0.2, and has also stored something with each feature that it added.
/// So has a18a764, release 0.3, whose archives also contain its `bucket`.
/// 5f0c0e3, 159a626 and 48a47e9d8, releases 0.4 to 0.6, have stored the same, and their partitions were dormant.
@Tag("full")
@Tag("upgrades")
@MillraceOnly("the data directories are Millrace's")
@Slow
class ReleasedDataScenario {

    private static final Path RELEASED = Path.of("src/test/resources/released").toAbsolutePath();
    private static final Pattern COMMITTED =
            Pattern.compile("\"group\":\"\\w+\"|\"topic\":\"\\w+\",\"partition\":\\d+,\"committed\":\\d+");
    private static final Pattern ONE_DELAYED_RECORD = Pattern.compile("millrace_delayed_records 1(\\.0)?");
    private static final ObjectMapper JSON = new ObjectMapper();

    private static final Map<String, String> WITH_ACLS = Map.of(
            "authorizer.class.name", "org.apache.kafka.metadata.authorizer.StandardAuthorizer",
            "super.users", "User:ANONYMOUS");

    @ParameterizedTest
    @CsvSource({"9677a8e, stopped, 0", "9677a8e, killed, 500"})
    void everythingCanBeRead(String release, String state, int lateRecords) throws IOException {
        var expected = Files.readAllLines(RELEASED.resolve(release).resolve("expected.json"));
        try (var broker = BrokerProcess.startWithData(RELEASED.resolve(release).resolve(state + ".tar.gz"), Map.of())) {
            assertReadable(expected, lateRecords, broker.bootstrap());
        }
    }

    @ParameterizedTest
    @CsvSource({"stopped, 0", "killed, 500"})
    void whatTheFeaturesOfTheSecondReleaseStoredCanBeRead(String state, int lateRecords) throws IOException {
        var expected = Files.readAllLines(RELEASED.resolve("1c087a8/expected.json"));
        try (var broker = BrokerProcess.startWithData(RELEASED.resolve("1c087a8/" + state + ".tar.gz"), WITH_ACLS)) {
            var bootstrap = broker.bootstrap();
            assertReadable(expected, lateRecords, bootstrap);
            assertUserAclsAndQuotas(bootstrap);
            assertSchemas(broker);
            assertView(expected, bootstrap);
            assertDelayedRecord(broker);
            assertShareGroupPosition(bootstrap);
        }
    }

    @ParameterizedTest
    @CsvSource({
        "a18a764, stopped, 0", "a18a764, killed, 500",
        "5f0c0e3, stopped, 0", "5f0c0e3, killed, 500",
        "159a626, stopped, 0", "159a626, killed, 500",
        "48a47e9d8, stopped, 0", "48a47e9d8, killed, 500"
    })
    void whatTheFeaturesOfLaterReleasesStoredCanBeRead(
            String release, String state, int lateRecords, @TempDir Path store) throws IOException {
        var expected = Files.readAllLines(RELEASED.resolve(release).resolve("expected.json"));
        var archive = RELEASED.resolve(release).resolve(state + ".tar.gz");
        try (var tar = ChildProcess.start("tar", store, List.of("tar", "xzf", archive.toString(), "bucket"))) {
            tar.awaitSuccess();
        }
        var settings = new HashMap<>(WITH_ACLS);
        settings.put("object.store.url", "file://" + store.resolve("bucket"));
        try (var broker = BrokerProcess.startWithData(archive, settings)) {
            var bootstrap = broker.bootstrap();
            assertReadable(expected, lateRecords, bootstrap);
            assertUserAclsAndQuotas(bootstrap);
            assertSchemas(broker);
            assertView(expected, bootstrap);
            assertDelayedRecord(broker);
            assertShareGroupPosition(bootstrap);
            assertEquals(numbers(20_000, "%0200d"), run(bootstrap, "consume", "cold"), "most are only in the bucket");
            assertEquals(List.of("two"), run(bootstrap, "consume", "dlq.mails"));
            assertEquals(List.of("three"), run(bootstrap, "consume", "mails", "--share-group", "mails", "--max", "1"));
            assertEquals(numbers(100, "%d"), run(bootstrap, "consume", "far"), "the mirror of a paused link");
            assertTrue(String.join("", run(bootstrap, "link", "list", "--json")).contains("\"east\""));
            if (release.equals("a18a764")) assertUpgradeWarnsOfUncleanElections(bootstrap);
        }
    }

    /// The setting had no effect before release 0.4.
    private static void assertUpgradeWarnsOfUncleanElections(String bootstrap) {
        run(bootstrap, "config", "set", "--topic", "orders", "unclean.leader.election.enable=true");
        var dryRun = run(bootstrap, "cluster", "upgrade", "--dry-run");
        assertTrue(dryRun.stream().anyMatch(line -> line.endsWith("in a failover: orders")), dryRun::toString);
    }

    private static List<String> numbers(int last, String format) {
        return IntStream.rangeClosed(1, last).mapToObj(format::formatted).toList();
    }

    @ParameterizedTest
    @ValueSource(strings = {"9677a8e", "1c087a8"})
    void theRecordsAreTieredAfterTheUpgrade(String release, @TempDir Path store) throws IOException {
        var expected = Files.readAllLines(RELEASED.resolve(release).resolve("expected.json"));
        var settings = TieredTopic.nodeSettings("file://" + store, release.equals("9677a8e") ? Map.of() : WITH_ACLS);
        settings.keySet().removeIf(name -> name.endsWith(".num.partitions"));
        settings.putAll(
                Map.of("log.local.retention.ms", "0", "log.cleaner.min.compaction.lag.ms", "" + Long.MAX_VALUE));
        try (var broker = BrokerProcess.startWithData(RELEASED.resolve(release).resolve("killed.tar.gz"), settings);
                var admin = TestTopics.admin(broker)) {
            run(broker.bootstrap(), "cluster", "upgrade");
            for (var topic : List.of("orders", "table", "txn")) {
                TestTopics.endOffsets(broker, topic).forEach((index, end) -> {
                    var partition = new TopicPartition(topic, index);
                    Await.until(
                            partition + " only in the store",
                            () -> end
                                    == TestTopics.get(admin.listOffsets(Map.of(partition, OffsetSpec.earliestLocal()))
                                                    .partitionResult(partition))
                                            .offset());
                });
            }
            assertReadable(expected, 500, broker.bootstrap());
        }
    }

    private static void assertUserAclsAndQuotas(String bootstrap) throws IOException {
        assertEquals(List.of("billing"), fields(bootstrap, "user", "users", "user"));
        assertEquals(
                List.of("User:billing read group billing", "User:billing read topic orders"),
                fields(bootstrap, "acl", "acls", "user", "operation", "resourceType", "resourceName"));
        assertEquals(
                List.of("disk_bytes 53687091200", "producer_byte_rate 1048576"),
                fields(bootstrap, "quota", "quotas", "name", "limit"));
    }

    /// The values of these fields for each entry of `millrace COMMAND list --json`, sorted.
    private static List<String> fields(String bootstrap, String command, String list, String... names)
            throws IOException {
        var json = JSON.readTree(String.join("", run(bootstrap, command, "list", "--json")));
        return json.required(list)
                .valueStream()
                .map(entry -> Stream.of(names)
                        .map(entry::required)
                        .map(value -> value.isNumber() ? Long.toString(value.asLong()) : value.asText())
                        .collect(joining(" ")))
                .sorted()
                .toList();
    }

    private static void assertSchemas(BrokerProcess broker) {
        assertEquals("""
                {"type":"record","name":"Order","fields":[{"name":"id","type":"long"}]}""", get(broker, "/schemas/ids/1/schema"));
        assertEquals("""
                syntax = "proto3";

                message Price {
                  int64 cents = 1;
                }
                """, get(broker, "/schemas/ids/2/schema"));
        assertEquals(List.of("{\"id\":7}"), run(broker.bootstrap(), "consume", "typed", "--decode"));
    }

    /// The view shows the records of `orders` whose header `codec` is `lz4`. Their values begin with that name.
    private static void assertView(List<String> expected, String bootstrap) {
        var shown = records(expected).stream()
                .filter(record -> record.contains("\"value\":\"lz4 "))
                .map(record -> record.replace("\"orders\"", "\"orders.lz4\""))
                .toList();
        assertEquals(200, shown.size());
        assertEquals(shown, List.copyOf(records(run(bootstrap, "consume", "orders.lz4", "--json"))));
    }

    /// The record `waits` is due in January 2027. It either still waits, or is delivered now.
    private static void assertDelayedRecord(BrokerProcess broker) {
        Await.value("the delayed record", Await.DEFAULT_TIMEOUT, () -> {
            boolean isWaiting = get(broker, "/metrics").lines().anyMatch(ONE_DELAYED_RECORD.asMatchPredicate());
            var delivered = isWaiting ? List.of("at once") : List.of("at once", "waits");
            return Optional.of(run(broker.bootstrap(), "consume", "later")).filter(delivered::equals);
        });
    }

    /// The group has processed the first 20 of 30 jobs.
    private static void assertShareGroupPosition(String bootstrap) {
        var jobs = run(bootstrap, "consume", "jobs", "--share-group", "workers", "--max", "10", "--follow");
        assertEquals(
                IntStream.rangeClosed(21, 30).boxed().toList(),
                jobs.stream().map(Integer::valueOf).sorted().toList());
    }

    private static String get(BrokerProcess broker, String path) {
        try (var in = broker.httpUri(path).toURL().openStream()) {
            return new String(in.readAllBytes(), StandardCharsets.UTF_8);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /// The cluster stays at the feature level of the released version until it is raised. Everything can be read
    /// before and after that, and through any node.
    @Test
    void aNewerNodeJoinsAndTheClusterIsUpgraded() throws IOException {
        var expected = Files.readAllLines(RELEASED.resolve("9677a8e/expected.json"));
        try (var broker = BrokerProcess.startWithData(RELEASED.resolve("9677a8e/stopped.tar.gz"), Map.of())) {
            var invitation = String.join(
                    "", run(broker.bootstrap(), "cluster", "invite", "--json", "--data", "" + broker.dataDir()));
            var bootstrap = "127.0.0.1:" + Ports.free();
            var home = TempDirectories.createTemporary("joining");
            try (var _ = start(home, bootstrap, value(invitation, "join"), value(invitation, "token"))) {
                Await.value(
                        "two nodes",
                        Await.DEFAULT_TIMEOUT,
                        () -> run(broker.bootstrap(), "cluster", "wait", "--json").stream()
                                .filter(line -> line.contains("\"nodes\":2"))
                                .findFirst());
                assertReadable(expected, 0, bootstrap);
                var dryRun = String.join("", run(bootstrap, "cluster", "upgrade", "--dry-run", "--json"));
                var levels = Pattern.compile("\\{\"from\":1,\"to\":(\\d+),.*").matcher(dryRun);
                assertTrue(levels.matches(), dryRun);
                run(bootstrap, "cluster", "upgrade");
                assertTrue(run(bootstrap, "version").getLast().contains("millrace.version " + levels.group(1)));
                broker.terminate();
                broker.restart();
                assertReadable(expected, 0, broker.bootstrap());
            } finally {
                TempDirectories.delete(home);
            }
        }
    }

    private static ChildProcess start(Path home, String listen, String join, String token) {
        var command = List.of(
                Millrace.launcher().toString(),
                "start",
                "--data",
                home.resolve("data").toString(),
                "--listen",
                listen,
                "--http",
                "off",
                "--join",
                join,
                "--token",
                token);
        return ChildProcess.start("joining node", home, command, new Millrace().environment());
    }

    private static String value(String json, String name) {
        var found = Pattern.compile("\"%s\":\"([^\"]*)\"".formatted(name)).matcher(json);
        assertTrue(found.find(), json);
        return found.group(1);
    }

    /// @param expected    the contents of `expected.json`
    /// @param lateRecords how many records with the key `late` there are
    private static void assertReadable(List<String> expected, int lateRecords, String bootstrap) {
        var records = new ArrayList<String>();
        for (var topic : List.of("orders", "table", "txn")) records.addAll(run(bootstrap, "consume", topic, "--json"));
        var late = records.stream()
                .filter(record -> record.contains("\"key\":\"late\""))
                .toList();
        records.removeAll(late);
        assertEquals(String.join("\n", records(expected)), String.join("\n", records(records)));
        assertEquals(lateRecords, late.size());

        var groups = new ArrayList<String>();
        for (var group : List.of("half", "whole", "newer")) {
            groups.addAll(run(bootstrap, "group", "describe", group, "--json"));
        }
        assertEquals(committedOffsets(expected), committedOffsets(groups));
    }

    private static Set<String> records(List<String> lines) {
        var records = new TreeSet<String>();
        for (var line : lines) if (line.startsWith("{\"topic\"")) records.add(line);
        return records;
    }

    private static List<String> committedOffsets(List<String> lines) {
        var found = new ArrayList<String>();
        for (var line : lines) {
            if (!line.startsWith("{\"group\"")) continue;
            COMMITTED.matcher(line).results().forEach(match -> found.add(match.group()));
        }
        return found;
    }
}
