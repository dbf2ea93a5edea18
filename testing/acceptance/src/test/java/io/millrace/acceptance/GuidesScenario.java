package io.millrace.acceptance;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.io.StringReader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import java.util.concurrent.ExecutionException;
import java.util.regex.Pattern;
import org.apache.kafka.clients.consumer.ConsumerConfig;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.ProducerConfig;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.config.ConfigDef;
import org.apache.kafka.common.errors.RecordTooLargeException;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Runs the commands, settings and code of the guides to the basics in `docs/develop`.
@MillraceOnly("the pages describe Millrace")
@Tag("full")
@Tag("clients")
class GuidesScenario {

    private static final Pattern DEFAULT = Pattern.compile("(?m)^\\| (producer|consumer) \\| `(.+)` \\| `(.+)` \\|$");

    @AutoClose
    private static final BrokerProcess BROKER =
            BrokerProcess.start(Map.of("num.partitions", "1", "log.cleaner.backoff.ms", "200"));

    @Test
    void aGroupContinuesAndReadsAgain() throws IOException {
        var page = ManualPage.read("develop/groups.md");
        page.runCommands(BROKER);
        var settings = settings(page.blocks("properties").getFirst(), ConsumerConfig.configDef());
        assertEquals(List.of("first", "second", "third"), consume("invoices", settings, 3));
    }

    @Test
    void compactionLeavesTheLastRecordOfEachKey() throws IOException {
        ManualPage.read("develop/retention.md").runCommands(BROKER);
    }

    @Test
    void clientsWorkWithEachTuning() throws Exception {
        var topic = TestTopics.create(BROKER, "tuned", 1);
        var sent = new ArrayList<String>();
        for (var block : ManualPage.read("develop/tuning.md").blocks("properties")) {
            if (block.startsWith("# producer")) {
                produce(topic, settings(block, ProducerConfig.configDef()), block);
                sent.add(block);
            } else {
                var settings = settings(block, ConsumerConfig.configDef());
                settings.putAll(Map.of("group.id", TestTopics.uniqueName("tuned"), "auto.offset.reset", "earliest"));
                assertEquals(sent, consume(topic, settings, sent.size()));
            }
        }
        assertFalse(sent.isEmpty());
    }

    @Test
    void aLargeRecordNeedsOnlyTheSettingOfTheProducer() throws Exception {
        var topic = TestTopics.create(BROKER, "large", 1);
        var value = "x".repeat(8_000_000);
        var refusal = assertThrows(ExecutionException.class, () -> produce(topic, Map.of(), value));
        assertInstanceOf(RecordTooLargeException.class, refusal.getCause());
        var block = ManualPage.read("develop/tuning.md").blocks("properties").getLast();
        produce(topic, settings(block, ProducerConfig.configDef()), value);
        assertEquals(
                value.length(), TestTopics.readAll(BROKER, topic).getFirst().value().length);
    }

    @Test
    void theDefaultsAreThoseOfTheJavaClient() throws IOException {
        var rows = DEFAULT.matcher(ManualPage.read("develop/tuning.md").text())
                .results()
                .toList();
        assertFalse(rows.isEmpty());
        for (var row : rows) {
            var client = row.group(1).equals("producer") ? ProducerConfig.configDef() : ConsumerConfig.configDef();
            assertEquals(row.group(3), String.valueOf(client.defaultValues().get(row.group(2))), row.group(2));
        }
    }

    @Test
    void theSpringBootApplicationShipsOrdersAndKeepsTheFailedOrder(@TempDir Path directory) throws IOException {
        var page = ManualPage.read("develop/spring-boot.md");
        Files.writeString(directory.resolve("Shop.java"), page.blocks("java").getFirst());
        Files.writeString(
                directory.resolve("application.properties"),
                page.blocks("properties").getFirst().replace("127.0.0.1:9092", BROKER.bootstrap()));
        var classPath = "classes:" + Programs.jars("spring-kafka") + "/*";
        var compile =
                List.of(JavaHome.javac(), "-J-XX:TieredStopAtLevel=1", "-d", "classes", "-cp", classPath, "Shop.java");
        try (var javac = ChildProcess.start("javac Shop", directory, compile)) {
            javac.awaitSuccess();
        }
        try (var shop = ChildProcess.start("Shop", directory, JavaHome.quickJava("-cp", classPath, "shop.Shop"))) {
            var shown = page.blocks("text").getFirst().lines().toList();
            shop.awaitLine(shown.getLast());
            assertEquals(
                    shown,
                    shop.lines().stream()
                            .filter(line -> line.startsWith("shipped"))
                            .toList());
            page.runCommands(BROKER);
        }
        var deadLetters = String.join("\n", BROKER.run("dlq", "list", "shop-orders-dlt"));
        assertTrue(deadLetters.contains("ListenerExecutionFailedException"), deadLetters);
    }

    /// A client ignores names that it does not know, so they are checked here.
    private static Map<String, Object> settings(String block, ConfigDef client) throws IOException {
        var properties = new Properties();
        properties.load(new StringReader(block));
        var settings = new HashMap<String, Object>();
        for (var name : properties.stringPropertyNames()) {
            assertTrue(client.names().contains(name), name);
            settings.put(name, properties.getProperty(name));
        }
        return settings;
    }

    private static void produce(String topic, Map<String, Object> settings, String value) throws Exception {
        try (var producer = BROKER.producer(settings)) {
            producer.send(new ProducerRecord<>(topic, value)).get();
        }
    }

    private static List<String> consume(String topic, Map<String, Object> settings, int count) {
        var all = new HashMap<>(settings);
        all.put("bootstrap.servers", BROKER.bootstrap());
        var values = new ArrayList<String>();
        try (var consumer = new KafkaConsumer<>(all, new StringDeserializer(), new StringDeserializer())) {
            consumer.subscribe(List.of(topic));
            Await.until(count + " records of " + topic, () -> {
                consumer.poll(Duration.ofMillis(100)).forEach(record -> values.add(record.value()));
                return values.size() >= count;
            });
        }
        return values;
    }
}
