package io.millrace.wire;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertSame;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Random;
import org.apache.kafka.common.errors.UnsupportedVersionException;
import org.apache.kafka.common.message.FetchResponseData;
import org.apache.kafka.common.message.MetadataRequestData;
import org.apache.kafka.common.message.RequestHeaderData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.ByteBufferAccessor;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.protocol.ObjectSerializationCache;
import org.apache.kafka.common.protocol.types.RawTaggedField;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.junit.jupiter.api.Test;

class RequestTest {

    private final long seed = System.nanoTime();
    private final Random random = new Random(seed);

    @Test
    void everyVersionOfEveryApiIsParsed() {
        for (var api : ApiKeys.brokerApis()) {
            for (short version : api.allVersions()) {
                var request = Request.read(frame(api, version, api.messageType.newRequest()));
                assertEquals(42, request.correlationId());
                assertEquals(api.messageType.newRequest(), request.parseUnlimited(), api + " " + version);
            }
        }
    }

    /// Null stands for all of something, such as all users.
    @Test
    void aRequestWhoseListIsNullCanBeRefused() throws ReflectiveOperationException {
        var refused = new ArrayList<ApiKeys>();
        for (var api : ApiKeys.brokerApis()) {
            for (var setter : api.messageType.newRequest().getClass().getMethods()) {
                if (!setter.getName().startsWith("set")
                        || !Collection.class.isAssignableFrom(setter.getParameterTypes()[0])) continue;
                var message = api.messageType.newRequest();
                setter.invoke(message, (Object) null);
                ByteBuffer frame;
                try {
                    frame = frame(api, api.latestVersion(), message);
                } catch (NullPointerException | UnsupportedVersionException _) {
                    continue; // the field cannot be null, or the newest version does not have it
                }
                assertNotNull(Request.read(frame)
                        .errorResponse(Errors.CLUSTER_AUTHORIZATION_FAILED, Long.MAX_VALUE, System::nanoTime));
                refused.add(api);
            }
        }
        assertTrue(refused.contains(ApiKeys.DESCRIBE_USER_SCRAM_CREDENTIALS), refused.toString());
    }

    @Test
    void anUnknownVersionOfApiVersionsKeepsItsCorrelationId() {
        var frame = ByteBuffer.allocate(20)
                .putShort((short) 18)
                .putShort((short) 99)
                .putInt(7)
                .clear();

        var request = Request.read(frame);

        assertEquals(99, request.version());
        assertEquals(7, request.correlationId());
    }

    /// Kafka ignores them too.
    @Test
    void taggedFieldsOfTheHeaderAreSkipped() {
        var header = new RequestHeaderData()
                .setRequestApiKey(ApiKeys.METADATA.id)
                .setRequestApiVersion((short) 12)
                .setCorrelationId(42)
                .setClientId("me");
        for (int tag = 0; tag < 5_000; tag++)
            header.unknownTaggedFields().add(new RawTaggedField(tag, new byte[tag % 3]));
        var body = new MetadataRequestData().setAllowAutoTopicCreation(false);

        var request = Request.read(frame(ApiKeys.METADATA, (short) 12, header, body));

        assertEquals("me", request.clientId());
        assertEquals(body, request.parseUnlimited());
    }

    @Test
    void aTaggedFieldOfTheHeaderEndsWithinTheFrame() {
        var minusOne = new byte[] {-1, -1, -1, -1, 15};
        for (var size : List.of(new byte[] {100}, minusOne)) {
            var frame = ByteBuffer.allocate(40)
                    .putShort(ApiKeys.METADATA.id)
                    .putShort((short) 12)
                    .putInt(1)
                    .putShort((short) -1)
                    .put(minusOne, 0, 4)
                    .put((byte) 7) // the number of fields, 2147483647
                    .put((byte) 0) // the first tag
                    .put(size)
                    .clear();
            assertThrows(MalformedRequestException.class, () -> Request.read(frame));
        }
    }

    @Test
    void bytesThatAreNoRequestAreRejected() {
        assertThrows(MalformedRequestException.class, () -> Request.read(ByteBuffer.allocate(3)));
        assertThrows(MalformedRequestException.class, () -> Request.read(header((short) 4711, (short) 0)));
        assertThrows(MalformedRequestException.class, () -> Request.read(header((short) 3, (short) 99)));
    }

    @Test
    void bytesAfterTheBodyAreIgnored() {
        for (var api : ApiKeys.brokerApis()) {
            for (short version : api.allVersions()) {
                var frame = frame(api, version, api.messageType.newRequest());
                var longer =
                        ByteBuffer.allocate(frame.remaining() + 3).put(frame).clear();
                var request = Request.read(longer);
                assertEquals(api.messageType.newRequest(), request.parseUnlimited(), api + " " + version);
            }
        }
    }

    @Test
    void anyBytesGiveARequestOrADeclaredError() {
        for (int round = 0; round < 50_000; round++) {
            var bytes = new byte[random.nextInt(120)];
            random.nextBytes(bytes);
            if (bytes.length > 4) {
                var api = ApiKeys.forId(random.nextInt(88));
                ByteBuffer.wrap(bytes).putShort(api.id).putShort((short) random.nextInt(14));
            }
            try {
                Request.read(ByteBuffer.wrap(bytes)).parseUnlimited();
            } catch (MalformedRequestException | RequestTooLargeException declared) {
                assertNotNull(declared.getMessage(), "seed " + seed);
            }
        }
    }

    @Test
    void recordsInAResponseArePassedOnAsReferences() {
        var place = new Object();
        var body = new FetchResponseData()
                .setResponses(List.of(new FetchResponseData.FetchableTopicResponse()
                        .setTopic("t")
                        .setPartitions(List.of(
                                new FetchResponseData.PartitionData().setRecords(new ZeroCopyRecords(500, place)),
                                new FetchResponseData.PartitionData().setRecords(MemoryRecords.EMPTY)))));
        var pieces = new ArrayList<Object>();
        ResponseWriter.write(1, (short) 1, (short) 12, body, new ResponseWriter.Sink() {
            @Override
            public void writeBytes(ByteBuffer bytes) {
                pieces.add(bytes);
            }

            @Override
            public void writeZeroCopy(Object placed) {
                pieces.add(placed);
            }
        });

        assertEquals(3, pieces.size());
        assertSame(place, pieces.get(1));
        var first = (ByteBuffer) pieces.getFirst();
        var last = (ByteBuffer) pieces.getLast();
        assertEquals(first.remaining() + 500 + last.remaining() - 4, first.getInt(0));
    }

    private static ByteBuffer header(short key, short version) {
        return ByteBuffer.allocate(30)
                .putShort(key)
                .putShort(version)
                .putInt(1)
                .putShort((short) -1)
                .clear();
    }

    private static ByteBuffer frame(ApiKeys api, short version, ApiMessage body) {
        var header = new RequestHeaderData()
                .setRequestApiKey(api.id)
                .setRequestApiVersion(version)
                .setCorrelationId(42)
                .setClientId("me");
        return frame(api, version, header, body);
    }

    private static ByteBuffer frame(ApiKeys api, short version, RequestHeaderData header, ApiMessage body) {
        var cache = new ObjectSerializationCache();
        short headerVersion = api.requestHeaderVersion(version);
        var out = ByteBuffer.allocate(header.size(cache, headerVersion) + body.size(cache, version));
        header.write(new ByteBufferAccessor(out), cache, headerVersion);
        body.write(new ByteBufferAccessor(out), cache, version);
        return out.flip();
    }
}
