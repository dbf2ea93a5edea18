package io.millrace.link.connection;

import static io.millrace.link.connection.SourceFixture.TIMEOUT_MS;
import static io.millrace.link.connection.SourceFixture.assertFails;
import static io.millrace.link.connection.SourceFixture.assertServed;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.millrace.model.Failure;
import io.millrace.model.Result;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HexFormat;
import java.util.List;
import java.util.SplittableRandom;
import java.util.stream.Stream;
import org.apache.kafka.common.message.ApiVersionsResponseData;
import org.apache.kafka.common.message.FetchRequestData;
import org.apache.kafka.common.message.FetchResponseData;
import org.apache.kafka.common.message.ListGroupsRequestData;
import org.apache.kafka.common.message.ListGroupsResponseData;
import org.apache.kafka.common.message.MetadataRequestData;
import org.apache.kafka.common.message.MetadataResponseData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// Versions, pipelining, timeouts, and brokers that answer badly.
class DialedConnectionTest {

    @RegisterExtension
    final SourceFixture source = new SourceFixture();

    @Test
    void anOldBrokerIsAskedAgainInVersionZero() throws Exception {
        source.open();
        var reply = source.ask();
        var broker = source.accept();
        broker.answer(
                broker.expect(ApiKeys.API_VERSIONS),
                (short) 0,
                new ApiVersionsResponseData().setErrorCode(Errors.UNSUPPORTED_VERSION.code()));
        var second = broker.expect(ApiKeys.API_VERSIONS);
        assertEquals(0, second.header().apiVersion());
        broker.answer(second, MockBroker.versions(7));
        var request = broker.expect(ApiKeys.METADATA);
        assertEquals(7, request.header().apiVersion());
        assertEquals("millrace-link", request.header().clientId());
        broker.answer(request, new MetadataResponseData().setClusterId("source"));
        assertServed(reply);
    }

    @Test
    void anUnsupportedCallFailsAlone() throws Exception {
        source.open();
        var unsupported = List.of(
                source.send(
                        new Call<>(ApiKeys.FETCH, 0, 12, _ -> new FetchRequestData(), FetchResponseData.class),
                        TIMEOUT_MS),
                source.send(
                        new Call<>(
                                ApiKeys.LIST_GROUPS,
                                0,
                                4,
                                _ -> new ListGroupsRequestData(),
                                ListGroupsResponseData.class),
                        TIMEOUT_MS),
                source.send(
                        new Call<>(
                                ApiKeys.METADATA,
                                1,
                                12,
                                _ -> new MetadataRequestData().setAllowAutoTopicCreation(false),
                                MetadataResponseData.class),
                        TIMEOUT_MS));
        var supported = source.ask();
        var broker = source.accept();
        broker.answer(broker.expect(ApiKeys.API_VERSIONS), MockBroker.versions(3));
        broker.serve();
        assertServed(supported);
        for (var reply : unsupported) assertTrue(reply.join().hasFailed(Failure.Kind.UNSUPPORTED));
    }

    @Test
    void requestsArePipelinedUpToALimit() throws Exception {
        source.open();
        var replies = Stream.generate(source::ask)
                .limit(DialedConnection.MAX_WAITING + 1)
                .toList();
        assertFails(replies.getLast(), "requests wait");
        var broker = source.accept().greet();
        var requests = new ArrayList<MockBroker.Received>();
        while (requests.size() < DialedConnection.MAX_IN_FLIGHT) requests.add(broker.expect(ApiKeys.METADATA));
        assertEquals(0, broker.socket.getInputStream().available());
        for (int i = 0; i < requests.size(); i++) {
            var response = new MetadataResponseData().setControllerId(i);
            broker.answer(requests.get(i), response);
            assertEquals(Result.of(response), replies.get(i).join());
            broker.expect(ApiKeys.METADATA);
        }
    }

    @Test
    void aTimeoutFailsTheSuccessorsAndTheNextCallConnectsAgain() throws Exception {
        source.open();
        var first = source.ask();
        var second = source.send(SourceFixture.METADATA, 3_600_000);
        source.accept().greet().expect(ApiKeys.METADATA);
        source.skipSeconds(31);
        assertFails(first, "did not answer within 30000 ms");
        assertFails(second, "did not answer");
        var third = source.ask();
        source.accept().greet().serve();
        assertServed(third);
    }

    @Test
    void closingFailsPendingAndLaterCalls() throws Exception {
        source.open();
        var pending = source.ask();
        source.onLoop(SourceConnection::close);
        assertFails(pending, "has closed");
        assertFails(source.ask(), "has closed");
    }

    @Test
    void aPortWithoutAListenerIsReported() throws Exception {
        try (var portHolder = new Socket()) {
            portHolder.bind(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0));
            source.connectTo(portHolder.getLocalPort());
            assertFails(source.ask(), "refused the connection");
        }
    }

    @Test
    void aListenerThatNeedsALoginIsSuspected() throws Exception {
        source.open();
        var reply = source.ask();
        var broker = source.accept().greet();
        broker.expect(ApiKeys.METADATA);
        broker.socket.close();
        assertFails(reply, "if it needs a login");
    }

    @ParameterizedTest
    @CsvSource({
        "485454502f312e3120343030, such as HTTP",
        "15030300020250, security.protocol=SSL",
        "00010001, exceeds the limit of 65536",
        "ffffffff, exceeds the limit",
        "00000000, belongs to no request",
        "00000006000000070000, belongs to no request",
        "000000050000000000, cannot be decoded",
        "0000000b000000000000ffffffff07, cannot be decoded",
        "0000000d00000000000001000000000077, follow its end"
    })
    void aBadFirstAnswerSaysWhatToCheck(String hex, String reason) throws Exception {
        source.open();
        var reply = source.ask();
        var broker = source.accept();
        broker.expect(ApiKeys.API_VERSIONS);
        broker.send(HexFormat.of().parseHex(hex));
        assertFails(reply, reason, "check that this port is for Kafka clients");
    }

    @Test
    void aFrameIsLimitedAfterTheLoginToo() throws Exception {
        source.open();
        var reply = source.ask();
        var broker = source.accept().greet();
        broker.expect(ApiKeys.METADATA);
        broker.send(
                ByteBuffer.allocate(4).putInt(BrokerSocket.MAX_FRAME_BYTES + 1).array());
        assertFails(reply, "exceeds the limit");
    }

    @Test
    void aResponseWithTooManyObjectsIsNotDecoded() throws Exception {
        source.open();
        var reply = source.ask();
        var broker = source.accept().greet();
        var partition =
                new MetadataResponseData.MetadataResponsePartition().setReplicaNodes(Collections.nCopies(4_500_000, 1));
        var response = new MetadataResponseData();
        response.topics()
                .add(new MetadataResponseData.MetadataResponseTopic()
                        .setName("a")
                        .setPartitions(List.of(partition)));
        broker.answer(broker.expect(ApiKeys.METADATA), response);
        assertFails(reply, "cannot be decoded");
    }

    @Test
    void aFetchResponseOf32MegabytesArrives() throws Exception {
        source.open();
        var bytes = new byte[32 << 20];
        new SplittableRandom(1).nextBytes(bytes);
        var partition =
                new FetchResponseData.PartitionData().setRecords(MemoryRecords.readableRecords(ByteBuffer.wrap(bytes)));
        var response = new FetchResponseData()
                .setResponses(List.of(new FetchResponseData.FetchableTopicResponse()
                        .setTopic("a")
                        .setPartitions(List.of(partition))));
        var call = new Call<>(ApiKeys.FETCH, 4, 12, _ -> new FetchRequestData(), FetchResponseData.class);
        var isEqual = source.send(call, TIMEOUT_MS).thenApply(Result.of(response)::equals);
        var broker = source.accept().greet();
        broker.answer(broker.expect(ApiKeys.FETCH), response);
        assertTrue(isEqual.join());
    }
}
