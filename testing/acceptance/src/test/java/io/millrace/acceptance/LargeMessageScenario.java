package io.millrace.acceptance;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.JsonNode;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse.BodyHandlers;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.Executors;
import java.util.stream.IntStream;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.header.Header;
import org.apache.kafka.common.header.internals.RecordHeader;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;

/// Batches of less than a megabyte that decompress to a large part of a node's heap, read over HTTP.
@MillraceOnly("Kafka has no HTTP port")
@Tag("full")
@Tag("http")
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@Execution(ExecutionMode.SAME_THREAD)
class LargeMessageScenario {

    private static final int MB = 1_000_000;

    private final BrokerProcess node = BrokerProcess.start(
            Millrace.withHeap(256),
            Map.of("share.coordinator.state.topic.num.partitions", "1"),
            BrokerSetup.Detour.NONE);
    private final HttpApi api = HttpApi.of(node);
    private String topic = "";

    @BeforeAll
    void writeAMessageThatIsTooLargeBetweenSmallMessages() {
        topic = write(List.of("before", "x".repeat(55 * MB), "after"), List.of());
    }

    @AfterAll
    void stop() {
        node.close();
    }

    @Test
    void aReadIsRefusedAtTheMessageAndCanSkipIt() {
        var messages = "topics/" + topic + "/messages";
        assertEquals(List.of("before"), values(api.get(messages)));

        var refusal = api.expect(413, "GET", messages + "?offset=1", "");
        assertTrue(refusal.at("/detail").asText().contains("offset 1 of partition 0"), refusal::toString);
        assertTrue(refusal.at("/next").asText().contains("offset 2"), refusal::toString);

        assertEquals(List.of("after"), values(api.get(messages + "?offset=2")));
        assertSkipped(api.get(messages + "?skip_too_large=true"));
    }

    @Test
    void aGroupPassesTheMessageOnlyIfItAsksTo() {
        var poll = "topics/" + topic + "/messages?group_id=readers&member_id=first&timeout=60000";
        assertEquals(List.of("before"), values(api.get(poll)));
        api.expect(413, "GET", poll, "");
        api.expect(413, "GET", poll, "");
        assertEquals(List.of("after"), values(api.get(poll + "&skip_too_large=true")));
    }

    @Test
    void aSearchAndAWorkerGetTheOtherMessages() {
        assertSkipped(api.get("topics/" + topic + "/search?order=oldest"));

        TestTopics.setGroupConfig(node, "workers", "share.auto.offset.reset", "earliest");
        var body = "{\"topics\": [\"%s\"], \"max\": 10, \"wait_ms\": 60000}".formatted(topic);
        assertSkipped(new HttpWorker(api, "workers", topic).post(200, "receive", body));
    }

    @Test
    void aStreamNamesTheMessageThatItSkips() throws Exception {
        var request = HttpRequest.newBuilder(node.httpUri("/api/v1/topics/" + topic + "/messages?skip_too_large=true"))
                .header("Accept", "text/event-stream")
                .build();
        try (var client = HttpClient.newHttpClient();
                var lines = client.send(request, BodyHandlers.ofLines()).body()) {
            var events = lines.filter(line -> line.startsWith("id: ") || line.startsWith("event: "));
            assertEquals(
                    List.of("event: too_large", "id: 0:0", "id: 0:2"),
                    events.limit(3).toList());
        }
    }

    @Test
    void aBatchOfManyMessagesIsReadPageByPage() {
        var written = IntStream.range(0, 50).mapToObj(i -> i + "\0".repeat(MB)).toList();
        var messages = "topics/" + write(written, List.of()) + "/messages?offset=";
        for (int offset : List.of(0, 49))
            assertEquals(List.of(written.get(offset)), values(api.get(messages + offset)));
    }

    @Test
    void aMessageWithAMillionHeadersIsRefused() {
        var headers = new ArrayList<Header>();
        for (int i = 0; i < MB; i++) headers.add(new RecordHeader("", (byte[]) null));
        api.expect(413, "GET", "topics/" + write(List.of("value"), headers) + "/messages", "");
    }

    @Test
    void readersOfLargeMessagesTakeTurns() throws Exception {
        var value = "y".repeat(18 * MB);
        var large = "topics/" + write(List.of(value), List.of()) + "/messages";
        var reads = new ArrayList<Callable<Boolean>>();
        for (int i = 0; i < 4; i++) {
            reads.add(() -> values(readWhenFree(large)).equals(List.of(value)));
            // the search by time decompresses the message of 55 MB
            reads.add(() -> values(readWhenFree("topics/" + topic + "/messages?since=1000"))
                    .equals(List.of("before")));
        }
        try (var threads = Executors.newVirtualThreadPerTaskExecutor()) {
            for (var read : threads.invokeAll(reads)) assertTrue(read.get());
        }
    }

    private JsonNode readWhenFree(String path) {
        var response = api.send("GET", path, "");
        while (response.status() == 503) response = api.send("GET", path, "");
        assertEquals(200, response.status(), response.json()::toString);
        return response.json();
    }

    private static void assertSkipped(JsonNode response) {
        assertEquals(List.of("before", "after"), values(response));
        assertEquals(1, response.at("/too_large").size());
        assertEquals(1, response.at("/too_large/0/offset").asLong());
    }

    private static List<String> values(JsonNode response) {
        return response.at("/messages")
                .valueStream()
                .map(message -> message.at("/value").asText())
                .toList();
    }

    /// Writes one batch to a new topic, and returns its name.
    private String write(List<String> values, List<Header> headers) {
        var name = TestTopics.create(node, "large", 1);
        var settings = Map.<String, Object>of(
                "compression.type", "zstd",
                "linger.ms", 60_000,
                "batch.size", 70 * MB,
                "max.request.size", 70 * MB,
                "buffer.memory", 140 * MB);
        try (var producer = node.producer(settings)) {
            for (var value : values) {
                var _ = producer.send(new ProducerRecord<>(name, 0, "key", value, headers)); // the end offset tells
            }
        }
        assertEquals(Map.of(0, (long) values.size()), TestTopics.endOffsets(node, name));
        return name;
    }
}
