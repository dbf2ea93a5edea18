package io.millrace.acceptance;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.millrace.cli.CliRun;
import io.millrace.cli.command.ExitCode;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;

/// Uses `millrace queue` and `/api/v1/queues`, with workers that use HTTP.
@Tag("full")
@Tag("queues")
@ExtendWith(SharedBroker.class)
@MillraceOnly("Kafka has no counts of share groups")
class QueueCommandsScenario {

    private final String queue = "jobs-" + UUID.randomUUID();
    private BrokerProcess broker;
    private HttpApi api;

    @BeforeEach
    void connect(BrokerProcess broker) {
        this.broker = broker;
        api = HttpApi.of(broker);
    }

    /// In the line, `Q` stands for the name of the queue.
    private CliRun run(int exitCode, String line) {
        return CliRun.at(
                        broker.bootstrap(),
                        new byte[0],
                        line.replace("Q", queue).split(" "))
                .exits(exitCode);
    }

    private JsonNode json(String line) {
        try {
            return new ObjectMapper()
                    .readTree(run(ExitCode.OK, line + " --json").out());
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private void assertShows(String expected, String text) {
        assertTrue(text.contains(expected.replace("Q", queue)), text);
    }

    private void assertRefused(String line, String message) {
        assertShows(message, run(ExitCode.FAILED, line).err());
    }

    private void assertHas(String topic, String setting, String value) {
        assertEquals(
                value, api.get("topics/" + topic).path("config").path(setting).asText());
    }

    /// Ready, in flight, retrying, delayed and dead.
    private void awaitCounts(String name, String expected) {
        Await.until("the counts " + expected, () -> {
            var described = api.get("queues/" + name);
            return Stream.of("ready", "in_flight", "retrying", "delayed", "dead")
                    .map(state -> described.get(state).toString())
                    .collect(Collectors.joining(" "))
                    .equals(expected);
        });
    }

    /// Receives one message, and accepts, releases or rejects it.
    static void work(HttpApi api, String queue, String outcome) {
        var received =
                api.expect(200, "POST", "share-groups/" + queue + "/receive", "{\"max\": 1, \"wait_ms\": 20000}");
        var receipt = received.at("/messages/0/receipt").asText();
        api.expect(200, "POST", "share-groups/" + queue + "/" + outcome, "{\"receipt\": \"%s\"}".formatted(receipt));
    }

    @Test
    void recordsAreCountedByStateRedrivenAndPurged() {
        var created = run(
                        ExitCode.OK,
                        "queue create Q --retries 5 --backoff 1h --order key --ttl 1d --lock 1m --partitions 1")
                .out();
        assertShows("5 (6 deliveries in all)", created);
        assertShows("1h, doubling up to 1h", created);
        assertShows("dlq.Q, kept 30d", created);
        assertShows("consume Q --share-group Q", created);
        assertHas(queue, "retention.ms", "-1");
        assertHas(queue, "retention.consumers", queue);
        assertShows(
                "read_committed",
                run(ExitCode.OK, "config get share.isolation.level --group Q").out());
        awaitCounts(queue, "0 0 0 0 0");

        run(ExitCode.OK, "produce Q a b c d e");
        run(ExitCode.OK, "produce Q later --delay 1h");
        work(api, queue, "reject");
        work(api, queue, "release");
        work(api, queue, "renew");
        assertRefused("queue delete Q --yes", "while it has workers");
        awaitCounts(queue, "2 1 1 1 1");
        var listed = run(ExitCode.OK, "queue list").out();
        assertTrue(
                Pattern.compile(queue + " +2 +1 +1 +1 +1 +\\d+m?s +1")
                        .matcher(listed)
                        .find(),
                listed);
        assertEquals(1, json("queue describe Q").at("/partitions/0/inFlight").asInt());

        assertEquals(
                "topic", json("queue redrive Q --to topic --dry-run").get("to").asText());
        assertShows(
                "sent 1 record to Q, only for the group",
                run(ExitCode.OK, "queue redrive Q").out());
        assertEquals(
                0,
                api.expect(200, "POST", "queues/" + queue + "/redrive", "{}")
                        .get("redriven")
                        .asInt());
        assertEquals(0, json("queue describe Q").get("dead").asInt());

        run(ExitCode.USAGE, "queue purge Q");
        api.expect(400, "POST", "queues/" + queue + "/purge", "{\"dry_run\": true}");
        assertEquals(1, json("queue purge Q --yes").get("purgedDelayed").asInt());
        awaitCounts(queue, "0 0 0 0 0");
    }

    @Test
    void aPausedQueueHandsOutNothingUntilItIsResumed(@TempDir Path directory) throws IOException {
        run(ExitCode.OK, "queue create Q --partitions 1 --lock 1h");
        var worker = new HttpWorker(api, queue, queue);
        worker.write("held");
        var held = worker.receiveOne("");
        assertShows(
                "would pause queue Q",
                run(ExitCode.OK, "queue pause Q --dry-run").out());
        assertEquals("false", json("queue describe Q").get("paused").toString());

        assertShows("paused queue Q", run(ExitCode.OK, "queue pause Q").out());
        worker.write("waiting");
        assertEquals(List.of(), worker.receive(1, 200, ""));
        assertEquals(
                "", run(ExitCode.OK, "consume Q --share-group Q --exec cat").out());
        worker.acknowledge(200, "renew", held, "");
        worker.acknowledge(200, "accept", held, "");
        awaitCounts(queue, "1 0 0 0 0");

        assertShows("queue resume Q", run(ExitCode.OK, "queue describe Q").out());
        assertShows(
                "Q is paused",
                run(ExitCode.OK, "consume Q --share-group Q --max 1 --timeout 2s")
                        .err());
        assertShows("Q is paused", run(ExitCode.OK, "queue list").err());
        assertShows("queue Q is paused", json("status").get("next").toString());
        var why = api.get("consumer-groups/" + queue + "/why");
        var causes = why.findValuesAsText("cause");
        causes.remove("no_members"); // the HTTP worker leaves when it has been idle for a while
        assertEquals(List.of("paused"), causes);
        assertShows("is paused, with 1 record", why.get("status").asText());

        run(ExitCode.OK, "queue create Q");
        run(ExitCode.OK, "queue alter Q --retries 2");
        var file =
                Files.writeString(directory.resolve("file.yaml"), "queues: [{name: %s, retries: 3}]".formatted(queue));
        CliRun.at(broker.bootstrap(), new byte[0], "apply", "-f", file.toString())
                .exits(ExitCode.OK);
        assertEquals(3, api.get("queues/" + queue).at("/settings/retries").asInt());
        assertTrue(api.get("queues/" + queue).get("paused").asBoolean());

        var waiting = CompletableFuture.supplyAsync(() -> worker.receiveOne(""), Thread::startVirtualThread);
        api.expect(200, "POST", "queues/" + queue + "/resume", "");
        assertEquals("waiting, delivery 1", HttpWorker.describe(waiting.join()));
        api.expect(404, "POST", "queues/no-" + queue + "/pause", "");
    }

    @Test
    void aNewQueueDoesNotInheritAPause() {
        run(ExitCode.OK, "queue create Q");
        for (var deletion : List.of("queue delete Q --yes", "group delete Q --yes")) {
            api.expect(200, "POST", "queues/" + queue + "/pause", "{}");
            run(ExitCode.OK, deletion);
            assertEquals("false", json("queue create Q").get("paused").toString(), deletion);
        }
    }

    @Test
    void aRepeatedCreationKeepsWhatExistsAndCompletesTheRest() {
        run(ExitCode.OK, "queue create Q --retries 2 --partitions 2");
        run(ExitCode.OK, "produce Q a b c --partition 0");
        run(ExitCode.OK, "group reset-offsets Q --topic Q --to 1 --execute");
        run(ExitCode.OK, "queue alter Q --backoff 5s --priority --keep-dead forever --ttl 1h");
        assertHas("dlq." + queue, "retention.ms", "-1");
        assertRefused("queue alter Q --max-backoff 2s", "is shorter than the first");
        run(ExitCode.OK, "topic delete dlq.Q --yes");

        var again = json("queue create Q --retries 2 --partitions 2");
        assertFalse(again.get("created").asBoolean());
        assertEquals(2, again.get("ready").asInt());
        assertEquals(5_000, again.at("/settings/backoffMs").asInt());
        assertHas("dlq." + queue, "errors.deadletterqueue.group.enable", "true");
        assertRefused("queue create Q --retries 3", "millrace queue alter Q");

        assertEquals(2, json("queue delete Q --yes").get("deletedTopics").size());
        run(ExitCode.NOT_FOUND, "queue describe Q");
        run(ExitCode.OK, "queue delete Q --if-exists");
        var anew = json("queue create Q --max-backoff 200ms").get("settings");
        assertFalse(anew.path("priority").asBoolean(true));
        assertEquals(200, anew.get("backoffMs").asInt());
        run(ExitCode.OK, "group delete Q --yes");
        run(ExitCode.OK, "config set share.retry.backoff.ms=7000 --group Q");
        var completed = json("queue create Q");
        assertTrue(completed.get("created").asBoolean());
        assertEquals(7_000, completed.at("/settings/backoffMs").asInt());
        run(ExitCode.OK, "queue delete Q --yes");
    }

    @Test
    void nothingIsMadeOfBadValuesOrTakenNames() {
        assertRefused("queue create Q --retries 1001", "1 to 1000 retries");
        assertRefused("queue create Q --retries 0", "1 to 1000 retries");
        assertRefused("queue create Q --lock 13h", "between a second and 12 hours");
        assertRefused("queue create Q --lock 2s", "group.share.min.record.lock.duration.ms=2000");
        assertRefused("queue create Q --retries 2 --delay 999999w", "delivery.delay.ms");
        assertRefused("queue create Q/x", "named like a topic");
        run(ExitCode.NOT_FOUND, "queue create Q --topic Q");
        api.expect(400, "POST", "queues", "{\"name\": \"%s\", \"order\": \"fifo\"}".formatted(queue));
        api.expect(404, "GET", "topics/" + queue, "");
        assertShows(
                "5",
                run(ExitCode.OK, "config get share.delivery.count.limit --group Q")
                        .out());

        run(ExitCode.OK, "topic create Q --partitions 1 --config retention.consumers=Q");
        api.expect(
                200,
                "POST",
                "consumer-groups/" + queue + "/offsets",
                "{\"topic\": \"%s\", \"partitions\": [{\"partition\": 0, \"offset\": 0}]}".formatted(queue));
        assertRefused("queue create Q", "is the name of a consumer group");
        run(ExitCode.NOT_FOUND, "queue delete Q --yes");
        run(ExitCode.OK, "topic create Q-plain --partitions 1");
        assertRefused("queue create Q-plain", "was not made for a queue");
    }

    @Test
    void furtherQueuesOfATopicLeaveItToTheOthers() {
        api.expect(201, "POST", "queues", "{\"name\": \"%s\", \"num_partitions\": 1}".formatted(queue));
        run(ExitCode.OK, "produce Q a b --header region=EU");
        run(ExitCode.OK, "produce Q c --header region=US");
        ViewScenario.createView(broker, queue);
        assertEquals(3, json("queue create Q-audit --topic Q").get("ready").asInt());
        run(ExitCode.OK, "queue create Q-eu --topic Q.eu");
        assertHas(queue, "retention.consumers", "Q,Q-audit,Q-eu".replace("Q", queue));
        awaitCounts(queue + "-eu", "2 0 0 0 0");
        assertRefused("queue alter Q-audit --ttl 1h", "has none of its own");
        var withoutTopics = api.expect(404, "POST", "share-groups/" + queue + "-audit/receive", "{}");
        assertShows("{\"topics\": [\"Q\"]}", withoutTopics.get("next").asText());

        assertEquals(3, json("queue purge Q --yes").get("purged").asInt());
        awaitCounts(queue, "0 0 0 0 0");
        awaitCounts(queue + "-audit", "3 0 0 0 0");
        assertShows("kept topic Q", run(ExitCode.OK, "queue delete Q --yes").out());
        api.expect(200, "DELETE", "queues/" + queue + "-eu", "");
        assertHas(queue, "retention.consumers", queue + "-audit");
    }

    @Test
    void aStallIsShownWithItsAdvice() {
        run(ExitCode.OK, "queue create Q --partitions 1");
        run(ExitCode.OK, "config set errors.deadletterqueue.group.enable=false --topic dlq.Q");
        run(ExitCode.OK, "produce Q a");
        work(api, queue, "reject");

        Await.until(
                "a stall",
                () -> !api.get("consumer-groups/" + queue).get("stalls").isEmpty());
        assertShows(
                "held up      in Q, partition 0: its dead letters",
                run(ExitCode.OK, "group describe Q").out());
        assertEquals(
                "dead_letters", json("group describe Q").at("/stalls/0/reason").asText());
        assertShows(
                "Correct or delete the dead-letter topic",
                run(ExitCode.OK, "queue describe Q").out());
        awaitCounts(queue, "0 0 0 0 1");
        run(ExitCode.OK, "config set errors.deadletterqueue.group.enable=true --topic dlq.Q");
    }

    @Test
    void recordsThatAreDeletedUnreadAreCountedFromWhereTheGroupBegan() {
        run(ExitCode.OK, "topic create Q-orders --partitions 1");
        run(ExitCode.OK, "produce Q-orders a b c d e");
        run(ExitCode.OK, "group reset-offsets Q-readers --topic Q-orders --to earliest --execute");
        run(ExitCode.OK, "topic delete-records Q-orders --before 1 --yes");
        run(ExitCode.OK, "queue create Q --topic Q-orders");

        run(ExitCode.OK, "topic delete-records Q-orders --before 4 --yes");

        assertShows("3 deleted unread", run(ExitCode.OK, "queue describe Q").out());
        assertEquals(3, api.get("queues/" + queue).get("deleted_unread").asInt());
        assertShows("lost 3 records of Q-orders", run(ExitCode.FAILED, "why Q").err());
        assertShows(
                "4 records deleted unread",
                run(ExitCode.OK, "group describe Q-readers").out());
        assertEquals(
                4,
                api.get("consumer-groups/" + queue + "-readers/offsets")
                        .at("/offsets/0/deleted_unread")
                        .asInt());
    }

    @Test
    void aPurgeIsNoCauseOfTrouble() {
        run(ExitCode.OK, "queue create Q");
        run(ExitCode.OK, "produce Q a b");
        run(ExitCode.OK, "queue purge Q --yes");

        assertShows("lost 2 records", run(ExitCode.OK, "why Q").err());
    }
}
