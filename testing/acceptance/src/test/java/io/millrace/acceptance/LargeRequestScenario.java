package io.millrace.acceptance;

import static java.util.stream.Collectors.toSet;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.millrace.acceptance.LargeRequest.Effect;
import io.millrace.broker.OperationSample;
import io.millrace.metadata.layout.UnreadableRecordException;
import io.millrace.model.metrics.DecodedSize;
import io.millrace.wire.Request;
import java.io.DataInputStream;
import java.io.EOFException;
import java.io.IOException;
import java.net.SocketException;
import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.atomic.AtomicReference;
import java.util.regex.Pattern;
import org.apache.kafka.common.message.ApiVersionsRequestData;
import org.apache.kafka.common.message.ApiVersionsResponseData;
import org.apache.kafka.common.message.DescribeConfigsRequestData;
import org.apache.kafka.common.message.DescribeConfigsRequestData.DescribeConfigsResource;
import org.apache.kafka.common.message.DescribeConfigsResponseData.DescribeConfigsResult;
import org.apache.kafka.common.message.ListGroupsRequestData;
import org.apache.kafka.common.message.ResponseHeaderData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.ByteBufferAccessor;
import org.apache.kafka.common.protocol.MessageUtil;
import org.apache.kafka.common.requests.AbstractResponse;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.Timeout;

/// Sends the largest requests that a [StrainedNode] accepts, for every API that it advertises and every private
/// operation.
///
/// `-Dacceptance.requests=REGEX` selects requests of [#allLargeRequestsAreAnsweredOrRefused] by effect and name.
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@Tag("full")
@Tag("protocol")
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
@Weight(2)
class LargeRequestScenario {

    private static final long SEED = Long.getLong("acceptance.seed", 1);
    private static final int SAMPLE = 30;
    private static final int MAX_ALTERED_RESOURCES = 10_000;
    private static final String CLOSED = "closed";

    /// Below the default of `socket.request.max.bytes`.
    private static final int MAX_FRAME_BYTES = 99 << 20;

    /// Of a larger response, only the size is shown: Kafka's client takes minutes to parse some of them.
    private static final int MAX_PARSED_RESPONSE_BYTES = 1 << 18;

    private final StrainedNode node = new StrainedNode(Map.of(
            "delegation.token.secret.key",
            "a secret",
            "group.consumer.session.timeout.ms",
            "1800000",
            "group.consumer.max.session.timeout.ms",
            "1800000",
            "group.share.session.timeout.ms",
            "1800000",
            "group.share.max.session.timeout.ms",
            "1800000"));

    /// The largest estimate of heap with which the node accepts a request.
    private long maxHeapBytes;

    @AfterAll
    void stop() {
        node.close();
    }

    @Test
    @Order(1)
    void severalClientsGetTheSettingsOfAllTopicsAtOnce() {
        var request = new DescribeConfigsRequestData().setIncludeSynonyms(true).setIncludeDocumentation(true);
        for (int i = 0; i < LargeState.TOPICS; i++) {
            request.resources()
                    .add(new DescribeConfigsResource()
                            .setResourceType((byte) 2)
                            .setResourceName(LargeState.topic(i))
                            .setConfigurationKeys(null));
        }
        node.strain("the settings of all topics", 3, () -> {
            try (var first = RawConnection.connect(node.broker());
                    var second = RawConnection.connect(node.broker());
                    var third = RawConnection.connect(node.broker())) {
                var clients = List.of(first, second, third);
                for (var client : clients) client.send(ApiKeys.DESCRIBE_CONFIGS, 4, request);
                for (var client : clients) assertAllSettings(client.receiveFrame());
            }
            return "answered";
        });
        node.assertNoFindings("the settings of all topics");
    }

    /// Parses one result at a time, since the objects of all would take hundreds of megabytes.
    private static void assertAllSettings(ByteBuffer frame) {
        var in = new ByteBufferAccessor(frame);
        assertEquals(1, new ResponseHeaderData(in, (short) 1).correlationId());
        assertEquals(0, in.readInt(), "the throttle time");
        assertEquals(LargeState.TOPICS, in.readUnsignedVarint() - 1);
        var settings = new DescribeConfigsResult(in, (short) 4).configs();
        assertTrue(settings.size() > 30
                && settings.stream()
                        .allMatch(setting -> !setting.documentation().isEmpty()));
        for (int i = 1; i < LargeState.TOPICS; i++) {
            var result = new DescribeConfigsResult(in, (short) 4);
            assertEquals(LargeState.topic(i), result.resourceName());
            assertEquals(settings, result.configs(), result.errorMessage());
        }
    }

    @Test
    void aSampleOfLargeRequestsIsAnsweredOrRefused() throws IOException {
        var requests = allRequests();
        Collections.shuffle(requests, new Random(SEED));
        inOrder(requests.subList(0, SAMPLE)).forEach(this::send);
        node.assertNoFindings("-Dacceptance.seed=" + SEED);
    }

    @Test
    @Tag("nightly")
    @Timeout(90 * 60)
    void allLargeRequestsAreAnsweredOrRefused() throws IOException {
        var wanted = Pattern.compile(System.getProperty("acceptance.requests", ""));
        var before = Effect.READS;
        for (var request : inOrder(allRequests())) {
            if (!wanted.matcher(request.effect() + " " + request.name()).find()) continue;
            if (request.effect() != before && before != Effect.READS) node.reset();
            before = request.effect();
            send(request);
        }
        node.assertNoFindings("all requests");
    }

    /// Refusals are built by other code than answers.
    @Test
    @Tag("nightly")
    @Timeout(90 * 60)
    void withoutPermissionsAllLargeRequestsAreRefused() throws Exception {
        var wanted = Pattern.compile(System.getProperty("acceptance.requests", ""));
        node.reset();
        var requests = allRequests();
        BrokerProcess closed = null;
        for (var request : requests) {
            if (!wanted.matcher(request.effect() + " " + request.name()).find()) continue;
            if (!node.broker().equals(closed)) node.revokePermissions();
            closed = node.broker();
            send(request);
        }
        node.reset();
        node.assertNoFindings("all requests without permissions");
    }

    /// Most requests find the original state, since those that delete much of it come last.
    private static List<LargeRequest> inOrder(List<LargeRequest> requests) {
        return requests.stream()
                .sorted(Comparator.comparing(LargeRequest::effect).thenComparingInt(LargeRequestScenario::deletionRank))
                .toList();
    }

    private static int deletionRank(LargeRequest request) {
        if (request.effect() != Effect.DELETES || request.name().matches(".* (UNKNOWN|LONG).*")) return 0;
        return (request.api() == ApiKeys.DELETE_TOPICS || request.api() == ApiKeys.DELETE_GROUPS ? 3 : 1)
                + (request.name().contains("DISTINCT") ? 1 : 0);
    }

    private List<LargeRequest> allRequests() throws IOException {
        maxHeapBytes = findMaxHeapBytes();
        var byName = new LinkedHashMap<String, LargeRequest>();
        try (var rpc = RawConnection.connect(node.broker())) {
            ApiVersionsResponseData offered = rpc.call(ApiKeys.API_VERSIONS, 0, new ApiVersionsRequestData());
            for (var versions : offered.apiKeys()) {
                var api = ApiKeys.forId(versions.apiKey());
                var tags = OperationSample.ALL.stream()
                        .filter(sample -> sample.operation().carrier() == api)
                        .map(sample -> sample.operation().tag().number())
                        .collect(toSet());
                short oldest = (short) Math.max(versions.minVersion(), api.oldestVersion());
                for (var request : LargeKafkaRequests.of(api, oldest, versions.maxVersion(), tags, node::state))
                    byName.put(request.name(), request);
            }
        }
        for (var sample : OperationSample.ALL)
            for (var request : LargeOperations.of(sample, () -> node)) byName.putIfAbsent(request.name(), request);
        return new ArrayList<>(byName.values());
    }

    /// Asks the node, to a percent, so that the test follows its limit.
    private long findMaxHeapBytes() throws IOException {
        var filters = new LargeRequest(
                "filters", ApiKeys.LIST_GROUPS, (short) 5, Effect.READS, LargeRequest.MAX_ELEMENTS, size -> {
                    var request =
                            new ListGroupsRequestData().setStatesFilter(Collections.nCopies(size, "x".repeat(1_000)));
                    return MessageUtil.toByteBufferAccessor(request, (short) 5).buffer();
                });
        int accepted = 0;
        for (int refused = MAX_FRAME_BYTES / 1_010; refused - accepted > refused / 100; ) {
            int size = (accepted + refused) / 2;
            if (exchange(filters, filters.body().apply(size)).equals(CLOSED)) refused = size;
            else accepted = size;
        }
        assertTrue(accepted > 1_000, "the node accepts only " + accepted + " filters");
        return heapBytes(filters, filters.body().apply(accepted));
    }

    /// A request may be too large for other reasons than its heap: for its many equal names, or for a limit of its
    /// operation. The node may also have become fuller. Then smaller requests follow, until the node takes one.
    private void send(LargeRequest request) {
        var outcome = new AtomicReference<>(CLOSED);
        int largest = largestSize(request);
        for (int size = largest; size > 0 && outcome.get().equals(CLOSED); size /= size == largest ? 5 : 12) {
            var body = bodyOf(request, size);
            if (body == null) continue;
            var what = "%s, version %d, size %d".formatted(request, request.version(), size);
            boolean isFine = node.strain(what, () -> {
                outcome.set(exchange(request, body));
                return outcome.get();
            });
            if (!isFine) return;
            // above this limit, the handler refuses at once
            if (request.api().name.endsWith("AlterConfigs")
                    && request.name().contains(".resources ")
                    && size > MAX_ALTERED_RESOURCES) outcome.set(CLOSED);
            if (isMalformed(request, body) && size > 40) outcome.set(CLOSED);
        }
    }

    /// Null if the encoder of a private operation refuses that size, as it does for a name in the carrier.
    private static @Nullable ByteBuffer bodyOf(LargeRequest request, int size) {
        try {
            return request.body().apply(size);
        } catch (RuntimeException e) {
            if (!isOperation(request)) throw e;
            System.out.printf("%s, size %d: cannot be encoded []%n", request, size);
            return null;
        }
    }

    /// The name of a private operation is that of its tag.
    private static boolean isOperation(LargeRequest request) {
        return request.name().matches("[A-Z_]+ .*");
    }

    private static boolean isMalformed(LargeRequest request, ByteBuffer body) {
        return isOperation(request)
                && !decode(request, parse(request, body).message(), new DecodedSize(Long.MAX_VALUE));
    }

    /// The estimate grows in proportion to the size.
    private int largestSize(LargeRequest request) {
        if (request.maxSize() == 1) return 1;
        var small = bodyOf(request, 20);
        var large = bodyOf(request, 40);
        if (small == null || large == null) return 1;
        double heapBytes = Math.max(1, (heapBytes(request, large) - heapBytes(request, small)) / 20.0);
        double frameBytes = Math.max(1, (large.remaining() - small.remaining()) / 20.0);
        // names grow with their numbers
        double size = 0.95 * Math.min(maxHeapBytes / heapBytes, MAX_FRAME_BYTES / frameBytes);
        return (int)
                Math.min(size, Math.min(request.maxSize(), Integer.getInteger("acceptance.size", Integer.MAX_VALUE)));
    }

    private static long heapBytes(LargeRequest request, ByteBuffer body) {
        var parsed = parse(request, body);
        var decoded = new DecodedSize(Long.MAX_VALUE);
        var _ = decode(request, parsed.message(), decoded);
        return parsed.heapBytes() + decoded.bytes();
    }

    private static Request.Parsed parse(LargeRequest request, ByteBuffer body) {
        return new Request(request.api(), request.version(), 0, "", body).parse(Long.MAX_VALUE, () -> 0);
    }

    /// Decodes the private operation in the message, if there is one. False if it is malformed.
    private static boolean decode(LargeRequest request, ApiMessage message, DecodedSize size) {
        var operation = OperationSample.ALL.stream()
                .filter(sample -> sample.operation().carrier() == request.api() && sample.isIn(message))
                .findFirst();
        try {
            operation.ifPresent(sample -> sample.questionIn(message, size));
            return true;
        } catch (IllegalArgumentException | UnreadableRecordException | BufferUnderflowException _) {
            return false;
        }
    }

    private String exchange(LargeRequest request, ByteBuffer body) throws IOException {
        try (var rpc = RawConnection.connect(node.broker().port(), StrainedNode.TIMEOUT)) {
            rpc.sendBody(request.api(), request.version(), body);
            var in = new DataInputStream(rpc.socket().getInputStream());
            int size = in.readInt();
            if (size > MAX_PARSED_RESPONSE_BYTES) {
                in.skipNBytes(size);
                return size + " bytes";
            }
            var bytes = new ByteBufferAccessor(ByteBuffer.wrap(in.readNBytes(size)));
            var header = new ResponseHeaderData(bytes, request.api().responseHeaderVersion(request.version()));
            assertEquals(1, header.correlationId());
            var response = AbstractResponse.parseResponse(request.api(), bytes, request.version());
            // Kafka's class fails to count the errors of a resource that occurs twice
            return size + " bytes " + (request.api().name.endsWith("AlterConfigs") ? "" : response.errorCounts());
        } catch (EOFException | SocketException _) {
            return CLOSED;
        }
    }
}
