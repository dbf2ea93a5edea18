package io.millrace.acceptance;

import static io.millrace.acceptance.StateFlood.PARTITIONS;
import static io.millrace.acceptance.StateFlood.TOPIC;
import static io.millrace.acceptance.TestTopics.get;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ExecutionException;
import java.util.stream.IntStream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.CreateTopicsOptions;
import org.apache.kafka.clients.admin.GroupListing;
import org.apache.kafka.clients.admin.ListShareGroupOffsetsSpec;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.PolicyViolationException;
import org.apache.kafka.common.message.FetchResponseData;
import org.apache.kafka.common.message.OffsetCommitResponseData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.serialization.StringSerializer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// A node with the smallest default heap whose budgets are all full at once. It exits if it runs out of memory.
@MillraceOnly("Kafka has no budgets")
@Tag("full")
@Tag("clients")
@Slow
class FullBudgetsScenario {

    /// If all of them were open, they would take two thirds of the heap.
    private static final int WIDE_PARTITIONS = 14_000;

    /// Their logs do not fit beside the state of clients.
    private static final int WRITTEN_PARTITIONS = 6_000;

    private static final int PARTITIONS_PER_TOPIC = 1_000;

    @TempDir
    private Path directory;

    private final int port = Ports.free();
    private final int httpPort = Ports.free();
    private final String bootstrap = "127.0.0.1:" + port;

    @Test
    void aFullNodeRefusesNewcomersServesAllItsPartitionsAndStartsAgain() throws Exception {
        List<Object> stored;
        try (var node = start();
                var admin = TestTopics.admin(bootstrap);
                var rpc = RawConnection.connect(port, Await.DEFAULT_TIMEOUT)) {
            var topicId = get(admin.createTopics(List.of(new NewTopic(TOPIC, PARTITIONS, (short) 1)))
                    .topicId(TOPIC));
            assertServes(rpc, 0);
            createCoordinators(admin);
            for (var topic : wideTopics(WIDE_PARTITIONS))
                get(admin.createTopics(List.of(new NewTopic(topic, PARTITIONS_PER_TOPIC, (short) 1)))
                        .all());
            writeALargeRecord(admin);
            var flood = new StateFlood(rpc, topicId);
            var accepted = List.of(
                    flood.shareGroups(),
                    flood.transactionalIds(),
                    flood.producers(),
                    flood.fetchSessions(),
                    flood.shareSessions(),
                    flood.groups(),
                    flood.members());
            assertFalse(accepted.contains(0), accepted::toString);
            assertTrue(groups(admin).size() > 2_000, () -> "dormant partitions take little memory: " + accepted);
            assertRefusesPartitions(admin);
            assertRefusesAQueue(admin);
            assertRefusesTheLargeRecordOverHttp();
            writeToWideTopics(node);
            assertServes(rpc, 1);
            stored = stored(admin);
            node.kill9();
        }
        try (var _ = start();
                var admin = TestTopics.admin(bootstrap);
                var rpc = RawConnection.connect(port, Await.DEFAULT_TIMEOUT)) {
            assertEquals(stored, stored(admin));
            assertServes(rpc, 2);
            var topic = wideTopics(WRITTEN_PARTITIONS).getLast();
            var expected = IntStream.range(0, PARTITIONS_PER_TOPIC).mapToObj(index -> topic + "/" + index);
            var read = TestTopics.values(bootstrap, topic).stream();
            assertEquals(expected.sorted().toList(), read.sorted().toList());
        }
    }

    private void writeALargeRecord(Admin admin) throws Exception {
        get(admin.createTopics(List.of(new NewTopic("large", 1, (short) 1))).all());
        var settings = Map.<String, Object>of(
                "bootstrap.servers",
                bootstrap,
                "enable.idempotence",
                false,
                "compression.type",
                "zstd",
                "max.request.size",
                64 << 20,
                "buffer.memory",
                64 << 20);
        try (var producer = new KafkaProducer<>(settings, new StringSerializer(), new StringSerializer())) {
            producer.send(new ProducerRecord<>("large", "x".repeat(55_000_000))).get();
        }
    }

    private void assertRefusesTheLargeRecordOverHttp() throws Exception {
        var uri = URI.create("http://127.0.0.1:%d/api/v1/topics/large/messages".formatted(httpPort));
        try (var client = HttpClient.newHttpClient()) {
            assertEquals(
                    503,
                    client.send(HttpRequest.newBuilder(uri).build(), BodyHandlers.discarding())
                            .statusCode());
        }
    }

    private static List<String> wideTopics(int partitions) {
        return IntStream.range(0, partitions / PARTITIONS_PER_TOPIC)
                .mapToObj(number -> "wide-" + number)
                .toList();
    }

    /// The node has no memory for an idempotent producer. So a lost connection would append records twice.
    private void writeToWideTopics(ChildProcess node) throws Exception {
        var settings = Map.<String, Object>of(
                "bootstrap.servers",
                bootstrap,
                "batch.size",
                100,
                "enable.idempotence",
                false,
                "delivery.timeout.ms",
                300_000);
        try (var producer = new KafkaProducer<>(settings, new StringSerializer(), new StringSerializer())) {
            for (var topic : wideTopics(WRITTEN_PARTITIONS)) {
                var sent = IntStream.range(0, PARTITIONS_PER_TOPIC)
                        .mapToObj(index -> producer.send(new ProducerRecord<>(topic, index, null, topic + "/" + index)))
                        .toList();
                for (var record : sent) assertEquals(0, record.get().offset(), node::transcript);
            }
        }
    }

    private ChildProcess start() throws IOException {
        var settings = """
                listeners=PLAINTEXT://%s
                http.listen=127.0.0.1:%d
                log.dirs=%s
                log.durability=page-cache
                partition.idle.ms=600000
                group.consumer.session.timeout.ms=600000
                group.consumer.max.session.timeout.ms=600000
                """.formatted(bootstrap, httpPort, directory.resolve("data"));
        return Millrace.start(directory, settings, "-Xmx256m");
    }

    /// The floods do not repeat requests while coordinators load.
    private static void createCoordinators(Admin admin) {
        get(admin.fenceProducers(List.of("first")).all());
        get(admin.alterConsumerGroupOffsets("billing", Map.of(new TopicPartition(TOPIC, 0), new OffsetAndMetadata(0)))
                .all());
        get(admin.listGroups().all());
        get(admin.listTransactions().all());
    }

    /// They fit into the budget of partitions. The heap is full only with the series of the groups' lag, which the node
    /// adds periodically.
    private static void assertRefusesPartitions(Admin admin) {
        var topics = List.of(new NewTopic("further", 1_500, (short) 1));
        Await.until(
                "the heap is full",
                () -> admin.createTopics(topics, new CreateTopicsOptions().validateOnly(true))
                        .all()
                        .toCompletionStage()
                        .handle((_, failure) -> failure != null)
                        .toCompletableFuture()
                        .join());
        var created = admin.createTopics(topics);
        var refusal = assertThrows(ExecutionException.class, created.all()::get).getCause();
        assertInstanceOf(PolicyViolationException.class, refusal);
        assertTrue(String.valueOf(refusal).contains("state of clients"), String.valueOf(refusal));
    }

    /// Produces and fetches, and from the second time on commits for an existing group.
    private static void assertServes(RawConnection rpc, int time) throws IOException {
        var appended = BatchRequests.send(rpc, TOPIC, 0, BatchRequests.uncompressed("record " + time));
        assertEquals(0, appended.errorCode());
        var fetch = BatchRequests.fetchRequest(TOPIC, 0, appended.baseOffset(), 10_000, 1 << 20);
        var fetched = BatchRequests.onlyPartition(rpc.<FetchResponseData>call(ApiKeys.FETCH, 12, fetch));
        assertTrue(fetched.records().sizeInBytes() > 0);
        if (time == 0) return;
        var commit = StateFlood.commit("group-100", 1 + time);
        assertEquals(
                Errors.NONE, StateFlood.codeOf(rpc.<OffsetCommitResponseData>call(ApiKeys.OFFSET_COMMIT, 8, commit)));
    }

    private void assertRefusesAQueue(Admin admin) {
        var before = get(admin.listTopics().names());
        var command = Millrace.spawn(directory, "queue", "create", "mails", "--bootstrap", bootstrap);
        assertEquals(1, command.awaitExit(Await.DEFAULT_TIMEOUT));
        assertTrue(command.transcript().contains("larger heap"), command::transcript);
        assertEquals(before, get(admin.listTopics().names()));
        assertFalse(groups(admin).contains("mails"));
    }

    private static List<String> groups(Admin admin) {
        return get(admin.listGroups().all()).stream()
                .map(GroupListing::groupId)
                .sorted()
                .toList();
    }

    private static List<Object> stored(Admin admin) {
        return List.of(
                groups(admin),
                get(admin.listTopics().names()),
                get(admin.listTransactions().all()).size(),
                get(admin.listConsumerGroupOffsets("group-0").partitionsToOffsetAndMetadata()),
                get(admin.listShareGroupOffsets(Map.of(StateFlood.TEXT + 0, new ListShareGroupOffsetsSpec()))
                                .partitionsToOffsetInfo(StateFlood.TEXT + 0))
                        .keySet());
    }
}
