package io.millrace.acceptance;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.JsonNode;
import java.io.BufferedReader;
import java.io.InputStreamReader;
import java.io.OutputStream;
import java.net.InetAddress;
import java.net.Socket;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executors;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.header.Header;
import org.apache.kafka.common.header.internals.RecordHeader;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// Batches of less than a megabyte that decompress to a large part of a node's heap, read over HTTP.
@MillraceOnly("Kafka has no HTTP port")
@Tag("full")
@Tag("http")
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@Execution(ExecutionMode.SAME_THREAD)
class LargeMessageScenario {

    private static final int MB = 1_000_000;
    private static final List<Header> SHOWN = List.of(new RecordHeader("shown", new byte[] {1}));

    private final BrokerProcess node = BrokerProcess.start(
            Millrace.withHeap(256),
            Map.of("share.coordinator.state.topic.num.partitions", "1"),
            BrokerSetup.Detour.NONE);
    private final HttpApi api = HttpApi.of(node);
    private String topic = "";

    @BeforeAll
    void writeAMessageThatIsTooLargeBetweenSmallMessages() {
        topic = write(List.of("before", "x".repeat(67 * MB), "after"), List.of());
    }

    @AfterEach
    void theNodeHasNotRunOutOfMemory() {
        assertTrue(node.process().isAlive(), node.process()::transcript);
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
            // the search by time decompresses the message of 67 MB
            reads.add(() -> values(readWhenFree("topics/" + topic + "/messages?since=1000"))
                    .equals(List.of("before")));
        }
        try (var threads = Executors.newVirtualThreadPerTaskExecutor()) {
            for (var read : threads.invokeAll(reads)) assertTrue(read.get());
        }
    }

    /// ASCII, the euro sign and zeros, each more than release 0.5 has served.
    @ParameterizedTest
    @CsvSource({"120, 60, 1", "8364, 14, 3", "0, 11, 6"})
    void aLargeMessageIsSentWithoutCopies(int character, int millions, long jsonBytes) throws Exception {
        var name = write(List.of(Character.toString(character).repeat(millions * MB)), List.of());
        TestTopics.setGroupConfig(node, name, "share.auto.offset.reset", "earliest");
        var receive =
                request("share-groups/" + name + "/receive").POST(BodyPublishers.ofString("{\"wait_ms\": 60000}"));

        assertEquals(millions * jsonBytes, responseMb(request("topics/" + name + "/messages")));
        assertEquals(millions * jsonBytes, responseMb(receive));
    }

    @Test
    void aLargeDocumentIsSearchedByTextAndField() throws Exception {
        var name = write(List.of("[" + "{\"a\":1},".repeat(4 * MB) + "{\"a\":\"last\"}]"), List.of());
        assertEquals(40, responseMb(request("topics/" + name + "/search?text=LAST&field=a%3Dlast")));
    }

    @Test
    void aLargeValueIsDecodedUnlessItsTreeExceedsTheHeap() throws Exception {
        var prefix = prefixOfAnyJson();
        var text = '"' + "x".repeat(19 * MB) + '"';
        var name = write(List.of(prefix + text, prefix + "[" + "{\"a\":{}},".repeat(MB) + "1]"), List.of());
        var messages = "topics/" + name + "/messages?decode=true&offset=";

        assertEquals(
                text.length(),
                api.get(messages + 0).at("/decoded/0:0/value").asText().length());
        var undecoded = api.get(messages + 1);
        assertEquals(1, values(undecoded).size());
        assertEquals(0, undecoded.at("/decoded").size());
    }

    @Test
    void aLargeTextThatIsNotAsciiComesWithoutItsDecoding() throws Exception {
        var name = write(List.of(prefixOfAnyJson() + '"' + "xxxxxxx€".repeat(3 * MB) + '"'), List.of());
        assertEquals(30, responseMb(request("topics/" + name + "/messages?decode=true")));
    }

    @Test
    void aRecordWhoseTreeExceedsTheHeapIsRefusedByValidation() throws Exception {
        var name = TestTopics.create(node, "checked", 1, Map.of("schema.validation", "full"));
        var prefix = prefixOfAnyJson();
        try (var producer = producer(Map.of("linger.ms", 0))) {
            var huge = producer.send(new ProducerRecord<>(name, prefix + "[" + "{},".repeat(2_500_000) + "1]"));
            var refusal = assertThrows(ExecutionException.class, huge::get);
            assertTrue(String.valueOf(refusal.getMessage()).contains("too large to be checked"), refusal::toString);

            var large = producer.send(new ProducerRecord<>(name, prefix + "[" + "{},".repeat(300_000) + "1]"));
            assertEquals(0, large.get().offset());
        }
    }

    @Test
    void theLargestBodyIsWrittenUnlessItHasMillionsOfMessages() throws Exception {
        var messages = "topics/" + TestTopics.create(node, "posted", 8) + "/messages";
        var usual = new StringBuilder();
        for (int i = 0; usual.length() < 33 * MB; i++)
            usual.append("{\"partition\":").append(i % 8).append(",\"value\":\"" + "v".repeat(200) + "\"}\n");

        var refusal = api.expect(413, "POST", messages, "{\"value\":1}\n".repeat(2_500_000));
        assertEquals(
                "send less at once, or give the node a larger heap",
                refusal.at("/next").asText());
        assertEquals(
                usual.toString().lines().count(),
                api.expect(201, "POST", messages, usual.toString()).size());
    }

    /// About 1,800 requests may wait with this heap.
    @Test
    void moreLongPollsThanTheLimitWaitOrAreRefusedWithAStatus() throws Exception {
        var name = TestTopics.create(node, "quiet", 1);
        var poll = "GET /api/v1/topics/%s/messages?offset=0&timeout=120000 HTTP/1.1\r\nHost: 127.0.0.1\r\n\r\n"
                .formatted(name);
        var clients = new ArrayList<Socket>();
        try {
            for (int i = 0; i < 2_400; i++) {
                clients.add(new Socket(
                        InetAddress.getLoopbackAddress(), node.httpUri("/").getPort()));
                clients.getLast().getOutputStream().write(poll.getBytes(StandardCharsets.UTF_8));
            }
            try (var probe = HttpClient.newHttpClient()) {
                var live = HttpRequest.newBuilder(node.httpUri("/health/live")).build();
                assertEquals(200, probe.send(live, BodyHandlers.discarding()).statusCode());
            }
            Await.until(
                    "a write",
                    () -> api.send("POST", "topics/" + name + "/messages", "{\"value\":1}")
                                    .status()
                            == 201);

            var statuses = new TreeSet<String>();
            for (var client : clients) {
                client.setSoTimeout(60_000);
                var head = new BufferedReader(new InputStreamReader(client.getInputStream(), StandardCharsets.UTF_8))
                        .lines()
                        .takeWhile(line -> !line.isEmpty())
                        .filter(line -> line.startsWith("HTTP/")
                                || line.toLowerCase(Locale.ROOT).startsWith("retry-after"));
                statuses.add(head.collect(Collectors.joining(", ")).toLowerCase(Locale.ROOT));
            }
            assertEquals(Set.of("http/1.1 200 ok", "http/1.1 503 service unavailable, retry-after: 1"), statuses);
        } finally {
            for (var client : clients) client.close();
        }
    }

    private String prefixOfAnyJson() throws Exception {
        var schema = "{\"schemaType\": \"JSON\", \"schema\": \"{}\"}";
        return "\0\0\0\0"
                + (char) SchemaRequests.id(SchemaRequests.post(node.httpUri("/subjects/any/versions"), schema));
    }

    /// The most that release 0.5 has decoded with this heap. Meanwhile, each new share group makes the node
    /// decompress the message of 67 MB, to look at its headers.
    @Test
    void aDocumentOfTwelveMegabytesIsDecoded() throws Exception {
        var row = "{\"id\":12345,\"status\":\"shipped\",\"city\":\"Oslo\"},";
        var document = "[" + row.repeat(12 * MB / row.length()) + "{}]";
        var name = write(List.of(prefixOfAnyJson() + document), List.of());

        try (var threads = Executors.newVirtualThreadPerTaskExecutor()) {
            var read = threads.submit(() -> readWhenFree("topics/" + name + "/messages?decode=true"));
            for (int i = 0; !read.isDone(); i++) {
                TestTopics.setGroupConfig(node, "beside-" + i, "share.auto.offset.reset", "earliest");
                var worker = new HttpWorker(api, "beside-" + i, topic);
                assertEquals("before", worker.receiveOne("").at("/value").asText());
            }
            assertTrue(document.equals(read.get().at("/decoded/0:0/value").asText()));
        }
    }

    @Test
    void aLargeMessageInSnappyIsReadFromItsTopicAndFromAView() {
        var name = TestTopics.create(node, "snappy", 1);
        var view = createView(name);
        var value = "s".repeat(15 * MB);
        try (var producer = producer(Map.of("compression.type", "snappy"))) {
            send(producer, name, List.of(value), SHOWN);
            send(producer, name, List.of("hidden"), List.of());
        }
        assertTrue(values(api.get("topics/" + name + "/messages?max=1")).equals(List.of(value)));
        assertTrue(values(api.get("topics/" + view + "/messages?timeout=60000")).equals(List.of(value)));
    }

    @Test
    void aViewSkipsOnlyTheMessagesThatItSelects() {
        var name = TestTopics.create(node, "source", 1);
        var view = createView(name);
        var value = "x".repeat(67 * MB);
        try (var producer = producer(Map.of())) {
            send(producer, name, List.of("before", value, "after"), SHOWN);
            send(producer, name, List.of("hidden"), List.of());
            producer.flush();
            send(producer, name, List.of(value), List.of());
            send(producer, name, List.of("last"), SHOWN);
        }
        var messages = "topics/" + view + "/messages?timeout=60000";
        assertSkipped(api.get(messages + "&skip_too_large=true&max=2"));
        assertEquals(List.of("last"), values(api.get(messages + "&offset=3")));
    }

    @Test
    void aMessageOfAnAbortedTransactionIsNotRefused() {
        var name = TestTopics.create(node, "transactions", 1);
        var value = "c".repeat(5 * MB);
        try (var producer = producer(Map.of("transactional.id", name))) {
            producer.initTransactions();
            producer.beginTransaction();
            send(producer, name, List.of("x".repeat(67 * MB)), List.of());
            producer.flush();
            producer.abortTransaction();
            producer.beginTransaction();
            send(producer, name, List.of(value), List.of());
            producer.commitTransaction();
        }
        var read = api.get("topics/" + name + "/messages?group_id=committed&timeout=60000");
        assertTrue(values(read).equals(List.of(value)));
        assertEquals(2, read.at("/messages/0/offset").asLong());
    }

    @Test
    void aDeadLetterSaysThatItsRecordWasTooLarge() {
        var letters = "dlq.large";
        api.expect(
                201,
                "POST",
                "topics",
                "{\"name\": \"%s\", \"config\": {\"errors.deadletterqueue.group.enable\": \"true\"}}"
                        .formatted(letters));
        Map.of(
                        "share.auto.offset.reset",
                        "earliest",
                        "share.delivery.count.limit",
                        "2",
                        "errors.deadletterqueue.topic.name",
                        letters,
                        "errors.deadletterqueue.copy.record.enable",
                        "false")
                .forEach((setting, value) -> TestTopics.setGroupConfig(node, "failing", setting, value));
        var worker = new HttpWorker(api, "failing", topic);
        var body = "{\"topics\": [\"%s\"], \"max\": 10, \"wait_ms\": 500, \"lock_ms\": 3000}".formatted(topic);
        Await.until("the reason in a dead letter", () -> {
            worker.post(200, "receive", body);
            return api.get("dlq/" + letters).toString().contains("too large for a worker over HTTP");
        });
    }

    @Test
    void aLargeDelayedMessageIsDelivered() throws Exception {
        var name = TestTopics.create(node, "delayed", 1, Map.of("delivery.delay", "on", "delivery.delay.ms", "1000"));
        try (var producer = producer(Map.of())) {
            send(producer, name, List.of("x".repeat(64 * MB)), List.of());
        }
        assertEquals(64, responseMb(request("topics/" + name + "/messages?timeout=60000")));
    }

    /// On a node of its own, which is killed while the messages wait.
    @Test
    void largeDelayedMessagesTakeTurnsWhenTheyArriveAreReplayedAndAreDue() {
        try (var own = BrokerProcess.start(Millrace.withHeap(256), Map.of(), BrokerSetup.Detour.NONE)) {
            var names = IntStream.range(0, 6)
                    .mapToObj(_ -> TestTopics.create(own, "due", 1, Map.of("delivery.delay", "on")))
                    .toList();
            var value = "x".repeat(60 * MB);
            var due = Long.toString(System.currentTimeMillis() + 10_000).getBytes(StandardCharsets.UTF_8);
            try (var producer = own.producer(producerSettings(Map.of("linger.ms", 0)))) {
                for (var name : names)
                    send(producer, name, List.of(value), List.of(new RecordHeader("deliver-at", due)));
            }
            own.killAndRestart();

            for (var name : names)
                Await.until("the delivery to " + name, () -> own.values(name).equals(List.of(value)));
        }
    }

    private String createView(String source) {
        var body = "{\"name\": \"%s.view\", \"config\": {\"view.source\": \"%s\", \"view.filter\": \"EXISTS shown\"}}"
                .formatted(source, source);
        api.expect(201, "POST", "topics", body);
        return source + ".view";
    }

    private HttpRequest.Builder request(String path) {
        return HttpRequest.newBuilder(node.httpUri("/api/v1/" + path));
    }

    private static long responseMb(HttpRequest.Builder request) throws Exception {
        try (var client = HttpClient.newHttpClient();
                var body = client.send(request.build(), BodyHandlers.ofInputStream())
                        .body()) {
            return body.transferTo(OutputStream.nullOutputStream()) / MB;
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
        try (var producer = producer(Map.of())) {
            send(producer, name, values, headers);
        }
        assertEquals(Map.of(0, (long) values.size()), TestTopics.endOffsets(node, name));
        return name;
    }

    private KafkaProducer<String, String> producer(Map<String, Object> changes) {
        return node.producer(producerSettings(changes));
    }

    private static Map<String, Object> producerSettings(Map<String, Object> changes) {
        var settings = new HashMap<String, Object>(Map.of(
                "compression.type", "zstd",
                "linger.ms", 60_000,
                "batch.size", 80 * MB,
                "max.request.size", 80 * MB,
                "buffer.memory", 160 * MB));
        settings.putAll(changes);
        return settings;
    }

    private static void send(
            KafkaProducer<String, String> producer, String name, List<String> values, List<Header> headers) {
        for (var value : values) {
            var _ = producer.send(new ProducerRecord<>(name, 0, "key", value, headers)); // the offsets tell
        }
    }
}
