package io.millrace.acceptance;

import static java.nio.charset.StandardCharsets.UTF_16;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;

import com.fasterxml.jackson.core.JsonFactory;
import io.millrace.cli.CliRun;
import io.millrace.cli.command.ExitCode;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse.BodyHandlers;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.RecordsToDelete;
import org.apache.kafka.clients.consumer.AcknowledgeType;
import org.apache.kafka.clients.consumer.KafkaShareConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.header.Header;
import org.apache.kafka.common.header.Headers;
import org.apache.kafka.common.serialization.ByteArrayDeserializer;
import org.apache.kafka.common.serialization.ByteArraySerializer;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

/// Every way to copy a record keeps the bytes of its key, value and headers, and tells null from empty.
/// `-Dcopies.seed=N` tries other records.
@Tag("full")
@Tag("commands")
@ExtendWith(SharedBroker.class)
@MillraceOnly("Kafka has no REST API and no queues")
class RecordCopiesScenario {

    private static final long SEED = Long.getLong("copies.seed", 1);
    private static final int RECORDS = 300;

    /// Texts that a copy might take for JSON, for base64, or for the line ends and marks of a text file.
    private static final List<String> TEXTS = List.of(
            "",
            " ",
            "null",
            "true",
            "1.10",
            "-0",
            "1e400",
            "007",
            "\"quoted\"",
            "\"\"",
            "[]",
            "[1, 2]",
            "[\"a\",null]",
            "{\"a\": 1.0,\r\n \"a\": \"\\u00e4\\/\"}",
            " {} ",
            "{}\n",
            "{} {}",
            "{\"a\":",
            "[\"\\ud800\"]",
            "AAEC",
            "\r",
            "\n",
            "a\r\nb\r",
            "\uFEFF",
            "\uFEFF{}",
            "\uFFFD",
            "\0",
            "\u2028",
            "ä€\uD83D\uDE00",
            "\\",
            "\177\033");

    private static final List<String> NAMES = List.of(
            "",
            " ",
            "a",
            "a",
            "A",
            "key",
            "value",
            "0",
            "a=b,c",
            "\"",
            "\r\n",
            "\0",
            "\uFEFF",
            "ä\uD83D\uDE00",
            "__proto__");

    private final List<ProducerRecord<byte[], byte[]>> originals = new ArrayList<>();
    private final String source = TestTopics.uniqueName("originals");
    private BrokerProcess broker;
    private HttpApi api;

    @BeforeEach
    void writeOriginals(BrokerProcess broker) {
        this.broker = broker;
        api = HttpApi.of(broker);
        api.expect(201, "POST", "queues", "{\"name\": \"%s\", \"num_partitions\": 1}".formatted(source));
        var random = new Random(SEED);
        Map<String, Object> settings = Map.of("bootstrap.servers", broker.bootstrap());
        try (var producer = new KafkaProducer<>(settings, new ByteArraySerializer(), new ByteArraySerializer())) {
            for (int i = 0; i < RECORDS; i++) {
                var record = new ProducerRecord<>(source, 0, part(random), part(random));
                for (int headers = random.nextInt(5); headers > 0; headers--)
                    record.headers().add(NAMES.get(random.nextInt(NAMES.size())), part(random));
                originals.add(record);
                var _ = producer.send(record);
            }
        }
    }

    private static byte @Nullable [] part(Random random) {
        var text = TEXTS.get(random.nextInt(TEXTS.size()));
        var bytes = new byte[random.nextInt(40)];
        random.nextBytes(bytes);
        return switch (random.nextInt(8)) {
            case 0, 1 -> null;
            case 2 -> bytes;
            case 3 -> text.getBytes(UTF_16);
            default -> text.getBytes(UTF_8);
        };
    }

    @Test
    void consumeIntoProduce() {
        var copy = TestTopics.create(broker, "copy", 1);
        var printed = run("", "consume", source, "--json");
        run(printed, "produce", copy, "--format", "json");
        assertCopied(copy, 0, true);
    }

    @Test
    void consumeIntoRest() {
        var copy = TestTopics.create(broker, "copy", 1);
        api.expect(201, "POST", "topics/" + copy + "/messages", run("", "consume", source, "--json"));
        assertCopied(copy, 0, true);
    }

    /// The REST API has headers by name, so it keeps only the order of those with the same name.
    @Test
    void restIntoRest() throws Exception {
        var copy = TestTopics.create(broker, "copy", 1);
        api.expect(201, "POST", "topics/" + copy + "/messages", readMessages());
        assertCopied(copy, 0, false);
    }

    @Test
    void redriveByCommand() throws Exception {
        rejectAll();
        run("", "dlq", "redrive", "dlq." + source, "--to", "topic");
        assertCopied(source, RECORDS, true);
    }

    @Test
    void redriveByRest() throws Exception {
        rejectAll();
        api.expect(200, "POST", "dlq/dlq." + source + "/redrive", "{\"to\": \"topic\"}");
        assertCopied(source, RECORDS, true);
    }

    /// The array of messages as the node has written it: a parser would change the spelling of JSON values.
    private String readMessages() throws Exception {
        var uri = broker.httpUri("/api/v1/topics/%s/messages?partition=0&offset=0&max=%d".formatted(source, RECORDS));
        try (var http = HttpClient.newHttpClient()) {
            var body = http.send(HttpRequest.newBuilder(uri).build(), BodyHandlers.ofString())
                    .body();
            try (var json = new JsonFactory().createParser(body)) {
                json.nextToken();
                assertEquals("messages", json.nextFieldName(), body);
                json.nextToken();
                int start = (int) json.currentTokenLocation().getCharOffset();
                json.skipChildren();
                return body.substring(start, (int) json.currentLocation().getCharOffset());
            }
        }
    }

    /// Leaves the dead letters as the only copies, without waiting until the queue deletes its finished jobs.
    private void rejectAll() throws Exception {
        Map<String, Object> settings = Map.of(
                "bootstrap.servers", broker.bootstrap(), "group.id", source, "share.acknowledgement.mode", "explicit");
        var bytes = new ByteArrayDeserializer();
        try (var worker = new KafkaShareConsumer<>(settings, bytes, bytes)) {
            worker.subscribe(List.of(source));
            Await.until("all dead letters", () -> {
                worker.poll(Duration.ofMillis(100)).forEach(job -> worker.acknowledge(job, AcknowledgeType.REJECT));
                worker.commitSync();
                return api.get("queues/" + source).get("dead").asInt() == RECORDS;
            });
        }
        try (var admin = TestTopics.admin(broker)) {
            admin.deleteRecords(Map.of(new TopicPartition(source, 0), RecordsToDelete.beforeOffset(RECORDS)))
                    .all()
                    .get();
        }
    }

    private String run(String input, String... words) {
        return CliRun.at(broker.bootstrap(), input.getBytes(UTF_8), words)
                .exits(ExitCode.OK)
                .out();
    }

    private void assertCopied(String topic, long firstOffset, boolean keepsOrderOfNames) {
        var copies = TestTopics.readCommitted(broker, topic).stream()
                .filter(record -> record.offset() >= firstOffset)
                .toList();
        assertEquals(RECORDS, copies.size(), "seed " + SEED);
        for (int i = 0; i < RECORDS; i++) {
            var original = originals.get(i);
            var copy = copies.get(i);
            assertEquals(
                    describe(original.key(), original.value(), original.headers(), keepsOrderOfNames),
                    describe(copy.key(), copy.value(), copy.headers(), keepsOrderOfNames),
                    "seed %d, record %d".formatted(SEED, i));
        }
    }

    private static String describe(byte @Nullable [] key, byte @Nullable [] value, Headers headers, boolean inOrder) {
        Stream<Header> all = Arrays.stream(headers.toArray());
        var described = (inOrder ? all : all.sorted(Comparator.comparing(Header::key)))
                .map(header -> hex(header.key().getBytes(UTF_8)) + "=" + hex(header.value()));
        return "key %s, value %s, headers %s".formatted(hex(key), hex(value), described.toList());
    }

    private static String hex(byte @Nullable [] bytes) {
        return bytes == null ? "null" : HexFormat.of().formatHex(bytes);
    }
}
