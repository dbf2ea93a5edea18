package io.millrace.acceptance;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.JsonNode;
import io.millrace.cli.CliRun;
import io.millrace.wire.Partitioner;
import java.io.IOException;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ExecutionException;
import java.util.function.ToIntFunction;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.apache.kafka.clients.admin.NewPartitions;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.SimpleRecord;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.utils.Utils;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

/// The commands and routes around keys and their partitions, on one node.
@Tag("full")
@Tag("protocol")
@ExtendWith(SharedBroker.class)
@MillraceOnly("Kafka has no splits")
class KeepOrderScenario {

    private static final int KEYS = 24;
    private static final String GROW = "topic alter @ --partitions 4 --keep-order";

    private final BrokerProcess broker;
    private final HttpApi api;
    private final String topic;

    KeepOrderScenario(BrokerProcess broker) {
        this.broker = broker;
        this.api = HttpApi.of(broker);
        this.topic = TestTopics.create(broker, "keep-order", 2, Map.of("split.quiet.ms", "100"));
    }

    /// In commands, paths, bodies and output, `@` stands for the name of the topic.
    private CliRun run(String command, String input) {
        return CliRun.at(
                broker.bootstrap(),
                Utils.utf8(input.replace("@", topic)),
                command.replace("@", topic).split(" "));
    }

    private void assertSays(int exitCode, String command, String... parts) {
        var run = run(command, "").exits(exitCode);
        var said = (run.out() + run.err()).replace(topic, "@");
        for (var part : parts) assertTrue(said.contains(part), () -> command + " lacks '" + part + "':\n" + said);
    }

    private JsonNode send(int status, String method, String path, String body) {
        return api.expect(
                status,
                method,
                path.replace("@", topic),
                body.replace("@", topic).replace('\'', '"'));
    }

    private JsonNode describe() {
        return api.get("topics/" + topic);
    }

    private static String forEachKey(String format) {
        return IntStream.range(0, KEYS)
                .mapToObj(key -> format.replace("KEY", "k" + key))
                .collect(Collectors.joining("\n"));
    }

    private JsonNode write(HttpApi client, int value) {
        return client.expect(
                201,
                "POST",
                "topics/" + topic + "/messages",
                forEachKey("{\"key\": \"KEY\", \"value\": " + value + "}"));
    }

    @Test
    void theCommandTheRouteAndAFileGrowInOrder() {
        assertSays(
                0,
                GROW + " --dry-run",
                "would change topic @: partitions 2 -> 4, in key order",
                "split.wait.groups=existing");
        assertSays(1, "topic alter @ --partitions 3 --keep-order", "multiple");
        assertSays(0, GROW + " --json", "\"keepOrder\":true");
        send(200, "PATCH", "topics/@", "{'num_partitions': 8, 'keep_order': true}");
        run("apply -f -", "topics: [{name: @, partitions: 16, keep-order: true}]")
                .exits(0);

        assertEquals(2 + 4 + 8, describe().path("splits").size());
        assertSays(0, "topic describe @", "LATE-BATCHES", "8 -> 16");
    }

    @Test
    void thePlanDoesNotExplainAChoiceThatTheTopicHasMade() {
        assertSays(0, "topic alter @ --config split.wait.groups=existing");

        var plan = run(GROW + " --dry-run", "").exits(0);

        assertFalse((plan.out() + plan.err()).contains("split.wait.groups"), plan::out);
    }

    @Test
    void plansNameDelayedRecordsAndHttpCancelsThemAfterAnyGrowth() {
        assertSays(0, "topic alter @ --config delivery.delay=on");
        send(
                201,
                "POST",
                "topics/@/messages",
                forEachKey("{'key': 'KEY', 'value': 1, 'headers': {'deliver-after': '30d'}}"));
        assertSays(0, GROW + " --dry-run", "24 delayed records", "may pass");
        assertSays(2, "topic alter @ --partitions 3", "may have keys", "--no-keep-order");
        assertSays(0, "topic alter @ --partitions 3 --no-keep-order", "deliver-cancel-scope");

        send(
                201,
                "POST",
                "topics/@/messages",
                forEachKey(
                        "{'key': 'KEY', 'value': 1, 'headers': {'deliver-cancel': '', 'deliver-cancel-scope': 'topic'}}"));
        assertEquals(0, api.get("topics/" + topic + "/delayed").path("messages").asInt(-1));
    }

    @Test
    void httpCancelsWhatLibrdkafkaHasDelayed() {
        assertSays(0, "topic alter @ --config delivery.delay=on --config delivery.delay.ms=3600000");
        writeAs("shop", key -> Partitioner.CRC32.partitionOf(key, 2), "all");
        assertEquals(
                KEYS, api.get("topics/" + topic + "/delayed").path("messages").asInt());

        send(
                201,
                "POST",
                "topics/@/messages",
                forEachKey("{'key': 'KEY', 'value': 1, 'headers': {'deliver-cancel': ''}}"));
        assertEquals(0, api.get("topics/" + topic + "/delayed").path("messages").asInt(-1));
    }

    @Test
    void theCommandWaitsForTheChildrenOfItsGroup() {
        write(api, 1);
        assertSays(0, GROW);
        awaitSplits("sealed");
        write(api, 2);

        assertEquals(
                2 * KEYS, run("consume @ --group @", "").exits(0).out().lines().count());
    }

    @Test
    void aClientWhoseCancellationsMissIsNamed() {
        assertSays(0, "topic alter @ --config delivery.delay=on");
        write(api, 1);
        try (var producer = broker.producer(Map.of("client.id", "shop"))) {
            for (var key : forEachKey("KEY").lines().toList()) {
                var record = new ProducerRecord<>(
                        topic, Partitioner.CRC32.partitionOf(StandardCharsets.UTF_8.encode(key), 2), key, "");
                record.headers().add("deliver-cancel", null);
                var _ = producer.send(record);
            }
        }
        assertSays(1, "why @", "client shop", "crc32");
    }

    @Test
    void aDelayedRecordThatReachesItsParentAfterTheSplitIsCounted() {
        assertSays(0, "topic alter @ --config delivery.delay=on --config partitioner=murmur2");
        // its transaction keeps a record waiting for as long as the test needs
        try (var producer = broker.producer(Map.of("transactional.id", topic))) {
            producer.initTransactions();
            producer.beginTransaction();
            for (var key : forEachKey("KEY").lines().toList()) {
                var record = new ProducerRecord<>(topic, key, "1");
                record.headers().add("deliver-after", Utils.utf8("1"));
                var _ = producer.send(record);
            }
            producer.flush();
            assertSays(0, GROW);
            awaitSplits("sealed");
            producer.commitTransaction();
        }
        Await.until(
                "the records",
                () -> api.get("topics/" + topic + "/messages").path("messages").size() == KEYS);

        Await.until("a late batch", () -> lateBatches() > 0);
    }

    @Test
    void aLateBatchThatIsSentAgainCountsOnce() throws IOException {
        assertSays(0, GROW + " --config split.timeout.ms=0 --config partitioner=murmur2");
        awaitSplits("final");
        var moved = forEachKey("KEY")
                .lines()
                .filter(key -> Partitioner.MURMUR2.partitionOf(StandardCharsets.UTF_8.encode(key), 4) == 2)
                .findFirst()
                .orElseThrow();
        var record = new SimpleRecord(System.currentTimeMillis(), Utils.utf8(moved), Utils.utf8("1"));
        try (var rpc = RawConnection.connect(broker)) {
            for (int sequence : List.of(0, 1, 1, 0)) {
                var batch = MemoryRecords.withIdempotentRecords(Compression.NONE, 0, (short) 0, sequence, record);
                assertEquals(sequence, BatchRequests.send(rpc, topic, 0, batch).baseOffset());
            }
        }

        assertEquals(2, lateBatches());
    }

    @Test
    void anIdlePythonProducerSendsNoLateBatch() throws IOException {
        try (var producer = ClientPrograms.librdkafka("idle_producer.py", List.of(broker.bootstrap(), topic))) {
            producer.writeLine("before");
            producer.awaitLine("written before");
            assertSays(0, GROW);
            Await.until(
                    "splits that are sealed, or wait for the producer",
                    () -> hasSplits("sealed")
                            || broker.log().stream().anyMatch(line -> line.contains("open until client " + topic)));
            producer.writeLine("after");
            producer.awaitLine("written after");
            awaitSplits("sealed");
        }

        assertEquals(0, lateBatches());
        assertEquals(2 * KEYS, TestTopics.readAll(broker, topic).size());
    }

    private double lateBatches() throws IOException {
        var name = "millrace_late_batches_total{topic=\"%s\"} ".formatted(topic);
        try (var in = broker.httpUri("/metrics").toURL().openStream()) {
            return Utils.utf8(in.readAllBytes())
                    .lines()
                    .filter(line -> line.startsWith(name))
                    .mapToDouble(line -> Double.parseDouble(line.substring(name.length())))
                    .sum();
        }
    }

    @Test
    void theSettingsOfTheSameCommandComeFirst() {
        assertSays(1, GROW + " --config cleanup.policy=compact", "compacted");
        assertFalse(describe().path("config").has("cleanup.policy"));

        assertSays(0, "topic alter @ --config cleanup.policy=compact");
        assertSays(
                0,
                "topic alter @ --partitions 4 --unset cleanup.policy --config partitions.keep.order=true",
                "in key order");
        assertSays(0, "topic alter @ --partitions 5 --unset partitions.keep.order", "of the keys move");
        assertEquals(2, describe().path("splits").size());
    }

    private KafkaConsumer<String, String> consumer(String name) {
        return new KafkaConsumer<>(
                Map.of(
                        "bootstrap.servers",
                        broker.bootstrap(),
                        "client.id",
                        name,
                        "group.id",
                        topic + "." + name,
                        "enable.auto.commit",
                        false,
                        "auto.offset.reset",
                        "earliest",
                        "fetch.max.wait.ms",
                        20),
                new StringDeserializer(),
                new StringDeserializer());
    }

    @Test
    void thePlanNamesTheReadersThatItDoesNotCover() {
        write(api, 1);
        try (var assigning = consumer("assigning");
                var member = consumer("member")) {
            assigning.assign(List.of(new TopicPartition(topic, 0)));
            member.subscribe(List.of(topic));
            for (var reader : List.of(assigning, member))
                Await.until("records", () -> !reader.poll(Duration.ofMillis(50)).isEmpty());

            assertSays(
                    0,
                    GROW + " --dry-run",
                    "themselves: assigning (ANONYMOUS at 127.0.0.1)\n",
                    "group @.member has never committed");
            member.commitSync();
            assertEquals(
                    1,
                    send(200, "PATCH", "topics/@", "{'num_partitions': 4, 'keep_order': true}")
                            .path("costs")
                            .size());
        }
    }

    @Test
    void aTopicWhoseViewKafkaStreamsReadsIsRefusedToKafkasToolsToo() throws Exception {
        send(201, "POST", "topics", "{'name': '@.view', 'config': {'view.source': '@', 'view.filter': 'size > 1'}}");
        assertSays(0, "topic alter @ --config partitions.keep.order=true");
        try (var rpc = RawConnection.connect(broker);
                var admin = broker.admin()) {
            new RawStreamsMember(rpc, topic + ".app", topic + ".view").awaitTasks();

            var growth = admin.createPartitions(Map.of(topic, NewPartitions.increaseTo(4)))
                    .all();
            var refusal = assertThrows(ExecutionException.class, growth::get).toString();
            assertTrue(refusal.contains("Kafka Streams application") && !refusal.contains(topic), refusal);
        }
    }

    @Test
    void httpAndTheCommandLineUseTheDeclaredPartitioner() {
        assertSays(0, "topic alter @ --config partitioner=crc32");
        write(api, 1);
        run("produce @ --key-separator :", forEachKey("KEY:2")).exits(0);

        var records = TestTopics.readAll(broker, topic);
        assertEquals(2 * KEYS, records.size());
        for (var record : records)
            assertEquals(Partitioner.CRC32.partitionOf(ByteBuffer.wrap(record.key()), 2), record.partition());
    }

    /// Writes all keys as a client with this partitioner  would.
    private void writeAs(String client, ToIntFunction<ByteBuffer> partitioner, String acks) {
        try (var producer = broker.producer(Map.of("client.id", client, "acks", acks))) {
            for (var key : forEachKey("KEY").lines().toList()) {
                var _ = producer.send(new ProducerRecord<>(
                        topic, partitioner.applyAsInt(StandardCharsets.UTF_8.encode(key)), key, "0"));
            }
        }
    }

    private void awaitSplits(String state) {
        Await.until("splits that are " + state, () -> hasSplits(state));
    }

    private boolean hasSplits(String state) {
        return describe().path("splits").findValuesAsText("state").stream().allMatch(state::equals);
    }

    @Test
    void clientsThatDisagreeAreNamedForTheTopicAndItsOrderedQueue() {
        assertSays(0, "queue create @.queue --topic @ --order key");
        write(api, 1);
        assertSays(0, "why @");
        writeAs("shop", key -> Partitioner.CRC32.partitionOf(key, 2), "all");

        var conflict = "client shop at 127.0.0.1 places them with crc32, but client http at 127.0.0.1 uses murmur2";
        assertSays(0, "topic describe @", conflict, "Remove partitioner.class");
        assertSays(1, "why @", conflict);
        assertSays(1, "why @.queue", conflict);
        assertSays(0, "topic alter @ --config partitioner=crc32");
        assertTrue(
                describe().at("/key_conflicts/0/summary").asText().endsWith("murmur2, but the topic declares crc32."));
    }

    @Test
    void aProducerThatHasNotNoticedAPlainGrowthKeepsItsPartitioner() {
        assertSays(0, "topic alter @ --partitions 5 --config partitioner=murmur2");
        writeAs("stale", key -> Partitioner.MURMUR2.partitionOf(key, 2), "all");
        assertSays(0, "why @");

        writeAs("shop", key -> Partitioner.CRC32.partitionOf(key, 2), "all");
        assertSays(1, "why @", "client shop at 127.0.0.1 places them with crc32");
    }

    @Test
    void thePlanNamesTheProducersThatItDoesNotCover() {
        writeAs("odd", _ -> 0, "0");
        Await.until(
                "the records",
                () -> describe().at("/partitions/0/latest_offset").asInt() == KEYS);

        assertSays(0, GROW + " --dry-run", "unknown partitioner: client odd", "acks=0: client odd");
    }

    @Test
    void whyNamesTheProducerThatHasOpenedASplitAgain() {
        assertSays(0, GROW);
        awaitSplits("sealed");
        assertSays(0, "topic alter @ --config split.quiet.ms=600000");
        writeAs("stale", key -> Partitioner.MURMUR2.partitionOf(key, 2), "all");

        assertSays(1, "why @", "after the split, 2 times");
        var diagnoses = new Diagnoses(api, broker.bootstrap());
        diagnoses.run(diagnoses.expect("topics/" + topic, "open_split", "came from client stale"));
        awaitSplits("final");
    }

    @Test
    void aRequestThatIsRepeatedAfterAGrowthWritesNothing() {
        var before = api.with("Idempotency-Key", "before");
        var after = api.with("Idempotency-Key", "after");
        var first = write(before, 1);
        assertSays(0, GROW);
        awaitSplits("sealed");
        var second = write(after, 2);
        assertSays(0, "topic alter @ --partitions 8 --keep-order");

        assertEquals(List.of(first, second), List.of(write(before, 1), write(after, 2)));
        assertEquals(2 * KEYS, TestTopics.readAll(broker, topic).size());
        assertEquals(Set.of("0"), Set.copyOf(describe().findValuesAsText("late_batches")));
    }

    @Test
    void aMessageThatIsWrittenAgainFollowsItsKeyAndIsNotLate() {
        writeAs("shop", key -> Partitioner.CRC32.partitionOf(key, 2), "all");
        assertSays(0, GROW);
        awaitSplits("sealed");

        for (var message : send(200, "GET", "topics/@/messages", "").path("messages")) {
            var written = send(
                    201, "POST", "topics/@/messages?original_offset=" + message.path("offset"), message.toString());
            var key = StandardCharsets.UTF_8.encode(message.path("key").asText());
            assertEquals(
                    Partitioner.CRC32.partitionOf(key, 4),
                    written.path("partition").asInt());
        }
        assertSays(0, "why @");
    }

    @Test
    void httpWithoutAGroupBeginsTheChildrenAfterTheSplit() {
        assertSays(0, GROW + " --config split.quiet.ms=600000");
        write(api, 1);

        assertEquals(
                Set.of("0", "1"),
                Set.copyOf(send(200, "GET", "topics/@/messages", "").findValuesAsText("partition")));
        assertSays(0, "topic alter @ --config split.quiet.ms=100");
        awaitSplits("sealed");
        var next = send(200, "GET", "topics/@/messages", "")
                .path("next_offsets")
                .toString()
                .replaceAll("[{}\"]", "");
        assertEquals(
                Set.of("2", "3"),
                Set.copyOf(
                        send(200, "GET", "topics/@/messages?offset=" + next, "").findValuesAsText("partition")));
    }

    @Test
    void aStreamGetsTheNewPartitions() throws Exception {
        var request = HttpRequest.newBuilder(broker.httpUri("/api/v1/topics/" + topic + "/messages"))
                .header("Accept", "text/event-stream")
                .build();
        try (var http = HttpClient.newHttpClient();
                var lines =
                        http.send(request, HttpResponse.BodyHandlers.ofLines()).body()) {
            assertSays(0, GROW);
            write(api, 1);

            // the limit ends a stream that has only comments left
            assertTrue(lines.limit(4 * KEYS).anyMatch(line -> line.contains("\"partition\":3")));
        }
    }
}
