package io.millrace.acceptance;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.rabbitmq.client.AMQP;
import com.rabbitmq.client.impl.Frame;
import java.io.IOException;
import java.math.BigDecimal;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.header.Headers;
import org.apache.kafka.common.serialization.ByteArrayDeserializer;
import org.apache.kafka.common.utils.Utils;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Bridges take nothing from the applications of a real RabbitMQ, give them nothing twice, and hide no gap.
@MillraceOnly("bridges are Millrace's")
@Tag("nightly")
@Tag("rabbitmq")
@Weight(2)
class RabbitSafetyScenario {

    private static final String NO_TROUBLES = "\"troubles\":\\[]";
    private static final List<String> ORDERS =
            IntStream.range(0, 30).mapToObj(i -> "order" + i).toList();

    private static RabbitServer rabbit;
    private static BrokerProcess broker;
    private static BridgeCommands commands;

    @BeforeAll
    static void start() throws IOException {
        rabbit = new RabbitServer();
        broker = BrokerProcess.start(Map.of());
        commands = new BridgeCommands(broker.bootstrap(), rabbit);
        rabbit.channel();
    }

    @AfterAll
    static void end() {
        if (broker != null) broker.close();
        if (rabbit != null) rabbit.close();
    }

    @Test
    void historyGoesToOtherExchangesButNotBackWhateverTheClusterIsCalled() throws Exception {
        declare("renamed", "fanout", "");
        declare("other", "fanout", "");
        commands.createLink("renamed-in", "--shadow renamed --binding-key #");
        rabbit.publish("renamed", "eu.größe", ORDERS);
        commands.awaitStatus("renamed-in", "30 carried", "\"lagRecords\":0");
        commands.run("link delete renamed-in --yes");
        rabbit.control("set_cluster_name", "rabbit@second");

        commands.createLink("renamed-out", "--publish renamed");
        commands.createLink("other", "--publish other --local renamed");

        commands.awaitNoLag("renamed-out");
        assertEquals(ORDERS, rabbit.takeBodies("renamed", 30));
        assertEquals(ORDERS, rabbit.takeBodies("other", 30));
    }

    @ParameterizedTest
    @ValueSource(strings = {"policy", "operator_policy"})
    void aPolicyThatComesDuringAPauseFailsNoPublisher(String kind) throws Exception {
        var shadow = pausedShadow(kind);
        rabbit.control("set_" + kind, kind, "^millrace." + kind, "{\"overflow\":\"reject-publish\"}");
        commands.awaitStatus(kind, "uses a classic queue");

        // a queue that dead-letters a decimal to a stream crashes
        var properties = new AMQP.BasicProperties.Builder()
                .headers(Map.of("x-price", BigDecimal.TEN))
                .build();
        for (var order : ORDERS) {
            rabbit.channel().basicPublish(kind, "", properties, Utils.utf8(order));
            rabbit.channel().waitForConfirmsOrDie();
        }
        rabbit.control("clear_" + kind, kind);
        commands.run("link resume " + kind);

        commands.awaitStatus(kind, "10 carried", "has overflowed");
        rabbit.channel().queuePurge(shadow + ".dropped");
        rabbit.publish(kind, "", List.of("last"));
        commands.awaitStatus(kind, "11 carried", "\"lagRecords\":0", NO_TROUBLES);
        assertEquals(Stream.concat(ORDERS.stream().skip(20), Stream.of("last")).toList(), commands.values(kind));
        commands.run("link delete --yes " + kind);
        broker.awaitLog("link " + kind + ": deleted queue");
        assertFalse(rabbit.control("list_queues", "name").toString().contains(shadow));
    }

    @Test
    void whatPoliciesHaveDestroyedWhileNoNodeRanIsReported() throws Exception {
        var expiring = pausedShadow("ttl");
        var unused = pausedShadow("unused");
        pausedShadow("rejecting");
        broker.kill9();
        try {
            rabbit.control("set_policy", "ttl", "^millrace.ttl", "{\"message-ttl\":100}");
            rabbit.control("set_operator_policy", "unused", "^millrace.unused", "{\"expires\":100}");
            rabbit.control("set_policy", "rejecting", "^millrace.rejecting", "{\"overflow\":\"reject-publish\"}");
            rabbit.publish("ttl", "", List.of("lost"));
            Await.until("a rejection", () -> {
                rabbit.channel().basicPublish("rejecting", "", null, new byte[0]);
                return !rabbit.channel().waitForConfirms();
            });
            Await.until("the message to expire", () -> rabbit.channel().messageCount(expiring) == 0);
            Await.until(
                    "the queue to expire",
                    () -> !rabbit.control("list_queues", "name").contains(unused));
            rabbit.control("clear_operator_policy", "unused");
        } finally {
            broker.restart();
        }

        for (var link : List.of("ttl", "unused", "rejecting")) {
            commands.run("link resume " + link);
            commands.awaitStatus(link, "missing in " + link, "\"lagRecords\":0");
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"x-consistent-hash", "x-random"})
    void anExchangeThatDividesItsMessagesGetsNoShadowAndLosesAnOldOne(String type) throws Exception {
        var shadow = pausedShadow(type);
        rabbit.channel().exchangeDelete(type);
        rabbit.channel().exchangeDeclare(type, type, true);
        for (var queue : List.of(type, shadow)) rabbit.channel().queueBind(queue, type, "1");

        assertRefused("gives each message to one queue", "--binding-key 1 --shadow " + type);
        commands.run("link resume " + type);

        commands.awaitStatus(type, "cannot be shadowed", "\"lagRecords\":null");
        for (var order : ORDERS) rabbit.publish(type, order, List.of(order));
        assertEquals(ORDERS, rabbit.takeBodies(type, 1));
    }

    @Test
    void anAlternateExchangeKeepsItsMessages() throws Exception {
        declare("rest", "fanout", "");
        for (var name : List.of("main", "m".repeat(100))) {
            rabbit.channel().exchangeDeclare(name, "topic", false, true, Map.of("alternate-exchange", "rest"));
            assertRefused("alternate exchange", "--binding-key # --local rest --shadow " + name);
        }
        rabbit.channel().exchangeDeclare("p".repeat(100), "headers", false, true, true, Map.of());
        commands.createLink("plain", "--binding-key # --local rest --shadow " + "p".repeat(100));
        commands.createLink("main", "--binding-key eu.# --local rest --shadow main");

        rabbit.publish("main", "us.paid", ORDERS);

        assertEquals(ORDERS, rabbit.takeBodies("rest", 1));
    }

    @Test
    void aUserWhoMayNotSeeTheTypeMustConsentOrShadowThroughAFanoutExchange() throws Exception {
        declare("hidden", "topic", "#");
        rabbit.control("add_user", "reader", "secret");
        rabbit.control("set_permissions", "reader", "^millrace\\.", "^millrace\\.|^amq\\.default$", ".*");
        var login = Files.writeString(rabbit.file("reader.properties"), "username=reader\npassword=secret");
        var options = "--binding-key # --local hidden --source-config " + login;

        assertRefused("bind a fanout exchange millrace.hidden", options.replace('#', '1') + " --shadow hidden");
        var unchecked = commands.attempt(
                "link create unchecked --yes --from %s %s --shadow hidden".formatted(rabbit.uri(), options));
        assertTrue(unchecked.exits(2).err().contains("may take messages away"), unchecked::toString);
        var body = """
            {"name": "unchecked", "from": "%s", "source_config": {"username": "reader", "password": "secret"},
             "bridge": {"shadow": "hidden", "binding-key": "#", "local": "hidden"}}""".formatted(rabbit.uri());
        HttpApi.of(broker).expect(409, "POST", "links", body);
        commands.attempt("link status unchecked").exits(4);
        commands.createLink("unchecked", options + " --shadow hidden --allow-loss");
        commands.awaitStatus("unchecked", "may take messages away");
        commands.run("link delete unchecked --allow-loss");
        rabbit.channel().exchangeDeclare("millrace.hidden", "fanout", true);
        rabbit.channel().exchangeBind("millrace.hidden", "hidden", "#");
        commands.createLink("hidden", options + " --shadow millrace.hidden");

        rabbit.publish("hidden", "a", ORDERS);
        commands.awaitStatus("hidden", "30 carried", NO_TROUBLES);
    }

    @Test
    void aStreamIsNotDrainedAndTheQuestionTakesNoMessage() throws Exception {
        for (var type : List.of("stream", "classic", "quorum")) {
            commands.run("topic create " + type);
            rabbit.channel().queueDeclare(type, true, false, false, Map.of("x-queue-type", type));
            rabbit.publish("", type, List.of("a"));
        }

        assertRefused("is a stream", "--drain stream");
        for (var queue : List.of("classic", "quorum")) {
            commands.run("link create dry --dry-run --drain %s --from %s".formatted(queue, rabbit.uri()));
            assertFalse(rabbit.take(queue, 1).getFirst().getEnvelope().isRedeliver());
        }
    }

    @Test
    void aForbiddenRoutingKeyBecomesADeadLetterAndDoublesNothing() throws Exception {
        declare("keys", "topic", "#");
        rabbit.control("set_topic_permissions", "guest", "keys", "^eu", ".*");
        for (int i = 0; i < 30; i += 10) {
            commands.run("produce keys --header routing-key=eu " + String.join(" ", ORDERS.subList(i, i + 10)));
            commands.run("produce keys --header routing-key=us forbidden");
        }

        commands.createLink("keys", "--publish keys");

        commands.awaitStatus("keys", "30 carried", "dead letters: 3");
        assertEquals(ORDERS, rabbit.takeBodies("keys", 30));
    }

    /// RabbitMQ's client can neither write nor read these, so they are checked in records, before and after a round.
    @Test
    void binaryIdsAndNanosecondsSurviveBothDirections() throws Exception {
        declare("exact", "fanout", "");
        declare("exact-back", "fanout", "");
        var properties = new AMQP.BasicProperties() {
            @Override
            public Frame toFrame(int channel, long bodySize) {
                // class, weight and size; flags; a header t; correlation id; message id; timestamp
                var payload =
                        "003c00000000000000000000 24c0 0000000b01745418fae27693b40000 02c328 03ff00fe ffffffffffffffff";
                return new Frame(
                        AMQP.FRAME_HEADER,
                        channel,
                        ByteBuffer.wrap(HexFormat.of().parseHex(payload.replace(" ", ""))));
            }
        };
        rabbit.channel().basicPublish("exact", "", properties, new byte[0]);

        commands.createLink("exact-in", "--drain exact");
        commands.createLink("exact-out", "--publish exact-back --local exact");
        commands.createLink("exact-back", "--drain exact-back");

        for (var topic : List.of("exact", "exact-back")) {
            var headers = firstHeaders(topic);
            assertEquals(
                    "c328",
                    HexFormat.of()
                            .formatHex(headers.lastHeader("amqp-correlation-id").value()));
            assertEquals(
                    "ff00fe",
                    HexFormat.of()
                            .formatHex(headers.lastHeader("amqp-message-id").value()));
            assertEquals(
                    "18446744073709551615",
                    Utils.utf8(headers.lastHeader("amqp-timestamp").value()));
            assertEquals(
                    "1800000000000000000", Utils.utf8(headers.lastHeader("t").value()));
            assertEquals(
                    "{\"t\":\"timestamp\"}",
                    Utils.utf8(headers.lastHeader("amqp-types").value()));
        }
    }

    private static Headers firstHeaders(String topic) {
        var config = Map.<String, Object>of("bootstrap.servers", broker.bootstrap(), "auto.offset.reset", "earliest");
        try (var consumer = new KafkaConsumer<>(config, new ByteArrayDeserializer(), new ByteArrayDeserializer())) {
            consumer.assign(List.of(new TopicPartition(topic, 0)));
            return consumer.poll(Await.DEFAULT_TIMEOUT).iterator().next().headers();
        }
    }

    /// Creates a topic, and an exchange with one queue, all of this name.
    private static void declare(String name, String type, String key) throws IOException {
        commands.run("topic create " + name);
        rabbit.channel().exchangeDeclare(name, type, true);
        rabbit.declareQueue(name);
        rabbit.channel().queueBind(name, name, key);
    }

    /// Returns the name of the shadow queue, which keeps ten messages.
    private static String pausedShadow(String name) throws IOException {
        declare(name, "fanout", "");
        commands.createLink(name, "--binding-key 1 --shadow-limit 10 --shadow " + name);
        commands.run("link pause " + name);
        var shadow = rabbit.shadowQueue(name);
        Await.until("the pause", () -> rabbit.channel().consumerCount(shadow) == 0);
        return shadow;
    }

    private static void assertRefused(String reason, String options) {
        var run = commands.attempt("link create refused --from %s %s".formatted(rabbit.uri(), options));
        assertTrue(run.exitCode() != 0 && run.err().contains(reason), run.toString());
    }
}
