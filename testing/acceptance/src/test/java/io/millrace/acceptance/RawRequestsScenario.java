package io.millrace.acceptance;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.EOFException;
import java.io.IOException;
import java.net.SocketException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Objects;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.apache.kafka.common.message.ApiVersionsRequestData;
import org.apache.kafka.common.message.MetadataRequestData;
import org.apache.kafka.common.message.MetadataResponseData;
import org.apache.kafka.common.message.ResponseHeaderData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.ByteBufferAccessor;
import org.apache.kafka.common.protocol.Errors;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestFactory;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.extension.ExtendWith;

/// Sends requests byte by byte that clients send by habit or by mistake. The table says what Apache Kafka does
/// with each: it ignores the oddity, refuses the request with an error code, or closes the connection.
@Tag("full")
@Tag("protocol")
@ExtendWith(SharedBroker.class)
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class RawRequestsScenario {

    /// Title | error code in the response, or `closed` | request without its size, as hexadecimal numbers: API
    /// key, version, correlation id, client id, tagged fields of the header in flexible versions, body.
    private static final String REQUESTS = """
            a null client id                      | NONE                  | 0012 0000 00000001 ffff
            an empty client id                    | NONE                  | 0012 0000 00000001 0000
            a client id that is not UTF-8         | NONE                  | 0012 0000 00000001 0002 fffe
            a client id of negative length        | NONE                  | 0012 0000 00000001 fffe
            no client id                          | closed                | 0012 0000 00000001
            a negative correlation id             | NONE                  | 0012 0000 ffffffff ffff
            unknown tagged fields in the header   | NONE                  | 0012 0003 00000001 ffff 01 05 02 aabb 0261 0261 00
            unknown tagged fields in the body     | NONE                  | 0012 0003 00000001 ffff 00 0261 0261 02 05 02 aabb 07 00
            tagged fields out of order            | NONE                  | 0012 0003 00000001 ffff 00 0261 0261 02 07 00 05 00
            the same tagged field twice           | NONE                  | 0012 0003 00000001 ffff 00 0261 0261 02 05 00 05 00
            a tagged field beyond the end         | closed                | 0012 0003 00000001 ffff 00 0261 0261 01 05 7f 00
            bytes after the body                  | NONE                  | 0003 000d 00000001 ffff 00 00 00 00 00 010000
            no body                               | closed                | 0012 0003 00000001 ffff 00
            a flag that is neither 0 nor 1        | NONE                  | 0003 0004 00000001 ffff 00000000 ff
            a list of length -2                   | NONE                  | 0003 0001 00000001 ffff fffffffe
            a null list that must not be null     | closed                | 0003 0000 00000001 ffff ffffffff
            a newer version of ApiVersions        | UNSUPPORTED_VERSION   | 0012 0063 00000001 ffff 00 0261 0261 00
            a negative version of ApiVersions     | UNSUPPORTED_VERSION   | 0012 ffff 00000001 ffff
            ApiVersions from a nameless client    | INVALID_REQUEST       | 0012 0003 00000001 ffff 00 01 01 00
            a cluster id and node id              | NONE                  | 0012 0005 00000001 ffff 00 0261 0261 CLUSTER NODE 00
            neither cluster id nor node id        | NONE                  | 0012 0005 00000001 ffff 00 0261 0261 00 ffffffff 00
            a node id alone                       | INVALID_REQUEST       | 0012 0005 00000001 ffff 00 0261 0261 00 NODE 00
            a cluster id alone                    | INVALID_REQUEST       | 0012 0005 00000001 ffff 00 0261 0261 CLUSTER ffffffff 00
            another cluster id                    | REBOOTSTRAP_REQUIRED  | 0012 0005 00000001 ffff 00 0261 0261 0278 NODE 00
            another node id                       | REBOOTSTRAP_REQUIRED  | 0012 0005 00000001 ffff 00 0261 0261 CLUSTER 00000063 00
            an unknown API                        | closed                | 270f 0000 00000001 ffff
            an API between controllers            | closed                | 0034 0000 00000001 ffff 00 00 01 00
            a newer version of Metadata           | closed                | 0003 0063 00000001 ffff 00
            a removed version of Produce          | closed                | 0000 0002 00000001 ffff 0001 00000064 00000000
            a removed version of Fetch            | closed                | 0001 0003 00000001 ffff 00000000 00000000 00000000 00000000 00000000
            a topic by id before version 12       | INVALID_REQUEST       | 0003 000a 00000001 ffff 00 02 00000000000000050000000000000005 00 00 00 00 00 00
            a topic by name and id                | INVALID_REQUEST       | 0003 000b 00000001 ffff 00 02 00000000000000050000000000000005 0278 00 00 00 00
            a null topic name                     | closed                | 0003 0001 00000001 ffff 00000001 ffff
            a partition in two ListOffsets topics | INVALID_REQUEST       | 0002 0001 00000001 ffff ffffffff 00000002 0001 78 00000001 00000000 ffffffffffffffff 0001 78 00000001 00000000 ffffffffffffffff
            telemetry of a client without an id   | INVALID_REQUEST       | 0048 0000 00000001 ffff 00 00000000000000000000000000000000 00000000 00 00 01 00
            a consumer group without a name       | INVALID_GROUP_ID      | 0045 0000 00000001 ffff 00 02 01 00 00
            a page that starts at partition -1    | INVALID_REQUEST       | 004b 0000 00000001 ffff 00 02 0278 00 00000001 01 0278 ffffffff 00 00
            a page that starts at another topic   | INVALID_REQUEST       | 004b 0000 00000001 ffff 00 02 0278 00 00000001 01 0279 00000000 00 00
            """;

    private static final Pattern ERROR_CODE = Pattern.compile("errorCode=(-?\\d+)");

    private String clusterId = "";
    private String nodeId = "";

    @BeforeAll
    void readIds(BrokerProcess broker) throws IOException {
        try (var rpc = RawConnection.connect(broker)) {
            MetadataResponseData metadata =
                    rpc.call(ApiKeys.METADATA, 12, new MetadataRequestData().setTopics(List.of()));
            var cluster = Objects.requireNonNull(metadata.clusterId()).getBytes(StandardCharsets.UTF_8);
            clusterId = "%02x".formatted(cluster.length + 1) + HexFormat.of().formatHex(cluster);
            nodeId = "%08x".formatted(metadata.brokers().iterator().next().nodeId());
        }
    }

    @TestFactory
    Stream<DynamicTest> requests(BrokerProcess broker) {
        return REQUESTS.lines().map(line -> {
            var columns = line.split("\\|", -1);
            var request = columns[2].replace("CLUSTER", clusterId).replace("NODE", nodeId);
            var bytes = HexFormat.of().parseHex(request.replace(" ", ""));
            return DynamicTest.dynamicTest(
                    columns[0].strip(),
                    () -> assertEquals(columns[1].strip(), outcome(broker, ByteBuffer.wrap(bytes))));
        });
    }

    /// The connection is closed only when the requests before the invalid one are answered, also if they wait.
    @Test
    void requestsBeforeAnInvalidOneAreAnswered(BrokerProcess broker) throws IOException {
        var topic = TestTopics.create(broker, "before-invalid", 1);
        for (var invalid : List.of("00000008 270f000000000001", "ffffffff", "7fffffff")) {
            try (var rpc = RawConnection.connect(broker)) {
                rpc.send(ApiKeys.API_VERSIONS, 0, new ApiVersionsRequestData());
                rpc.send(
                        ApiKeys.FETCH,
                        BatchRequests.FETCH_BY_NAME,
                        BatchRequests.fetchRequest(topic, 0, 0, 300, 1 << 20));
                rpc.sendRaw(ByteBuffer.wrap(HexFormat.of().parseHex(invalid.replace(" ", ""))));
                ApiMessage _ = rpc.receive();
                ApiMessage _ = rpc.receive();
                assertTrue(rpc.isClosedByPeer(Await.DEFAULT_TIMEOUT), invalid);
            }
        }
    }

    /// The first error code in the response, or `closed`. After a response the connection must still be usable.
    private static String outcome(BrokerProcess broker, ByteBuffer request) throws IOException {
        try (var rpc = RawConnection.connect(broker)) {
            rpc.sendFrame(request);
            var response = rpc.receiveFrame();
            ApiMessage _ = rpc.call(ApiKeys.API_VERSIONS, 0, new ApiVersionsRequestData());
            return firstError(request, response).name();
        } catch (EOFException | SocketException closed) {
            return "closed";
        }
    }

    private static Errors firstError(ByteBuffer request, ByteBuffer response) {
        var api = ApiKeys.forId(request.getShort(0));
        short version = api.isVersionSupported(request.getShort(2)) ? request.getShort(2) : 0;
        var reader = new ByteBufferAccessor(response);
        var header = new ResponseHeaderData(reader, api.responseHeaderVersion(version));
        assertEquals(request.getInt(4), header.correlationId());
        var message = api.messageType.newResponse();
        message.read(reader, version);
        assertEquals(0, response.remaining());
        var codes = new ArrayList<Errors>();
        var found = ERROR_CODE.matcher(message.toString());
        while (found.find()) codes.add(Errors.forCode(Short.parseShort(found.group(1))));
        return codes.stream().filter(code -> code != Errors.NONE).findFirst().orElse(Errors.NONE);
    }
}
