package io.millrace.acceptance;

import static org.junit.jupiter.api.Assertions.assertIterableEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.rabbitmq.client.AMQP;
import java.io.IOException;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.kafka.common.utils.Utils;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// Generates bindings and messages, and compares each queue of a real RabbitMQ with the view that the import has made
/// of it. `-Dacceptance.seed` repeats a run.
@MillraceOnly("bridges are Millrace's")
@Tag("nightly")
@Tag("rabbitmq")
@Weight(2)
class RabbitRoutingScenario {

    private static final int MESSAGES = 400;
    private static final Map<String, Integer> QUEUES_BY_TYPE =
            new TreeMap<>(Map.of("direct", 4, "fanout", 1, "topic", 15, "headers", 50));
    private static final List<String> WORDS = List.of("a", "a", "b", "", "*", "#", "a*", "it's", "größe");
    private static final List<String> NAMES =
            List.of("a", "A", "a \"b\"", "x-flag", "priority", "to-queue", "amqp-types");
    private static final List<String> MATCHES = List.of("all", "any", "all-with-x", "any-with-x");

    /// No two differ only in their types, which filters ignore, as the import reports.
    private static final List<@Nullable Object> VALUES = Arrays.asList(
            null,
            null,
            "",
            "v",
            "it's \"ü\"\\\n",
            true,
            false,
            (byte) -1,
            (short) 7,
            7,
            7L,
            Long.MAX_VALUE,
            Long.MAX_VALUE - 1,
            2.0,
            1.5,
            0.1f,
            1e10,
            -2.5e-7,
            1e300,
            List.of(),
            List.of("v"),
            List.of("v", "it's \"ü\""),
            List.of(1, 2),
            List.of(2, 1),
            Arrays.asList(true, null, List.of(0.1f)),
            Map.of(),
            new TreeMap<>(Map.of("k", 3, "l", List.of(1e10))));

    private final long seed = Long.getLong("acceptance.seed", System.nanoTime());
    private final Random random = new Random(seed);

    @Test
    void viewsShowWhatTheQueuesGet() throws Exception {
        System.out.println("seed " + seed);
        try (var rabbit = new RabbitServer();
                var broker = BrokerProcess.start(Map.of())) {
            var commands = new BridgeCommands(broker.bootstrap(), rabbit);
            var bindingsByQueue = declare(rabbit);
            var file = rabbit.file("definitions.json").toString();
            rabbit.control("export_definitions", file);
            commands.run("rabbitmq import " + file).forEach(System.out::println);

            for (var type : QUEUES_BY_TYPE.keySet()) {
                var keys = type.equals("direct") ? WORDS : List.of("#");
                commands.createLink(
                        type, "--shadow " + type + " --binding-key=" + String.join(" --binding-key=", keys));
                for (int i = 0; i < MESSAGES; i++) {
                    var properties =
                            new AMQP.BasicProperties.Builder().headers(table(8)).build();
                    rabbit.channel().basicPublish(type, key(type), properties, Utils.utf8(Integer.toString(i)));
                }
                rabbit.channel().waitForConfirmsOrDie();
                commands.awaitStatus(type, MESSAGES + " carried");
            }

            int selective = 0;
            for (var queue : bindingsByQueue.keySet()) {
                var routed = rabbit.takeBodies(queue, 0);
                assertIterableEquals(
                        routed,
                        commands.values(queue),
                        "seed %d, queue %s with %s".formatted(seed, queue, bindingsByQueue.get(queue)));
                if (!routed.isEmpty() && routed.size() < MESSAGES) selective++;
            }
            assertTrue(
                    selective > bindingsByQueue.size() / 3, "seed " + seed + ": most queues got nothing or everything");
        }
    }

    /// Declares an exchange of each type with its queues, and describes their bindings.
    private Map<String, String> declare(RabbitServer rabbit) throws IOException {
        var bindingsByQueue = new TreeMap<String, String>();
        for (var entry : QUEUES_BY_TYPE.entrySet()) {
            var type = entry.getKey();
            rabbit.channel().exchangeDeclare(type, type, true);
            for (int i = 0; i < entry.getValue(); i++) {
                var queue = type + i;
                rabbit.declareQueue(queue);
                for (int left = random.nextInt(1, 3); left > 0; left--) {
                    var key = key(type);
                    var arguments = table(4);
                    if (random.nextInt(5) > 0) arguments.put("x-match", pick(MATCHES));
                    rabbit.channel().queueBind(queue, type, key, arguments);
                    bindingsByQueue.merge(queue, "<" + key + "> " + arguments + " ", String::concat);
                }
            }
        }
        return bindingsByQueue;
    }

    private String key(String type) {
        int words = type.equals("direct") ? 1 : random.nextInt(1, 5);
        return Stream.generate(() -> pick(WORDS)).limit(words).collect(Collectors.joining("."));
    }

    private Map<String, @Nullable Object> table(int maxFields) {
        var table = new TreeMap<String, @Nullable Object>();
        for (int left = random.nextInt(maxFields + 1); left > 0; left--)
            table.put(pick(NAMES), VALUES.get(random.nextInt(VALUES.size())));
        return table;
    }

    private String pick(List<String> choices) {
        return choices.get(random.nextInt(choices.size()));
    }
}
