package io.millrace.acceptance;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.millrace.cli.CliRun;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.serialization.ByteArraySerializer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;

/// `millrace schema`, `produce --schema`, and `consume --decode`.
@ExtendWith(SharedBroker.class)
@MillraceOnly("Kafka has no schema registry")
@Tag("full")
@Tag("http")
class SchemaCommandsScenario {

    private static final String ORDER =
            "{\"type\":\"record\",\"name\":\"Order\",\"fields\":[{\"name\":\"%s\",\"type\":\"int\"}]}";

    @TempDir
    Path dir;

    /// The commands find the registry by themselves.
    private static CliRun run(BrokerProcess broker, int exitCode, String... words) {
        var all = Stream.concat(Stream.of(words), Stream.of("--bootstrap", broker.bootstrap()));
        return CliRun.of(all.toArray(String[]::new)).exits(exitCode);
    }

    private String file(String name, String field) throws IOException {
        return Files.writeString(dir.resolve(name), ORDER.formatted(field)).toString();
    }

    @Test
    void aSchemaIsRegisteredCheckedShownAndDeleted(BrokerProcess broker) throws IOException {
        var subject = TestTopics.create(broker, "schema-commands", 1) + "-value";
        var order = file("order.avsc", "id");
        var other = file("other.avsc", "number");
        assertEquals(
                "compatible\n",
                run(broker, 0, "schema", "check", subject, order).out());
        var registered = run(broker, 0, "schema", "register", subject, order).out();
        assertTrue(registered.startsWith(subject + ": version 1, id "), registered);
        assertEquals(
                ORDER.formatted("id") + "\n",
                run(broker, 0, "schema", "show", subject).out());
        assertTrue(run(broker, 1, "schema", "check", subject, other).out().startsWith("not compatible\n"));
        run(broker, 1, "schema", "register", subject, other);
        assertEquals(
                "none\n",
                run(broker, 0, "schema", "compatibility", subject, "--set", "none")
                        .out());
        run(broker, 0, "schema", "register", subject, other);
        var listed = run(broker, 0, "schema", "list", "--json").out();
        assertTrue(listed.contains("{\"subject\":\"%s\",\"version\":2,".formatted(subject)), listed);
        assertTrue(run(broker, 4, "schema", "delete", subject, "--permanent", "--yes")
                .err()
                .contains("without --permanent"));
        run(broker, 0, "schema", "delete", subject);
        run(broker, 4, "schema", "show", subject);
        run(broker, 0, "schema", "delete", subject, "--permanent", "--yes");
    }

    @Test
    void jsonIsEncodedByTheSchemaOfTheSubject(BrokerProcess broker) throws IOException {
        var topic = TestTopics.create(broker, "encoded", 1, Map.of("schema.validation", "full"));
        var subject = topic + "-value";
        run(broker, 4, "produce", topic, "{\"id\":7}", "--schema", subject);
        run(broker, 0, "schema", "register", subject, file("order.avsc", "id"));
        var refused = run(broker, 1, "produce", topic, "{\"id\":7}").err();
        assertTrue(refused.contains("produce --schema"), refused);
        var wrong = run(broker, 2, "produce", topic, "{\"id\":\"x\"}", "--schema", subject)
                .err();
        assertTrue(wrong.contains("Order.id: \"x\" is not of the type int"), wrong);
        run(broker, 0, "produce", topic, "{\"id\":7}", "--schema", subject);
        assertEquals(
                List.of("{\"id\":7}"),
                run(broker, 0, "consume", topic, "--decode").lines());
    }

    @Test
    void recordsArePrintedByTheirSchema(BrokerProcess broker) throws IOException {
        var topic = TestTopics.create(broker, "decoded", 1);
        run(broker, 0, "schema", "register", topic + "-value", file("order.avsc", "id"));
        int id =
                SchemaRequests.id(SchemaRequests.get(broker.httpUri("/subjects/%s-value/versions/1".formatted(topic))));
        var value =
                ByteBuffer.allocate(6).put((byte) 0).putInt(id).put((byte) 14).array();
        try (var producer = producer(broker)) {
            var _ = producer.send(new ProducerRecord<>(topic, value));
            var _ = producer.send(new ProducerRecord<>(topic, "text".getBytes(StandardCharsets.UTF_8)));
        }
        assertEquals(
                List.of("{\"id\":7}", "text"),
                run(broker, 0, "consume", topic, "--decode").lines());
    }

    @Test
    void recordsOfAContextAreDecodedAlsoInAViewAndWithTheIdInAHeader(BrokerProcess broker) throws Exception {
        var topic = TestTopics.create(broker, "weather", 1, Map.of("schema.validation", "full"));
        var context = ":." + topic + ":";
        run(broker, 0, "schema", "register", topic + ".prices-value", file("price.avsc", "euros"));
        run(broker, 0, "schema", "register", context + topic + "-value", file("weather.avsc", "degrees"));
        run(broker, 0, "produce", topic, "{\"degrees\":21}", "--schema", topic + "-value");
        var shown = run(broker, 0, "schema", "show", topic + "-value", "--json").out();
        var guid = shown.replaceAll("(?s).*\"guid\":\"([^\"]*)\".*", "$1").replace("-", "");
        var record = new ProducerRecord<byte[], byte[]>(topic, new byte[] {44});
        record.headers().add("__value_schema_id", HexFormat.of().parseHex("01" + guid));
        try (var producer = producer(broker)) {
            producer.send(record).get();
        }
        var view = topic + ".all";
        run(broker, 0, "topic", "view", "create", view, "--from", topic, "--where", "NOT EXISTS x");

        assertEquals(
                List.of("{\"degrees\":21}", "{\"degrees\":22}"),
                run(broker, 0, "consume", view, "--decode").lines());
        var read = SchemaRequests.get(broker.httpUri("/api/v1/topics/" + view + "/messages?decode=true&offset=0:0"))
                .body();
        assertTrue(read.contains("degrees\\\":21") && read.contains("degrees\\\":22"), read);

        // An old id in a header would make the topic refuse these messages.
        var stale = "{\"value\": {\"degrees\": 23}, \"headers\": {\"__value_schema_id\": \"old\"}}";
        HttpApi.of(broker).expect(201, "POST", "topics/%s/messages?schema=%1$s-value".formatted(topic), stale);
        run(
                broker,
                0,
                "produce",
                topic,
                "{\"degrees\":24}",
                "--schema",
                topic + "-value",
                "--header",
                "__value_schema_id=old");
    }

    private static KafkaProducer<byte[], byte[]> producer(BrokerProcess broker) {
        return new KafkaProducer<>(
                Map.of("bootstrap.servers", broker.bootstrap()), new ByteArraySerializer(), new ByteArraySerializer());
    }

    @Test
    void textsWithASchemaAreCopiedAndCancelled(BrokerProcess broker) throws Exception {
        var topic = TestTopics.create(broker, "schema-texts", 1);
        run(
                broker,
                0,
                "schema",
                "register",
                topic,
                Files.writeString(dir.resolve("text.avsc"), "\"string\"").toString());
        run(broker, 0, "produce", topic, "\"12\"", "--key", "\"c\"", "--schema", topic, "--key-schema", topic);
        var line = run(broker, 0, "consume", topic, "--decode", "--json").out();
        HttpApi.of(broker).expect(201, "POST", "topics/%s/messages?schema=%1$s&key_schema=%1$s".formatted(topic), line);
        run(broker, 0, "produce", topic, "{\"value\":{\"n\":[1e3,-0.0]}}", "--format", "json");
        var records = TestTopics.readAll(broker, topic);
        assertArrayEquals(records.get(0).key(), records.get(1).key());
        assertArrayEquals(records.get(0).value(), records.get(1).value());
        assertEquals("{\"n\":[1e3,-0.0]}", new String(records.get(2).value(), UTF_8));

        run(broker, 0, "topic", "alter", topic, "--config", "delivery.delay=on");
        run(broker, 0, "produce", topic, "later", "--key", "\"c\"", "--key-schema", topic, "--delay", "1h");
        assertTrue(run(broker, 0, "topic", "cancel-delayed", topic, "--key", "c")
                .err()
                .contains("--hex"));
        assertTrue(run(broker, 0, "topic", "delayed", "count", topic, "--json")
                .out()
                .contains("\"records\":1,"));
        assertTrue(run(broker, 0, "topic", "cancel-delayed", topic, "--key", "\"c\"", "--key-schema", topic)
                .out()
                .contains("cancelled 1 delayed record"));
        run(broker, 0, "produce", topic, "later", "--key", "\"c\"", "--key-schema", topic, "--delay", "1h");
        var cancel = "topics/%s/delayed/cancel?key_schema=%1$s".formatted(topic);
        assertEquals(
                1,
                HttpApi.of(broker)
                        .expect(200, "POST", cancel, "{\"key\": \"c\"}")
                        .get("matched")
                        .asInt());
        assertTrue(run(broker, 0, "topic", "delayed", "count", topic, "--json")
                .out()
                .contains("\"records\":0,"));
    }
}
