package io.millrace.acceptance;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertIterableEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.millrace.cli.CliRun;
import java.io.IOException;
import java.nio.file.Files;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// Bridges to a real RabbitMQ lose nothing when either side fails, blocks or refuses.
@MillraceOnly("bridges are Millrace's")
@Tag("nightly")
@Tag("rabbitmq")
@Weight(3)
class RabbitFaultsScenario {

    private static final String UNKNOWN_LAG = "\"lagRecords\":null";
    private static final String SOME_CARRIED = "[1-9]\\d* carried";
    private static final String NO_TROUBLES = "\"troubles\":\\[]";

    private static RabbitServer rabbit;
    private static BrokerProcess broker;
    private static BridgeCommands commands;

    @BeforeAll
    static void start() throws IOException {
        rabbit = new RabbitServer();
        broker = BrokerProcess.start(Map.of());
        commands = new BridgeCommands(broker.bootstrap(), rabbit);
    }

    @AfterAll
    static void end() {
        if (broker != null) broker.close();
        if (rabbit != null) rabbit.close();
    }

    /// Creates a topic, and a fanout exchange with one queue, all of this name.
    private static void declare(String name) throws IOException {
        commands.run("topic create " + name);
        rabbit.channel().exchangeDeclare(name, "fanout", true);
        rabbit.declareQueue(name);
        rabbit.channel().queueBind(name, name, "");
    }

    private static List<String> bodies(String prefix, int count, int bytes) {
        return IntStream.range(0, count)
                .mapToObj(i -> prefix + i + "x".repeat(bytes))
                .toList();
    }

    @Test
    void killsOfEitherSideLoseNothingInEitherDirection() throws Exception {
        declare("both");
        commands.createLink("both-in", "--shadow both --binding-key # --rate 20KB");
        commands.createLink("both-out", "--publish both --rate 20KB");
        var all = new HashSet<>(bodies("there", 5_000, 100));
        all.addAll(bodies("here", 5_000, 100));
        commands.produce("both", bodies("here", 5_000, 100));
        rabbit.publish("both", "", bodies("there", 5_000, 100));
        var links = List.of("both-in", "both-out");

        for (var link : links) commands.awaitStatus(link, SOME_CARRIED, "\"lagRecords\":\\d{4}");
        broker.kill9();
        broker.restart();
        for (var link : links) commands.awaitStatus(link, SOME_CARRIED, "\"lagRecords\":\\d{4}");
        rabbit.kill9();
        for (var link : links) commands.awaitStatus(link, UNKNOWN_LAG, "RabbitMQ at");
        rabbit.restart();
        for (var link : links) commands.awaitStatus(link, NO_TROUBLES, "\"lagRecords\":\\d");
        for (var link : links) commands.run("link alter " + link + " --rate 1GB");
        for (var link : links) commands.awaitNoLag(link);

        for (var arrived : List.of(commands.values("both"), rabbit.takeBodies("both", all.size()))) {
            assertEquals(
                    Set.of(),
                    all.stream()
                            .filter(Predicate.not(Set.copyOf(arrived)::contains))
                            .collect(Collectors.toSet()));
            assertTrue(arrived.size() <= all.size() + 1_000, "arrived: " + arrived.size());
        }
    }

    @Test
    void aBlockedBridgeKeepsItsRecordsForLongerThanTheirLocks() throws Exception {
        declare("blocked");
        commands.createLink("blocked", "--publish blocked");
        var sent = bodies("b", 50, 100_000);
        rabbit.control("set_vm_memory_high_watermark", "0");
        try {
            commands.produce("blocked", sent);
            commands.awaitStatus(
                    "blocked", "blocks publishers: low on memory", "\"lagRecords\":50", "\"lagMs\":[4-9]\\d{4}");
        } finally {
            rabbit.control("set_vm_memory_high_watermark", "0.6");
        }
        commands.awaitStatus("blocked", "\"lagRecords\":0", NO_TROUBLES);
        assertIterableEquals(sent, rabbit.takeBodies("blocked", 50));
    }

    @Test
    void aBridgeThatIsStuckInAWriteCanBePaused() throws Exception {
        declare("stuck");
        commands.createLink("stuck", "--publish stuck");
        rabbit.control("set_vm_memory_high_watermark", "0");
        try {
            commands.produce("stuck", bodies("s", 1, 6_000_000));
            commands.awaitStatus("stuck", "blocks publishers");
            commands.run("link pause stuck");
            Await.until(
                    "the release of the record",
                    Duration.ofSeconds(20),
                    () -> commands.run("queue describe link.stuck --json")
                            .getFirst()
                            .contains("\"inFlight\":0"));
        } finally {
            rabbit.control("set_vm_memory_high_watermark", "0.6");
        }
        commands.run("link resume stuck");
        commands.awaitStatus("stuck", "1 carried");
    }

    @ParameterizedTest
    @CsvSource({"prefetch, 2000, 10", "buffer, 40, 1000000"})
    void aFullPrefetchOrBufferWaitsForTheTopic(String name, int count, int bytes) throws Exception {
        declare(name);
        commands.createLink(name, "--drain " + name);
        commands.run("topic delete --yes " + name);
        rabbit.publish(name, "", bodies("p", count, bytes));
        commands.awaitStatus(name, "does not exist", "\"lagRecords\":[1-9]");
        Await.until("a full prefetch", () -> rabbit.channel().messageCount(name) == Math.max(0, count - 500));

        commands.run("topic create " + name);
        commands.awaitStatus(name, count + " carried");
        assertIterableEquals(bodies("p", count, bytes), commands.values(name));
    }

    @Test
    void aMessageThatIsTooLargeForTheTopicWaitsInRabbitMq() throws Exception {
        declare("small");
        commands.run("config set max.message.bytes=1000 --topic small");
        rabbit.publish("small", "key", List.of("a", "x".repeat(2_000), "b"));
        commands.createLink("small", "--drain small");
        commands.awaitStatus(
                "small", "2 carried, 0 skipped, 1 refused", "--drain millrace.small.refused --local small");

        commands.run("config set max.message.bytes=9000 --topic small");
        commands.createLink("small-again", "--drain millrace.small.refused --local small");
        commands.awaitStatus("small-again", "1 carried");
        commands.awaitStatus("small", NO_TROUBLES);
        assertEquals(List.of("a", "b", "x".repeat(2_000)), commands.values("small"));
    }

    @Test
    void whatRabbitMqRefusesOrCannotRouteBecomesADeadLetter() throws Exception {
        declare("picky");
        commands.produce("picky", List.of("a", "b", "x".repeat(RabbitServer.MAX_MESSAGE_BYTES + 1), "c"));
        commands.run("produce picky long-key --header routing-key=" + "k".repeat(256));
        commands.run("produce picky invalid-header --header CC=text");
        commands.run("produce picky invalid-number --header n=NaN --header amqp-types={\"n\":\"double\"}");
        commands.run("produce picky d");
        commands.createLink("picky", "--publish picky");
        commands.awaitStatus("picky", "4 carried", "dead letters: 4");
        assertEquals(Set.of("a", "b", "c", "d"), Set.copyOf(rabbit.takeBodies("picky", 4)));

        rabbit.channel().queueUnbind("picky", "picky", "");
        commands.run("produce picky unroutable");
        commands.awaitStatus("picky", "dead letters: 5", "has no queue for it");
        rabbit.channel().queueBind("picky", "picky", "");
        Await.until("five dead letters", () -> commands.values("dlq.link.picky").size() == 5);
        commands.run("queue redrive link.picky");
        assertEquals(List.of("unroutable"), rabbit.takeBodies("picky", 1));
    }

    @Test
    void aFullQueueGetsItsJobsWhenItHasRoom() throws Exception {
        rabbit.channel()
                .queueDeclare("full", true, false, false, Map.of("x-max-length", 2, "x-overflow", "reject-publish"));
        commands.run("queue create full");
        commands.run("produce full a b c d");
        commands.createLink("full", "--feed full");
        commands.awaitStatus("full", "2 carried", "is full");

        var taken = new TreeSet<String>();
        while (taken.size() < 4) taken.addAll(rabbit.takeBodies("full", 1));
        assertEquals(Set.of("a", "b", "c", "d"), taken);
    }

    @Test
    void anOverflowDuringAPauseIsReportedAndFailsNoPublisher() throws Exception {
        declare("flood");
        commands.createLink("flood", "--shadow flood --binding-key # --shadow-limit 10");
        var shadow = rabbit.shadowQueue("flood");
        commands.run("link pause flood");
        Await.until("the pause", () -> rabbit.channel().consumerCount(shadow) == 0);
        rabbit.publish("flood", "", bodies("f", 100, 0));
        commands.run("link resume flood");
        commands.awaitStatus("flood", "10 carried", "has overflowed");
        assertEquals(100, rabbit.channel().messageCount("flood"));

        rabbit.channel().queuePurge(shadow + ".dropped");
        commands.awaitStatus("flood", NO_TROUBLES);
        rabbit.channel().queueDelete(shadow);
        commands.awaitStatus("flood", "is declared again");
        commands.run("link pause flood");
        commands.run("link delete flood --allow-loss");
        Await.until(
                "the deletion",
                () -> !rabbit.control("list_queues", "name").toString().contains(shadow));
    }

    @Test
    void theLagIsUnknownWhileRabbitMqIsSilent() throws Exception {
        declare("silent");
        commands.createLink("silent", "--drain silent");
        rabbit.signal("STOP");
        try {
            commands.awaitStatus("silent", UNKNOWN_LAG, "answer");
        } finally {
            rabbit.signal("CONT");
        }
        commands.awaitNoLag("silent");
    }

    @Test
    void anotherNodeTakesOver() throws Exception {
        for (var queue : List.of("before", "after")) rabbit.declareQueue(queue);
        try (var cluster = Cluster.start(3)) {
            var nodes = new BridgeCommands(cluster.bootstrap(), rabbit);
            rabbit.channel().queueBind("after", "amq.fanout", "");
            nodes.run("topic create through --partitions 3");
            nodes.createLink("in", "--drain before --local through --rate 20KB");
            nodes.createLink("out", "--publish amq.fanout --local through");
            for (int node = 1; node <= 3; node++) {
                var missing = new HashSet<>(bodies(node + "-", 600, 0));
                rabbit.publish("", "before", List.copyOf(missing));
                cluster.kill9(node);
                Await.until("all messages without node " + node, () -> {
                    rabbit.takeBodies("after", 0).forEach(missing::remove);
                    return missing.isEmpty();
                });
                cluster.restart(node);
                cluster.run("cluster", "wait");
            }
        }
    }

    @Test
    void aMessageThatIsTooLargeForTheHeapStopsTheBridgeAndStays() throws Exception {
        rabbit.declareQueue("huge");
        var address = "127.0.0.1:" + Ports.free();
        var home = Files.createDirectory(rabbit.file("small-node"));
        var settings =
                "listeners=PLAINTEXT://%s\nhttp.listen=off\nlog.dirs=%s\n".formatted(address, home.resolve("data"));
        try (var _ = Millrace.start(home, settings, "-Xmx90m")) {
            var small = new BridgeCommands(address, rabbit);
            small.run("topic create huge");
            rabbit.publish("", "huge", bodies("h", 30, 5_000_000));
            small.createLink("huge", "--drain huge");
            small.awaitStatus("huge", "30 carried");

            rabbit.publish("", "huge", bodies("h", 1, 6_200_000));
            small.awaitStatus("huge", "stopped at a message", "\"lagRecords\":1,");
            Await.until("the message to be ready again", () -> rabbit.channel().messageCount("huge") == 1);
        }
    }

    @Test
    void bridgesWorkWithAccessControl() throws Exception {
        for (var queue : List.of("guarded", "guarded-out")) rabbit.declareQueue(queue);
        rabbit.channel().queueBind("guarded-out", "amq.topic", "#");
        try (var secure = new SecureBroker()) {
            var administrator = new BridgeCommands(secure.openAddress, rabbit);
            administrator.run("topic create guarded");
            administrator.createLink("guarded-in", "--drain guarded");
            administrator.createLink("guarded-out", "--publish amq.topic --local guarded");
            rabbit.publish("", "guarded", List.of("a"));
            assertEquals(List.of("a"), rabbit.takeBodies("guarded-out", 1));

            rabbit.channel().queueDelete("guarded-out");
            rabbit.publish("", "guarded", List.of("b"));
            Await.until(
                    "a dead letter",
                    () -> administrator
                            .attempt("consume dlq.link.guarded-out")
                            .lines()
                            .equals(List.of("b")));
        }
    }

    @Test
    void theRateIsLimited() throws Exception {
        declare("slow");
        rabbit.publish("slow", "", bodies("s", 60, 10_240));
        long startNs = System.nanoTime();
        commands.createLink("slow", "--drain slow --rate 100KB");
        commands.awaitStatus("slow", "60 carried");
        assertTrue(System.nanoTime() - startNs > Duration.ofSeconds(4).toNanos());
    }

    @Test
    void certificatesAndLoginsAreChecked() throws Exception {
        declare("secure");
        var trust = "ssl.truststore.type=PEM\nssl.truststore.location=" + rabbit.file("ca.pem") + "\n";
        assertRefused("certification path", createSecure("127.0.0.1", "username=guest\npassword=guest"));
        assertRefused("localhost found", createSecure("localhost", trust));
        assertRefused("ACCESS_REFUSED", createSecure("127.0.0.1", trust + "username=guest\npassword=wrong"));
        assertRefused("no queue 'nope'", commands.attempt("link create nope --drain nope --from " + rabbit.uri()));
        assertRefused(
                "topic nope does not exist",
                commands.attempt("link create nope --drain secure --local nope --from " + rabbit.uri()));

        createSecure("127.0.0.1", trust + "ssl.keystore.type=PEM\nssl.keystore.location=" + rabbit.file("guest.pem"))
                .exits(0);
        rabbit.publish("secure", "", List.of("a"));
        commands.awaitStatus("secure", "1 carried");
    }

    private static CliRun createSecure(String host, String settings) throws IOException {
        var file = Files.writeString(rabbit.file("secure.properties"), settings);
        return commands.attempt("link create secure --drain secure --from amqps://%s:%d --source-config %s"
                .formatted(host, rabbit.tlsPort(), file));
    }

    private static void assertRefused(String reason, CliRun run) {
        assertTrue(run.exitCode() != 0 && run.err().contains(reason), run.toString());
    }
}
