package io.millrace.acceptance;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.UUID;
import java.util.zip.GZIPOutputStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Tests the REST API with what ordinary clients send, and with their mistakes.
@ExtendWith(SharedBroker.class)
@MillraceOnly("Kafka has no HTTP port")
@Tag("full")
@Tag("http")
class HttpInputScenario {

    @ParameterizedTest
    @ValueSource(strings = {"--http1.0", "--http1.1"})
    void aCompressedBodyAndAKeyInUtf8AreStoredAsTheyAreMeant(
            String protocol, BrokerProcess broker, @TempDir Path folder) throws Exception {
        var path = "topics/" + createTopic(broker, "") + "/messages";
        var file = folder.resolve("value.gz");
        try (var out = new GZIPOutputStream(Files.newOutputStream(file))) {
            out.write("hello".getBytes(UTF_8));
        }

        assertStatus(
                201,
                curl(
                        broker,
                        path + "?key=K%C3%B6ln",
                        protocol,
                        "-HContent-Type: application/octet-stream",
                        "-HContent-Encoding: gzip",
                        "--data-binary",
                        "@" + file));

        assertTrue(curl(broker, path, protocol).contains("\"key\":\"Köln\",\"value\":\"hello\""));
    }

    @Test
    void whatCannotBeDecodedIsRefused(BrokerProcess broker, @TempDir Path folder) throws Exception {
        var path = "topics/" + createTopic(broker, "") + "/messages";
        var file = folder.resolve("zeros.gz");
        try (var out = new GZIPOutputStream(Files.newOutputStream(file))) {
            out.write(new byte[33 << 20]);
        }
        assertStatus(413, curl(broker, path, "-HContent-Encoding: gzip", "--data-binary", "@" + file));
        assertStatus(400, curl(broker, path, "-HContent-Encoding: gzip", "-d{\"value\":1}"));
        assertStatus(415, curl(broker, path, "-HContent-Encoding: br", "-d{\"value\":1}"));
        assertStatus(400, curl(broker, path + "?key=%FF", "-HContent-Type: application/octet-stream", "-dx"));
        assertEquals(0, HttpApi.of(broker).get(path).at("/messages").size());
    }

    @Test
    void headChangesNothingAndOtherMethodsAreNamed(BrokerProcess broker) throws Exception {
        var topic = createTopic(broker, "");
        var path = "topics/" + topic + "/messages";
        assertStatus(200, curl(broker, path + "?group_id=" + topic, "--head"));
        assertFalse(curl(broker, "consumer-groups").contains(topic));
        var stream = curl(broker, path, "--head", "-HAccept: text/event-stream");
        assertTrue(stream.toLowerCase(Locale.ROOT).contains("x-accel-buffering: no"), stream);
        assertTrue(curl(broker, path, "-XPUT").contains("Allow: POST, GET, HEAD"));
    }

    @Test
    void onlyTheMessageAtFaultIsBlamed(BrokerProcess broker) {
        var path = "topics/%s/messages"
                .formatted(createTopic(broker, "\"delivery.delay\": \"on\", \"max.message.bytes\": 2000"));
        var api = HttpApi.of(broker);
        Map.of(
                        "{\"value\": 2, \"headers\": {\"deliver-after\": \"soon\"}}",
                        "400",
                        "{\"value\": 2, \"timestamp\": \"2999-01-01T00:00:00Z\"}",
                        "400",
                        "{\"value\": \"%s\"}".formatted("x".repeat(3_000)),
                        "413")
                .forEach((message, status) -> {
                    var results =
                            api.expect(207, "POST", path, "[{\"value\": 1}, %s, {\"value\": 3}]".formatted(message));
                    assertEquals(List.of("424", status, "424"), results.findValuesAsText("status"), results::toString);
                });
    }

    /// The shorter text fits into a request of Kafka's protocol, but not into an error message that repeats it.
    @ParameterizedTest
    @ValueSource(ints = {32_760, 40_000})
    void aLongTextIsTheMistakeOfTheClient(int length, BrokerProcess broker) {
        var topic = createTopic(broker, "");
        var api = HttpApi.of(broker);
        var text = "x".repeat(length);
        api.expect(400, "POST", "topics", "{\"name\": \"%s\"}".formatted(text));
        api.expect(400, "POST", "queues", "{\"name\": \"%s\"}".formatted(text));
        api.expect(413, "POST", "share-groups/long/receive", "{\"topics\": [\"%s\"]}".formatted(text));
        api.expect(400, "PATCH", "topics/" + topic, "{\"config\": {\"retention.ms\": \"%s\"}}".formatted(text));
        api.expect(400, "PATCH", "topics/" + topic, "{\"config\": {\"%s\": 1}}".formatted(text));
    }

    @Test
    void messagesAreWrittenWithASchema(BrokerProcess broker) throws IOException {
        var topic = createTopic(broker, "\"schema.validation\": \"full\"");
        SchemaRequests.id(
                SchemaRequests.register(broker.httpUri("/subjects/" + topic + "-key/versions"), "\"string\""));
        SchemaRequests.id(SchemaRequests.register(broker.httpUri("/subjects/" + topic + "-value/versions"), """
        {"type": "record", "name": "Order", "fields": [{"name": "id", "type": "long"}]}"""));
        var api = HttpApi.of(broker);
        var path = "topics/%s/messages?key_schema=%1$s-key&schema=%1$s-value".formatted(topic);

        api.expect(201, "POST", path, "{\"key\": \"7\", \"value\": {\"id\": 9007199254740993}}");
        var refusal = api.expect(400, "POST", path, "[{\"value\": {\"id\": 1}}, {\"value\": {\"id\": \"x\"}}]");
        api.expect(404, "POST", path + "-missing", "{\"value\": {\"id\": 1}}");

        assertTrue(refusal.at("/detail").asText().matches("the value of message 2 .*Order.id.*"), refusal::toString);
        var read = api.get("topics/" + topic + "/messages?decode=true");
        assertEquals(1, read.at("/messages").size());
        assertTrue(read.at("/decoded").toString().contains("9007199254740993"), read::toString);
    }

    private static String curl(BrokerProcess broker, String path, String... options) throws Exception {
        var command = new ArrayList<>(List.of("curl", "--silent", "--include", "--max-time", "60", "--noproxy", "*"));
        command.addAll(List.of(options));
        command.add(broker.httpUri("/api/v1/" + path).toString());
        var process = new ProcessBuilder(command).start();
        var response = new String(process.getInputStream().readAllBytes(), UTF_8);
        assertEquals(0, process.waitFor(), response);
        return response;
    }

    private static void assertStatus(int status, String response) {
        assertEquals(Integer.toString(status), response.split(" ", 3)[1], response);
    }

    private static String createTopic(BrokerProcess broker, String settings) {
        var name = "input-" + UUID.randomUUID();
        HttpApi.of(broker)
                .expect(
                        201,
                        "POST",
                        "topics",
                        "{\"name\": \"%s\", \"num_partitions\": 1, \"config\": {%s}}".formatted(name, settings));
        return name;
    }
}
