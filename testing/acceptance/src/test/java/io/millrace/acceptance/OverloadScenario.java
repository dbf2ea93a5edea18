package io.millrace.acceptance;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executors;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.errors.PolicyViolationException;
import org.apache.kafka.common.message.FetchRequestData;
import org.apache.kafka.common.message.FetchResponseData;
import org.apache.kafka.common.message.MetadataRequestData;
import org.apache.kafka.common.message.MetadataResponseData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.quota.ClientQuotaAlteration;
import org.apache.kafka.common.quota.ClientQuotaEntity;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.SimpleRecord;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;

/// Many clients together want more memory than a node with the smallest default heap has. Small writes go on, each
/// client is served in the end, and all memory comes back. The node exits if it runs out of memory.
@MillraceOnly("Kafka has no account of memory")
@Tag("full")
@Tag("protocol")
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class OverloadScenario {

    private static final int WIDE_PARTITIONS = 1_000;
    private static final Duration TIMEOUT = Duration.ofMinutes(2);

    @SuppressWarnings("NullAway.Init")
    private BrokerProcess broker;

    private final List<RawConnection> connections = new ArrayList<>();

    @BeforeAll
    void start() throws Exception {
        broker = BrokerProcess.start(new Millrace(Millrace.launcher(), " -Xmx256m"), Map.of(), BrokerSetup.Detour.NONE);
        try (var admin = broker.admin()) {
            admin.createTopics(List.of(
                            new NewTopic("small", 1, (short) 1),
                            new NewTopic("uncompressed", 1, (short) 1)
                                    .configs(Map.of("compression.type", "uncompressed")),
                            new NewTopic("wide", WIDE_PARTITIONS, (short) 1),
                            new NewTopic("later", 4, (short) 1)
                                    .configs(Map.of("delivery.delay", "on", "delivery.delay.ms", "100")),
                            new NewTopic("recompressed", 4, (short) 1).configs(Map.of("compression.type", "lz4"))))
                    .all()
                    .get();
        }
    }

    @AfterEach
    void allMemoryComesBack() throws IOException {
        assertSmallWritesSucceed();
        for (var connection : connections) connection.close();
        connections.clear();
        Await.until("no request to have memory", () -> requestBytes() == 0);
    }

    @AfterAll
    void stop() {
        broker.close();
    }

    @Test
    void waitingFetchesLeaveMemoryToOtherRequests() throws IOException {
        var partitions = IntStream.range(0, WIDE_PARTITIONS)
                .mapToObj(index -> new FetchRequestData.FetchPartition().setPartition(index))
                .toList();
        var fetch = new FetchRequestData()
                .setMinBytes(1)
                .setMaxBytes(1 << 20)
                .setMaxWaitMs(600_000)
                .setTopics(List.of(
                        new FetchRequestData.FetchTopic().setTopic("wide").setPartitions(partitions)));
        for (int i = 0; i < 250; i++) connect().send(ApiKeys.FETCH, 4, fetch);
        Await.until("fetches to wait", () -> requestBytes() > 20 << 20);

        assertSmallWritesSucceed();
        assertEquals(30_000, describe(30_000, 10).topics().size());
    }

    @Test
    void clientsThatDoNotReadLoseTheirConnectionsInsteadOfLockingOthersOut() throws IOException {
        var request = metadata(400, 20_000);
        for (int i = 0; i < 16; i++) {
            var stalled = connect();
            stalled.socket().setReceiveBufferSize(4 << 10);
            stalled.send(ApiKeys.METADATA, 12, request);
        }
        assertSmallWritesSucceed();
        Await.until("a request that needs the memory of the responses", () -> {
            try {
                return describe(400, 30_000).topics().size() == 400;
            } catch (IOException _) {
                return false; // as after a disconnect, a client asks again
            }
        });
        try (var in = broker.httpUri("/metrics").toURL().openStream()) {
            var metrics = new String(in.readAllBytes(), StandardCharsets.UTF_8);
            assertTrue(Pattern.compile("closed_total\\{reason=.answers_stalled.\\} [1-9]")
                    .matcher(metrics)
                    .find());
            assertTrue(metrics.contains("millrace_memory_bytes{use=\"available\"}"));
        }
    }

    @Test
    void slowUploadsDoNotKeepMemoryThatOthersNeed() throws IOException {
        var head = """
                POST /api/v1/topics/small/messages HTTP/1.1\r
                Host: 127.0.0.1\r
                Content-Type: application/octet-stream\r
                Content-Length: 29000000\r
                \r
                """;
        var uploads = new ArrayList<Socket>();
        for (int i = 0; i < 3; i++) {
            var upload = RawConnection.connect(broker.httpUri("/").getPort(), TIMEOUT);
            connections.add(upload);
            upload.sendRaw(ByteBuffer.wrap(head.getBytes(StandardCharsets.UTF_8)));
            upload.sendRaw(ByteBuffer.allocate(3 << 20));
            uploads.add(upload.socket());
        }
        var status = Await.value("a response", TIMEOUT, () -> {
            for (var upload : uploads) {
                var in = upload.getInputStream();
                if (in.available() > 0) return Optional.of(new String(in.readNBytes(12), StandardCharsets.UTF_8));
                upload.getOutputStream().write(0);
            }
            return Optional.empty();
        });
        assertEquals("HTTP/1.1 408", status);
    }

    @Test
    void largeRecordsOfManyProducersAreAllStored() throws Exception {
        var value = new SimpleRecord(System.currentTimeMillis(), null, ByteBuffer.allocate(60_000_000));
        var batch = MemoryRecords.withRecords(Compression.zstd().build(), value);
        var writes = new ArrayList<Callable<Boolean>>();
        for (var topic : List.of("later", "recompressed"))
            for (int partition = 0; partition < 3; partition++) writes.add(write(topic, partition, batch));
        try (var threads = Executors.newVirtualThreadPerTaskExecutor()) {
            var results = writes.stream().map(threads::submit).toList();
            assertSmallWritesSucceed();
            for (var result : results) assertTrue(result.get());
        }
        var rpc = connect();
        for (int partition = 0; partition < 3; partition++) {
            var fetch = BatchRequests.fetchRequest("later", partition, 0, 100, 1 << 20);
            var sizes = Await.value("the delayed record", Await.DEFAULT_TIMEOUT, () -> {
                var response = rpc.<FetchResponseData>call(ApiKeys.FETCH, BatchRequests.FETCH_BY_NAME, fetch);
                return Optional.of(valueSizes(response)).filter(found -> !found.isEmpty());
            });
            assertEquals(List.of(60_000_000), sizes);
        }
    }

    @Test
    void aBatchThatOutgrowsItsTopicWithoutCompressionIsRefusedEarly() throws IOException {
        var value = new SimpleRecord(System.currentTimeMillis(), null, ByteBuffer.allocate(60_000_000));
        var batch = MemoryRecords.withRecords(Compression.zstd().build(), value);
        var refused = BatchRequests.send(connect(), "uncompressed", 0, batch);
        assertEquals(Errors.MESSAGE_TOO_LARGE, Errors.forCode(refused.errorCode()));
        assertTrue(refused.errorMessage().contains("with the compression.type"), refused.errorMessage());
    }

    @Test
    void settingsAndUsersAreRefusedBeforeTheyFillTheHeap() throws Exception {
        try (var admin = broker.admin()) {
            var added = new ArrayList<ClientQuotaEntity>();
            var refusal = assertThrows(ExecutionException.class, () -> {
                while (added.size() < 20_000) {
                    var entities = IntStream.range(added.size(), added.size() + 100)
                            .mapToObj(i -> new ClientQuotaEntity(Map.of("client-id", i + "\u20ac".repeat(10_000))))
                            .toList();
                    setQuotas(admin, entities, 1e6);
                    added.addAll(entities);
                }
            });
            assertInstanceOf(PolicyViolationException.class, refusal.getCause());
            assertSmallWritesSucceed();
            for (int i = 0; i < added.size(); i += 100) setQuotas(admin, added.subList(i, i + 100), null);
            setQuotas(admin, added.subList(0, 1), 1e6);
            setQuotas(admin, added.subList(0, 1), null);
        }
    }

    private static void setQuotas(Admin admin, List<ClientQuotaEntity> entities, @Nullable Double limit)
            throws Exception {
        var edit = List.of(new ClientQuotaAlteration.Op("producer_byte_rate", limit));
        admin.alterClientQuotas(entities.stream()
                        .map(entity -> new ClientQuotaAlteration(entity, edit))
                        .toList())
                .all()
                .get();
    }

    /// Retries as a producer does.
    private Callable<Boolean> write(String topic, int partition, MemoryRecords batch) throws IOException {
        var rpc = connect();
        return () -> {
            Await.until("a large record to be stored", () -> {
                var error = Errors.forCode(
                        BatchRequests.send(rpc, topic, partition, batch).errorCode());
                assertTrue(error == Errors.NONE || error == Errors.NOT_ENOUGH_REPLICAS, error.name());
                return error == Errors.NONE;
            });
            return true;
        };
    }

    /// Without the control records that follow the place of a delayed record.
    private static List<Integer> valueSizes(FetchResponseData response) {
        var sizes = new ArrayList<Integer>();
        for (var batch : ((MemoryRecords) BatchRequests.onlyPartition(response).records()).batches())
            if (!batch.isControlBatch()) batch.forEach(record -> sizes.add(record.valueSize()));
        return sizes;
    }

    private static MetadataRequestData metadata(int topics, int nameChars) {
        var names = IntStream.range(0, topics)
                .mapToObj(i -> new MetadataRequestData.MetadataRequestTopic().setName(i + "x".repeat(nameChars)))
                .toList();
        return new MetadataRequestData().setTopics(names).setAllowAutoTopicCreation(false);
    }

    private MetadataResponseData describe(int topics, int nameChars) throws IOException {
        return connect().call(ApiKeys.METADATA, 12, metadata(topics, nameChars));
    }

    private void assertSmallWritesSucceed() throws IOException {
        var rpc = connect();
        for (int i = 0; i < 10; i++)
            assertEquals(
                    0,
                    BatchRequests.send(rpc, "small", 0, BatchRequests.uncompressed("a"))
                            .errorCode());
    }

    private RawConnection connect() throws IOException {
        var connection = RawConnection.connect(broker.port(), TIMEOUT);
        connections.add(connection);
        return connection;
    }

    /// Rounded down, since the question itself takes a little.
    private long requestBytes() {
        var status = String.join("", broker.run("status", "--json"));
        var found = Pattern.compile("\"requestBytes\":(\\d+)").matcher(status);
        assertTrue(found.find(), status);
        return Long.parseLong(found.group(1)) >> 16 << 16;
    }
}
