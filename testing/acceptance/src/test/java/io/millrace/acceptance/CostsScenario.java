package io.millrace.acceptance;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.JsonNode;
import io.millrace.cli.CliRun;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Commands and routes say what a change costs.
@Tag("full")
@Tag("commands")
@ExtendWith(SharedBroker.class)
@MillraceOnly("Kafka has no HTTP port")
class CostsScenario {

    private final BrokerProcess broker;
    private final HttpApi api;
    private final String topic;

    CostsScenario(BrokerProcess broker) {
        this.broker = broker;
        this.api = HttpApi.of(broker);
        this.topic = TestTopics.create(broker, "costs", 1, Map.of("retention.ms", "-1"));
    }

    /// In paths and bodies, `@` stands for the name of the topic.
    private JsonNode send(int status, String method, String path, String body) {
        return api.expect(
                status,
                method,
                path.replace("@", topic),
                body.replace("@", topic).replace('\'', '"'));
    }

    /// Six records are ten days old, and four are new. A group has read two.
    @BeforeEach
    void fill() {
        long oldMs = System.currentTimeMillis() - Duration.ofDays(10).toMillis();
        send(
                201,
                "POST",
                "topics/@/messages",
                "{'value': 1, 'timestamp': %d} ".formatted(oldMs).repeat(6) + "{'value': 2} ".repeat(4));
        commit("@.g", "@", 2);
    }

    private void commit(String group, String in, int offset) {
        send(
                200,
                "POST",
                "consumer-groups/" + group + "/offsets",
                "{'topic': '%s', 'partitions': [{'partition': 0, 'offset': %d}]}".formatted(in, offset));
    }

    private String costs(String command) {
        return CliRun.at(
                        broker.bootstrap(),
                        new byte[0],
                        command.replace("@", topic).split(" "))
                .exits(0)
                .err()
                .replace(topic, "@");
    }

    private void assertCosts(String command, String... parts) {
        var said = costs(command + " --dry-run");
        for (var part : parts) assertTrue(said.contains(part), () -> command + " lacks '" + part + "':\n" + said);
    }

    @Test
    void theLossesArePrintedFirst() {
        assertEquals(
                List.of(
                        "loss: topic @: 2 of 10 records will be deleted: consumed by @.g",
                        "setting: topic @: retention.consumers none -> @.g"),
                costs("config set retention.consumers=@.g --topic @ --allow-loss")
                        .lines()
                        .limit(2)
                        .toList());
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "$M topic alter $T -c retention.ms=1m",
                "sh -c '$M config set retention.ms=1m --topic $T --json || exit'"
            })
    void whoeverHasATerminalIsAskedBeforeALoss(String line, @TempDir Path directory) {
        var said = typeAndRefuse(directory, line, 2);

        assertTrue(said.contains("Accept this loss?"), said);
        assertEquals("-1", api.get("topics/" + topic).at("/config/retention.ms").asText());
    }

    @Test
    void aResetIsItsOwnConfirmation(@TempDir Path directory) {
        var said = typeAndRefuse(directory, "$M group reset-offsets $T.g --to latest --execute", 0);

        assertTrue(said.contains("loss: group " + topic) && !said.contains("[y/N]"), said);
    }

    /// Types a line and then "no" at an interactive shell on a pseudo-terminal. Returns what the terminal shows.
    ///
    /// @param line `$M` is the program, and `$T` the topic
    private String typeAndRefuse(Path directory, String line, int exitCode) {
        var environment = new HashMap<>(new Millrace().environment());
        environment.putAll(Map.of("M", Millrace.launcher().toString(), "T", topic, "SHELL", "/bin/sh"));
        environment.putAll(Map.of("MILLRACE_BOOTSTRAP", broker.bootstrap(), "HISTFILE", "/dev/null"));
        environment.put("XDG_STATE_HOME", directory.toString());
        var command = List.of("script", "-qec", "exec bash --norc --noediting -i", "/dev/null");
        try (var terminal = ChildProcess.start("script", directory, command, environment)) {
            terminal.writeLine(line + "; exit\nno");
            assertEquals(exitCode, terminal.awaitExit(Await.DEFAULT_TIMEOUT), terminal::transcript);
            return String.join("\n", terminal.lines());
        }
    }

    @Test
    void everyStricterSettingIsCounted() {
        var set = "config set --topic @ ";
        assertCosts(
                set + "retention.ms=600000", "10 present records", "from now on", "in use: topic @: written by http");
        assertCosts(set + "retention.ms=1ms", ": 10 of 10 records", "8 unread records");
        assertCosts(set + "retention.bytes=0B", ": 10 of 10 records");
        assertCosts(set + "cleanup.policy=compact", "up to 10 of 10 records");
        assertCosts(set + "retention.consumers=@.g", "2 of 10 records");
        assertCosts(set + "retention.consumers=*", "2 of 10 records");
        assertCosts("config set --broker default log.retention.bytes=0B", "topic @: 10 of 10", "all nodes");
    }

    @Test
    void aSettingThatTakesNothingIsNoLoss() {
        for (var change : List.of(
                "--topic @ retention.ms=2592000000",
                // segments age by the time of their appends, and only whole segments go
                "--topic @ retention.ms=1d",
                "--topic @ retention.bytes=100B",
                "--topic @ retention.ms=30ms cleanup.policy=",
                "--broker default log.retention.ms=86400000")) {
            var said = costs("config set --dry-run " + change);
            assertTrue(said.contains("setting: ") && !said.contains("loss: topic @:"), said);
        }
        assertEquals("", costs("group reset-offsets @.g --to EARLIEST --dry-run"));
    }

    @Test
    void deletionsAndResetsAreCounted() {
        costs("topic view create @.v --from @ --where a\u00A0=1");
        commit("@.viewer", "@.v", 7);
        assertFalse(costs("topic delete @ --dry-run").contains("@.viewer: up to"), "the view hides all records");
        costs("topic view create @.all --from @ --where NOT(a=1)");
        commit("@.viewer", "@.all", 7);
        assertCosts("topic delete @", "10 of 10 records", "@.g: 8 unread", "@.viewer: up to 3 unread records in @.all");
        assertCosts("topic view delete @.v", "@.viewer: 1 offset in @.v");
        assertCosts("topic delete-records @ --before 5", "5 of 10 records", "3 unread records");
        assertCosts("group reset-offsets @.g --to 9", "7 unread records in @ will be skipped");
        assertCosts("group delete @.g", "1 offset in @", "8 unread records");
        assertCosts("group delete-offsets @.g --topic @", "1 offset in @");
    }

    @Test
    void jobsDelayedRecordsAndDeadLettersAreCounted() {
        costs("queue create @.q --keep-dead FOREVER --order None");
        var old = "{'value': 1, 'timestamp': 1000} ";
        send(201, "POST", "topics/@.q/messages", old.repeat(3));
        send(201, "POST", "topics/@.q/messages", "{'value': 1, 'headers': {'deliver-after': '1d'}}");
        send(201, "POST", "topics/dlq.@.q/messages", old.repeat(2));
        // the leader needs a moment to pass the offsets of the delayed record
        Await.until("three jobs", () -> costs("queue purge @.q --dry-run").contains("3 unfinished jobs"));
        assertCosts("queue delete @.q", "3 unfinished jobs", "1 delayed record", "2 of 2 dead letters");
        assertCosts("queue purge @.q", "3 unfinished jobs", "3 of 3 records", "1 delayed record");
        assertCosts("topic delayed purge @.q", "1 delayed record");
        assertCosts("queue alter @.q --keep-dead 1ms", "2 of 2 dead letters", "unlimited -> 1ms");
        assertCosts("queue alter @.q --ttl 1d", "3 unfinished jobs in @.q will expire");
    }

    @Test
    void markersAndAbortedRecordsAreNoRecords() {
        var transactional = TestTopics.create(broker, "costs-txn", 1);
        try (var producer = broker.producer(Map.of("transactional.id", transactional))) {
            producer.initTransactions();
            for (int i = 0; i < 6; i++) {
                producer.beginTransaction();
                var _ = producer.send(new ProducerRecord<>(transactional, "v" + i));
                producer.flush();
                if (i == 5) producer.abortTransaction();
                else producer.commitTransaction();
            }
        }
        Await.until("the last marker", () -> Map.of(0, 12L).equals(TestTopics.endOffsets(broker, transactional)));
        commit("@.g", transactional, 4);

        assertCosts("topic delete " + transactional, ": 5 of 5 records", ": 3 unread records");
        assertFalse(costs("topic delete --dry-run " + transactional).contains("read by"), "counting is no reading");
    }

    @Test
    void onlyTheSegmentsThatRetentionTakesAreCounted() {
        assertCosts(
                "config set --topic @ retention.bytes=100B segment.ms=1m", "with the next writes, 10 present records");
        costs("config set --topic @ segment.ms=1ms");
        for (int i = 0; i < 2; i++)
            send(201, "POST", "topics/@/messages", "{'value': '%s'}".formatted("x".repeat(1000)));

        assertCosts("config set --topic @ retention.bytes=1500B", ": 10 of 12 records", "8 unread records");
        assertCosts("config set --topic @ retention.bytes=1500B", "with the next writes, 1 present record");
        assertCosts("config set --topic @ retention.bytes=2200B", "with the next writes, 10 present records");
    }

    @Test
    void theTopicOfTheRegistryHasSchemas(@TempDir Path directory) throws IOException {
        var schema = Files.writeString(directory.resolve("int.avsc"), "\"int\"");
        costs("schema register @ %s --registry %s".formatted(schema, broker.httpUri("")));

        assertCosts("topic delete _schemas", "loss: schema registry");
        assertCosts(
                "config set --topic _schemas cleanup.policy=compact,delete retention.ms=7d", "loss: schema registry");
        var refusal = send(409, "DELETE", "topics/_schemas/messages?dry_run=true", "");
        assertTrue(refusal.at("/next").asText().contains("schema delete"), refusal::toString);
    }

    @Test
    void aDiskQuotaBelowThePresentUseSaysThatProducersStop() {
        assertCosts("quota set --prefix @ disk_bytes=100", "stop: topics that begin with @", "stops all producers");
        assertEquals("", costs("quota set --prefix @ disk_bytes=1GiB --dry-run"));
    }

    @Test
    void aTopicWithKeysGrowsOnlyAfterAChoice(@TempDir Path directory) throws IOException {
        costs("topic alter @ --partitions 2");
        send(201, "POST", "topics/@/messages", "{'key': 'k', 'value': 1}");
        var file = directory.resolve("grown.yaml");
        var entry = "topics: [{name: %s, partitions: %d%s}]";
        Files.writeString(file, entry.formatted(topic, 3, ""));

        for (var line :
                List.of("topic alter @ -p 3 --allow-loss", "topic alter @ -p 3 --dry-run", "apply -f " + file)) {
            var words = line.replace("@", topic).split(" ", -1);
            var said =
                    CliRun.at(broker.bootstrap(), new byte[0], words).exits(2).err();
            assertTrue(said.contains("has keys") && said.contains("--no-keep-order"), said);
        }
        send(409, "PATCH", "topics/@", "{'num_partitions': 3, 'config': {'segment.ms': '2d'}}");
        assertEquals(2, api.get("topics/" + topic).at("/num_partitions").asInt());

        costs("topic alter @ --partitions 3 --no-keep-order");
        send(200, "PATCH", "topics/@", "{'num_partitions': 4, 'keep_order': false}");
        Files.writeString(file, entry.formatted(topic, 5, ", keep-order: false"));
        costs("apply -f " + file);
        costs("topic alter @ --partitions 10 -c partitions.keep.order=true");
        assertFalse(api.get("topics/" + topic).at("/splits").isEmpty());
    }

    @Test
    void delayedRecordsMayHaveKeys() {
        costs("config set --topic @ delivery.delay=on");
        send(201, "POST", "topics/@/messages", "{'key': 'k', 'value': 1, 'headers': {'deliver-after': '1d'}}");

        var refusal = send(409, "PATCH", "topics/@", "{'num_partitions': 2}");

        assertTrue(refusal.at("/detail").asText().contains("may have keys"), refusal::toString);
    }

    @Test
    void aNewQueueCostsNothing() {
        assertEquals("", costs("queue create @.q --dry-run"));
    }

    @Test
    void theRecordsThatOnlyADeletedQueueHasKeptAreCounted() {
        costs("queue create @.q --topic @");
        costs("config set --topic @ retention.consumers=@.g,@.q");

        assertCosts("queue delete @.q", "2 of 10 records will be deleted: consumed by @.g");
    }

    @Test
    void theRecordsThatOnlyADeletedGroupHasKeptAreCounted() {
        commit("@.g", "@", 0);
        commit("@.ahead", "@", 6);
        costs("config set --topic @ retention.consumers=*");

        assertCosts("group delete @.g", "6 of 10 records will be deleted: consumed by *");
    }

    @Test
    void offsetsWithoutARecordAreNoJobs() {
        costs("topic view create @.v --from @ --where a=1");
        costs("queue create @.q --topic @.v");
        send(201, "POST", "topics/@/messages", "{'value': 1, 'headers': {'a': '1'}} {'value': 2} {'value': 3}");

        assertCosts("topic delete @", " 1 unfinished job in @.v");
    }

    @Test
    void routesHaveTheCostsBeforeAndAfterALoss() {
        for (var path : List.of("topics/@?dry_run=true", "topics/@")) {
            var costs = send(200, "DELETE", path, "").at("/costs");
            assertEquals(
                    List.of("records", "unread_records"),
                    costs.findValuesAsText("kind").subList(0, 2));
            assertEquals(List.of("10", "8"), costs.findValuesAsText("count").subList(0, 2));
        }
    }
}
