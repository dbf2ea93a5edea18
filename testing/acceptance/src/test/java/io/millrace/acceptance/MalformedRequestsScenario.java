package io.millrace.acceptance;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.apache.kafka.common.message.ApiVersionsRequestData;
import org.apache.kafka.common.message.ApiVersionsResponseData;
import org.apache.kafka.common.message.FetchResponseData;
import org.apache.kafka.common.message.FindCoordinatorRequestData;
import org.apache.kafka.common.message.ListGroupsRequestData;
import org.apache.kafka.common.message.MetadataRequestData;
import org.apache.kafka.common.message.MetadataResponseData;
import org.apache.kafka.common.message.ProduceResponseData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.Errors;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestFactory;
import org.junit.jupiter.api.TestInstance;

/// Sends malformed and oversized requests. The broker closes their connection, serves all others, and uses little
/// memory.
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@Tag("full")
@Tag("protocol")
class MalformedRequestsScenario {

    private static final int MIB = 1 << 20;
    private static final Duration TIMEOUT = Duration.ofSeconds(20);

    private final BrokerProcess broker = BrokerProcess.start(Map.of("max.connections.per.ip", "2000"));

    @AfterAll
    void stop() {
        broker.close();
    }

    @TestFactory
    Stream<DynamicTest> malformedFramesCloseTheirConnectionOnly() {
        return Map.of(
                        "a negative size", ByteBuffer.allocate(4).putInt(-1),
                        "the most negative size", ByteBuffer.allocate(4).putInt(Integer.MIN_VALUE),
                        "the largest size", ByteBuffer.allocate(4).putInt(Integer.MAX_VALUE),
                        "one byte above the limit", ByteBuffer.allocate(4).putInt(100 * MIB + 1),
                        "an empty frame", ByteBuffer.allocate(4).putInt(0),
                        "a frame too short for a header", frame(0, 3, 0),
                        "an unknown API", frame(0, 9_999, 0, 0, 0, 1, 0xffff),
                        "an unknown version of Metadata", frame(0, 3, 0, 99, 0, 0, 0, 1, 0xffff),
                        "HTTP",
                                ByteBuffer.wrap(
                                        "GET / HTTP/1.1\r\nHost: x\r\n\r\n".getBytes(StandardCharsets.US_ASCII)),
                        "the beginning of TLS",
                                ByteBuffer.wrap(new byte[] {0x16, 3, 1, 2, 0, 1, 0, 1, (byte) 0xfc, 3, 3}))
                .entrySet()
                .stream()
                .map(one -> DynamicTest.dynamicTest(one.getKey(), () -> {
                    var bytes = one.getValue();
                    assertClosed(rpc -> rpc.sendRaw(bytes.position() == 0 ? bytes : bytes.flip()));
                }));
    }

    @TestFactory
    Stream<DynamicTest> impossibleLengthsCloseTheConnection() {
        var metadata = new ArrayList<DynamicTest>();
        for (int count : List.of(Integer.MAX_VALUE, 100_000_000, -2)) {
            metadata.add(DynamicTest.dynamicTest(
                    count + " topics announced, none sent",
                    () -> assertClosed(rpc -> rpc.sendBody(
                            ApiKeys.METADATA,
                            4,
                            ByteBuffer.allocate(4).putInt(count).flip()))));
        }
        metadata.add(DynamicTest.dynamicTest(
                "a string longer than the frame",
                () -> assertClosed(rpc -> rpc.sendBody(
                        ApiKeys.METADATA,
                        4,
                        ByteBuffer.allocate(6)
                                .putInt(1)
                                .putShort((short) 32_000)
                                .flip()))));
        metadata.add(DynamicTest.dynamicTest(
                "a client id longer than the frame",
                () -> assertClosed(rpc -> rpc.sendRaw(ByteBuffer.allocate(14)
                        .putInt(10)
                        .putShort(ApiKeys.METADATA.id)
                        .putShort((short) 1)
                        .putInt(1)
                        .putShort((short) 20_000)
                        .flip()))));
        return metadata.stream();
    }

    /// A connection that ends in the middle of a frame has no effect.
    @Test
    void aTruncatedFrameIsIgnored() throws Exception {
        var topic = TestTopics.create(broker, "truncated", 1);
        try (var rpc = RawConnection.connect(broker)) {
            rpc.sendRaw(ByteBuffer.allocate(54).putInt(100).clear());
        }
        try (var rpc = RawConnection.connect(broker)) {
            assertEquals(
                    0,
                    BatchRequests.send(rpc, topic, 0, BatchRequests.uncompressed("x"))
                            .baseOffset());
        }
    }

    /// The response to an unsupported ApiVersions version has the format of version 0, and lists the supported
    /// versions.
    @Test
    void anUnsupportedApiVersionsVersionIsAnsweredWithVersion0() throws Exception {
        try (var rpc = RawConnection.connect(broker)) {
            rpc.sendFrame(
                    RawConnection.header(ApiKeys.API_VERSIONS, 4, 77).putShort(2, (short) 99), ByteBuffer.allocate(20));
            var bytes = rpc.receiveFrame();
            assertEquals(77, bytes.getInt());
            var response = new ApiVersionsResponseData();
            response.read(new org.apache.kafka.common.protocol.ByteBufferAccessor(bytes), (short) 0);
            assertEquals(Errors.UNSUPPORTED_VERSION, Errors.forCode(response.errorCode()));
            var known = response.apiKeys().find(ApiKeys.API_VERSIONS.id);
            assertTrue(known != null && known.maxVersion() >= 4, "known: " + response.apiKeys());
            assertFalse(bytes.hasRemaining());

            ApiVersionsResponseData again = rpc.call(ApiKeys.API_VERSIONS, 0, new ApiVersionsRequestData());
            assertEquals(Errors.NONE, Errors.forCode(again.errorCode()));
        }
    }

    @Test
    @MillraceOnly("Kafka allocates the memory when it has read the size")
    void announcedFramesCostNoMemory() throws Exception {
        assertMemoryBounded(
                64,
                () -> openConnections(
                        200,
                        connection -> connection.sendRaw(
                                ByteBuffer.allocate(4).putInt(100 * MIB).flip())));
    }

    /// 100 connections send 5 MiB each of a frame that they never finish. Their total memory is limited, and other
    /// connections are served.
    @Test
    @MillraceOnly("Kafka allocates the memory when it has read the size")
    void unfinishedFramesCostBoundedMemory() throws Exception {
        assertMemoryBounded(384, () -> {
            var part = ByteBuffer.allocate(5 * MIB).putInt(0, 50 * MIB);
            // The broker stops reading, so writes block: each connection writes in a thread of its own.
            return openConnections(
                    100,
                    connection -> Thread.ofVirtual().start(() -> {
                        try {
                            connection.sendRaw(part);
                        } catch (IOException closed) {
                            // by the test or by the broker
                        }
                    }));
        });
    }

    /// The broker does not buffer responses for a client that does not read them, and serves other connections.
    @Test
    void aSlowReaderDoesNotAffectOtherConnections() throws Exception {
        var topic = TestTopics.create(broker, "slow", 1);
        try (var writer = RawConnection.connect(broker)) {
            for (int i = 0; i < 40; i++) {
                assertEquals(
                        0,
                        BatchRequests.send(writer, topic, 0, BatchRequests.uncompressed("x".repeat(MIB - 1_000)))
                                .errorCode());
            }
        }
        int fetches = 12;
        try (var slow = RawConnection.connect(broker)) {
            assertMemoryBounded(192, () -> {
                for (int i = 0; i < fetches; i++) {
                    slow.send(
                            ApiKeys.FETCH,
                            BatchRequests.FETCH_BY_NAME,
                            BatchRequests.fetchRequest(topic, 0, 0, 0, 20 * MIB));
                }
                return List.of();
            });
            for (int i = 0; i < fetches; i++) {
                FetchResponseData response = slow.receive();
                // less than requested if the records have to be read from the disk
                assertTrue(BatchRequests.onlyPartition(response).records().sizeInBytes() > MIB);
            }
        }
    }

    /// Responses come in the order of the requests, even if the first request has to wait.
    @Test
    void pipelinedRequestsAreAnsweredInOrder() throws Exception {
        var quiet = TestTopics.create(broker, "pipeline-quiet", 1);
        var busy = TestTopics.create(broker, "pipeline-busy", 2);
        try (var rpc = RawConnection.connect(broker)) {
            rpc.send(ApiKeys.FETCH, BatchRequests.FETCH_BY_NAME, BatchRequests.fetchRequest(quiet, 0, 0, 700, MIB));
            for (int round = 0; round < 20; round++) {
                rpc.send(ApiKeys.METADATA, 1 + round % 12, new MetadataRequestData());
                rpc.send(
                        ApiKeys.PRODUCE,
                        12,
                        BatchRequests.produceRequest(busy, round % 2, BatchRequests.uncompressed("r" + round)));
                rpc.send(
                        ApiKeys.FETCH,
                        BatchRequests.FETCH_BY_NAME,
                        BatchRequests.fetchRequest(busy, round % 2, 0, 0, MIB));
                rpc.send(ApiKeys.API_VERSIONS, 0, new ApiVersionsRequestData());
                rpc.send(ApiKeys.LIST_GROUPS, 2, new ListGroupsRequestData());
                rpc.send(ApiKeys.FIND_COORDINATOR, 3, new FindCoordinatorRequestData().setKey("g" + round));
            }
            FetchResponseData waited = rpc.receive();
            assertEquals(0, BatchRequests.onlyPartition(waited).records().sizeInBytes());
            for (int round = 0; round < 20; round++) {
                MetadataResponseData _ = rpc.receive();
                ProduceResponseData produced = rpc.receive();
                assertEquals(round / 2, BatchRequests.onlyPartition(produced).baseOffset());
                for (int rest = 0; rest < 4; rest++) {
                    ApiMessage _ = rpc.receive();
                }
            }
        }
    }

    /// A waiting Fetch holds back later requests on its connection, so it does not see the Produce after it.
    @Test
    void requestsTakeEffectInTheirOrder() throws Exception {
        var topic = TestTopics.create(broker, "pipeline-order", 1);
        try (var rpc = RawConnection.connect(broker)) {
            rpc.send(ApiKeys.FETCH, BatchRequests.FETCH_BY_NAME, BatchRequests.fetchRequest(topic, 0, 0, 500, MIB));
            rpc.send(
                    ApiKeys.PRODUCE,
                    BatchRequests.PRODUCE_BY_NAME,
                    BatchRequests.produceRequest(topic, 0, BatchRequests.uncompressed("later")));
            rpc.socket().setSoTimeout((int) TIMEOUT.toMillis());
            FetchResponseData fetched = rpc.receive();
            assertEquals(0, BatchRequests.onlyPartition(fetched).records().sizeInBytes());
            ProduceResponseData produced = rpc.receive();
            assertEquals(0, BatchRequests.onlyPartition(produced).errorCode());
        }
    }

    @FunctionalInterface
    private interface MalformedRequest {
        void sendTo(RawConnection rpc) throws IOException;
    }

    @FunctionalInterface
    private interface Load {
        List<RawConnection> start() throws IOException;
    }

    private void assertClosed(MalformedRequest request) throws IOException {
        try (var other = RawConnection.connect(broker);
                var rpc = RawConnection.connect(broker)) {
            request.sendTo(rpc);
            assertTrue(rpc.isClosedByPeer(TIMEOUT), "the connection is still open");
            ApiMessage _ = other.call(ApiKeys.API_VERSIONS, 0, new ApiVersionsRequestData());
        }
    }

    private List<RawConnection> openConnections(int count, MalformedRequest request) throws IOException {
        var connections = new ArrayList<RawConnection>();
        for (int i = 0; i < count; i++) {
            var rpc = RawConnection.connect(broker);
            connections.add(rpc);
            request.sendTo(rpc);
        }
        return connections;
    }

    /// Under this load the broker serves other connections, and its memory grows by at most `maxMib`.
    private void assertMemoryBounded(int maxMib, Load load) throws IOException {
        // Warm up first, so that memory that the broker allocates once is not counted.
        serve(50);
        long before = broker.residentBytes();
        var connections = load.start();
        try {
            serve(50);
            long grown = (broker.residentBytes() - before) / MIB;
            assertTrue(grown <= maxMib, "grew by " + grown + " MiB");
        } finally {
            for (var rpc : connections) rpc.close();
        }
    }

    private void serve(int requests) throws IOException {
        var topic = TestTopics.create(broker, "served", 1);
        try (var rpc = RawConnection.connect(broker)) {
            for (int i = 0; i < requests; i++) {
                assertEquals(
                        0,
                        BatchRequests.send(rpc, topic, 0, BatchRequests.uncompressed("x".repeat(10_000)))
                                .errorCode());
                ApiMessage _ = rpc.call(ApiKeys.METADATA, 9, new MetadataRequestData());
            }
        }
    }

    /// A complete frame: numbers above 127 take two bytes, the others one.
    private static ByteBuffer frame(int... numbers) {
        var body = ByteBuffer.allocate(64);
        for (int number : numbers) {
            if (number > 127) body.putShort((short) number);
            else body.put((byte) number);
        }
        body.flip();
        return ByteBuffer.allocate(4 + body.remaining())
                .putInt(body.remaining())
                .put(body);
    }
}
