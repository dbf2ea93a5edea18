package io.millrace.acceptance;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.rabbitmq.client.AMQP;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Date;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import org.apache.kafka.common.utils.Utils;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;

/// Follows `docs/migrate/rabbitmq.md` with a real RabbitMQ, and compares imported views with its routing.
@MillraceOnly("bridges are Millrace's")
@Tag("full")
@Tag("links")
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
@Weight(2)
class RabbitScenario {

    private static final Path PAGE = Path.of("..", "..", "docs", "migrate", "rabbitmq.md");

    private static RabbitServer rabbit;
    private static BrokerProcess broker;
    private static BridgeCommands commands;

    @BeforeAll
    static void start() throws IOException {
        rabbit = new RabbitServer();
        broker = BrokerProcess.start(Map.of());
        commands = new BridgeCommands(broker.bootstrap(), rabbit);
        Files.writeString(rabbit.file("rabbit.properties"), "username=guest\npassword=guest\n");
    }

    @AfterAll
    static void end() {
        if (broker != null) broker.close();
        if (rabbit != null) rabbit.close();
    }

    @Test
    @Order(1)
    void aNodeWithoutABridgeLoadsNoClassOfTheLibrary() {
        commands.run("link list");
        var jcmd = Path.of(JavaHome.java()).resolveSibling("jcmd").toString();
        try (var listing = ChildProcess.start(
                "jcmd",
                broker.dataDir(),
                List.of(jcmd, Long.toString(broker.process().pid()), "VM.class_hierarchy"))) {
            var classes = listing.awaitSuccess().lines();
            assertTrue(classes.stream().anyMatch(line -> line.contains("RabbitBridges")));
            assertEquals(
                    List.of(),
                    classes.stream()
                            .filter(line -> line.contains("com.rabbitmq"))
                            .toList());
        }
    }

    @Test
    @Order(2)
    void aQueueMovesInFourStepsAndBack() throws Exception {
        rabbit.channel().exchangeDeclare("orders", "topic", true);
        bind("billing", "orders", "*.paid", Map.of());
        bind("shipping", "orders", "eu.#", Map.of());
        rabbit.publish("orders", "eu.paid", List.of("backlog"));

        follow("rabbitmq import");
        follow("create check");
        commands.awaitNoLag("orders-in");
        commands.awaitNoLag("check");
        rabbit.publish("orders", "us.paid", List.of("order 1"));
        rabbit.publish("orders", "eu.packed", List.of("order 2"));
        assertEquals(List.of("order 1"), work("billing", 1));
        Await.until(
                "the margin",
                () -> commands.attempt("rabbitmq compare billing.check billing --margin 1s")
                                .exitCode()
                        == 0);
        var wrong =
                commands.attempt("rabbitmq compare orders billing --margin 1ms").exits(1);
        assertEquals(
                "compared 2 messages: 1 missing, 0 doubled, 0 changed, 0 extra",
                wrong.lines().getLast());
        follow("rabbitmq compare");

        rabbit.channel().queueUnbind("billing", "orders", "*.paid");
        follow("--drain billing");
        assertEquals(List.of("backlog", "order 1"), work("billing", 2));
        commands.awaitNoLag("billing-rest");
        follow("delete billing-rest");
        follow("--publish orders");
        commands.awaitStatus("orders-out", "1 carried, 4 skipped");
        commands.awaitStatus("orders-in", "2 carried, 1 skipped");
        assertEquals(List.of("backlog", "order 2", "order 7"), rabbit.takeBodies("shipping", 3));
        assertEquals(List.of("order 2", "order 7"), commands.values("shipping"));

        follow("--feed billing");
        assertEquals(List.of("order 7"), rabbit.takeBodies("billing", 1));
        assertPropertiesComeBack();
        commands.awaitNoLag("billing-back");
        commands.run("link delete billing-back --yes");

        for (var link : List.of("orders-out", "orders-in")) commands.awaitNoLag(link);
        follow("delete orders-out");
        broker.awaitLog("link orders-in: deleted queue");
        Await.until(
                "the bridge to leave its queue",
                () -> !commands.attempt("queue delete link.orders-out --yes")
                        .err()
                        .contains("workers"));
        assertFalse(commands.run("queue list").toString().contains("link.orders-out"));
    }

    /// Through the shadow, the view and the feed.
    private static void assertPropertiesComeBack() throws IOException {
        var headers = Map.<String, Object>of("count", 7L, "priority", 1.5, "nested", Map.of("flags", List.of(true, 3)));
        var sent = new AMQP.BasicProperties.Builder()
                .contentType("text/plain")
                .contentEncoding("utf-8")
                .deliveryMode(1)
                .priority(4)
                .correlationId("c")
                .replyTo("r")
                .expiration("600000")
                .messageId("m")
                .timestamp(Date.from(Instant.ofEpochSecond(9)))
                .type("t")
                .appId("a")
                .headers(headers);
        var expected = sent.build();
        rabbit.channel().basicPublish("orders", "us.paid", sent.userId("guest").build(), new byte[] {0, -1});

        var back = rabbit.take("billing", 1).getFirst();
        var got = new HashMap<>(back.getProps().getHeaders());
        assertEquals("guest", String.valueOf(got.remove("amqp-user-id")));
        assertEquals("us.paid", String.valueOf(got.get("x-millrace-routing-key")));
        got.keySet().removeIf(name -> name.startsWith("x-millrace-"));
        assertEquals(expected, back.getProps().builder().headers(got).build());
        assertArrayEquals(new byte[] {0, -1}, back.getBody());
    }

    @Test
    void importedViewsRouteAsTheBindingsDo() throws Exception {
        var queues = declareRoutes();
        var file = rabbit.file("routes.json").toString();
        rabbit.control("export_definitions", file);
        var before = commands.run("topic list");
        commands.run("rabbitmq import --dry-run " + file);
        assertEquals(before, commands.run("topic list"));
        commands.run("rabbitmq import " + file);
        var again = commands.run("rabbitmq import --json " + file).getFirst();
        assertTrue(again.contains("\"exists\"") && !again.contains("\"created\""), again);

        var exchanges = List.of("amq.topic", "amq.direct", "amq.fanout", "amq.headers");
        for (var exchange : exchanges)
            commands.createLink(
                    exchange,
                    "--shadow " + exchange + " --binding-key= --binding-key # --binding-key a --binding-key a.b");
        var keys = new ArrayList<>(List.of("", "a", "b", "ab", "#"));
        for (int i = 0; keys.size() < 200; i++) for (var word : List.of(".a", ".b", ".")) keys.add(keys.get(i) + word);
        for (var exchange : exchanges) publishEach(exchange, keys);
        for (var exchange : exchanges)
            commands.awaitStatus(exchange, (exchange.equals("amq.direct") ? 4 : keys.size()) + " carried");

        for (var queue : queues) {
            var shown = new ArrayList<>(commands.values(queue));
            if (queue.equals("two")) shown.addAll(commands.values("two.amq.fanout"));
            assertEquals(rabbit.takeBodies(queue, 1), shown, queue);
        }
        assertTrue(commands.run("queue describe two").toString().contains("two.amq.fanout"));
    }

    private static List<String> declareRoutes() throws IOException {
        var queues = new ArrayList<>(List.of("two"));
        for (var key : List.of("a", "#", "")) bind("two", "amq.direct", key, Map.of());
        bind("two", "amq.fanout", "ignored", Map.of());
        for (var keys : List.of("*", "#", "a.#", "*.*.#", "#.a.#.b", "#.b.*", ",a*,a.b,*..a,it's", "#.")) {
            queues.add("topic" + queues.size());
            for (var key : keys.split(",", -1)) bind(queues.getLast(), "amq.topic", key, Map.of());
        }
        for (var match : List.of("all", "any", "all-with-x", "any-with-x")) {
            queues.add(match);
            bind(match, "amq.headers", "", Map.of("x-match", match, "a b", "v1", "priority", 1, "x-flag", true));
        }
        return queues;
    }

    private static void publishEach(String exchange, List<String> keys) throws Exception {
        for (int i = 0; i < keys.size(); i++) {
            Map<String, Object> headers =
                    i % 7 == 0 ? Map.of() : Map.of("a b", "v" + i % 2, "priority", i % 3, "x-flag", i % 5 == 0);
            var properties = new AMQP.BasicProperties.Builder().headers(headers).build();
            rabbit.channel().basicPublish(exchange, keys.get(i), properties, Utils.utf8(i + " <" + keys.get(i) + ">"));
        }
        rabbit.channel().waitForConfirmsOrDie();
    }

    private static void bind(String queue, String exchange, String key, Map<String, Object> arguments)
            throws IOException {
        rabbit.declareQueue(queue);
        rabbit.channel().queueBind(queue, exchange, key, arguments);
    }

    private static List<String> work(String queue, int jobs) {
        return commands.run("consume %s --share-group %s --follow --max %d".formatted(queue, queue, jobs));
    }

    /// Runs the example of the page that contains `text`. Only the address and the folder of files are replaced.
    private static void follow(String text) throws IOException {
        var example = Pattern.compile("(?s)```sh\n(.*?)```")
                .matcher(Files.readString(PAGE))
                .results()
                .map(block -> block.group(1))
                .filter(block -> block.contains(text))
                .findFirst()
                .orElseThrow();
        for (var line : example.replace("\\\n", "")
                .replace("amqp://rabbit:5672", rabbit.uri())
                .lines()
                .toList()) {
            var arguments = Pattern.compile("'[^']*'|\\S+")
                    .matcher(line)
                    .results()
                    .skip(1)
                    .map(word -> word.group().replace("'", ""))
                    .map(word -> word.matches(".*\\.(json|properties)")
                            ? rabbit.file(word).toString()
                            : word)
                    .toArray(String[]::new);
            if (line.startsWith("rabbitmqctl")) rabbit.control(arguments);
            else Millrace.run(broker.bootstrap(), arguments);
        }
    }
}
